import type { FailureGroup, JobFailure, JobResult } from "../../../results/nightly/index.ts";
import { type Try, blameOf, cleanRunsMin, repeat } from "../../run/experiment/index.ts";
import { flagsOfRun } from "../../run/spec-flags.ts";
import type { RunSpec } from "../../run/spec.ts";
import { secretOptions } from "../../run/stored-spec.ts";
import { formatDuration } from "../../io/terminal/command-line.ts";
import { ownCommand } from "../../io/terminal/own-command.ts";
import { type Job, kindOfJob } from "../../nightly/plan/job.ts";
import { jobId } from "../../nightly/plan/make-job.ts";
import { doJob } from "../../nightly/scheduler/do-job.ts";
import { newestRun, replayCommand } from "../../nightly/scheduler/job-files.ts";
import { buildOfRun } from "../../nightly/scheduler/job-result.ts";
import type { NightlyRun } from "../../nightly/scheduler/nightly-file.ts";
import { baselineOfJob, jobOfRepetition, specToRepeat } from "../../nightly/steering/repetitions.ts";

export interface FollowUpOptions {
  /** The release of `--baseline`. */
  readonly baseline: string | undefined;
  /** The time that remains for shrinking, in ms. */
  readonly leftMs: number;
  readonly stop: AbortSignal;
  readonly note: (line: string) => void;
}

/** A search on real servers needs a few runs to find anything. */
const shrinkingMsMin = 180_000;
const shrinkingMsMax = 1_800_000;

type FollowUp = Pick<FailureGroup, "baseline" | "shrunk">;

/** A run with an incident. */
interface Violation {
  readonly job: Job;
  readonly spec: RunSpec;
  readonly directory: string;
  readonly build: Pick<JobResult, "release" | "patches">;
  readonly incident: FailureGroup;
  /** Its place among the failures of the nightly run, from 1. */
  readonly number: number;
}

/**
 * Repeats the first job of each incident on a stock release, and shrinks it if time remains. Only the
 * summary changes.
 */
export async function followUp(
  nightlyRun: NightlyRun,
  failures: readonly FailureGroup[],
  options: FollowUpOptions,
): Promise<readonly FailureGroup[]> {
  const deadlineMs = performance.now() + options.leftMs;
  const followed: FailureGroup[] = [];
  // The incidents of one job share its runs on the stock release.
  const results = new Map<string, JobResult>();
  const perform = async (job: Job): Promise<JobResult> => {
    const { directory } = nightlyRun;
    if (!results.has(job.id))
      results.set(job.id, (await doJob(job, { directory, command: ownCommand() }, options.stop)).result);
    return results.get(job.id)!;
  };
  for (const group of failures) {
    const violation = firstViolation(nightlyRun, group, followed.length + 1);
    const isSkipped = violation === undefined || options.stop.aborted;
    const found = isSkipped ? {} : await investigate(violation, nightlyRun, deadlineMs, options, perform);
    followed.push({ ...group, ...found });
  }
  return followed;
}

/** Undefined unless the group is an incident, and its first job is a run that was stored. */
function firstViolation(nightlyRun: NightlyRun, group: FailureGroup, number: number): Violation | undefined {
  const job = nightlyRun.jobs.find(({ id }) => id === group.jobs[0]?.id);
  if (job?.topic.kind !== "run" || group.verdict !== "violated") return undefined;
  // It has had its runs on the baseline, and `shrink` looks only for violations.
  if (group.isSymptom === true) return undefined;
  const run = newestRun(nightlyRun.directory, job);
  if (run?.manifest.kind !== "run") return undefined;
  const spec = specToRepeat(nightlyRun, job);
  return (
    spec && {
      job,
      spec,
      directory: run.directory,
      build: buildOfRun(run.manifest),
      incident: group,
      number,
    }
  );
}

async function investigate(
  violation: Violation,
  nightlyRun: NightlyRun,
  deadlineMs: number,
  { baseline, note }: FollowUpOptions,
  perform: (job: Job) => Promise<JobResult>,
): Promise<FollowUp> {
  const { job, spec, incident, build } = violation;
  const { title, mayFollow } = incident;
  const { repeatsBySeed, comparedCheck = "", shrinkMs } = kindOfJob(job);
  const found: { baseline?: string; shrunk?: string } = {};
  const stock = baselineOfJob(job, build, baseline);
  // A replay would keep the mutant.
  const isOpen =
    incident.checks?.includes(comparedCheck) !== true && (repeatsBySeed || spec.mutant === undefined);
  if (stock?.isSame === false && isOpen) {
    note(`${title} in ${job.id}: baseline`);
    const { release } = stock;
    const words = ["replay", violation.directory, "--release", release, "--runs", "1", ...consentFor(spec)];
    found.baseline = await compareWithBaseline(release, incident, (number) => {
      const id = jobId("baseline", job.id, String(number));
      const again = jobOfRepetition(nightlyRun, { id, of: job, release }, build.patches)!;
      return perform(repeatsBySeed ? again : { ...again, words });
    });
  }

  // Keep the time of one run in reserve, so that the search's last run can end before the deadline.
  const leftMs = Math.floor(deadlineMs - performance.now() - job.expectedMs);
  if (shrinkMs === undefined && (leftMs < shrinkingMsMin || mayFollow !== undefined)) return found;
  const search = shrinkJob(violation, shrinkMs ?? Math.min(leftMs, shrinkingMsMax));
  note(`${title} in ${job.id}: shrink`);
  await perform(search);
  const smallest = newestRun(nightlyRun.directory, search);
  if (smallest?.manifest.outcome === "violated") found.shrunk = replayCommand(nightlyRun.directory, smallest);
  return found;
}

/** The sentence that says whether the stock release has the same incident. `perform` runs the job there. */
export async function compareWithBaseline(
  release: string,
  { title, checks = [] }: Pick<JobFailure, "title" | "checks">,
  perform: (number: number) => Promise<JobResult>,
): Promise<string> {
  let runs = 0;
  let doubt: string | undefined;
  const tryOnce = async (): Promise<Try> => {
    const { status, detail, failed } = await perform(++runs);
    // A violation counts even in a run that did not finish. A pass does not, hence this order.
    if (failed.some((failure) => failure.title === title && failure.verdict === "violated")) return "present";
    // The same bug can have another title, or pass for a known defect of the stock release.
    const open = failed.find(
      (each) => each.verdict !== "known-defect" || each.checks?.some((check) => checks.includes(check)),
    );
    if (status === "done" && open === undefined) return "clean";
    doubt ??= `on ${release}, run ${runs} of the same job ${status === "done" ? `ends with the verdict ${open!.verdict} for ${open!.title}` : `did not run to its end: ${detail}`}`;
    return status === "done" ? "broken" : "stopped";
  };
  const onBaseline = await repeat({ cleanMin: () => cleanRunsMin, tryOn: tryOnce }, "baseline");
  if (blameOf({ onBaseline, onBuild: "present" }) === "yours")
    return `${release} did not have this incident in ${runs} runs of the same job. Real servers do not repeat a run exactly, so it may still have the defect.`;
  return onBaseline === "present"
    ? `The stock release fails too: ${release} has this incident in run ${runs} of the same job.`
    : `The comparison is inconclusive: ${doubt}.`;
}

function shrinkJob({ job, spec, directory, incident, number }: Violation, timeMs: number): Job {
  const words = ["shrink", directory, "--incident", incident.title, "--time", formatDuration(timeMs)];
  words.push(...consentFor(spec));
  return { ...job, id: jobId("shrink", job.id, String(number)), words, limitMs: timeMs + job.limitMs };
}

/**
 * The run and its secrets come from the user's plan. Its signature would not do: a worker may have made it, or the
 * home may be read-only.
 */
function consentFor(spec: RunSpec): readonly string[] {
  return ["--yes", ...flagsOfRun(spec, secretOptions)];
}
