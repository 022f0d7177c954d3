import { type JobResult, type JobStatus, isChecked } from "../../../results/nightly/index.ts";
import { dimensionsIn } from "../../run/dimensions/choose.ts";
import { type Job, type RunOverrides, dimensionsOfJob, kindOfJob, optionOfJob } from "../plan/job.ts";
import { redrawJob } from "../plan/jobs-of-plan.ts";
import type { NightlyPlan } from "../plan/plan.ts";
import { type Goal, openGoals } from "../summary/undecided.ts";

/** A job that could not start has had its attempts, and the others would end in the same way again. */
const retriedStatuses: readonly JobStatus[] = ["done", "hung", "out of memory", "crashed", "ended early"];

/** One more job for each that has left a goal open, unless an earlier retry takes care of that goal. */
export function retriesOf(
  plan: NightlyPlan,
  jobs: readonly Job[],
  results: ReadonlyMap<string, JobResult>,
): readonly Job[] {
  if (jobs.some(({ retryOf }) => retryOf !== undefined)) return [];
  const open = new Set(openGoals(plan, jobs, results));
  return jobs.flatMap((job) => {
    const result = results.get(job.id);
    if (result === undefined || !isWorthRetrying(job, result)) return [];
    const goals = [...open].filter((goal) => goal.jobs.includes(job));
    if (goals.length === 0) return [];
    for (const goal of goals) open.delete(goal);
    const patches = goals.some(({ kind }) => kind === "no patches") ? ({ patches: "none" } as const) : {};
    const narrowed = redrawJob(plan, job, { ...patches, ...onlyGoals(job, result, goals) });
    const retry = narrowed ?? redrawJob(plan, job, patches) ?? job;
    return { ...retry, id: `${job.id}~retry`, retryOf: job.id };
  });
}

/** A retry may start after the plan's time, and a search can take an hour. */
const searchRetryMsMax = 300_000;

function isWorthRetrying(job: Job, { status, verdict, failed }: JobResult): boolean {
  const { topic, expectedMs } = job;
  // A rule that does not fit would not fit again, and a doubtful episode has had its repetitions.
  const hasReason = status === "done" && failed.length > 0;
  if (kindOfJob(job).comparedCheck !== undefined && (hasReason || expectedMs > searchRetryMsMax))
    return false;
  // A search would reach the same limit again.
  if (topic.kind === "exploration" && status === "done") return false;
  return verdict !== "violated" && retriedStatuses.includes(status);
}

/**
 * Leaves out the faults and dimensions of a varied run that are decided. They may be what has kept the others
 * from it: under throttling, a flood never reaches the server's limit.
 */
function onlyGoals(job: Job, result: JobResult, goals: readonly Goal[]): RunOverrides {
  if (!job.words.includes("--vary")) return {};
  const names = (kind: Goal["kind"]): readonly string[] =>
    goals.filter((goal) => goal.kind === kind).map(({ name }) => name);
  const open = dimensionsIn(names("dimension").join(",") || "none");
  const needed = open.flatMap(({ name, needs = [] }) => [name, ...needs]);
  const dimensions = dimensionsOfJob(job).filter((name) => needed.includes(name));
  const overrides = { workload: job.words[1]!, dimensions: dimensions.join(",") || "none" };
  if (optionOfJob(job, "--schedule") !== undefined) return overrides;
  // If only a dimension's own check is missing, a fault may have cut its load short.
  const otherwise = isChecked(result) ? "none" : job.topic.faults;
  return { ...overrides, faults: names("fault").join(",") || otherwise };
}
