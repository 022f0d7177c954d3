import { integerOf } from "../../../model/history/index.ts";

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

  const last = times.findLast((time) => time !== undefined) ?? first;
  return times.map(clockOf(first, last, times.length));
}

/** Like `inNanoseconds`, for one time after the other. `first` and `last` are those of the whole history. */
export function clockOf(
  first: number | string,
  last: number | string,
  eventCount: number,
): (time: WrittenTime) => number | undefined {
  const convert = converterFor(first, last, eventCount);
  return (time) => (time === undefined ? undefined : Math.round(convert(time)));
}

function converterFor(
  first: number | string,
  last: number | string,
  eventCount: number,
): (time: number | string) => number {
  const sinceFirst = elapsedSince(first);
  const unitNs = unitOf(Number(first), sinceFirst(last) / eventCount);
  if (unitNs !== undefined) return (time) => sinceFirst(time) * unitNs;

  // Any other clock counts nanoseconds. It is shifted only if it is written as text, as long integers are.
  return typeof first === "string" ? sinceFirst : Number;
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
  const roundedDifference = (time: number | string): number => Number(time) - Number(first);
  const origin = integerOf(first);
  if (origin === undefined || Number.isSafeInteger(first)) return roundedDifference;

  return (time) => {
    const integer = integerOf(time);
    return integer === undefined ? roundedDifference(time) : Number(integer - origin);
  };
}
