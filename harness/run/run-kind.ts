/*
 * A run either has a workload and a schedule, or plays episodes. Commands, the library and nightly runs ask its kind
 * what differs, so that none of them knows the two.
 */
import type { Incident } from "../../checkers/index.ts";
import type { ModelPicture, RunManifest } from "../../results/index.ts";
import type { Progress } from "../io/terminal/progress.ts";
import type { Schedule } from "../schedules/schedule.ts";
import type { Workload } from "../workloads/workload.ts";
import type { RunOptionName, RunOptions, RunSpec } from "./spec.ts";

export interface RunKind {
  readonly name: "workloads" | "episodes";
  /** The only options that apply. Without them, each option's `clusters` decide. */
  readonly options?: readonly RunOptionName[];
  /** These replace the defaults of the options. */
  readonly defaults: RunOptions;
  /** The name of its only workload, which has no module and no clients. Absent if the user chooses one. */
  readonly onlyWorkload?: string;
  /** False if its seed would take long to meet a failure again, so that only a replay repeats it. */
  readonly repeatsBySeed: boolean;
  /** The check whose failures the run itself repeats on the baseline. */
  readonly comparedCheck?: string;
  /** What those repetitions have shown. Undefined if the run has made none. */
  readonly comparisonIn?: (manifest: RunManifest) => Comparison | undefined;
  /** True if it finds most bugs within seconds. A nightly run then starts with it. */
  readonly isQuick: boolean;
  /** A file in its folder of results that makes the next run faster. */
  readonly keptFile?: string;
  /** The time for shrinking, if that is so short that a nightly run always spends it. */
  readonly shrinkMs?: number;
  /** Further words for its job in a nightly run. */
  readonly wordsInNight?: (spec: RunSpec) => readonly string[];
  readonly supports: (release: string) => boolean;
  /** The heap that its check needs. */
  readonly heapBytes: (spec: RunSpec) => number;
  readonly needs: (spec: RunSpec) => JobNeeds;
}

export interface Comparison {
  /** True if the baseline lacks one of the run's failures. */
  readonly hasOwnFailure: boolean;
  /** The titles of the other failures. */
  readonly titles: readonly string[];
}

/** What a nightly run reserves for a job. */
export interface JobNeeds {
  readonly expectedMs: number;
  /** How long it may take on a busy machine, if it has work that its time does not bound. */
  readonly slowestMs?: number;
  /** How long it may take to end after it was asked to. */
  readonly graceMs: number;
  /** The memory of the job and its servers. */
  readonly memoryBytes: number;
  /** The part of `memoryBytes` for its own process, which is ended if it uses more. */
  readonly processBytes: number;
  readonly processors: number;
  /** True if it leaves containers behind when it is killed. */
  readonly usesDocker: boolean;
}

/** All of them throw InputError and OperationError. */
export interface RunMethods {
  /** Gets its images or jars, so that a job need not. */
  readonly fetch: (spec: RunSpec, mayUpgrade: boolean, note: Progress["note"]) => Promise<void>;
  readonly drawSchedule: (spec: RunSpec, progress: Progress) => Promise<Schedule>;
  /** `workload` is the caller's own, in place of the one that `spec` names. */
  readonly prepare: (spec: RunSpec, progress: Progress, workload?: Workload) => Promise<Perform>;
  readonly prepareReplay: (run: StoredRun, progress: Progress) => Promise<Perform>;
  readonly shrink: (run: StoredRun, task: ShrinkTask) => Promise<Shrunk>;
}

/** Where a run is stored, and who watches it. */
export interface RunEnvironment {
  /** The parent folder of all runs. */
  readonly results: string;
  readonly progress: Progress;
  /**
   * Ends the run early. It still heals the ensemble, makes the final reads, and collects, checks and keeps
   * its results.
   */
  readonly signal: AbortSignal;
  readonly origin?: RunManifest["origin"];
  /**
   * The end of the counterexample that the run's steps follow. The page shows it beside the servers' logs.
   */
  readonly model?: ModelPicture | undefined;
  /** The search that has chosen this run. */
  readonly search?: RunManifest["search"];
  /** True if a failure counts only where the baseline lacks it, in a run that compares the two. */
  readonly toleratesShared?: boolean;
  /** False if nobody will look at the run, as for the trials of a search. */
  readonly report?: boolean;
}

export interface RunResult {
  readonly directory: string;
  readonly history: string;
  readonly manifest: RunManifest;
}

export type Perform = (environment: RunEnvironment) => Promise<RunResult>;

/** A run with the options that repeat it. */
export interface StoredRun {
  readonly directory: string;
  readonly manifest: RunManifest;
  readonly spec: RunSpec;
}

export interface ShrinkTask extends Pick<RunEnvironment, "results" | "progress"> {
  /** It must return. */
  readonly incident: Incident;
  /** How often a candidate must pass to count as passing, if the user says so. */
  readonly repeats: number | undefined;
  /** Ends the search. The smallest run so far is kept. */
  readonly over: AbortSignal;
}

export interface RunSize {
  readonly words: string;
  readonly figures: { readonly [name in "faults" | "heldMs" | "durationMs" | "clients"]: number };
}

export interface Shrunk {
  readonly before: RunSize;
  /** The smallest run that failed; undefined if not even the original failed again. */
  readonly found: (RunResult & { readonly size: RunSize }) | undefined;
  readonly runs: number;
  /** Absent if nothing was found, or if this kind of run has no such files. */
  readonly test?: RegressionTest;
}

/** A file for the user's repository, which `replay` plays on any build; or why there is none. */
export type RegressionTest = { readonly path: string } | { readonly reason: string };
