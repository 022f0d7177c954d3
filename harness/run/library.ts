import {
  type EpisodesRecord,
  type Incident,
  type Outcome,
  type Verdict,
  incidentsOf,
} from "../../checkers/index.ts";
import { InputError } from "../../model/index.ts";
import type { RunEvidence, SearchRecord } from "../../results/index.ts";
import { defaultResults } from "../io/terminal/command-line.ts";
import { noProgress } from "../io/terminal/progress.ts";
import { validWorkload } from "../workloads/from-module.ts";
import { builtInNames } from "../workloads/index.ts";
import type { Workload } from "../workloads/workload.ts";
import { parseRunSpec } from "./parse-spec.ts";
import { methodsOf } from "./methods-of-run.ts";
import type { RunResult } from "./run-kind.ts";
import type { RunOptions } from "./spec.ts";

/** A run as a program asks for it: the options of `zabcheck run`, with a workload or its name. */
export interface RunRequest extends RunOptions {
  /** "app" if the clients are nodes without a `program`. Any other workload of yours then only adds its checks. */
  readonly workload: string | Workload;
  /** The parent folder of all runs; "zabcheck-results" by default. */
  readonly results?: string;
  /** Ends the run early. It is still checked. */
  readonly signal?: AbortSignal;
}

/** How a run ended, and where it is stored. */
export interface RunReport {
  readonly verdict: Outcome;
  readonly checks: readonly Verdict[];
  /** The failures by subject, in the order in which they began. */
  readonly incidents: readonly Incident[];
  readonly operations: number;
  /** The paths of its history, and of its directory. */
  readonly history: string;
  readonly directory: string;
  readonly seed: number;
  readonly evidence?: RunEvidence;
  /** What systematic faults have tried, and with `continue`, one failure of each kind. */
  readonly search?: SearchRecord;
  /** With the cluster `peers`: the situations that were met, and an episode for each kind of failure. */
  readonly episodes?: EpisodesRecord;
  /** Problems that change no verdict, such as a failed cleanup. Absent if there are none. */
  readonly warnings?: readonly string[];
}

/**
 * Runs a workload against an ensemble under faults, checks it and stores it, as `zabcheck run` does. It
 * prints nothing. A violation is a verdict, not an error. Throws InputError for wrong options, and
 * OperationError if the ensemble cannot run.
 *
 * @example
 * import { run } from "zabcheck/harness";
 *
 * const { verdict, directory } = await run({ workload: "register", faults: "partition,kill", time: "30s" });
 */
export async function run({
  workload,
  results = defaultResults,
  signal = new AbortController().signal,
  ...options
}: RunRequest): Promise<RunReport> {
  const isOwn = typeof workload !== "string";
  const name = isOwn ? validWorkload(workload, "workload").name : workload;
  if (isOwn && builtInNames.includes(name))
    throw new InputError(`a built-in workload is named '${name}'`, "give yours another name");
  const spec = parseRunSpec(name, options, (key) => key);
  const perform = await (await methodsOf(spec)).prepare(spec, noProgress, isOwn ? workload : undefined);
  return runOutputOf(await perform({ results, progress: noProgress, signal }));
}

/** Also the object that `zabcheck run --json` prints. */
export function runOutputOf({ manifest, directory, history }: RunResult): RunReport {
  const { outcome, verdicts, operations, seed, evidence, search, episodes, warnings } = manifest;
  return {
    verdict: outcome ?? "unknown",
    checks: verdicts,
    incidents: incidentsOf(verdicts),
    operations,
    history,
    directory,
    seed,
    ...(evidence === undefined ? {} : { evidence }),
    ...(search === undefined ? {} : { search }),
    ...(episodes === undefined ? {} : { episodes }),
    ...(warnings === undefined ? {} : { warnings }),
  };
}
