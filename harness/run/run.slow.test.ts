import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { readHistory } from "../../checkers/index.ts";
import { findRun, readRunManifest } from "../../results/index.ts";
import { runOutput } from "../../results/schemas/testing/index.ts";
import { main } from "../main.ts";
import { catchPrinted, stderr, stdout } from "../testing/printed.ts";

catchPrinted();

let results = "";
beforeEach(() => {
  results = mkdtempSync(join(tmpdir(), "zabcheck-run-"));
});
afterEach(() => {
  rmSync(results, { recursive: true, force: true });
});

function zabcheck(...words: readonly string[]): Promise<number> {
  return main([...words, "--results", results]);
}

const short = ["--time", "10s", "--rate", "300", "--seed", "3", "--faults", "partition,kill,pause"];

test("stores a run's manifest, history, faults, servers' data, report, and the link to the newest run", async () => {
  expect(await zabcheck("run", "register", ...short, "--json")).toBe(0);
  const output = JSON.parse(stdout) as {
    directory: string;
    operations: number;
    history: string;
    verdict: string;
  };
  expect(runOutput.safeParse(output).error).toBeUndefined();
  expect(output.operations).toBeGreaterThan(1000);
  expect(readdirSync(output.directory).toSorted()).toEqual([
    "history.jsonl",
    "logs.json",
    "manifest.json",
    "report.html",
    "servers",
  ]);
  expect(readdirSync(join(output.directory, "servers"))).toEqual(["s1", "s2", "s3"]);
  expect(findRun("latest", results)).toBe(output.directory);
  expect(readlinkSync(join(results, "register", "latest"))).toMatch(/^\d{8}T\d{6}Z-3$/);
  const manifest = readRunManifest(output.directory);
  expect(manifest).toMatchObject({
    status: "complete",
    outcome: "holds",
    seed: 3,
    operations: output.operations,
  });
  const { events, warnings } = await readHistory(output.history);
  expect(warnings).toEqual([]);
  expect(events.filter(({ process, type }) => typeof process === "number" && type === "invoke")).toHaveLength(
    output.operations,
  );
  expect(events.some(({ process }) => process === "faults")).toBe(true);
  expect(events.some(({ process }) => process === "watches")).toBe(true);
});

test("a seed repeats a run byte for byte", async () => {
  await zabcheck("run", "register", ...short, "--json");
  await zabcheck("run", "register", ...short, "--json");
  const [first = "", second = ""] = stdout
    .trim()
    .split("\n")
    .map((line) => (JSON.parse(line) as { history: string }).history);
  expect(first).not.toBe(second);
  expect(readFileSync(first).equals(readFileSync(second))).toBe(true);
});

test("elects leaders under faults, and fencing tokens never decrease", async () => {
  expect(await zabcheck("run", "leader-election", ...short, "--json")).toBe(0);
  const { history } = JSON.parse(stdout) as { history: string };
  const { events } = await readHistory(history);
  const led = events.filter(({ f }) => f === "believes");
  expect(led.length).toBeGreaterThan(5);
  expect(new Set(led.map(({ value }) => (value as { znode: string }).znode)).size).toBeGreaterThan(5);
});

test("finds a seeded defect, prints it, and exits 1", async () => {
  expect(
    await zabcheck(
      "run",
      "register",
      "--variant",
      "commit-without-quorum",
      "--faults",
      "partition",
      "--time",
      "20s",
      "--seed",
      "1",
      "--verbose",
    ),
  ).toBe(1);
  expect(stdout).toMatch(/^VIOLATED {2}acknowledged-writes[^]*writes-linearizable/m);
  expect(stdout).toMatch(/^again: {2}zabcheck run register .*--seed 1 .*--variant commit-without-quorum /m);
  const report = readFileSync(join(findRun("latest", results), "report.html"), "utf8");
  expect(report).toMatch(/Evidence:\n.*event \d+ at/);
});

/** Interrupts the current run when its history contains this text. */
function interruptAfter(recorded: string): void {
  const runs = join(results, "register");
  const timer = setInterval(() => {
    const isDue = (existsSync(runs) ? readdirSync(runs) : [])
      .map((run) => join(runs, run, "history.jsonl"))
      .some((history) => existsSync(history) && readFileSync(history, "utf8").includes(recorded));
    if (!isDue) return;
    clearInterval(timer);
    process.emit("SIGINT");
  }, 20);
  onTestFinished(() => clearInterval(timer));
}

test("an interrupted run heals the ensemble, and checks and keeps its results", async () => {
  interruptAfter('"applied"');
  const code = await zabcheck(
    "run",
    "register",
    "--time",
    "10m",
    "--seed",
    "3",
    "--faults",
    "pause",
    "--rate",
    "200",
  );
  expect(code).toBe(0);
  const manifest = readRunManifest(findRun("latest", results));
  expect(manifest.status).toBe("interrupted");
  expect(manifest.operations).toBeGreaterThan(0);
  expect(stderr).toContain("ending early");
});

test("a run that is interrupted before its first fault is unknown, and says so", async () => {
  const schedule = join(results, "late.json");
  const late = { startMs: 3.6e9, holdMs: 1000, family: "pause", plan: { target: "leader" } };
  writeFileSync(schedule, JSON.stringify([late]));
  interruptAfter('"ok"');
  expect(await zabcheck("run", "register", "--time", "999h", "--schedule", schedule, "--rate", "0")).toBe(2);
  expect(stdout).toMatch(/^unknown +run-coverage +The run was interrupted before its first fault/m);
});

test("does not pass if a requested fault cannot take effect in time", async () => {
  expect(await zabcheck("run", "register", "--time", "1s", "--faults", "kill", "--rate", "200")).toBe(2);
  expect(stdout).toMatch(/^unknown +run-coverage +No fault that works here fits into 1\.0 s/m);
});
