import { LongTime } from "../../../model/history/index.ts";

/** A time as a file has it. A text has the decimal digits of one beyond 2^53. */
export type WrittenTime = number | string | LongTime;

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
 * The clock of a file. Its unit is known only at the end, so each time is first kept as a *reading*: a number
 * that loses no digit.
 */
export class FileClock {
  #first: number | undefined;
  #last = 0;
  /** The first time, if it is a long one. Readings then count from it. */
  #origin: LongTime | undefined;

  /** Call it in the order of the file. */
  read(time: WrittenTime): number {
    if (this.#first === undefined) {
      this.#first = Number(time);
      if (typeof time !== "number" || time > Number.MAX_SAFE_INTEGER) this.#origin = LongTime.of(time);
    }
    return (this.#last = this.#origin === undefined ? Number(time) : LongTime.of(time).since(this.#origin));
  }

  /**
   * Turns readings into nanoseconds. A clock that counts from 1970 (in milliseconds, microseconds or
   * nanoseconds) is shifted to start at the first event. Any other clock counts nanoseconds.
   */
  converter(eventCount: number): (reading: number) => number {
    const first = this.#first ?? 0;
    const firstReading = this.#origin === undefined ? first : 0;
    const unitNs = unitOf(first, (this.#last - firstReading) / eventCount);
    return unitNs === undefined ? Math.round : (reading) => Math.round((reading - firstReading) * unitNs);
  }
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
