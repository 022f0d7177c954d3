import {
  type BehaviourComparison,
  type JobResult,
  type Undecided,
  isChecked,
} from "../../../results/nightly/index.ts";
import { canonicalJson } from "../../../model/key-order.ts";
import type { Json } from "../../../model/index.ts";
import { isModule } from "../../../model/command-words.ts";
import { dimensions } from "../../run/dimensions/index.ts";
import { pathPrefix } from "../../run/spec-flags.ts";
import type { RunOptions } from "../../run/spec.ts";
import { type Job, dimensionsOfJob, optionOfJob } from "../plan/job.ts";
import { plannedOptionsOf } from "../plan/jobs-of-plan.ts";
import type { NightlyPlan } from "../plan/plan.ts";

/*
 * A nightly run passes only if it has decided all that it planned. Each job has some *goals*: its workload,
 * its faults and its dimensions, on its servers. A goal is decided if one job has been checked to its end
 * with it. So a job may stay undecided if others stand in for it. They need the same options in the plan: a
 * job with another program, or with fewer servers, tests something else.
 */

export interface Goal {
  readonly kind: "workload" | "fault" | "dimension" | "schedule" | "no patches" | "job";
  readonly name: string;
  /** The servers. What holds on one build says nothing about another. */
  readonly where: string;
}

/** A goal that none of its jobs has decided. */
export interface OpenGoal extends Goal {
  readonly jobs: readonly Job[];
}

/** The goals that no job has decided, in the order of the jobs. A job without a result has no goals. */
export function openGoals(
  plan: NightlyPlan,
  jobs: readonly Job[],
  results: ReadonlyMap<string, JobResult>,
): readonly OpenGoal[] {
  const goals = new Map<string, Goal & { readonly jobs: Job[] }>();
  const decided = new Set<string>();
  const jobsById = new Map(jobs.map((job) => [job.id, job]));
  for (const job of jobs) {
    const result = results.get(job.id);
    if (result === undefined) continue;
    const options = optionsKey(plan, jobsById.get(job.retryOf ?? job.id) ?? job);
    const keyOf = ({ kind, name, where }: Goal): string =>
      `${kind} ${name} ${where} ${goalsOfBuild.includes(kind) ? "" : options}`;
    const planned = goalsOf(job, result);
    for (const goal of planned)
      goals.getOrInsertComputed(keyOf(goal), () => ({ ...goal, jobs: [] })).jobs.push(job);
    for (const goal of [...planned, ...appliedFaults(job, result)])
      if (decides(job, result, goal)) decided.add(keyOf(goal));
  }
  return [...goals].filter(([key]) => !decided.has(key)).map(([, goal]) => goal);
}

/** A nightly run spreads these over the jobs of a build, whatever their options. */
const goalsOfBuild: readonly Goal["kind"][] = ["dimension", "no patches"];

/** These are part of a goal, or only say how it is sampled. */
const samplingOptions: ReadonlySet<string> = new Set<keyof RunOptions>([
  "release",
  "faults",
  "dimensions",
  "schedule",
  "path",
  "patches",
  "vary",
  "time",
  "coverage",
]);

function optionsKey(plan: NightlyPlan, job: Job): string {
  const options = Object.entries(plannedOptionsOf(plan, job) ?? {});
  return canonicalJson(Object.fromEntries(options.filter(([name]) => !samplingOptions.has(name))) as Json);
}

function goalsOf(job: Job, result: JobResult): readonly Goal[] {
  const { id, topic, overrides, retryOf, purpose } = job;
  // The plan has not asked for such a job, so it owes nothing.
  if (purpose !== undefined) return [];
  const named = (kind: Goal["kind"], ...names: readonly string[]): readonly Goal[] =>
    names.map((name) => ({ kind, name, where: topic.where }));
  if (topic.kind !== "run") return named("job", retryOf ?? id);
  const [, workload = ""] = job.words;
  const schedule = optionOfJob(job, "--schedule");
  const faults = topic.faults.split(",").filter((name) => name !== "none");
  return [
    // Two modules may give their workloads one name.
    ...named("workload", isModule(workload) ? workload : topic.name),
    // The paths of the model are samples of one kind, as the seeds of a fault are.
    ...(schedule === undefined
      ? named("fault", ...faults)
      : named("schedule", schedule.startsWith(pathPrefix) ? pathPrefix : schedule)),
    // A run leaves out the dimensions that its build cannot have, and says so.
    ...named("dimension", ...(result.dimensions ?? dimensionsOfJob(job))),
    ...(overrides?.patches === "none" ? named("no patches", "") : []),
  ];
}

/** A job with `--faults all` can stand in for one with `--faults kill`. */
function appliedFaults({ topic: { where } }: Job, { evidence }: JobResult): readonly Goal[] {
  const applied = (evidence?.faults ?? []).filter(({ outcome }) => outcome === "applied");
  return applied.map(({ family }) => ({ kind: "fault", name: family, where }));
}

function decides(job: Job, result: JobResult, goal: Goal): boolean {
  // Known defects may harm such a job. It still shows that the build works without our patches.
  if (goal.kind === "no patches") return result.status === "done" && result.verdict !== "unknown";
  const check = ownCheckOf(goal);
  return (
    isChecked(result) &&
    (check === undefined || hasExercised(result, check) || isImpossible(job, result, check))
  );
}

function ownCheckOf({ kind, name }: Goal): string | undefined {
  return kind === "dimension" ? dimensions.find((each) => each.name === name)?.check : undefined;
}

function hasExercised({ held, failed }: JobResult, check: string): boolean {
  return held.includes(check) || failed.some(({ checks = [] }) => checks.includes(check));
}

/**
 * True if the machine or the user's settings prevent a check, which the summary says. Another dimension can
 * prevent it too, but a retry has none that it does not need.
 */
function isImpossible(
  { retryOf }: Job,
  { machineLimits = [], notChecked = [] }: JobResult,
  check: string,
): boolean {
  return [...machineLimits, ...(retryOf === undefined ? [] : notChecked)].some(({ name }) => name === check);
}

const words: { readonly [kind in Goal["kind"]]: (goal: OpenGoal) => string } = {
  workload: ({ name, where }) => `the workload ${name} on ${where}`,
  fault: ({ name, where }) => `the fault ${name} on ${where}`,
  dimension: ({ name, where }) => `the dimension ${name} on ${where}`,
  schedule: ({ jobs }) => `the schedule of ${jobs[0]!.id}`,
  "no patches": ({ where }) => `${where} without patches`,
  job: ({ name }) => `the job ${name}`,
};

/** The check `server-logs` may have tolerated it, for it cannot know what the baseline logs. */
export function undecidedExceptions(comparison: BehaviourComparison | undefined): readonly Undecided[] {
  return (comparison?.exceptions ?? []).map(({ name, jobs }) => ({
    name: `why ${comparison!.where} often logs ${name}, unlike ${comparison!.with}`,
    jobs,
  }));
}

/** An open goal as the summary has it. */
export function asUndecided(goal: OpenGoal): Undecided {
  const check = ownCheckOf(goal);
  const name = words[goal.kind](goal) + (check === undefined ? "" : ` (its check is ${check})`);
  return { name, jobs: goal.jobs.map(({ id }) => id) };
}
