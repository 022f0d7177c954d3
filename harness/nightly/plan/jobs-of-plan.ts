import { basename } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { Random } from "../../../model/random.ts";
import { redact } from "../../../model/secrets.ts";
import type { JobTopic } from "../../../results/nightly/index.ts";
import { nameOfBuild } from "../../defects/reproductions.ts";
import { drawActions } from "../../run/failpoints.ts";
import { wordsOfRun, hasPrograms, parseRunSpec } from "../../run/parse-spec.ts";
import { type RunSpec, clusterKindOf } from "../../run/spec.ts";
import { formatDuration } from "../../terminal/command-line.ts";
import type { Job } from "./job.ts";
import { PairwiseSeeds } from "./pairwise.ts";
import { wordsOfOptions, type NightlyPlan, type PlannedExploration, type RunMatrix } from "./plan.ts";

const mebibyte = 2 ** 20;

/** The memory of one server in its container. */
const serverBytes = 512 * mebibyte;
/** Measured: 0.3 GiB, and 5 KiB for each operation of the history. The limit leaves room for checkers. */
const processBytesMin = 1024 * mebibyte;
const operationBytes = 12 * 1024;
/** The operations per second that a job without a rate gets memory for. */
const fullRate = 5000;

/** The time from the start to a quorum, and from the last operation to the report. */
export const dockerOverheadMs = 25_000;
/** One run of a reproduction. */
const reproductionMs = 45_000;
/**
 * At the usual rate, virtual time passes about three times as fast as real time, and checking takes as long
 * again.
 */
const embeddedShare = 0.6;
const embeddedOverheadMs = 3000;
/** Added to a multiple of a job's expected time, before the job counts as hung. */
const limitMarginMs = 300_000;
/** How long a job may take to stop after SIGINT. */
const graceMs = { inProcess: 30_000, withServers: 90_000 };
const smokeTestMsMax = 10_000;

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
  const runs = interleave(groupRuns(plan, nightlySeed, exercised));
  return withUniqueIds([
    ...plan.explorations.map((planned) => explorationJob(planned, nightlySeed)),
    ...plan.reproductions.map((name) => reproductionJob(name, plan)),
    ...withPairwiseSettings(runs),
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
    const all = matrix.combinations.flatMap(({ workload, name, options }, k) =>
      seedsOf(matrix, nightlySeed, `${i}/${k}`).map((seed, round) => {
        const withSeed = (chosen: number): Job =>
          runJob(name, parseRunSpec(workload, { ...options, seed: chosen }), matrix.limit);
        const job = withSeed(seed);
        const isSeedFree = options.vary === true && typeof matrix.seeds === "number";
        return { round, share: exercised(job.topic), seed, job, withSeed: isSeedFree ? withSeed : undefined };
      }),
    );
    if (matrix.runsMax !== undefined) {
      groups.set(String(i), all.toSorted((a, b) => byNeed(a, b) || a.seed - b.seed).slice(0, matrix.runsMax));
      continue;
    }
    const key = [...new Set(matrix.combinations.map(({ options }) => options.faults))].join(" ");
    groups.set(key, [...(groups.get(key) ?? []), ...all]);
  }
  return [...groups.values()];
}

/** Spreads the runs of each group evenly over the whole order. Smoke tests come first. */
function interleave(groups: readonly (readonly PossibleRun[])[]): readonly PossibleRun[] {
  return groups
    .flatMap((group) =>
      group.toSorted(byNeed).map((run, at) => ({ run, turn: isSmokeTest(run.job) ? -1 : at / group.length })),
    )
    .toSorted((a, b) => a.turn - b.turn)
    .map(({ run }) => run);
}

/** All pairs have met long before this many runs, and choosing takes time. */
const pairwiseRunsMax = 60;

/**
 * The runs with one kind of faults cover the settings among themselves, so that each pair also meets
 * restarts.
 */
function withPairwiseSettings(runs: readonly PossibleRun[]): readonly Job[] {
  const choosers = new Map(runs.map(({ job }) => [job.topic.faults, new PairwiseSeeds()]));
  return runs.map(({ job, seed, withSeed }, at) => {
    if (withSeed === undefined || at >= pairwiseRunsMax) return job;
    const { faults } = job.topic;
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

interface PossibleRun {
  readonly round: number;
  /** How well earlier nightly runs have exercised it. */
  readonly share: number;
  readonly seed: number;
  readonly job: Job;
  /** Present if any seed will do, and decides the settings. */
  readonly withSeed: ((seed: number) => Job) | undefined;
}

/** A short run without faults finds a broken build soonest. */
function isSmokeTest({ topic, expectedMs }: Job): boolean {
  return (
    topic.faults === "none" && topic.where !== "embedded" && expectedMs <= dockerOverheadMs + smokeTestMsMax
  );
}

function byNeed(a: PossibleRun, b: PossibleRun): number {
  return a.round - b.round || a.share - b.share;
}

/**
 * Each combination draws its own seeds, because the same seed would give it the same faults as the others.
 */
function seedsOf({ seeds }: RunMatrix, nightlySeed: number, combination: string): readonly number[] {
  if (typeof seeds !== "number") return seeds;
  const random = new Random(nightlySeed).fork(`nightly/${combination}`);
  return Array.from({ length: seeds }, () => random.below(2 ** 31));
}

/** The job for a run. `name` is that of its workload. */
export function runJob(name: string, spec: RunSpec, limitMs?: number): Job {
  const { servers, observers, variant, time, rate, seed } = spec;
  const kind = clusterKindOf(spec);
  const hasContainers = kind === "docker" || kind === "system";
  const faults = spec.schedule === undefined ? spec.faults : "schedule";
  const operations = ((rate || fullRate) * time) / 1000;
  const processBytes = Math.max(processBytesMin, processBytesMin / 2 + operations * operationBytes);
  const where = `${describeServers(spec)}${variant === undefined ? "" : ` with ${variant}`}`;
  const isVirtual = kind === "embedded" && !hasPrograms(spec);
  const expectedMs = isVirtual ? embeddedShare * time + embeddedOverheadMs : time + dockerOverheadMs;
  const size = servers === 3 && observers === 0 ? [] : [`${servers}+${observers}`];
  return {
    id: jobId(
      name,
      where.replaceAll(/^zookeeper |with /g, ""),
      ...size,
      faults.replaceAll(",", "+"),
      String(seed),
    ),
    topic: { kind: "run", name, where, faults, seed },
    words: wordsOfRun(spec),
    expectedMs,
    limitMs: limitMs ?? limitMarginMs + 2 * expectedMs,
    graceMs: isVirtual ? graceMs.inProcess : graceMs.withServers,
    memoryBytes: processBytes + (hasContainers ? (servers + observers) * serverBytes : 0),
    processBytes,
    processors: isVirtual ? 1 : 2,
    usesDocker: hasContainers || spec.programImage !== undefined,
  };
}

function describeServers({ system, connect, image, distribution, release, upgradeTo }: RunSpec): string {
  if (system !== undefined) return system;
  if (connect !== undefined) return `zookeeper at ${redact(connect)}`;
  const build = nameOfBuild({ image, distribution }) ?? release;
  return build === undefined
    ? "embedded"
    : `zookeeper ${build}${upgradeTo === undefined ? "" : ` to ${upgradeTo}`}`;
}

/** Joins words to a name that a file can have. */
export function jobId(...words: readonly string[]): string {
  return words.join("-").replaceAll(/[^\w.+-]+/g, "-");
}

/** An id names files, so it cannot hold any number of options. */
const idLengthMax = 80;

/** The job for an exploration. Random walks without a seed of their own take that of the nightly run. */
function explorationJob(
  { model, options, time, memory, limit }: PlannedExploration,
  nightlySeed: number,
): Job {
  const words = wordsOfOptions(options);
  const { variant, processors, simulate, seed } = options;
  const seeding = simulate === true && seed === undefined ? ["--seed", String(nightlySeed)] : [];
  return {
    id: jobId("explore", basename(model), ...words.map((word) => word.replace(/^--/, ""))).slice(
      0,
      idLengthMax,
    ),
    topic: {
      kind: "exploration",
      name: typeof variant === "string" ? `${model} (${variant})` : model,
      where: "model",
      faults: "",
      seed: null,
    },
    words: [
      "explore",
      model,
      ...words,
      ...seeding,
      "--time",
      formatDuration(time),
      "--memory",
      sizeWord(memory),
    ],
    expectedMs: time,
    limitMs: limit ?? 2 * time + 120_000,
    graceMs: graceMs.inProcess,
    memoryBytes: memory + 256 * mebibyte,
    processBytes: 2 * memory + 512 * mebibyte,
    processors: typeof processors === "number" ? processors : 1,
    usesDocker: false,
  };
}

/**
 * One run on a release with the defect and one on a release without it, plus two more if the defect does not
 * show at once. A user's build gets up to five runs.
 */
function reproductionJob(name: string, { record, reproduceOn = {} }: NightlyPlan): Job {
  const build = nameOfBuild(reproduceOn);
  const where = build === undefined ? "stock servers" : `zookeeper ${build}`;
  const servers = 3;
  return {
    id: jobId("reproduce", name),
    topic: { kind: "reproduction", name, where, faults: "", seed: null },
    words: ["reproduce", name, ...wordsOfOptions(reproduceOn), ...(record === true ? ["--record"] : [])],
    expectedMs: (build === undefined ? 2 : 3) * reproductionMs,
    limitMs: limitMarginMs + 6 * reproductionMs,
    graceMs: graceMs.withServers,
    memoryBytes: processBytesMin + servers * serverBytes,
    processBytes: processBytesMin,
    processors: 2,
    usesDocker: true,
  };
}

/** A size in the form that `--memory` accepts. */
function sizeWord(bytes: number): string {
  return `${Math.max(1, Math.round(bytes / mebibyte))}m`;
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
