import type { Outcome, Verdict } from "../../checkers/index.ts";
import type { RecoveryTimes } from "../../checkers/verdicts/recoveries.ts";
import type { formatVersions } from "../../model/formats/index.ts";
import type { LoadedPatches } from "../../model/index.ts";
import type { MachineLimit } from "../schemas/machine-limits.ts";
import type { RunEvidence, RunManifest, SynchronizationCounts } from "../store/index.ts";
import type { BehaviourComparison } from "./behaviour.ts";
import type { CodeCoverage, Suspect } from "./code-coverage.ts";

/**
 * The results of a nightly run: the content of `summary.json`, from which all other forms are made. A nightly
 * run is one execution of a plan. Its jobs are the plan's runs, explorations and reproductions.
 */
export interface NightlySummary {
  readonly format: "zabcheck-nightly-summary";
  readonly formatVersion: (typeof formatVersions)["nightly summary"];
  readonly zabcheck: string;
  /** The plan's name. */
  readonly plan: string;
  /** The nightly run's seed, from which the seeds of its runs are drawn. */
  readonly seed: number;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly endedAt: string;
  /** "finished", or the reason why it ended early. Such a nightly run resumes when the command runs again. */
  readonly ending: NightlyEnding;
  readonly verdict: Outcome;
  /** "report" if known defects of servers do not count as failures for the exit code and for CI systems. */
  readonly knownDefects?: "fail" | "report";
  /** What was planned, and no job has decided. Any entry keeps the nightly run from passing. */
  readonly undecided?: readonly Undecided[];
  /** The worst first. */
  readonly failures: readonly FailureGroup[];
  /** Failures of the previous nightly run that this nightly run looked for and did not find. */
  readonly gone: readonly GoneFailure[];
  /** The beginning of the previous nightly run; null if there is none. */
  readonly comparedWith: string | null;
  readonly jobs: readonly JobSummary[];
  /**
   * The jobs that a plan with `fillsTime` left out, because they no longer fitted into its time. They are not
   * in `jobs`, and do not affect the verdict.
   */
  readonly dropped?: readonly JobSummary[];
  readonly coverage: NightlyCoverage;
  /** What the jobs have executed of each build in Docker. Absent if none was measured. */
  readonly code?: readonly CodeCoverage[];
  /** Why `code` is incomplete although jobs were measured. */
  readonly codeError?: string;
  /** What the user's build does differently from its baseline. Absent if they were not compared. */
  readonly behaviour?: BehaviourComparison;
  /**
   * How long real servers took to recover: in this nightly run, and then in the latest earlier ones that
   * measured it. Absent if no server recovered in this one.
   */
  readonly recoveries?: readonly NightlyRecoveries[];
  readonly triage?: TriageReport;
  /** The command that resumes the nightly run if it has not ended, or else runs it again with the same seeds. */
  readonly command: string;
}

/** A workload, a kind of fault or a dimension whose jobs have all ended undecided, or a symptom's cause. */
export interface Undecided {
  /** "the fault partition on zookeeper 3.9.5". */
  readonly name: string;
  /** The ids of those jobs. */
  readonly jobs: readonly string[];
}

/** The recoveries in all jobs of the nightly run that began then. */
export interface NightlyRecoveries extends RecoveryTimes {
  readonly startedAt: string;
}

/** An entry in the user's triage file (docs/triage.md). */
export interface AcceptedFailure {
  /** The title of the incident that it accepts. */
  readonly incident: string;
  /** The servers, as `JobTopic.where` names them. By default, any. */
  readonly on?: string;
  /** The workload, the model or the reproduction. By default, any. */
  readonly in?: string;
  /** As `JobFailure.faults` names them. By default, any. */
  readonly faults?: string;
  readonly issue: string;
  /** The last day on which it counts, in UTC. */
  readonly until: string;
}

/** How the triage file fits a nightly run. */
export interface TriageReport {
  readonly file: string;
  /** One entry for each remaining incident, its servers and its faults. */
  readonly suggested: readonly AcceptedFailure[];
  readonly expired: readonly AcceptedFailure[];
  readonly unmatched: readonly AcceptedFailure[];
  /** A sentence for each entry that has to be rewritten. Absent if there is none. */
  readonly notes?: readonly string[];
}

export type NightlyEnding = "finished" | "out of time" | "ended early" | "the disk is full";

/**
 * How a job ended.
 * - `done`: it has verdicts.
 * - `hung`: it exceeded its time limit and was killed.
 * - `out of memory`: it used too much memory and was killed.
 * - `crashed`: it exited without verdicts.
 * - `ended early`: it was stopped before its end.
 * - `could not start`: it failed before its first operation, as often as the plan allows.
 * - `refused`: its arguments were not valid.
 * - `not run`: it never started.
 */
export const jobStatuses = [
  "done",
  "hung",
  "out of memory",
  "crashed",
  "ended early",
  "could not start",
  "refused",
  "not run",
] as const;

export type JobStatus = (typeof jobStatuses)[number];

export interface JobSummary {
  readonly id: string;
  readonly topic: JobTopic;
  readonly status: JobStatus;
  /** `unknown` for jobs that are not `done`, unless they found a violation. */
  readonly verdict: Outcome;
  /** Information besides the verdicts. */
  readonly detail: string;
  /** Relative to the nightly run's directory; null if nothing was kept. */
  readonly directory: string | null;
  readonly command: string;
  /** Its incidents in the order in which they began, and then its known defects and undecided properties. */
  readonly failed: readonly JobFailure[];
  /** Properties that hold, and those that nothing exercised. */
  readonly held: readonly string[];
  readonly vacuous: readonly string[];
  readonly machineLimits?: readonly MachineLimit[];
  readonly notChecked?: NonNullable<RunManifest["notChecked"]>;
  /** Among peers: how many of the model's it has met, and in how many legal ways it differs from its baseline. */
  readonly situations?: { readonly met: number; readonly of: number; readonly differences: number };
  /** As the servers have named it. */
  readonly release?: string;
  readonly patches?: LoadedPatches;
  /** Those that its run has had. */
  readonly dimensions?: readonly string[];
  /** True if it has met known defects only because the nightly run left out their patches. That is no failure. */
  readonly isExpected?: true;
  readonly operations: number;
  readonly seconds: number;
  readonly starts: number;
}

/** The outcome of a job: its entry in the summary, and what its run has exercised. */
export interface JobResult extends Omit<JobSummary, "topic" | "id" | "starts"> {
  readonly evidence: RunEvidence | null;
}

/** What a job tests. */
export interface JobTopic {
  readonly kind: "run" | "exploration" | "reproduction";
  /** The workload, the model with its variant, or the reproduction's name. */
  readonly name: string;
  /** "embedded", "zookeeper 3.9.5", "model", "stock servers". */
  readonly where: string;
  /** As the plan names them; "" for explorations and reproductions. */
  readonly faults: string;
  readonly seed: number | null;
}

export interface JobFailure {
  /** The title of an incident, the id of a known defect, or the name of an undecided property. */
  readonly title: string;
  readonly verdict: Exclude<Outcome, "holds">;
  /** One sentence: the deepest evidence, or what was left undone. */
  readonly summary: string;
  /** When and where an incident began: "first seen at 3.2 s, in the snapshots of s1". */
  readonly seen?: string;
  /** What the check of that evidence guarantees. */
  readonly meaning?: string;
  /** The checks that an incident violates. */
  readonly checks?: readonly string[];
  /** The kinds of its findings. */
  readonly findings?: readonly string[];
  /** True if its findings are undecided, but show something. No other job can stand in for it. */
  readonly isSymptom?: true;
  /** What a stock release did with the same job, in a sentence. Absent if that was not tried. */
  readonly baseline?: string;
  /** True if its findings were not grouped into incidents. It may then stand for several, under other titles. */
  readonly isUngrouped?: true;
  /** For an incident of a run: the faults that may have brought it about, as "partition,power-cut" or "none". */
  readonly faults?: string;
  /** A guess: the title of an earlier incident that can cause this one. */
  readonly mayFollow?: string;
  /** For an issue in the triage file: the title of the incident that it accepts. */
  readonly accepts?: string;
}

/** The failures with one title, in all jobs. The sentences are those of its first job. */
export interface FailureGroup extends JobFailure {
  /** Identifies the group in all nightly runs. */
  readonly key: string;
  /** "register, lock on zookeeper 3.9.5". */
  readonly where: string;
  /** Each workload on its servers, model or reproduction that has this failure. */
  readonly places: readonly Pick<JobTopic, "name" | "where">[];
  /** The start of the first kept nightly run with this failure. */
  readonly since: string;
  /** True if no earlier nightly run has had it on these servers. */
  readonly isNew: boolean;
  readonly jobs: readonly FailedJob[];
  /** The command of a smaller run that fails in the same way, if the nightly run had time to find one. */
  readonly shrunk?: string;
  /** The most suspicious first. Absent unless it is an incident on a build with known changes. */
  readonly suspects?: readonly Suspect[];
  /** The command for `git bisect run`, if that build is the user's own. */
  readonly bisect?: string;
}

export interface FailedJob {
  readonly id: string;
  readonly faults: string;
  readonly seed: number | null;
  readonly directory: string | null;
  readonly command: string;
}

export interface GoneFailure {
  readonly key: string;
  readonly title: string;
  readonly where: string;
  readonly since: string;
}

/** What the nightly run has exercised. */
export interface NightlyCoverage {
  readonly cells: readonly CoverageCell[];
  readonly figures: readonly CoverageFigures[];
  /** What no nightly run of this plan has exercised yet, in words. */
  readonly never: readonly string[];
  /** For each build: the failpoints that all its runs so far have seen and tested. */
  readonly failpoints?: readonly { readonly where: string; readonly tested: number; readonly seen: number }[];
  /** For each run in which a server restarted: its dimensions. */
  readonly restartedWith?: readonly (readonly string[])[];
  /** Workloads and faults that the plan does not contain. */
  readonly unplanned: readonly string[];
}

/** One workload with one fault. */
export interface CoverageCell {
  readonly workload: string;
  readonly fault: string;
  readonly runs: number;
  readonly applied: number;
  /** The number of applied faults with a visible effect. */
  readonly effective: number;
}

/** One workload on one kind of server. */
export interface CoverageFigures {
  readonly workload: string;
  readonly where: string;
  readonly runs: number;
  readonly operations: number;
  readonly elections: number;
  readonly deposedLeaders: number;
  readonly synchronizations: SynchronizationCounts;
  readonly disconnections: number;
  readonly movedSessions: number;
  readonly expiredSessions: number;
  readonly unanswered: number;
  readonly staleReads: number;
  /** The maximum over all faults. */
  readonly operationsInFlight: number;
  readonly watchesPending: number;
  /** Properties that at least one of these runs exercised, and those that none did. */
  readonly exercised: readonly string[];
  readonly vacuous: readonly string[];
}

/** The failures of a nightly run as verdicts, for `--json`. */
export function verdictsOf({ failures }: NightlySummary): readonly Verdict[] {
  return failures.map(({ title, where, verdict, summary }) => ({
    name: title,
    verdict,
    detail: `${where}: ${summary}`,
    ...(verdict === "violated" ? { violation: { summary, events: [] } } : {}),
  }));
}

/** One sentence for each build with failpoints. */
export function describeFailpoints({ failpoints = [] }: NightlyCoverage): readonly string[] {
  return failpoints.map(
    ({ where, tested, seen }) => `The runs on ${where} have tested ${tested} of ${seen} failpoints so far.`,
  );
}
