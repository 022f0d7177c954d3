import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { beginNightlyRun, pageTests, type Seen } from "../../results/page/testing/index.ts";
import { startProcess } from "../../results/testing/index.ts";
import { installed } from "../testing/index.ts";

const { zabcheck } = await installed();
const { store, opened, test } = pageTests();

/** Opens the address that `zabcheck serve DIRECTORY` prints. */
async function serve(directory: string, look: (seen: Seen) => Promise<void>): Promise<void> {
  const server = startProcess(zabcheck, ["serve", directory, "--port", "0"]);
  try {
    const printed = once(server.process.stdout!, "data");
    const [url] = await Promise.race([printed, server.ended.then(({ stderr }) => [stderr])]);
    expect(url).toMatch(/^http:/);
    await opened(String(url).trim(), look);
  } finally {
    server.process.kill();
    await server.ended;
  }
}

test("serve begins with the nightly run that it is given", () => {
  const nightlyRun = beginNightlyRun(store, "2026-01-01T22:00:00.000Z");
  for (const { id } of nightlyRun.plan.jobs) nightlyRun.end(id, "holds");
  nightlyRun.finish();
  return serve(join(store, "nightly-release", "latest"), async ({ text }) => {
    expect(await text("Nothing has failed")).toContain("25 of 25 jobs hold");
  });
});

test("an exploration is killed as soon as its process is", async () => {
  const child = startProcess(zabcheck, [
    "explore",
    "zab",
    "--servers",
    "5",
    "--processors",
    "1",
    "--results",
    store,
  ]);
  const directory = join(store, "explore-zab", "latest");
  try {
    await expect.poll(() => existsSync(join(directory, "progress.jsonl"))).toBe(true);
  } finally {
    child.process.kill("SIGKILL");
    await child.ended;
  }
  await serve(directory, async ({ text }) => {
    expect(await text("still to explore")).toMatch(
      /The exploration was killed.* states?, .* still to explore/s,
    );
  });
});
