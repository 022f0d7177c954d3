import { EmbeddedCluster, type Cluster } from "../../../clusters/index.ts";
import { defaultRelease, previousRelease } from "../../../model/index.ts";
import { reproductions } from "../../defects/reproductions.ts";
import { families } from "../../faults/families/index.ts";
import { formatDuration } from "../../terminal/command-line.ts";
import { workloadNames } from "../../workloads/index.ts";
import type { WrittenPlan } from "./plan.ts";

/** Makes a built-in plan. `parallel` is the number of Docker runs at a time; `docker` and `hunt` take releases. */
type PlanMaker = (
  timeMs: number | undefined,
  parallel: number,
  releases?: readonly string[],
) => Promise<WrittenPlan>;

/** The built-in plans, for all workloads and faults. */
export const shippedPlans: { readonly [name: string]: PlanMaker } = {
  embedded: embeddedPlan,
  docker: dockerPlan,
  defects: defectsPlan,
  hunt: huntPlan,
};

const embeddedRuns = 20;
/** Long enough that each kind of fault has its turn. The rate limits the work. */
const embedded = { time: "24s", rate: 500 };
/** The number of kinds of faults in one run. */
const kindsTogether = 3;

/**
 * Twenty runs of the embedded ensemble, which together take less than a minute on two processors. They cover every
 * workload and every fault that the ensemble supports. Each run has three kinds of faults, so that each kind meets
 * several workloads.
 */
async function embeddedPlan(timeMs: number | undefined): Promise<WrittenPlan> {
  const cluster: Cluster = new EmbeddedCluster({ seed: 0 });
  const known: string[] = [];
  for (const { name, needs } of families) if ((await cluster.supports(needs)).supported) known.push(name);
  const runs = Array.from({ length: embeddedRuns }, (_, i) => ({
    workloads: [workloadNames[i % workloadNames.length]!],
    faults: [kindsOf(known, i).join(",")],
    seeds: 1,
    ...embedded,
  }));
  return { name: "embedded", ...budget(timeMs), keep: { days: 30, size: "4g" }, runs };
}

/** This run's kinds of faults. Each run begins at a different kind, and each round has a different order. */
function kindsOf(known: readonly string[], run: number): readonly string[] {
  const around = Math.floor((run * kindsTogether) / known.length);
  const first = run * kindsTogether + around;
  const count = Math.min(kindsTogether, known.length);
  return [...new Set(Array.from({ length: count }, (_, k) => known[(first + k) % known.length]!))];
}

/** The two newest lines, and an old one that is still widely used. */
const usualReleases = [defaultRelease, previousRelease, "3.6.4"];
const dockerTimeMs = 3_600_000;
const usualMs = 60_000;
const shortestMs = 15_000;
/** The time that a run takes in addition to its workload. */
const overheadMs = 30_000;

/** The share of the time for faults that aim at moments of the protocol. */
const aimedShare = 1 / 3;
/** The share for faults that break disks. */
const disksShare = 1 / 8;
/** Workloads that show every loss of a write. */
const aimedWorkloads = ["register", "set"];

/** As many as fit into the time, or none. */
function runsThatFit(
  faults: string,
  availableMs: number,
  releases: readonly string[],
): readonly WrittenPlan[] {
  const fitting = Math.floor(availableMs / (usualMs + overheadMs));
  const rounds = Math.floor(fitting / releases.length / aimedWorkloads.length);
  const common = { cluster: "docker", faults: [faults], time: seconds(usualMs) };
  if (rounds > 0) return [{ workloads: aimedWorkloads, releases, ...common, seeds: Math.min(1000, rounds) }];
  if (fitting === 0) return [];
  return [{ workloads: ["register"], releases: releases.slice(0, fitting), ...common, seeds: 1 }];
}

/**
 * Every release, every workload, and every fault that works on this machine, with as many rounds as fit into the
 * time (an hour by default). If not even one round fits, runs become shorter. If that is not enough, each workload
 * runs on one release only, and a night takes as many workloads as fit.
 */
async function dockerPlan(
  timeMs: number | undefined,
  parallel: number,
  releases: readonly string[] = usualReleases,
): Promise<WrittenPlan> {
  const totalMs = timeMs ?? dockerTimeMs;
  const availableMs = (1 - aimedShare - disksShare) * totalMs * parallel;
  const combinations = releases.length * workloadNames.length;
  const fitting = Math.floor(availableMs / (usualMs + overheadMs) / combinations);
  const common = { cluster: "docker", faults: ["no-disks"], seeds: Math.max(1, Math.min(1000, fitting)) };
  const eachMs = Math.min(usualMs, Math.floor(availableMs / combinations - overheadMs));
  const runs =
    eachMs >= shortestMs
      ? [{ workloads: "all", releases, ...common, time: seconds(eachMs) }]
      : workloadNames.map((name, i) => ({
          workloads: [name],
          releases: [releases[i % releases.length]!],
          ...common,
          time: seconds(
            Math.max(shortestMs, Math.min(usualMs, availableMs / workloadNames.length - overheadMs)),
          ),
        }));
  const others = [
    ...runsThatFit("aimed", aimedShare * totalMs * parallel, releases),
    ...runsThatFit("disks", disksShare * totalMs * parallel, releases),
  ];
  const fitsAll = availableMs / workloadNames.length >= shortestMs + overheadMs;
  return {
    name: "docker",
    ...budget(totalMs),
    keep: { days: 30, size: "40g" },
    ...(fitsAll
      ? {}
      : { runsMax: Math.max(1, others.length + Math.floor(availableMs / (shortestMs + overheadMs))) }),
    runs: [...others, ...runs],
  };
}

/** Guards the harness: it must still find the defects that it has found before. */
async function defectsPlan(timeMs: number | undefined): Promise<WrittenPlan> {
  return {
    name: "defects",
    ...budget(timeMs),
    keep: { days: 30, size: "10g" },
    reproductions: reproductions.map(({ name }) => name),
  };
}

/** Looks for defects that nobody knows, for an hour by default. */
async function huntPlan(
  timeMs: number = dockerTimeMs,
  _: number,
  releases: readonly string[] = [defaultRelease],
): Promise<WrittenPlan> {
  return {
    name: "hunt",
    ...budget(timeMs),
    keep: { days: 30, size: "10g" },
    hunts: releases.map((release) => ({ release })),
  };
}

function budget(timeMs: number | undefined): { readonly time?: string } {
  return timeMs === undefined ? {} : { time: formatDuration(timeMs) };
}

function seconds(ms: number): string {
  return `${Math.floor(ms / 1000)}s`;
}
