import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { startProcess, type EndedProcess } from "../../../results/testing/index.ts";
import { installed } from "../index.ts";

vi.setConfig({ maxConcurrency: 3 });

/** An embedded ensemble with a defect, and a seed that soon shows it. */
const broken =
  "run register --variant commit-without-quorum --faults partition --time 8s --clients 4 --rate 50 --seed 1 --results broken";

let command = "";
let folder = "";
beforeAll(async () => {
  command = (await installed()).zabcheck;
  folder = mkdtempSync(join(tmpdir(), "zabcheck-ending-"));
  for (const [name, read] of [
    ["holds", 1],
    ["violated", 2],
  ] as const) {
    const events = [
      { type: "invoke", f: "write", value: 1 },
      { type: "ok", f: "write", value: 1 },
      { type: "invoke", f: "read", value: null },
      { type: "ok", f: "read", value: read },
    ].map((event, index) => ({ index, time: index, process: 0, ...event }));
    const lines = [{ format: "zabcheck-history", version: 1 }, ...events];
    writeFileSync(join(folder, `${name}.jsonl`), lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  }
  const runs = { workloads: ["register"], faults: ["none"], time: "10m", rate: 200 };
  writeFileSync(join(folder, "long.json"), JSON.stringify({ runs: [runs] }));
  const { code, stderr } = await startProcess(command, broken.split(" "), folder).ended;
  expect(code, stderr).toBe(1);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** The exit code of a command whose output nobody reads. */
async function unread(words: string): Promise<EndedProcess> {
  const child = startProcess(command, words.split(" "), folder);
  child.process.stdout?.destroy();
  child.process.stderr?.destroy();
  return child.ended;
}

describe.concurrent("keeps the exit code if nobody reads the verdict", () => {
  test.each(
    [
      ["check holds.jsonl --as register", 0],
      ["check violated.jsonl --as register", 1],
      ["check violated.jsonl --as register --json", 1],
      ["check nowhere.jsonl --as register", 64],
      ["explore die-hard --no-keep", 1],
      ["explore two-phase-commit --no-keep --processors 2", 0],
      ["replay latest --results broken", 1],
      ["serve --report latest --results broken", 0],
      ["run register --time 1s --seed 1 --json", 0],
      ["--help", 0],
    ].filter(([words]) => sized(words === "check violated.jsonl --as register", true)),
  )("%s: %i", async (words, code) => {
    expect(await unread(words)).toMatchObject({ code, signal: null });
  });
});

/**
 * Stops a command after it has started to work, and closes its pipes, as Node's `spawnSync` does on a
 * timeout.
 */
async function stopped(
  words: string,
  working: RegExp,
  signal: NodeJS.Signals,
  isReady = (): boolean => true,
): Promise<EndedProcess> {
  const spy = `process.on("newListener", (name) => name === "${signal}" && setImmediate(() => console.error("listening")))`;
  const child = startProcess(
    process.execPath,
    ["--import", `data:text/javascript,${spy}`, command, ...words.split(" ")],
    folder,
  );
  let said = "";
  child.process.stderr?.on("data", (text: string) => (said += text));
  await vi.waitUntil(() => working.test(said) && said.includes("listening") && isReady(), 120_000);
  child.process.stdout?.destroy();
  child.process.stderr?.destroy();
  child.process.kill(signal);
  return child.ended;
}

describe.concurrent("a stopped command does not report a verdict that it has not reached", () => {
  test.each(
    (
      [
        ["explore zab --reads 3 --json --no-keep", /exploring/, "SIGTERM"],
        ["explore zab --failures 6 --processors 2 --no-keep", /exploring/, "SIGTERM"],
        ["explore zab --failures 6 --no-keep", /exploring/, "SIGINT"],
        ["explore zab --failures 6 --no-keep", /exploring/, "SIGHUP"],
        ["nightly long.json --results nights", /1 jobs?/, "SIGTERM"],
        ["demo --results demos", /running register/, "SIGTERM"],
      ] as const
    ).filter(([, , signal]) => sized(signal === "SIGINT", true)),
  )("%s", async (words, working, signal) => {
    expect(await stopped(words, working, signal)).toMatchObject({ code: 2, signal: null });
  });

  test("shrink", { tags: "soak" }, async () => {
    // It may have seen the run fail again by then.
    const { code } = await stopped("shrink latest --results broken", /shrinking/, "SIGTERM");
    expect([1, 2]).toContain(code);
  });

  test("a run is checked by what it did", async () => {
    const runs = join(folder, "long", "register");
    const hasWorked = (): boolean =>
      readdirSync(runs).some((run) => statSync(join(runs, run, "history.jsonl")).size > 100_000);
    const { code } = await stopped(
      "run register --time 1000h --rate 0 --results long",
      /running/,
      "SIGTERM",
      hasWorked,
    );
    expect(code).toBe(0);
  });
});
