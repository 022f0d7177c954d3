import type { LoadedPatches } from "../../../model/index.ts";
import type { FailureGroup, JobFailure, JobResult } from "../../../results/nightly/index.ts";
import { flagsOfRun } from "../../run/spec-flags.ts";
import { type RunSpec, clusterKindOf } from "../../run/spec.ts";
import { secretOptions } from "../../run/stored-spec.ts";
import { formatDuration } from "../../io/terminal/command-line.ts";
import { ownCommand } from "../../io/terminal/own-command.ts";
import { type Job, isAmongPeers } from "../../nightly/plan/job.ts";
import { jobId, runJob } from "../../nightly/plan/make-job.ts";
import { doJob } from "../../nightly/scheduler/do-job.ts";
import { newestRun, replayCommand } from "../../nightly/scheduler/job-files.ts";
import type { NightlyRun } from "../../nightly/scheduler/nightly-file.ts";
import { onBaseline, specToRepeat } from "../../nightly/steering/repetitions.ts";
import { baselineRuns } from "../../nightly/steering/symptoms.ts";

export interface FollowUpOptions {
  /** The release that repeats each failure. */
  readonly baseline: string | undefined;
  /** The time that remains for shrinking, in ms. */
  readonly leftMs: number;
  readonly stop: AbortSignal;
  readonly note: (line: string) => void;
}

/** A search on real servers needs a few runs to find anything. */
const shrinkingMsMin = 180_000;
const shrinkingMsMax = 1_800_000;
/** An episode takes a fraction of a second. It is always shrunk, because `replay` knows only a run's first. */
const episodeShrinkingMs = 30_000;

type FollowUp = Pick<FailureGroup, "baseline" | "shrunk">;

/** A run with an incident. */
interface Violation {
  readonly job: Job;
  readonly spec: RunSpec;
  readonly directory: string;
  readonly patches: LoadedPatches | undefined;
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
      patches: run.manifest.build?.patches,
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
  const { job, spec, incident } = violation;
  const { title, mayFollow } = incident;
  const found: { baseline?: string; shrunk?: string } = {};
  const isEpisode = isAmongPeers(job);
  // A job among peers has played its deviations on the baseline itself. Other checks see only the stored episode.
  const isOpen = isEpisode
    ? incident.checks?.includes("answers-peers") !== true && spec.mutant === undefined
    : clusterKindOf(spec) === "docker";
  if (baseline !== undefined && isOpen) {
    note(`${title} in ${job.id}: baseline`);
    const stock = onBaseline(spec, baseline, violation.patches);
    const words = ["replay", violation.directory, "--release", baseline, "--runs", "1", ...consentFor(spec)];
    const repeat = (each: Job): Promise<JobResult> => perform(isEpisode ? { ...each, words } : each);
    found.baseline = await compareWithBaseline(job, stock, baseline, incident, repeat);
  }

  // Keep the time of one run in reserve, so that the search's last run can end before the deadline.
  const leftMs = Math.floor(deadlineMs - performance.now() - job.expectedMs);
  if (!isEpisode && (leftMs < shrinkingMsMin || mayFollow !== undefined)) return found;
  const search = shrinkJob(violation, isEpisode ? episodeShrinkingMs : Math.min(leftMs, shrinkingMsMax));
  note(`${title} in ${job.id}: shrink`);
  await perform(search);
  const smallest = newestRun(nightlyRun.directory, search);
  if (smallest?.manifest.outcome === "violated") found.shrunk = replayCommand(nightlyRun.directory, smallest);
  return found;
}

/** The sentence that says whether the stock release has the same incident. `spec` is the job on that release. */
export async function compareWithBaseline(
  job: Job,
  spec: RunSpec,
  release: string,
  { title, checks = [] }: Pick<JobFailure, "title" | "checks">,
  perform: (job: Job) => Promise<JobResult>,
): Promise<string> {
  const stock = runJob(job.topic.name, spec);
  let doubt: string | undefined;
  for (let run = 1; run <= baselineRuns; run++) {
    const { status, detail, failed } = await perform({
      ...stock,
      id: jobId("baseline", job.id, String(run)),
    });
    // A violation counts even in a run that did not finish. A pass does not, hence this order.
    if (failed.some((failure) => failure.title === title && failure.verdict === "violated"))
      return `The stock release fails too: ${release} has this incident in run ${run} of the same job.`;
    if (status !== "done") return `The job did not run to its end on ${release}: ${detail}`;
    // The same bug can have another title, or pass for a known defect of the stock release.
    const open = failed.find(
      (each) => each.verdict !== "known-defect" || each.checks?.some((check) => checks.includes(check)),
    );
    if (open !== undefined)
      doubt ??= `on ${release}, run ${run} of the same job ends with the verdict ${open.verdict} for ${open.title}`;
  }
  if (doubt !== undefined) return `The comparison is inconclusive: ${doubt}.`;
  return `${release} did not have this incident in ${baselineRuns} runs of the same job. Real servers do not repeat a run exactly, so it may still have the defect.`;
}

function shrinkJob({ job, spec, directory, incident, number }: Violation, timeMs: number): Job {
  const words = ["shrink", directory, "--incident", incident.title, "--time", formatDuration(timeMs)];
  words.push(...consentFor(spec));
  return { ...job, id: jobId("shrink", job.id, String(number)), words, limitMs: timeMs + job.limitMs };
}

/** We stored the run ourselves, so it needs no consent. Its secrets come from the plan. */
function consentFor(spec: RunSpec): readonly string[] {
  return ["--yes", ...flagsOfRun(spec, secretOptions)];
}
