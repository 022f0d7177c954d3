import {
  type FailpointOptions,
  type FailpointSite,
  breakpointAt,
  isInputOutput,
} from "../../clusters/index.ts";
import { type Json, Random, placeOf } from "../../model/index.ts";
import { drawActions } from "./dimensions/styles.ts";
import type { InjectionAction } from "../schedules/failpoints/injection.ts";
import { failpointFamily } from "../schedules/faults/failpoints.ts";
import type { Schedule } from "../schedules/schedule.ts";
import { type RunSpec, hasFailpoints } from "./spec.ts";

/*
 * A *failpoint* is a place (*site*) in the servers' code at which we can stop a thread. An *injection* is
 * what we then do, such as a delay or a kill. A *search* (`--faults failpoints`) chooses its injections while
 * it runs, and a schedule repeats them.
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
  return hasFailpoints(spec) ? failpointsOfSearch(spec) : undefined;
}

/** Only the sites that the schedule names; undefined if it names none. */
function failpointsOfSchedule({ faults }: Schedule): FailpointOptions | undefined {
  const injections = faults.filter(({ family }) => family === failpointFamily.name);
  const places = new Set(injections.map(({ plan }) => plan["at"]));
  if (places.size === 0) return undefined;
  return {
    isWanted: (site) => places.has(placeOf(breakpointAt(site))),
    namedSites: [...places].flatMap(siteAt),
    periodMs: () => periodMs.schedule,
  };
}

/** A schedule can stop a thread before any call. Its kind makes the server report the first such call. */
function siteAt(place: Json | undefined): readonly FailpointSite[] {
  const match = typeof place === "string" ? /^([\w$]+)\.(\w+) before (\w+|<init>)$/.exec(place) : null;
  return match === null ? [] : [{ className: match[1]!, method: match[2]!, call: match[3]!, kind: "send" }];
}

/** All input/output sites, and a random share of the thread sites. */
function failpointsOfSearch({ seed, servers }: RunSpec): FailpointOptions {
  const random = new Random(seed).fork("failpoint sites");
  const share = threadSitesShare(drawActions(seed, servers));
  return {
    // The cluster asks once for each site, in a fixed order, so the same seed draws the same sites.
    isWanted: (site) => isInputOutput(site) || random.chance(share),
    periodMs: (site) => (isInputOutput(site) ? periodMs.inputOutput : periodMs.threads),
  };
}

/**
 * The share of the thread sites that a search gets, by what it does. Each failpoint slows a server's start,
 * so the more a search restarts servers, the fewer it gets. The values are estimates.
 */
const threadShares = { onlyDelays: 1, someDelays: 0.6, noDelays: 0.15 };

function threadSitesShare(actions: readonly InjectionAction[]): number {
  if (actions.every((action) => action === "delay")) return threadShares.onlyDelays;
  return actions.includes("delay") ? threadShares.someDelays : threadShares.noDelays;
}
