import type { FailureGroup, JobResult } from "../../../results/nightly/index.ts";
import { readSchedule } from "../../run/option-files.ts";
import { flagsOfRun } from "../../run/spec-flags.ts";
import { type RunSpec, clusterKindOf } from "../../run/spec.ts";
import { secretOptions } from "../../run/stored-spec.ts";
import { formatDuration } from "../../terminal/command-line.ts";
import { ownCommand } from "../../terminal/own-command.ts";
import type { Job } from "../plan/job.ts";
import { specOfJob } from "../plan/jobs-of-plan.ts";
import { jobId, runJob } from "../plan/make-job.ts";
import { doJob } from "../scheduler/do-job.ts";
import { newestRun, replayCommand } from "../scheduler/job-files.ts";
import type { NightlyRun } from "../scheduler/nightly.ts";

export interface FollowUpOptions {
  /** The release that repeats each failure. */
  readonly baseline: string | undefined;
  /** The time that remains for shrinking, in ms. */
  readonly leftMs: number;
  readonly stop: AbortSignal;
  readonly note: (line: string) => void;
}

/** Real servers do not repeat a run exactly, so one pass proves little. */
const baselineRuns = 3;
/** A search on real servers needs a few runs to find anything. */
const shrinkingMsMin = 180_000;
const shrinkingMsMax = 1_800_000;

type FollowUp = Pick<FailureGroup, "baseline" | "shrunk">;

/** A run that has violated a property. */
interface Violation {
  readonly job: Job;
  readonly spec: RunSpec;
  readonly directory: string;
  readonly property: string;
}

/**
 * Repeats the first job of each violation on a stock release, and shrinks it if time remains. Only the
 * summary changes.
 */
export async function followUp(
  nightlyRun: NightlyRun,
  failures: readonly FailureGroup[],
  options: FollowUpOptions,
): Promise<readonly FailureGroup[]> {
  const deadlineMs = performance.now() + options.leftMs;
  const followed: FailureGroup[] = [];
  /** A job that broke several properties is followed up once. */
  const followUpsByJob = new Map<string, FollowUp>();
  for (const group of failures) {
    const violation = firstViolation(nightlyRun, group);
    if (violation === undefined || options.stop.aborted) {
      followed.push(group);
      continue;
    }
    const { id } = violation.job;
    if (!followUpsByJob.has(id))
      followUpsByJob.set(id, await investigate(violation, nightlyRun, deadlineMs, options));
    followed.push({ ...group, ...followUpsByJob.get(id) });
  }
  return followed;
}

/** Undefined unless the group is a violation, and its first job is a run that was stored. */
function firstViolation(nightlyRun: NightlyRun, group: FailureGroup): Violation | undefined {
  const job = nightlyRun.jobs.find(({ id }) => id === group.jobs[0]?.id);
  if (job?.topic.kind !== "run" || group.verdict !== "violated") return undefined;
  const run = newestRun(nightlyRun.directory, job);
  if (run?.manifest.kind !== "run") return undefined;
  const spec = specOfJob(nightlyRun.plan, job);
  return spec && { job, spec, directory: run.directory, property: group.property };
}

async function investigate(
  violation: Violation,
  nightlyRun: NightlyRun,
  deadlineMs: number,
  { baseline, stop, note }: FollowUpOptions,
): Promise<FollowUp> {
  const { job, spec, property } = violation;
  const perform = async (purpose: "baseline" | "shrink", other: Job): Promise<JobResult> => {
    note(`${property} in ${job.id}: ${purpose}`);
    return (await doJob(other, { directory: nightlyRun.directory, command: ownCommand() }, stop)).result;
  };

  const found: { baseline?: string; shrunk?: string } = {};
  if (baseline !== undefined && clusterKindOf(spec) === "docker")
    found.baseline = await compareWithBaseline(job, withStrikes(violation), baseline, property, (stock) =>
      perform("baseline", stock),
    );

  // Keep the time of one run in reserve, so that the search's last run can end before the deadline.
  const leftMs = Math.floor(deadlineMs - performance.now() - job.expectedMs);
  if (leftMs < shrinkingMsMin) return found;
  const search = shrinkJob(violation, Math.min(leftMs, shrinkingMsMax));
  await perform("shrink", search);
  const smallest = newestRun(nightlyRun.directory, search);
  if (smallest?.manifest.outcome === "violated") found.shrunk = replayCommand(nightlyRun.directory, smallest);
  return found;
}

/** A seed does not repeat what a search for failpoints has struck. The run's schedule does. */
function withStrikes({ spec, directory }: Violation): RunSpec {
  return spec.faults === "failpoints" ? { ...spec, schedule: readSchedule(directory) } : spec;
}

/** The sentence that says whether the property also breaks on the stock release. */
export async function compareWithBaseline(
  job: Job,
  spec: RunSpec,
  release: string,
  property: string,
  perform: (job: Job) => Promise<JobResult>,
): Promise<string> {
  const stock = runJob(job.topic.name, {
    ...spec,
    release,
    image: undefined,
    distribution: undefined,
    fixed: undefined,
    mutant: undefined,
  });
  for (let run = 1; run <= baselineRuns; run++) {
    const { status, detail, failed } = await perform({
      ...stock,
      id: jobId("baseline", job.id, String(run)),
    });
    // A violation counts even in a run that did not finish. A pass does not, hence this order.
    if (failed.some(({ name, verdict }) => name === property && verdict === "violated"))
      return `The stock release fails too: ${release} violates it in run ${run} of the same job.`;
    if (status !== "done") return `The job did not run to its end on ${release}: ${detail}`;
    const open = failed.find(({ name, verdict }) => name === property || verdict === "unknown");
    if (open !== undefined)
      return `The comparison is inconclusive: on ${release}, run ${run} of the same job ends with the verdict ${open.verdict} for ${open.name}.`;
  }
  return `${release} did not violate it in ${baselineRuns} runs of the same job. Real servers do not repeat a run exactly, so it may still have the defect.`;
}

function shrinkJob({ job, spec, directory, property }: Violation, timeMs: number): Job {
  const words = ["shrink", directory, "--property", property, "--time", formatDuration(timeMs)];
  // We stored this run ourselves, so it needs no consent. Its secrets come from the plan.
  words.push("--yes", ...flagsOfRun(spec, secretOptions));
  return { ...job, id: jobId("shrink", job.id), words, limitMs: timeMs + job.limitMs };
}
