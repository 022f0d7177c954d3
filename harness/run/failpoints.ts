import { createHash } from "node:crypto";
import { join } from "node:path";
import { type FailpointOptions, breakpointAt, cacheDirectory, isInputOutput } from "../../clusters/index.ts";
import { Random, placeOf } from "../../model/index.ts";
import type { RunDirectory } from "../../results/index.ts";
import type { FaultContext } from "../clients/run-context.ts";
import { StrikeCounts } from "../faults/failpoints/counts.ts";
import { FailpointSearch } from "../faults/failpoints/search.ts";
import type { StrikeAction } from "../faults/failpoints/strike.ts";
import { failpointFamily } from "../faults/families/failpoints.ts";
import type { Striker } from "../faults/failpoints/striker.ts";
import {
  type Schedule,
  type TimedFault,
  type WrittenSchedule,
  faultsMax,
  formatSchedule,
} from "../faults/schedule.ts";
import { wholeRun } from "../analysis/run-coverage.ts";
import type { RunSpec } from "./spec.ts";

/** The share of the locks and hand-overs that a search with restarts has. */
const threadSitesShare = { withDelays: 0.6, without: 0.15 };
/**
 * A search has hundreds of busy failpoints, and each stop costs a round trip. A schedule has fewer, and must
 * not miss them.
 */
const periodMs = { inputOutput: 2000, threads: 10_000, schedule: 1000 };

/** The failpoints that a run's servers need; undefined if they need none. */
export function failpointsOf(
  { faults, seed, servers }: RunSpec,
  schedule: Schedule | undefined,
): FailpointOptions | undefined {
  if (schedule !== undefined) {
    const strikes = schedule.faults.filter(({ family }) => family === failpointFamily.name);
    const places = new Set(strikes.map(({ plan }) => plan["at"]));
    if (places.size === 0) return undefined;
    return { isWanted: (site) => places.has(placeOf(breakpointAt(site))), periodMs: () => periodMs.schedule };
  }
  if (faults !== failpointFamily.name) return undefined;
  const random = new Random(seed).fork("failpoint sites");
  const actions = drawActions(seed, servers);
  let share = actions.includes("delay") ? threadSitesShare.withDelays : threadSitesShare.without;
  const onlyDelays = actions.length === 1;
  if (onlyDelays) share = 1;
  return {
    isWanted: (site) => isInputOutput(site) || random.chance(share),
    periodMs: (site) => (isInputOutput(site) ? periodMs.inputOutput : periodMs.threads),
  };
}

/**
 * A run takes only one of these (swarm testing; Groce et al., ISSTA 2012). Each provokes open defects of
 * every release, which would hide what the others find. Delays alone let the clients do the most work.
 */
const mixes: readonly (readonly StrikeAction[])[] = [
  ["delay"],
  ["delay", "reset", "kill"],
  ["reset", "power-cut"],
  ["reset", "kill", "io-error", "short-write"],
];

/** What the search of a run does. With fewer than three servers, no quorum has what one disk loses. */
export function drawActions(seed: number, servers: number = 3): readonly StrikeAction[] {
  return servers < 3 ? ["delay", "kill"] : new Random(seed).fork("failpoint actions").pick(mixes);
}

/**
 * Searches until the run ends. The run's manifest gets the strikes as its schedule, and how many points they
 * have covered.
 */
export async function searchFailpoints(
  actions: readonly StrikeAction[],
  context: FaultContext,
  striker: Striker,
  directory: RunDirectory,
): Promise<void> {
  // A nightly build has a new image each day, but mostly the same failpoints.
  const build = createHash("sha256").update(JSON.stringify(context.cluster.failpoints?.sites)).digest("hex");
  const counts = new StrikeCounts(join(cacheDirectory(), "failpoints", `${build.slice(0, 16)}.json`));
  const struck: TimedFault[] = [];
  const written = (): WrittenSchedule => formatSchedule({ faults: struck, steps: [] });
  const schedule = (fault: TimedFault): number => {
    if (struck.push(fault) === strikesMax) stopEarly(context, directory);
    // Delays are too many to write the manifest for each. The history has them at once.
    if (fault.plan["action"] !== "delay") directory.update({ schedule: written() });
    return struck.length - 1;
  };
  const random = new Random(directory.manifest.seed).fork("failpoints");
  await new FailpointSearch({ context, striker, counts, random, actions, schedule }).run();
  directory.update({ schedule: written(), failpoints: counts.save() });
}

/** A longer schedule could not be read again. The margin is for threads that have already been chosen. */
const strikesMax = faultsMax - 100;

function stopEarly(context: FaultContext, directory: RunDirectory): void {
  context.stop();
  const reason = `it ended after ${strikesMax} faults, because a schedule cannot hold more; use several shorter runs`;
  const { machineLimits = [] } = directory.manifest;
  directory.update({ machineLimits: [...machineLimits, { name: wholeRun, reason }] });
}
