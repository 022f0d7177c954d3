import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { packagePath } from "../../../clusters/index.ts";

vi.setConfig({ testTimeout: 60_000 });

/** On any machine, this makes Node's usual heap too small for the run, and a larger one possible. */
const largeMachine = [
  'import os from "node:os"',
  'import { syncBuiltinESMExports } from "node:module"',
  "os.totalmem = () => 2 ** 36",
  "process.constrainedMemory = () => 0",
  "syncBuiltinESMExports()",
].join(";");

/** Starts a run of about 10 GB in its own process group, as a shell does, and waits for its first events. */
async function startLongRun() {
  const results = mkdtempSync(join(tmpdir(), "zabcheck-heap-"));
  const node = ["--import", `data:text/javascript,${largeMachine}`, packagePath("dist/harness/cli.js")];
  const words = ["run", "register", "--time", "30m", "--rate", "1000", "--seed", "1", "--results", results];
  const parent = spawn(process.execPath, [...node, ...words], { detached: true });
  let printed = "";
  for (const stream of [parent.stdout, parent.stderr]) stream.on("data", (chunk) => (printed += chunk));
  // The pipes close only when the child has ended too.
  const ended = once(parent, "close");
  onTestFinished(async () => {
    parent.kill("SIGKILL");
    await ended;
    rmSync(results, { recursive: true });
  });

  const isLongHistory = (path: string): boolean =>
    path.endsWith("history.jsonl") && statSync(path).size > 100_000;
  const findHistory = (): string | undefined =>
    readdirSync(results, { recursive: true, encoding: "utf8" })
      .map((name) => join(results, name))
      .find(isLongHistory);
  await expect.poll(findHistory, { timeout: 20_000 }).toBeDefined();
  const history = findHistory()!;
  return { pid: parent.pid!, ended, history, printed: () => printed };
}

test.each(
  [
    ["Ctrl-C", -1],
    ["a signal for the parent alone", 1],
  ].filter((_, at) => sized(at === 0, true)),
)("a run with a larger heap ends early with a verdict after %s", async (_, sign) => {
  const { pid, ended, history, printed } = await startLongRun();
  process.kill(sign * pid, "SIGINT");
  expect(await ended, printed()).toEqual([0, null]);
  expect(printed()).toMatch(/^holds: register.*ended early/m);
  expect(readFileSync(history, "utf8")).toMatch(/^\{[^\n]*"as":"register"/);
});

test("the run does not outlive a parent that is killed", async () => {
  const { pid, ended, printed } = await startLongRun();
  process.kill(pid, "SIGKILL");
  await ended;
  expect(printed()).not.toContain("checking");
});
