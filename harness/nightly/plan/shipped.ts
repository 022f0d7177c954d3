import { sumBy } from "../../../checkers/support/collections.ts";
import { EmbeddedCluster, type Cluster } from "../../../clusters/index.ts";
import { defaultRelease } from "../../../model/index.ts";
import { reproductions } from "../../defects/reproductions.ts";
import { styleOf, turnsOfRuns } from "../../run/dimensions/styles.ts";
import { families } from "../../schedules/faults/index.ts";
import { formatDuration } from "../../io/terminal/command-line.ts";
import { workloadNames } from "../../workloads/index.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import { runKindOf } from "../../run/kind-of-run.ts";
import { dockerOverheadMs } from "../../run/workload-kind.ts";
import { seedsMax } from "./plan-schema.ts";
import type { WrittenPlan } from "./plan.ts";
import { explorationsWithin } from "./shipped-explorations.ts";

/** Makes a built-in plan. Only `docker` uses `parallel`, the number of runs at a time, and `releases`. */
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
};

const embeddedRuns = 20;
/** Long enough that each kind of fault has its turn. The rate limits the work. */
const embeddedOptions = { time: "24s", rate: 500 };
/** The number of kinds of faults in one run. */
const kindsTogether = 3;

/**
 * Twenty runs of the embedded ensemble, which together take less than a minute on two processors. They cover
 * every workload and every fault that the ensemble supports. Each run has three kinds of faults, so that each
 * kind meets several workloads. If the plan is given a time, up to half of it goes to models.
 */
async function embeddedPlan(timeMs: number | undefined): Promise<WrittenPlan> {
  const cluster: Cluster = new EmbeddedCluster({ seed: 0 });
  const supportedKinds: string[] = [];
  for (const { name, needs } of families) {
    const { supported } = await cluster.supports(needs);
    if (supported) supportedKinds.push(name);
  }
  const runs = Array.from({ length: embeddedRuns }, (_, i) => ({
    workloads: [workloadNames[i % workloadNames.length]!],
    faults: [kindsOf(supportedKinds, i).join(",")],
    seeds: 1,
    ...embeddedOptions,
  }));
  const { explorations } = explorationsWithin((timeMs ?? 0) / 2);
  return { name: "embedded", ...budget(timeMs), keep: { days: 30, size: "4g" }, runs, explorations };
}

/**
 * The kinds of faults for the run with this number. Runs take the next three kinds from the list, as from a
 * ring. Each lap skips one kind, so that other kinds meet. With the kinds a to f, the runs get abc, def, then
 * bcd, efa, and so on.
 */
function kindsOf(kinds: readonly string[], run: number): readonly string[] {
  const lap = Math.floor((run * kindsTogether) / kinds.length);
  const first = run * kindsTogether + lap;
  const count = Math.min(kindsTogether, kinds.length);
  return Array.from({ length: count }, (_, k) => kinds[(first + k) % kinds.length]!);
}

const dockerTimeMs = 3_600_000;
/** The largest share of the time for models. */
const modelShare = 0.1;
const peersShare = 0.1;
/** A shorter search often misses a kind of synchronization, and its check is then not exercised. */
const peersMsMin = 20_000;

/** These come first, as far as the time allows. The seed draws the rest of these runs. */
const essentialRuns = [
  // The plain run comes first. A broken build fails there at once, and no dimension is under suspicion.
  { workloads: ["api"], faults: ["none"], dimensions: "none" },
  { workloads: ["leader-election"], faults: ["partition"] },
  { workloads: ["api"], faults: ["upgrade,kill"] },
  { workloads: ["sessions"], faults: ["lost-minority"] },
  // Random faults lead to DIFF and SNAP, but hardly ever to TRUNC. Many dimensions would disturb these steps.
  { workloads: ["register"], faults: ["truncation"], dimensions: "none" },
];

/** One that finds no time makes the nightly run `unknown`, and two cores can take this many times as long as expected. */
const essentialsMargin = 2;

/**
 * A search among modelled peers, and as many runs in Docker as fit into the time (an hour by default). The seed
 * of each draws its workload, its faults and its dimensions (harness/run/dimensions).
 */
async function dockerPlan(
  timeMs: number = dockerTimeMs,
  parallel: number,
  releases: readonly string[] = [defaultRelease],
): Promise<WrittenPlan> {
  const { explorations, totalMs: explorationsMs } = explorationsWithin(modelShare * timeMs);
  // The sum over all jobs, of which `parallel` run at once.
  const allMs = timeMs * parallel;
  const peers = peersWithin(peersShare * timeMs, releases);
  const releaseMs = (allMs - explorationsMs - peers.totalMs) / releases.length;
  const essentials = essentialRuns.filter(
    (_, i) => i === 0 || essentialsMargin * expectedMsOf(essentialRuns.slice(0, i + 1)) <= releaseMs,
  );
  const seeds = randomRunsWithin(releaseMs - expectedMsOf(essentials));
  const varied = { releases, cluster: "docker", vary: true };
  return {
    name: "docker",
    ...budget(timeMs),
    fillsTime: true,
    keep: { days: 30, size: "40g" },
    runs: [
      ...essentials.map((run) => ({ ...run, ...varied, seeds: 1 })),
      ...(seeds === 0 ? [] : [{ ...varied, seeds }]),
      ...peers.runs,
    ],
    explorations,
  };
}

function expectedMsOf(runs: typeof essentialRuns): number {
  return sumBy(runs, ({ faults }) => styleOf(faults[0]!).timeMs + dockerOverheadMs);
}

/** How many runs fit into this time, if the styles of faults take their turns. */
function randomRunsWithin(timeMs: number): number {
  const turns = turnsOfRuns();
  let leftMs = timeMs;
  for (let runs = 0; runs < seedsMax; runs++) {
    leftMs -= turns.next().value.style.timeMs + dockerOverheadMs;
    if (leftMs < 0) return runs;
  }
  return seedsMax;
}

/** The releases share the time. There is only one real server, so those of a mixed ensemble each get a job. */
function peersWithin(timeMs: number, ofEnsembles: readonly string[]) {
  const cluster = "peers";
  const { supports, needs } = runKindOf({ cluster });
  const releases = [...new Set(ofEnsembles.flatMap((each) => each.split("+")))].filter((release) =>
    supports(release),
  );
  if (releases.length === 0) return { runs: [], totalMs: 0 };
  const eachMs = Math.max(peersMsMin, 1000 * Math.round(timeMs / releases.length / 1000));
  // The triage file may accept the first failure, and the other situations must then be met.
  const run = { releases, cluster, time: formatDuration(eachMs), continue: true, seeds: 1 };
  return {
    runs: [run],
    totalMs: releases.length * needs(parseRunSpec(undefined, { cluster, time: run.time })).expectedMs,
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

function budget(timeMs: number | undefined): { readonly time?: string } {
  return timeMs === undefined ? {} : { time: formatDuration(timeMs) };
}
