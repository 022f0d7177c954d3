import { plural } from "../../../model/plural.ts";
import type { Schedule } from "../../schedules/schedule.ts";
import { duration } from "../../io/terminal/progress.ts";

/** The parts of a run that can be made smaller. All other parts, such as the seed, do not change. */
export interface Candidate extends Schedule {
  readonly durationMs: number;
  readonly clients: number;
  /** The names of the run's dimensions; absent if it has none. */
  readonly dimensions?: readonly string[] | undefined;
}

/** Returns true if a candidate fails as the original run did, and false if that is unknown. */
export type Fails = (candidate: Candidate) => Promise<boolean>;

/**
 * Removes what cannot happen, such as faults that would begin after the end. Two equivalent candidates become
 * equal.
 */
export function effective({ durationMs, clients, dimensions, faults, steps }: Candidate): Candidate {
  const began = faults.filter(({ startMs }) => startMs < durationMs);
  const cut = began.map((fault) => ({
    ...fault,
    holdMs: Math.min(fault.holdMs, durationMs - fault.startMs),
  }));
  return { durationMs, clients, dimensions, faults: cut.toSorted((a, b) => a.startMs - b.startMs), steps };
}

/** "3 faults held for 4.2 s, 12 s, 4 clients". */
export function sizeOf(candidate: Candidate): string {
  const { durationMs, clients, faults, steps, dimensions = [] } = candidate;
  const parts = [`${plural(faults.length, "fault")} held for ${duration(heldMs(candidate))}`];
  if (steps.length > 0) parts.push(plural(steps.length, "step"));
  parts.push(duration(durationMs), plural(clients, "client"));
  if (dimensions.length > 0) parts.push(`with ${dimensions.join(" ")}`);
  return parts.join(", ");
}

export function heldMs({ faults }: Candidate): number {
  return faults.reduce((sum, { holdMs }) => sum + holdMs, 0);
}
