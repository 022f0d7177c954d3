import { integerOf } from "../../model/history/index.ts";

/** A time as a file has it: a number, decimal digits beyond 2^53, or nothing. */
export type WrittenTime = number | string | undefined;

/** True for a number, or a text of decimal digits. */
export function isTime(value: unknown): value is number | string {
  return typeof value === "number" || (typeof value === "string" && /^\d+$/.test(value));
}

/**
 * Clocks that count from 1970, recognised by the magnitude of a time in this century, with their unit in
 * nanoseconds.
 */
const sinceEpoch = [
  { from: 1e12, unitNs: 1e6 },
  { from: 1e15, unitNs: 1e3 },
  { from: 1e18, unitNs: 1 },
] as const;
/** The year 2096, in units of `from`. */
const untilFactor = 4;
/** Events that are closer than this many nanoseconds, on average, were not timed in nanoseconds. */
const gapMinNs = 10_000;

/**
 * Times in nanoseconds. A clock that counts from 1970 (in milliseconds, microseconds or nanoseconds) is
 * shifted to start at the first event. Otherwise its nanoseconds would be beyond 2^53, where a number cannot
 * tell neighbours apart.
 */
export function inNanoseconds(times: readonly WrittenTime[]): (number | undefined)[] {
  const first = times.find((time) => time !== undefined);
  if (first === undefined) return times.map(() => undefined);
  const last = times.findLast((time) => time !== undefined) as number | string;
  const since = elapsedSince(first);
  const unitNs = unitOf(Number(first), since(last) / times.length);
  if (unitNs === undefined && typeof first === "number")
    return times.map((time) => (time === undefined ? time : Math.round(Number(time))));
  return times.map((time) => (time === undefined ? time : Math.round(since(time) * (unitNs ?? 1))));
}

/**
 * The unit of a clock that counts from 1970; undefined for any other. `gap` is the mean time between two
 * events.
 */
function unitOf(first: number, gap: number): number | undefined {
  const clock = sinceEpoch.find(({ from }) => first >= from && first < untilFactor * from);
  // After 17 minutes, a clock that counts nanoseconds from a run's start shows the same numbers as one that
  // counts milliseconds from 1970.
  const isRunTime = clock?.unitNs === 1e6 && gap >= gapMinNs;
  return isRunTime ? undefined : clock?.unitNs;
}

/** Returns a function that subtracts `first` from a time. Beyond 2^53 it uses bigints, to stay exact. */
function elapsedSince(first: number | string): (time: number | string) => number {
  const origin = Number.isSafeInteger(first) ? undefined : integerOf(first);
  return (time) => {
    const exact = origin === undefined ? undefined : integerOf(time);
    return exact === undefined ? Number(time) - Number(first) : Number(exact - (origin as bigint));
  };
}
