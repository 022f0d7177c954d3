import { Random, type ServerName } from "../../../model/index.ts";
import { type ScheduleBounds, drawSchedule } from "../choose-faults.ts";
import type { Family, FaultPlan } from "../faults/fault-family.ts";
import { plainFamilies } from "../faults/index.ts";
import type { Schedule, TimedFault } from "../schedule.ts";
import { victimsOf } from "./minority.ts";

/** What a healthy ensemble takes beyond `holdMs`, on two processors. */
const expectedMs = { others: 2000, "in-quorum": 7000, "as-leader": 10_000 };

/** On its way to the leadership, a victim also completes the only quorum, but needs no election for that. */
const leaderShare = 2 / 3;

interface Members {
  readonly servers: readonly ServerName[];
  readonly voters: readonly ServerName[];
  readonly spares: readonly ServerName[];
}

export interface LongFaultBounds extends Members {
  readonly durationMs: number;
  /** The share of the faults on a minority that become long. Those of some families always are. */
  readonly share: number;
}

/**
 * Makes some faults of a drawn schedule long. They delay the later ones, so those are left out that would no
 * longer fit, except the first of each family.
 */
export function withLongFaults(
  faults: readonly TimedFault[],
  seed: number,
  { durationMs, share, ...ensemble }: LongFaultBounds,
): readonly TimedFault[] {
  const random = new Random(seed).fork("long faults");
  const lengthened = faults.map((fault): TimedFault => {
    const family = plainFamilies.find(({ name }) => name === fault.family);
    if (family?.lasts !== undefined) return { ...fault, ...family.lasts };
    const mayBeLong = ensemble.voters.some((leader) =>
      hitsMinority(fault.family, fault.plan, ensemble, leader),
    );
    if (!mayBeLong || !random.chance(share)) return fault;
    return {
      ...fault,
      until: "others-serve",
      needed: random.chance(leaderShare) ? "as-leader" : "in-quorum",
    };
  });

  const kept: TimedFault[] = [];
  let delayMs = 0;
  for (const fault of lengthened) {
    const isFirst = !kept.some(({ family }) => family === fault.family);
    if (!isFirst && fault.startMs + fault.holdMs + delayMs > durationMs) continue;
    kept.push(fault);
    if (fault.until !== undefined)
      delayMs += expectedMs.others + (fault.needed ? expectedMs[fault.needed] : 0);
  }
  return kept;
}

function hitsMinority(family: string, plan: FaultPlan, members: Members, leader: ServerName): boolean {
  const view = { ...members, leader };
  const fault = plainFamilies.find(({ name }) => name === family)?.resolve(plan, view);
  return fault !== undefined && victimsOf(fault, view) !== undefined;
}

/** Each long fault waits for a healthy ensemble by itself, so the gaps only let the clients work. */
const minorityPace = { holdMs: [500, 500], gapMs: [1000, 2000] } as const;

/** Draws only faults that hit a minority, no matter which server is the leader, so that all can be long. */
export function drawMinoritySchedule(
  seed: number,
  families: readonly Family[],
  bounds: ScheduleBounds,
  members: Members,
): Promise<Schedule> {
  const narrowed = families.map((family): Family => {
    const fits = (plan: FaultPlan): boolean =>
      members.voters.every((leader) => hitsMinority(family.name, plan, members, leader));
    // Fewer voters have no minority, so no plan would ever fit.
    const plans: Family["plans"] = (voters, observers) =>
      voters < 3 ? undefined : family.plans(voters, observers)?.filter(fits);
    return { ...family, plans };
  });
  return drawSchedule(seed, narrowed, { ...bounds, ...minorityPace });
}
