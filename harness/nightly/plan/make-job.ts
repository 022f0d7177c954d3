/* Makes the job for a run, an exploration or a reproduction: its command, and its time and memory. */
import { basename } from "node:path";
import { redact } from "../../../model/secrets.ts";
import { nameOfBuild } from "../../defects/reproductions.ts";
import { runKindOf } from "../../run/kind-of-run.ts";
import { wordsOfRun } from "../../run/spec-flags.ts";
import type { RunSpec } from "../../run/spec.ts";
import { graceMs, processBytesMin, serverBytes } from "../../run/workload-kind.ts";
import { formatDuration } from "../../io/terminal/command-line.ts";
import type { Job } from "./job.ts";
import { wordsOfOptions, type NightlyPlan, type PlannedExploration } from "./plan.ts";

const mebibyte = 2 ** 20;

/** One run of a reproduction. */
const reproductionMs = 45_000;
/** Added to a multiple of a job's expected time, before the job counts as hung. */
const limitMarginMs = 300_000;

/** The memory that is reserved for a job's containers. */
export function containerBytesOf({ usesDocker, memoryBytes, processBytes }: Job): number {
  return usesDocker ? memoryBytes - processBytes : 0;
}

/** The arguments of the command of a run's job. */
export function wordsOfRunJob(spec: RunSpec): readonly string[] {
  return [...wordsOfRun(spec), ...(runKindOf(spec).wordsInNight?.(spec) ?? [])];
}

/** The job for a run. `name` is that of its workload. */
export function runJob(name: string, spec: RunSpec, limitMs?: number): Job {
  // Not every kind of cluster has these two options.
  const { servers = 3, observers = 0, variant, seed } = spec;
  const faults = (spec.schedule ?? spec.path) === undefined ? spec.faults : "schedule";
  const build = describeServers(spec);
  const where = variant === undefined ? build : `${build} with ${variant}`;

  // An id looks like "lock-3.9.4-5+1-kill+pause-7". It leaves out the usual size of the ensemble.
  const size = servers === 3 && observers === 0 ? [] : [`${servers}+${observers}`];
  const shortWhere = where.replaceAll(/^zookeeper |with /g, "");
  const id = jobId(name, shortWhere, ...size, spec.path ?? faults.replaceAll(",", "+"), String(seed));

  const words = wordsOfRunJob(spec);
  const common = { id, topic: { kind: "run", name, where, faults, seed }, words } as const;
  const { slowestMs = 0, ...needs } = runKindOf(spec).needs(spec);
  const allowedMs = Math.max(2 * needs.expectedMs, slowestMs);
  return { ...common, ...needs, limitMs: limitMs ?? limitMarginMs + allowedMs };
}

function describeServers({ system, connect, image, distribution, release, upgradeTo }: RunSpec): string {
  if (system !== undefined) return system;
  if (connect !== undefined) return `zookeeper at ${redact(connect)}`;
  const build = nameOfBuild({ image, distribution }) ?? release;
  if (build === undefined) return "embedded";
  return upgradeTo === undefined ? `zookeeper ${build}` : `zookeeper ${build} to ${upgradeTo}`;
}

/** Joins words to a name that a file can have. */
export function jobId(...words: readonly string[]): string {
  return words.join("-").replaceAll(/[^\w.+-]+/g, "-");
}

/** An id names files, so it cannot hold any number of options. */
const idLengthMax = 80;
/** What an exploration may need beyond the time and the memory of its search. */
const explorationMargin = { ms: 120_000, bytes: 256 * mebibyte };

/** The job for an exploration. Random walks without a seed of their own take that of the nightly run. */
export function explorationJob(
  { model, options, time, memory, limit }: PlannedExploration,
  nightlySeed: number,
): Job {
  const words = wordsOfOptions(options);
  const { variant, processors, simulate, seed } = options;
  const seeding = simulate === true && seed === undefined ? ["--seed", String(nightlySeed)] : [];
  const id = jobId("explore", basename(model), ...words.map((word) => word.replace(/^--/, "")));
  const budgets = ["--time", formatDuration(time), "--memory", sizeWord(memory)];
  // The triage file may accept the first violation, and the other properties must then be decided.
  const hasChosen = ["continue", "show", "checkpoint", "resume"].some((name) => name in options);
  const continuing = hasChosen ? [] : ["--continue"];
  const memoryBytes = memory + explorationMargin.bytes;
  return {
    id: id.slice(0, idLengthMax),
    topic: {
      kind: "exploration",
      name: typeof variant === "string" ? `${model} (${variant})` : model,
      where: "model",
      faults: "",
      seed: null,
    },
    words: ["explore", model, ...words, ...seeding, ...continuing, ...budgets],
    expectedMs: time,
    limitMs: limit ?? 2 * time + explorationMargin.ms,
    graceMs: graceMs.inProcess,
    memoryBytes,
    processBytes: 2 * memoryBytes,
    processors: typeof processors === "number" ? processors : 1,
    usesDocker: false,
  };
}

/**
 * One run on a release with the defect and one on a release without it, plus two more if the defect does not
 * show at once. A user's build gets up to five runs.
 */
export function reproductionJob(name: string, { reproduceOn = {} }: NightlyPlan): Job {
  const build = nameOfBuild(reproduceOn);
  const where = build === undefined ? "stock servers" : `zookeeper ${build}`;
  const servers = 3;
  const runs = { expected: build === undefined ? 2 : 3, allowed: 6 };
  const words = ["reproduce", name, ...wordsOfOptions(reproduceOn)];
  return {
    id: jobId("reproduce", name),
    topic: { kind: "reproduction", name, where, faults: "", seed: null },
    words,
    expectedMs: runs.expected * reproductionMs,
    limitMs: limitMarginMs + runs.allowed * reproductionMs,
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
