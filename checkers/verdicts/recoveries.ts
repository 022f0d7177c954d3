import { plural } from "../../model/plural.ts";
import { maxBy } from "../support/collections.ts";
import { seconds } from "./sentences/index.ts";

/** How long a server took to answer writes again, from when it and a quorum had no fault and listened. */
export interface Recovery {
  readonly ms: number;
  /** How long it might have taken, with those settings and faults, and on that machine. */
  readonly boundMs: number;
}

/** The recoveries of a run, or of many. */
export interface RecoveryTimes {
  readonly count: number;
  readonly medianMs: number;
  readonly longestMs: number;
  /** The bound of the longest one. */
  readonly boundMs: number;
}

/** Undefined if there are none. */
export function summarizeRecoveries(recoveries: readonly Recovery[]): RecoveryTimes | undefined {
  const longest = maxBy(recoveries, ({ ms }) => ms);
  if (longest === undefined) return undefined;
  const ascendingMs = recoveries.map(({ ms }) => ms).toSorted((a, b) => a - b);
  const medianMs = ascendingMs[Math.floor(ascendingMs.length / 2)]!;
  return { count: recoveries.length, medianMs, longestMs: longest.ms, boundMs: longest.boundMs };
}

/** "6 recoveries: median 0.9 s, longest 2.3 s (bound 16.1 s)" */
export function describeRecoveries({ count, medianMs, longestMs, boundMs }: RecoveryTimes): string {
  const times = `median ${seconds(medianMs)}, longest ${seconds(longestMs)} (bound ${seconds(boundMs)})`;
  return `${plural(count, "recovery", "recoveries")}: ${times}`;
}
