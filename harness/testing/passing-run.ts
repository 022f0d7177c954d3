import { expect } from "vitest";
import type { Verdict } from "../../checkers/index.ts";
import { type Manifest, readManifest } from "../../results/index.ts";
import { startProcess } from "../../results/testing/index.ts";
import { installed } from "./index.ts";
import { resultsFolder } from "./results-folder.ts";
import { expectRunExit } from "./run-exit.ts";

/** Calls the installed `zabcheck run`, and expects exit code 0. Returns the verdicts. */
export async function passingRun(seed: number, ...words: readonly string[]): Promise<readonly Verdict[]> {
  return (await runWithExit([0], seed, words)).verdicts;
}

/** Like `passingRun`, with any of these exit codes. Returns the whole manifest. */
export async function runWithExit(
  codes: readonly number[],
  seed: number,
  words: readonly string[],
): Promise<Manifest> {
  const { zabcheck } = await installed();
  const results = resultsFolder();
  const command = ["run", ...words, "--seed", String(seed), "--results", results, "--json"];
  const ended = await startProcess(zabcheck, command).ended;
  expectRunExit(ended, results, codes);
  expect(ended.stdout, ended.stderr).toContain('"directory"');
  return readManifest((JSON.parse(ended.stdout) as { directory: string }).directory);
}

/** Verdicts of all workloads. Not every workload has to exercise them. */
const common = [
  "recovery",
  "session-lease",
  "single-system-image",
  "staleness",
  "synced-reads",
  "multi",
  "ephemerals",
  "sequential-nodes",
  "watches",
  "session-end",
  "final-agreement",
];

/** The names of a workload's own verdicts that nothing has exercised. */
export function unexercised(verdicts: readonly Verdict[]): readonly string[] {
  return verdicts
    .filter(({ name, vacuous }) => vacuous === true && !common.includes(name))
    .map(({ name }) => name);
}
