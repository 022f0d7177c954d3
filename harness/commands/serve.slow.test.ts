import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { beginNightlyRun, pageTests, type Seen } from "../../results/page/testing/index.ts";
import { startProcess } from "../../results/testing/index.ts";
import { installed } from "../testing/index.ts";
import { asUser, stranger } from "../../clusters/testing/index.ts";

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

test("--open lets in the user's browser, and nobody who reads its arguments", async () => {
  const bin = mkdtempSync(join(tmpdir(), "zabcheck-opener-"));
  onTestFinished(() => rmSync(bin, { recursive: true }));
  writeFileSync(join(bin, "xdg-open"), `#!/bin/sh\necho "$@" >${bin}/arguments`, { mode: 0o755 });
  writeFileSync(join(bin, "arguments"), "");
  const words = [zabcheck, "serve", "--results", store, "--port", "0", "--open"];
  const server = startProcess("env", [`PATH=${bin}:${process.env["PATH"]}`, ...words]);
  onTestFinished(() => void server.process.kill());
  const printed = new URL(String(await once(server.process.stdout!, "data")));
  await expect.poll(() => readFileSync(join(bin, "arguments"), "utf8")).toMatch(/\n$/);
  const ticket = readFileSync(join(bin, "arguments"), "utf8").trim();
  expect(ticket).not.toContain(printed.pathname);

  const [program, ...change] = asUser(stranger);
  const request = `fetch("${ticket}").then(({ status }) => console.log(status + ""))`;
  const refused = await startProcess(program, [...change, process.execPath, "-e", request], "/").ended;
  expect(refused.stdout, refused.stderr).toBe("403\n");

  await opened(`${ticket}#/explore`, async ({ page, text }) => {
    await text("leader-election");
    const link = page.url();
    expect(link).toBe(`${printed.origin}/#/explore`);
    await page.reload();
    await text("leader-election");
    expect(await page.context().cookies()).toEqual([]);
    // Another browser has no token, until it opens the printed address.
    await opened(link, async (other) => {
      await other.text("Open the whole address that zabcheck serve has printed");
      await (await other.page.context().newPage()).goto(printed.href);
      await other.text("leader-election");
    });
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
