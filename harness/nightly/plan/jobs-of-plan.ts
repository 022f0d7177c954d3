import { isDeepStrictEqual } from "node:util";
import { Random } from "../../../model/random.ts";
import { redact } from "../../../model/secrets.ts";
import type { JobTopic } from "../../../results/nightly/index.ts";
import { drawActions } from "../../run/failpoints.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import { wordsOfRun } from "../../run/spec-flags.ts";
import type { RunSpec } from "../../run/spec.ts";
import type { Job } from "./job.ts";
import { dockerOverheadMs, explorationJob, reproductionJob, runJob } from "./make-job.ts";
import { PairwiseSeeds } from "./pairwise.ts";
import type { NightlyPlan, RunMatrix } from "./plan.ts";

const smokeTestMsMax = 10_000;
/** Failpoints find the most, so one run for each mix of their actions comes before all other jobs. */
const firstFailpointRuns = 4;

/** A run that the plan allows, before the runs are put in order. */
interface PossibleRun {
  /** The position of its seed among those of its combination. */
  readonly round: number;
  /** The share of its faults that had an effect on its workload in earlier nightly runs. */
  readonly exercisedShare: number;
  readonly seed: number;
  readonly job: Job;
  /**
   * Makes the same job with another seed. Present if the plan leaves the seed open, and if the seed decides
   * the servers' settings (`vary`).
   */
  readonly withSeed: ((seed: number) => Job) | undefined;
}

/**
 * The jobs of a plan in the order in which they run. Every combination runs with its first seed before any
 * runs with its second, so that a short nightly run still covers everything. Within a round, the jobs that
 * earlier nightly runs have exercised least come first. Parts of the plan with different faults take turns,
 * so that a nightly run that ends early has had its share of each. Seeds that the plan leaves open are drawn
 * from the nightly run's seed.
 */
export function jobsOf(
  plan: NightlyPlan,
  nightlySeed: number,
  exercised: (topic: JobTopic) => number = () => 0,
): readonly Job[] {
  const runs = withPairwiseSettings(interleave(groupRuns(plan, nightlySeed, exercised)));
  const first = runs.filter(({ topic }) => topic.faults === "failpoints").slice(0, firstFailpointRuns);
  return withUniqueIds([
    ...first,
    ...plan.explorations.map((plannedExploration) => explorationJob(plannedExploration, nightlySeed)),
    ...plan.reproductions.map((name) => reproductionJob(name, plan)),
    ...runs.filter((job) => !first.includes(job)),
  ]);
}

/** Expands the matrices, and groups their runs by faults. A matrix with `runsMax` is a group of its own. */
function groupRuns(
  plan: NightlyPlan,
  nightlySeed: number,
  exercised: (topic: JobTopic) => number,
): readonly (readonly PossibleRun[])[] {
  const groups = new Map<string, readonly PossibleRun[]>();
  for (const [i, matrix] of plan.runs.entries()) {
    const runs = expandMatrix(matrix, i, nightlySeed, exercised);
    if (matrix.runsMax === undefined) {
      const key = [...new Set(matrix.combinations.map(({ options }) => options.faults))].join(" ");
      groups.set(key, [...(groups.get(key) ?? []), ...runs]);
    } else {
      // The seed breaks ties. Drawn seeds are random, so the cut does not always keep the same combinations.
      const mostNeededFirst = runs.toSorted((a, b) => byNeed(a, b) || a.seed - b.seed);
      groups.set(String(i), mostNeededFirst.slice(0, matrix.runsMax));
    }
  }
  return [...groups.values()];
}

/** One run for each combination and seed. `position` is that of the matrix in its plan. */
function expandMatrix(
  matrix: RunMatrix,
  position: number,
  nightlySeed: number,
  exercised: (topic: JobTopic) => number,
): readonly PossibleRun[] {
  return matrix.combinations.flatMap(({ workload, name, options }, k) => {
    const withSeed = (chosen: number): Job =>
      runJob(name, parseRunSpec(workload, { ...options, seed: chosen }), matrix.limit);
    const isSeedFree = options.vary === true && typeof matrix.seeds === "number";
    return seedsOf(matrix, nightlySeed, `${position}/${k}`).map((seed, round) => {
      const job = withSeed(seed);
      return {
        round,
        exercisedShare: exercised(job.topic),
        seed,
        job,
        withSeed: isSeedFree ? withSeed : undefined,
      };
    });
  });
}

/**
 * Spreads the runs of each group evenly over the whole order. A group of two gets the turns 0 and 1/2, and
 * a group of three 0, 1/3 and 2/3. Smoke tests come first.
 */
function interleave(groups: readonly (readonly PossibleRun[])[]): readonly PossibleRun[] {
  const beforeAllTurns = -1;
  const turns = groups.flatMap((group) =>
    group.toSorted(byNeed).map((run, index) => {
      const turn = isSmokeTest(run.job) ? beforeAllTurns : index / group.length;
      return { run, turn };
    }),
  );
  return turns.toSorted((a, b) => a.turn - b.turn).map(({ run }) => run);
}

/** Every pair of settings is covered long before this many runs, and choosing a seed takes time. */
const pairwiseRunsMax = 60;

/**
 * Chooses seeds so that every two values of different settings occur together in some run (pairwise testing).
 * Each list of faults has its own chooser. Otherwise a pair might be covered only by a run without restarts.
 */
function withPairwiseSettings(runs: readonly PossibleRun[]): readonly Job[] {
  const choosers = new Map(runs.map(({ job }) => [job.topic.faults, new PairwiseSeeds()]));
  return runs.map(({ job, seed, withSeed }, index) => {
    if (withSeed === undefined || index >= pairwiseRunsMax) return job;
    const { faults } = job.topic;
    // With failpoints, the seed also decides the actions of the strikes, so they count as one more setting.
    const traitsOf = (each: number): readonly string[] =>
      faults === "failpoints" ? [drawActions(each).join()] : [];
    return withSeed(choosers.get(faults)!.choose(seed, traitsOf));
  });
}

/** The run of a job, with the secrets that a stored job lacks; undefined if the plan has no such run. */
export function specOfJob({ runs }: NightlyPlan, { topic, words }: Job): RunSpec | undefined {
  return runs
    .flatMap(({ combinations }) => combinations)
    .filter(({ name }) => topic.kind === "run" && name === topic.name)
    .map(({ workload, options }) => parseRunSpec(workload, { ...options, seed: topic.seed }))
    .find((spec) => isDeepStrictEqual(wordsOfRun(spec).map(redact), words.map(redact)));
}

/** A short run without faults finds a broken build soonest. */
export function isSmokeTest({ topic, expectedMs }: Job): boolean {
  return (
    topic.faults === "none" && topic.where !== "embedded" && expectedMs <= dockerOverheadMs + smokeTestMsMax
  );
}

/** Earlier rounds come first, and within a round the runs that were exercised least. */
function byNeed(a: PossibleRun, b: PossibleRun): number {
  return a.round - b.round || a.exercisedShare - b.exercisedShare;
}

/**
 * Each combination draws its own seeds, because the same seed would give it the same faults as the others.
 */
function seedsOf({ seeds }: RunMatrix, nightlySeed: number, combination: string): readonly number[] {
  if (typeof seeds !== "number") return seeds;
  const random = new Random(nightlySeed).fork(`nightly/${combination}`);
  return Array.from({ length: seeds }, () => random.below(2 ** 31));
}

/** Adds numbers to jobs that have the same name. */
function withUniqueIds(jobs: readonly Job[]): readonly Job[] {
  const seen = new Map<string, number>();
  return jobs.map((job) => {
    const count = (seen.get(job.id) ?? 0) + 1;
    seen.set(job.id, count);
    return count === 1 ? job : { ...job, id: `${job.id}~${count}` };
  });
}
