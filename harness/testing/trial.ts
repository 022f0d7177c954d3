import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Verdict, readHistory } from "../../checkers/index.ts";
import type { Event } from "../../model/index.ts";
import { parseRunSpec } from "../run/parse-spec.ts";
import { prepareRun, type PreparedRun } from "../run/prepare.ts";
import { performRun } from "../run/run.ts";
import type { RunResult } from "../run/run-kind.ts";
import type { RunOptions } from "../run/spec.ts";
import { noProgress } from "../io/terminal/progress.ts";

/** The result of a run in virtual time. */
export interface TrialRun {
  readonly verdicts: readonly Verdict[];
  readonly events: readonly Event[];
  /** "holds", "violated", "unknown", "vacuous", or "missing". */
  outcome(name: string): string;
  /** The names of the verdicts that are violated. */
  readonly violated: readonly string[];
}

/** Runs a workload on the embedded ensemble, as the command line does. */
export async function trial(name: string, options: RunOptions = {}): Promise<TrialRun> {
  const results = mkdtempSync(join(tmpdir(), "zabcheck-trial-"));
  try {
    const { history, manifest } = await performIn(results, name, {
      time: "8s",
      clients: 6,
      rate: 500,
      ...options,
    });
    const { events } = await readHistory(history, "zabcheck");
    const { verdicts } = manifest;
    return {
      verdicts,
      events,
      outcome(of) {
        const found = verdicts.find((verdict) => verdict.name === of);
        return found === undefined ? "missing" : found.vacuous === true ? "vacuous" : found.verdict;
      },
      violated: verdicts.filter(({ verdict }) => verdict === "violated").map(({ name: broken }) => broken),
    };
  } finally {
    rmSync(results, { recursive: true, force: true });
  }
}

/** Performs a run without a report. `change` can replace parts of it before it begins. */
export async function performIn(
  results: string,
  workload: string,
  options: RunOptions,
  change: (prepared: PreparedRun) => Partial<PreparedRun> = () => ({}),
): Promise<RunResult> {
  const prepared = await prepareRun(parseRunSpec(workload, { seed: 1, ...options }), noProgress);
  return performRun(
    { ...prepared, ...change(prepared) },
    { results, progress: noProgress, signal: new AbortController().signal, report: false },
  );
}

/** Faults that move and expire sessions and depose leaders. */
export const trouble = "partition,kill,pause";
