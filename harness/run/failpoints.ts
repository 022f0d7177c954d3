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

/*
 * A *failpoint* is a place (*site*) in the servers' code at which we can stop a thread. A *strike* is what we
 * then do, such as a delay or a kill. A *search* (`--faults failpoints`) chooses its strikes while it runs,
 * and a schedule repeats them.
 *
 * An *input/output site* is a call whose effect other servers, or a later process, can see. The remaining
 * ones are *thread sites*: locks, replies, and hand-overs of work between threads.
 */

/**
 * A thread stops at most once in this time at the same failpoint. A search has hundreds of busy failpoints,
 * and each stop costs a round trip. A schedule has fewer, and must not miss them.
 */
const periodMs = { inputOutput: 2000, threads: 10_000, schedule: 1000 };

/** The failpoints that a run's servers need; undefined if they need none. */
export function failpointsOf(spec: RunSpec, schedule: Schedule | undefined): FailpointOptions | undefined {
  if (schedule !== undefined) return failpointsOfSchedule(schedule);
  return spec.faults === failpointFamily.name ? failpointsOfSearch(spec) : undefined;
}

/** Only the sites that the schedule strikes; undefined if it strikes none. */
function failpointsOfSchedule({ faults }: Schedule): FailpointOptions | undefined {
  const strikes = faults.filter(({ family }) => family === failpointFamily.name);
  const places = new Set(strikes.map(({ plan }) => plan["at"]));
  if (places.size === 0) return undefined;
  return { isWanted: (site) => places.has(placeOf(breakpointAt(site))), periodMs: () => periodMs.schedule };
}

/** All input/output sites, and a random share of the thread sites. */
function failpointsOfSearch({ seed, servers }: RunSpec): FailpointOptions {
  const random = new Random(seed).fork("failpoint sites");
  const share = threadSitesShare(drawActions(seed, servers));
  return {
    isWanted: (site) => isInputOutput(site) || random.chance(share),
    periodMs: (site) => (isInputOutput(site) ? periodMs.inputOutput : periodMs.threads),
  };
}

/** Each failpoint slows a server's start, so a search that restarts servers gets only some thread sites. */
function threadSitesShare(actions: readonly StrikeAction[]): number {
  if (actions.every((action) => action === "delay")) return 1;
  return actions.includes("delay") ? 0.6 : 0.15;
}

/**
 * A run takes only one of these mixes of actions (swarm testing; Groce et al., ISSTA 2012). Each mix provokes
 * open defects of every release, which would hide what the other mixes find. Delays alone let the clients do
 * the most work.
 */
const mixes: readonly (readonly StrikeAction[])[] = [
  ["delay"],
  ["delay", "reset", "kill"],
  ["reset", "power-cut"],
  ["reset", "kill", "io-error", "short-write"],
];

/**
 * The actions with which a run's search may strike. With fewer than three servers, they spare the disks,
 * because no quorum would have the data that one disk loses.
 */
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
  // The counts of earlier strikes are stored by the hash of the sites, not by the image. A nightly build has
  // a new image each day, but mostly the same sites.
  const build = createHash("sha256").update(JSON.stringify(context.cluster.failpoints?.sites)).digest("hex");
  const counts = new StrikeCounts(join(cacheDirectory(), "failpoints", `${build.slice(0, 16)}.json`));
  const struck: TimedFault[] = [];
  const written = (): WrittenSchedule => formatSchedule({ faults: struck, steps: [] });
  /** Returns the strike's position in the schedule. */
  const recordStrike = (fault: TimedFault): number => {
    struck.push(fault);
    if (struck.length === strikesMax) stopEarly(context, directory);
    // Delays are too many to write the manifest for each. The history has them at once.
    if (fault.plan["action"] !== "delay") directory.update({ schedule: written() });
    return struck.length - 1;
  };
  const random = new Random(directory.manifest.seed).fork("failpoints");
  await new FailpointSearch({ context, striker, counts, random, actions, schedule: recordStrike }).run();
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
