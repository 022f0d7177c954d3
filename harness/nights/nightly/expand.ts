import { formatDuration } from "../../terminal/index.ts";
import { rateOf, type RunFlags, withAimedPace, wordsOfRun } from "../../commands/run/index.ts";
import { Random } from "../../../model/random.ts";
import type { JobSubject } from "../summary/index.ts";
import type { Job } from "./job.ts";
import {
  namesOf,
  texts,
  wordsOfOptions,
  type NightlyPlan,
  type PlannedExploration,
  type RunMatrix,
} from "./plan.ts";

const mebibyte = 2 ** 20;

/** The memory of one server in its container. */
const serverBytes = 512 * mebibyte;
/** Measured: 0.3 GiB, and 5 KiB for each operation of the history. The limit leaves room for checkers. */
const processBytesMin = 1024 * mebibyte;
const operationBytes = 12 * 1024;

/** The time from the start to a quorum, and from the last operation to the report. */
const dockerOverheadMs = 30_000;
/** One run of an exhibit. */
const exhibitMs = 45_000;
/** At the usual rate, virtual time passes about three times as fast as real time, and checking takes as long again. */
const embeddedShare = 0.6;
const embeddedOverheadMs = 3000;

/**
 * The jobs of a plan in the order in which they run. Every combination runs with its first seed before any runs with its
 * second, so that a short night still covers everything. Within a round, the jobs that earlier nights have exercised least
 * come first. Parts of the plan with different faults take turns, so that a night that ends early has had its share of each.
 * Seeds that the plan leaves open are drawn from the night's seed.
 */
export function jobsOf(
  plan: NightlyPlan,
  nightSeed: number,
  exercised: (subject: JobSubject) => number = () => 0,
): readonly Job[] {
  const parts = new Map<string, { round: number; share: number; job: Job }[]>();
  for (const [i, matrix] of plan.runs.entries()) {
    const key = matrix.faults.join(" ");
    const part = parts.get(key) ?? [];
    parts.set(key, part);
    for (const [k, { workload, release, faults }] of combinationsOf(matrix).entries()) {
      for (const [round, seed] of seedsOf(matrix, nightSeed, `${i}/${k}`).entries()) {
        const job = runJob(plan, matrix, workload, release, faults, seed);
        part.push({ round, share: exercised(job.subject), job });
      }
    }
  }
  const runs = [...parts.values()]
    .flatMap((part) =>
      part
        .toSorted((a, b) => a.round - b.round || a.share - b.share)
        .map(({ job }, at) => ({ job, turn: (at + 0.5) / part.length })),
    )
    .toSorted((a, b) => a.turn - b.turn)
    .map(({ job }) => job);
  return withUniqueIds([...plan.explorations.map(explorationJob), ...plan.exhibits.map(exhibitJob), ...runs]);
}

/** Each combination draws its own seeds, because the same seed would give it the same faults as the others. */
function seedsOf({ seeds }: RunMatrix, nightSeed: number, combination: string): readonly number[] {
  if (typeof seeds !== "number") return seeds;
  const random = new Random(nightSeed).fork(`nightly/${combination}`);
  return Array.from({ length: seeds }, () => random.below(2 ** 31));
}

interface Combination {
  readonly workload: string;
  readonly release: string | undefined;
  readonly faults: string;
}

function combinationsOf({ releases, workloads, faults }: RunMatrix): readonly Combination[] {
  return (releases ?? [undefined]).flatMap((release) =>
    namesOf(workloads).flatMap((workload) => faults.map((list) => ({ workload, release, faults: list }))),
  );
}

function runJob(
  { logPatterns = [] }: NightlyPlan,
  matrix: RunMatrix,
  workload: string,
  release: string | undefined,
  faults: string,
  seed: number,
): Job {
  const { cluster, servers, observers, clients, time, sessionTimeout, rate, image, defect, upgradeTo } =
    matrix;
  const isDocker = cluster === "docker";
  const planned: RunFlags = {
    ...{
      cluster,
      servers,
      faults,
      time,
      clients,
      sessionTimeout,
      option: texts(matrix.options),
      results: "",
    },
    ...(rate === undefined ? {} : { rate }),
    ...(release === undefined ? {} : { release }),
    ...(upgradeTo === undefined ? {} : { upgradeTo }),
    ...(image === undefined ? {} : { image }),
    ...(defect === undefined ? {} : { defect }),
    // The argument contains the patterns themselves, because a worker on another host does not have the file.
    ...(isDocker && logPatterns.length > 0 ? { logPatterns: JSON.stringify(logPatterns) } : {}),
  };
  const flags = withAimedPace(workload, planned, seed);
  const operations = (rateOf(flags) * time) / 1000;
  const processBytes = Math.max(processBytesMin, processBytesMin / 2 + operations * operationBytes);
  const where = isDocker ? whereOf(matrix, release) : "embedded";
  const expectedMs = isDocker ? time + dockerOverheadMs : embeddedShare * time + embeddedOverheadMs;
  return {
    id: [
      workload,
      where.replace(/^zookeeper /, ""),
      ...(servers === 3 && observers === 0 ? [] : [`${servers}+${observers}`]),
      ...(defect === undefined ? [] : [defect]),
      faults.replaceAll(",", "+"),
      String(seed),
    ]
      .map((part) => part.replaceAll(/[^\w.+-]+/g, "-"))
      .join("-"),
    subject: { kind: "run", name: workload, where: whereWith(where, defect), faults, seed },
    words: [
      ...wordsOfRun(workload, flags, seed),
      ...(observers === 0 ? [] : ["--observers", String(observers)]),
    ],
    expectedMs,
    limitMs: matrix.limit ?? 300_000 + 2 * expectedMs,
    graceMs: isDocker ? 90_000 : 30_000,
    memoryBytes: processBytes + (isDocker ? (servers + observers) * serverBytes : 0),
    processBytes,
    processors: isDocker ? 2 : 1,
    usesDocker: isDocker,
  };
}

function whereOf({ image, upgradeTo }: RunMatrix, release: string | undefined): string {
  const upgrade = upgradeTo === undefined ? "" : ` to ${upgradeTo}`;
  return `zookeeper ${image ?? release ?? "of the default release"}${upgrade}`;
}

function whereWith(where: string, defect: string | undefined): string {
  return defect === undefined ? where : `${where} with ${defect}`;
}

function explorationJob({ model, options, time, memory, limit }: PlannedExploration): Job {
  const words = wordsOfOptions(options);
  const name = model.replaceAll(/[^\w.+-]+/g, "-").replace(/^[-.]+/, "");
  const { variant, workers } = options;
  return {
    id: ["explore", name, ...words.map((word) => word.replace(/^--/, ""))]
      .join("-")
      .replaceAll(/[^\w.+-]+/g, "-"),
    subject: {
      kind: "exploration",
      name: typeof variant === "string" ? `${model} (${variant})` : model,
      where: "model",
      faults: "",
      seed: null,
    },
    words: ["explore", model, ...words, "--time", formatDuration(time), "--memory", sizeWord(memory)],
    expectedMs: time,
    limitMs: limit ?? 2 * time + 120_000,
    graceMs: 30_000,
    memoryBytes: memory + 256 * mebibyte,
    processBytes: 2 * memory + 512 * mebibyte,
    processors: typeof workers === "number" ? workers : 1,
    usesDocker: false,
  };
}

/**
 * One run on a release with the defect and one on a release without it, plus two more if the defect does not show at once.
 */
function exhibitJob(name: string): Job {
  const servers = 3;
  return {
    id: `museum-${name}`,
    subject: { kind: "exhibit", name, where: "museum", faults: "", seed: null },
    words: ["museum", name],
    expectedMs: 2 * exhibitMs,
    limitMs: 300_000 + 6 * exhibitMs,
    graceMs: 90_000,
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
