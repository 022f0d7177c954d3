/* Makes the job for a run, an exploration or a reproduction: its command, and its time and memory. */
import { basename } from "node:path";
import { redact } from "../../../model/secrets.ts";
import { nameOfBuild } from "../../defects/reproductions.ts";
import { wordsOfRun, hasPrograms } from "../../run/parse-spec.ts";
import { type RunSpec, clusterKindOf } from "../../run/spec.ts";
import { formatDuration } from "../../terminal/command-line.ts";
import type { Job } from "./job.ts";
import { wordsOfOptions, type NightlyPlan, type PlannedExploration } from "./plan.ts";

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

/** The job for a run. `name` is that of its workload. */
export function runJob(name: string, spec: RunSpec, limitMs?: number): Job {
  // Not every kind of cluster has these two options.
  const { servers = 3, observers = 0, variant, time, rate, seed } = spec;
  const kind = clusterKindOf(spec);
  const hasContainers = kind === "docker" || kind === "system";
  const faults = spec.schedule === undefined ? spec.faults : "schedule";
  const operations = ((rate || fullRate) * time) / 1000;
  const processBytes = Math.max(processBytesMin, processBytesMin / 2 + operations * operationBytes);
  const build = describeServers(spec);
  const where = variant === undefined ? build : `${build} with ${variant}`;
  const isVirtual = kind === "embedded" && !hasPrograms(spec);
  const expectedMs = isVirtual ? embeddedShare * time + embeddedOverheadMs : time + dockerOverheadMs;
  const size = servers === 3 && observers === 0 ? [] : [`${servers}+${observers}`];
  const shortWhere = where.replaceAll(/^zookeeper |with /g, "");
  return {
    id: jobId(name, shortWhere, ...size, faults.replaceAll(",", "+"), String(seed)),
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
export function explorationJob(
  { model, options, time, memory, limit }: PlannedExploration,
  nightlySeed: number,
): Job {
  const words = wordsOfOptions(options);
  const { variant, processors, simulate, seed } = options;
  const seeding = simulate === true && seed === undefined ? ["--seed", String(nightlySeed)] : [];
  const id = jobId("explore", basename(model), ...words.map((word) => word.replace(/^--/, "")));
  return {
    id: id.slice(0, idLengthMax),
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
export function reproductionJob(name: string, { record, reproduceOn = {} }: NightlyPlan): Job {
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
