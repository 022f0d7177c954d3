import { Random, type ServerName } from "../../../model/index.ts";
import { plainFamilies } from "../faults/index.ts";
import type { TimedFault } from "../schedule.ts";
import { victimsOf } from "./minority.ts";

/** What a healthy ensemble takes beyond `holdMs`, on two processors. */
const expectedMs = { others: 2000, "in-quorum": 7000, "as-leader": 10_000 };

/** On its way to the leadership, a victim also completes the only quorum, but needs no election for that. */
const leaderShare = 2 / 3;

export interface LongFaultBounds {
  readonly servers: readonly ServerName[];
  readonly voters: readonly ServerName[];
  readonly spares: readonly ServerName[];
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
    const hitsMinority = ensemble.voters.some((leader) => {
      const resolved = family?.resolve(fault.plan, { ...ensemble, leader });
      return resolved !== undefined && victimsOf(resolved, { ...ensemble, leader }) !== undefined;
    });
    if (!hitsMinority || !random.chance(share)) return fault;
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
