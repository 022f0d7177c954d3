import type { FailureGroup, JobResult } from "../../../results/nightly/index.ts";
import { flagsOfRun } from "../../run/parse-spec.ts";
import { type RunSpec, clusterKindOf } from "../../run/spec.ts";
import { secretOptions } from "../../run/stored-spec.ts";
import { formatDuration, quoted } from "../../terminal/command-line.ts";
import { ownCommand } from "../../terminal/own-command.ts";
import type { Job } from "../plan/job.ts";
import { jobId, runJob, specOfJob } from "../plan/jobs-of-plan.ts";
import { doJob } from "../scheduler/do-job.ts";
import { newestRun } from "../scheduler/job-result.ts";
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

/**
 * Repeats the first job of each violation on a stock release, and shrinks it if time remains. Only the
 * summary changes.
 */
export async function followUp(
  nightlyRun: NightlyRun,
  failures: readonly FailureGroup[],
  options: FollowUpOptions,
): Promise<readonly FailureGroup[]> {
  const { baseline, stop, note } = options;
  const deadlineMs = performance.now() + options.leftMs;
  const followed: FailureGroup[] = [];
  /** A job that broke several properties is followed up once. */
  const followUpsByJob = new Map<string, Pick<FailureGroup, "baseline" | "shrunk">>();
  for (const group of failures) {
    const job = nightlyRun.jobs.find(({ id }) => id === group.jobs[0]?.id);
    const run =
      job?.topic.kind === "run" && group.verdict === "violated"
        ? newestRun(nightlyRun.directory, job)
        : undefined;
    if (job === undefined || run?.manifest.kind !== "run" || stop.aborted) {
      followed.push(group);
      continue;
    }

    const spec = specOfJob(nightlyRun.plan, job);
    if (spec !== undefined && !followUpsByJob.has(job.id)) {
      const perform = async (other: Job): Promise<JobResult> => {
        note(`${group.property} in ${job.id}: ${other.id.split("-")[0]}`);
        return (await doJob(other, { directory: nightlyRun.directory, command: ownCommand() }, stop)).result;
      };
      const isCompared = baseline !== undefined && clusterKindOf(spec) === "docker";
      const compared = isCompared
        ? { baseline: await compareWithBaseline(job, spec, baseline, group.property, perform) }
        : {};

      const leftMs = Math.floor(deadlineMs - performance.now() - job.expectedMs);
      const shrunk =
        leftMs < shrinkingMsMin
          ? undefined
          : await shrink(job, spec, run.directory, group.property, leftMs, nightlyRun, perform);
      followUpsByJob.set(job.id, { ...compared, ...(shrunk === undefined ? {} : { shrunk }) });
    }
    followed.push({ ...group, ...followUpsByJob.get(job.id) });
  }
  return followed;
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
    if (failed.some(({ name, verdict }) => name === property && verdict === "violated"))
      return `The stock release fails too: ${release} violates it in run ${run} of the same job.`;
    if (status !== "done") return `The job did not run to its end on ${release}: ${detail}`;
  }
  return `Only your build fails: ${release} does not violate it in ${baselineRuns} runs of the same job.`;
}

/** The command of the smallest run that was found; undefined if none failed again. */
async function shrink(
  job: Job,
  spec: RunSpec,
  directory: string,
  property: string,
  leftMs: number,
  nightlyRun: NightlyRun,
  perform: (job: Job) => Promise<JobResult>,
): Promise<string | undefined> {
  const timeMs = Math.min(leftMs, shrinkingMsMax);
  const words = ["shrink", directory, "--property", property, "--time", formatDuration(timeMs)];
  // We stored this run ourselves, so it needs no consent. Its secrets come from the plan.
  words.push("--yes", ...flagsOfRun(spec, secretOptions));
  const search = { ...job, id: jobId("shrink", job.id), words, limitMs: timeMs + job.limitMs };
  await perform(search);
  const smallest = newestRun(nightlyRun.directory, search);
  return smallest?.manifest.outcome === "violated"
    ? `zabcheck replay ${quoted(smallest.directory)}`
    : undefined;
}
