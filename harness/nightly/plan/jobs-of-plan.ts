import { isDeepStrictEqual } from "node:util";
import { InputError } from "../../../model/errors.ts";
import { Random } from "../../../model/random.ts";
import { redact } from "../../../model/secrets.ts";
import type { JobTopic } from "../../../results/nightly/index.ts";
import { dimensionsIn } from "../../run/dimensions/choose.ts";
import { type Turn, fitsTurn, isSmall, styleOf, turnOf, turnsOfRuns } from "../../run/dimensions/styles.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import type { RunOptions, RunSpec } from "../../run/spec.ts";
import { breaksDisks, chooseFaults } from "../../schedules/choose-faults.ts";
import { plainFamilies } from "../../schedules/faults/index.ts";
import { type Job, type JobRecipe, type RunOverrides, kindOfJob, recipeOf } from "./job.ts";
import { dockerOverheadMs } from "../../run/workload-kind.ts";
import { explorationJob, reproductionJob, runJob, wordsOfRunJob } from "./make-job.ts";
import { PairwiseSeeds, seedsThatFit } from "./pairwise.ts";
import type { Combination, NightlyPlan, RunMatrix } from "./plan.ts";

const smokeTestMsMax = 10_000;

/** A run that the plan allows, before the runs are put in order. */
interface PossibleRun {
  /** The position of its seed among those of its combination. */
  readonly round: number;
  /** The share of its faults that had an effect on its workload in earlier nightly runs. */
  readonly exercisedShare: number;
  readonly seed: number;
  readonly job: Job;
  readonly combination: Combination;
  readonly limitMs: number | undefined;
  /** Present if the plan leaves the seed open, and the seed decides the dimensions (`vary`). */
  readonly turn: Turn | undefined;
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
  const groups = groupRuns(plan, nightlySeed, exercised);
  const isOpening = ({ job, round }: PossibleRun): boolean => round === 0 && kindOfJob(job).isQuick;
  const later = groups.map((group) => group.filter((run) => !isOpening(run)));
  return withUniqueIds([
    ...groups.flat().flatMap((run) => (isOpening(run) ? run.job : [])),
    ...plan.explorations.map((plannedExploration) => explorationJob(plannedExploration, nightlySeed)),
    ...plan.reproductions.map((name) => reproductionJob(name, plan)),
    ...withUnpatchedJobs(withPairwiseSeeds(interleave(later))),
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
      // The seed breaks ties. The seeds are random, so the cut does not always keep the same combinations.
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
  const { limit: limitMs } = matrix;
  return matrix.combinations.flatMap((combination, k) => {
    const { vary, faults, schedule } = combination.options;
    const isSeedFree = vary === true && typeof matrix.seeds === "number";
    const turns = isSeedFree && (faults ?? schedule) === undefined ? turnsOfRuns() : undefined;
    return seedsOf(matrix, nightlySeed, `${position}/${k}`).map((drawn, round) => {
      const turn = turns?.next().value ?? (isSeedFree ? turnOf(drawn) : undefined);
      const seed = turn === undefined ? drawn : seedThatFits(turn, drawn);
      const job = jobOf(combination, seed, limitMs);
      return { round, exercisedShare: exercised(job.topic), seed, job, combination, limitMs, turn };
    });
  });
}

function specOf(combination: Combination, seed: number | null, overrides: RunOverrides = {}): RunSpec {
  const { workload = combination.workload, ...options } = overrides;
  return parseRunSpec(workload, { ...combination.options, ...options, seed });
}

function jobOf(
  combination: Combination,
  seed: number,
  limitMs: number | undefined,
  overrides?: RunOverrides,
): Job {
  const spec = specOf(combination, seed, overrides);
  return { ...runJob(combination.name ?? spec.workload, spec, limitMs), ...(overrides && { overrides }) };
}

/** `seed` itself, or one that it draws. The plan has counted on the length of each turn's style. */
function seedThatFits(turn: Turn, seed: number): number {
  return seedsThatFit(seed, 1, (each) => fitsTurn(each, turn))[0] ?? seed;
}

/**
 * Spreads the runs of each group evenly over the whole order. A group of two gets the places 0 and 1/2, and
 * a group of three 0, 1/3 and 2/3. The first smoke test of each group comes before all.
 */
function interleave(groups: readonly (readonly PossibleRun[])[]): readonly PossibleRun[] {
  const beforeAll = -1;
  const places = groups.flatMap((group) => {
    const runs = group.toSorted(byNeed);
    const smokeTest = runs.find(({ job }) => isSmokeTest(job));
    return runs.map((run, index) => ({ run, place: run === smokeTest ? beforeAll : index / runs.length }));
  });
  return places.toSorted((a, b) => a.place - b.place).map(({ run }) => run);
}

/** Later runs keep their seeds, and so the dimensions have their own shares. Choosing also takes time. */
const pairwiseRunsMax = 60;

/**
 * Chooses seeds so that every dimension occurs, and then every two together (pairwise testing). Each style of
 * faults has its own chooser. Otherwise a pair might be covered only by a run without restarts.
 */
function withPairwiseSeeds(runs: readonly PossibleRun[]): readonly PossibleRun[] {
  const choosers = new Map<unknown, PairwiseSeeds>();
  return runs.map((run, index) => {
    const { seed, combination, limitMs, turn } = run;
    if (turn === undefined || index >= pairwiseRunsMax) return run;
    const spec = specOf(combination, seed);
    const chooser = choosers.getOrInsertComputed(styleOf(spec.faults), () => new PairwiseSeeds());
    // What is rare would always win. So the choice keeps the turn and the size.
    const fits = (each: number): boolean => fitsTurn(each, turn);
    const chosen = chooser.choose(seed, fits, (each) => {
      const other = specOf(combination, each);
      return sizeOf(other) === sizeOf(spec) ? traitsOf(other) : [];
    });
    return { ...run, seed: chosen, job: jobOf(combination, chosen, limitMs) };
  });
}

/** After this many runs with patches, one has none. */
const patchedRunsInRow = 4;

/**
 * A patch can also hide a change in code that it does not touch, such as a caller. So the first run has no
 * patches, and neither have some later ones on each build.
 */
function withUnpatchedJobs(runs: readonly PossibleRun[]): readonly Job[] {
  const patchedByBuild = new Map<string, number>();
  return runs.map(({ job, seed, combination, limitMs }) => {
    // A run that compares its failures itself would spend its time on the known defects.
    if (combination.options.patches !== "all" || kindOfJob(job).comparedCheck !== undefined) return job;
    const { where, faults } = job.topic;
    const patched = patchedByBuild.get(where) ?? patchedRunsInRow;
    const isFirst = patchedByBuild.size === 0;
    const isDue = isFirst || (patched >= patchedRunsInRow && !provokesKnownDefects(faults));
    patchedByBuild.set(where, isDue ? 0 : patched + 1);
    return isDue ? jobOf(combination, seed, limitMs, { patches: "none" }) : job;
  });
}

/** Without patches, a run with these faults would seldom be checked to its end. */
function provokesKnownDefects(faults: string): boolean {
  if (faults === "schedule") return true;
  const plain = plainFamilies.filter(({ lasts }) => lasts === undefined).map(({ name }) => name);
  return chooseFaults(faults).families.some((family) => breaksDisks(family) || !plain.includes(family.name));
}

/** The number of a run's heavy dimensions, each of which slows its clients down. */
function sizeOf(spec: RunSpec): number | "small" {
  return isSmall(spec) ? "small" : dimensionsIn(spec.dimensions).filter(({ isHeavy }) => isHeavy).length;
}

/** Faults do not count. A run with many would win, and none of them would get its time. */
function traitsOf({ workload, dimensions = "none" }: RunSpec): readonly string[] {
  return [workload, ...dimensions.split(",")];
}

/** The run of a job, with the secrets that a stored job lacks; undefined if the plan has no such run. */
export function specOfJob(plan: NightlyPlan, job: Job): RunSpec | undefined {
  const origin = originOf(plan, job);
  return origin && specOf(origin.combination, job.topic.seed, job.overrides);
}

/**
 * The same run with other overrides, and with another seed unless the plan names it. Undefined if the plan has
 * no such run, or if its options do not fit the overrides.
 */
export function redrawJob(plan: NightlyPlan, job: Job, overrides: RunOverrides): Job | undefined {
  const origin = originOf(plan, job);
  if (origin === undefined) return undefined;
  const { matrix, combination } = origin;
  const own = job.topic.seed!;
  // The seed of a varied run has also drawn its dimensions.
  const isSeedFree =
    typeof matrix.seeds === "number" && (!combination.options.vary || "dimensions" in overrides);
  const seed = isSeedFree ? new Random(own).fork("retry").below(2 ** 31) : own;
  return unlessRefused(() => jobOf(combination, seed, matrix.limit, overrides));
}

/** The options that the plan gives to a job's run; undefined if it has no such run. */
export function plannedOptionsOf(plan: NightlyPlan, job: Job): RunOptions | undefined {
  return originOf(plan, job)?.combination.options;
}

/** That run on these servers. Undefined unless the plan allows it, so a stored recipe can add no option. */
export function jobOfRecipe({ runs }: NightlyPlan, recipe: JobRecipe, where: string): Job | undefined {
  return runs
    .flatMap(({ combinations, limit }) =>
      combinations.flatMap(
        (combination) => unlessRefused(() => jobOf(combination, recipe.seed, limit)) ?? [],
      ),
    )
    .find((job) => job.topic.where === where && isDeepStrictEqual(recipeOf(job), recipe));
}

function originOf(
  { runs }: NightlyPlan,
  { topic, words, overrides }: Job,
): { readonly matrix: RunMatrix; readonly combination: Combination } | undefined {
  return runs
    .flatMap((matrix) => matrix.combinations.map((combination) => ({ matrix, combination })))
    .filter(({ combination: { name } }) => topic.kind === "run" && (name ?? topic.name) === topic.name)
    .find(({ combination }) => {
      const spec = unlessRefused(() => specOf(combination, topic.seed, overrides));
      return spec !== undefined && isDeepStrictEqual(wordsOfRunJob(spec).map(redact), words.map(redact));
    });
}

/** Undefined if `parse` throws InputError. */
export function unlessRefused<Value>(parse: () => Value): Value | undefined {
  try {
    return parse();
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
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
