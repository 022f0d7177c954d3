import type { Outcome } from "../../checkers/verdict.ts";
import { plural } from "../../model/plural.ts";
import type { JobResult, NightlyState } from "./journal.ts";
import type { JobStatus, JobSummary, NightlyCoverage, NightlySummary } from "./summary.ts";

/** Sentences that all forms of a summary share. */

/** "16 of 20 jobs hold, 1 violated, 1 hit a known defect, 2 unknown". */
export function countsOf({ jobs }: Pick<NightlySummary, "jobs">): string {
  const holding = jobs.filter(({ verdict }) => verdict === "holds").length;
  return [
    `${holding} of ${jobs.length} ${jobs.length === 1 ? "job holds" : "jobs hold"}`,
    ...failedCounts(jobs),
  ].join(", ");
}

/** "2 violated", "1 hit a known defect", "3 unknown": only those that occur. */
function failedCounts(jobs: readonly Pick<JobResult, "verdict" | "failed">[]): readonly string[] {
  // A known defect outranks `unknown` in a job's verdict, but the unknown check still fails the nightly run.
  const inconclusive = jobs.filter(
    ({ verdict, failed }) => verdict === "known-defect" && failed.some((each) => each.verdict === "unknown"),
  );
  const caveat = inconclusive.length === 0 ? "" : ` (${inconclusive.length} of them with an unknown check)`;
  const words = { violated: "violated", "known-defect": `hit a known defect${caveat}`, unknown: "unknown" };
  return Object.entries(words).flatMap(([verdict, word]) => {
    const count = jobs.filter((job) => job.verdict === verdict).length;
    return count === 0 ? [] : [`${count} ${word}`];
  });
}

/** "12 of 20 jobs are done, 1 violated; 2 are running." for a nightly run without a summary. */
export function headlineSoFar(total: number, { results, underWay }: NightlyState, isAlive: boolean): string {
  const done = `${results.size} of ${total} ${total === 1 ? "job is" : "jobs are"} done`;
  const counts = [done, ...failedCounts([...results.values()])].join(", ");
  if (isAlive) return `${counts}; ${underWay.size} ${underWay.size === 1 ? "is" : "are"} running.`;
  return `The nightly run was killed: ${counts}. Run the same command again to resume it.`;
}

/** False for an outcome that leaves the exit code at 0. */
export function failsNightlyRun(
  outcome: Outcome,
  { knownDefects }: Pick<NightlySummary, "knownDefects">,
): boolean {
  return outcome === "known-defect" ? knownDefects !== "report" : outcome !== "holds";
}

/** The counts of the jobs, what has changed since the previous nightly run, and which jobs did not run. */
export function headline(summary: NightlySummary): string {
  const { failures, comparedWith, gone } = summary;
  // A known defect that is only reported does not count as a new failure.
  const fresh = failures.filter(({ isNew, verdict }) => isNew && failsNightlyRun(verdict, summary)).length;
  const news =
    comparedWith === null || fresh + gone.length === 0
      ? ""
      : `; ${fresh} ${fresh === 1 ? "failure is" : "failures are"} new, ${gone.length} gone since the previous nightly run`;
  return `${countsOf(summary)}${news}.${endingSentence(summary)}`;
}

/** Why a nightly run did not run all of its jobs, with a space before it for appending; "" if it ran all. */
function endingSentence({ ending, jobs, dropped = [] }: NightlySummary): string {
  const left = jobs.filter(({ status }) => status === "not run").length;
  const jobsLeft = `${left} ${left === 1 ? "job was" : "jobs were"} not run`;
  switch (ending) {
    case "finished":
      return dropped.length === 0 ? "" : ` There was no time for ${plural(dropped.length, "more job")}.`;
    case "out of time":
      return ` The plan's time was up: ${jobsLeft}.`;
    case "ended early":
      return ` It was ended early: ${jobsLeft}. Run the same command again to resume it.`;
    case "the disk is full":
      return ` The disk is full: ${jobsLeft}. Free some space and run the same command again to resume it.`;
  }
}

/** What the plan has but no nightly run has exercised yet, and then what the plan does not contain. */
export function notCovered({ never, unplanned }: NightlyCoverage): readonly string[] {
  return [...never, ...unplanned];
}

const adviceByStatus: Record<JobStatus, string> = {
  done: "See its report.",
  hung: "Raise its `limit` in the plan, or lower --processors.",
  "out of memory": "Give it less `time`, a lower `rate` or smaller bounds in the plan.",
  crashed: "See its file in the folder logs, and repeat its command.",
  "ended early": "Run the plan again, with more --time if that was up.",
  "could not start": "Remove that cause, and run the plan again.",
  refused: "Correct its options in the plan.",
  "not run": "Run the plan with more --time or --memory.",
};

/** Why a job has no verdict, and what to change. */
export function describeStatus({ status, detail }: Pick<JobSummary, "status" | "detail">): string {
  const reason = detail === "" ? status : `${status}: ${detail}`;
  return `${reason}. ${adviceByStatus[status]}`;
}
