import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { readRunManifest } from "../../results/index.ts";
import { main } from "../main.ts";
import { catchPrinted, stderr, stdout } from "../testing/printed.ts";
import { anyVerdict, expectRunExit } from "../testing/run-exit.ts";

const docker = await dockerForTests();
catchPrinted();

async function run(...words: readonly string[]): Promise<string> {
  const results = mkdtempSync(join(tmpdir(), "zabcheck-failpoints-"));
  onTestFinished(() => rmSync(results, { recursive: true }));
  const common = "run register --cluster docker --servers 1 --rate 100 --no-messages".split(" ");
  const code = await main([...common, ...words, "--results", results]);
  expectRunExit({ code, stderr }, results, anyVerdict);
  return join(results, "latest");
}

describe.skipIf(docker.reason !== undefined)(docker.title("failpoints"), () => {
  test("a search stores what it has injected", { tags: "release" }, async () => {
    // On a busy machine, the server reaches too few failpoints in five seconds.
    const directory = await run("--faults", "failpoints", "--time", "20s");
    const { schedule, failpoints, command } = readRunManifest(directory);
    expect(schedule[0]).toMatchObject({ family: "failpoints", plan: { role: "standalone" } });
    expect(failpoints?.run.seen).toBeGreaterThan(10);
    expect(stdout).toMatch(/at\s+[1-9]\d*\s+of\s+\d+\s+failpoints/);
    expect(command).toMatch(/^zabcheck replay /);
  });

  test("a schedule raises an error inside the call, and is inconclusive if it misses a failpoint", async () => {
    const schedule = ["commit", "renamed"].map((method) => ({
      startMs: 500,
      holdMs: 4000,
      family: "failpoints",
      plan: { action: "io-error", at: `FileTxnLog.${method} before FileChannel.force` },
    }));
    // The plan `mutants` replays a search by adding the schedule to its words.
    const directory = await run(
      "--faults",
      "failpoints",
      "--time",
      "5s",
      "--schedule",
      JSON.stringify(schedule),
    );
    expect(readFileSync(join(directory, "servers/s1/server.log"), "utf8")).toMatch(
      /No space left on device(\s+at .*)*?\s+at \S*FileChannelImpl\.force/,
    );
    expect(readRunManifest(directory).verdicts.find(({ name }) => name === "run-coverage")).toMatchObject({
      verdict: "unknown",
      detail: expect.stringContaining("no thread reached FileTxnLog.renamed"),
    });
  });
});
