import { sumBy } from "../../../checkers/support/collections.ts";
import type { KnownJob } from "../coverage/job-coverage.ts";
import { type Job, plannedMsOf, recipeOf } from "../plan/job.ts";
import { jobOfRecipe } from "../plan/jobs-of-plan.ts";
import type { NightlyPlan } from "../plan/plan.ts";

/** Such jobs repeat old seeds. The rest of the time goes to new ones. */
const timeShareMax = 0.25;
/** Some code runs only by luck, so a method gets only this many jobs. */
const triesMax = 2;
/** Drawing a job from each combination of the plan takes time. */
const candidatesMax = 50;

export interface ReachRequest {
  readonly plan: NightlyPlan;
  /** The servers, as `JobTopic.where` names them. */
  readonly where: string;
  /** The keys of their changed methods that have not run yet. */
  readonly untested: readonly string[];
  readonly known: readonly KnownJob[];
  /** All jobs of the nightly run. */
  readonly jobs: readonly Job[];
  readonly hasEnded: (job: Job) => boolean;
}

/**
 * The job of an earlier nightly run that has reached most of these methods, on tonight's servers. There is one
 * such job at a time, because its coverage decides the next.
 */
export function nextReachingJob({
  plan,
  where,
  untested,
  known,
  jobs,
  hasEnded,
}: ReachRequest): Job | undefined {
  const added = jobs.filter(({ purpose }) => purpose === "reach");
  if (untested.length === 0 || !added.every(hasEnded)) return undefined;
  if (sumBy(added, ({ expectedMs }) => expectedMs) >= timeShareMax * plannedMsOf(jobs)) return undefined;

  const recipesOf = (some: readonly Job[]): readonly string[] =>
    some.filter(({ topic }) => topic.where === where).map((job) => JSON.stringify(recipeOf(job)));
  const byRecipe = new Map(known.toReversed().map((job) => [JSON.stringify(job.recipe), job]));
  const tried = recipesOf(added).flatMap((recipe) => byRecipe.get(recipe) ?? []);
  const wanted = untested.filter((method) => tried.filter((job) => job.reaches(method)).length < triesMax);
  const done = new Set(recipesOf(jobs.filter(hasEnded)));
  const candidates = known
    .filter(({ recipe }) => !done.has(JSON.stringify(recipe)))
    .map((job) => ({ recipe: job.recipe, count: wanted.filter((method) => job.reaches(method)).length }))
    .filter(({ count }) => count > 0)
    .toSorted((a, b) => b.count - a.count);
  for (const { recipe } of candidates.slice(0, candidatesMax)) {
    const job = jobOfRecipe(plan, recipe, where);
    if (job !== undefined) return { ...job, id: `${job.id}~reach${added.length + 1}`, purpose: "reach" };
  }
  return undefined;
}
