import type { Zxid } from "../../../model/index.ts";
import type { ParsedEntry } from "./lines/index.ts";

/** Refusals of clients that follow each other closely. Times are in ms since 1970. */
export interface RefusalStreak {
  readonly count: number;
  readonly sinceMs: number | undefined;
  readonly lastMs: number | undefined;
  /** The latest of them. */
  readonly quote: string;
  /** What the first client had seen, if it was refused for being ahead of the server. */
  readonly seen: Zxid | undefined;
}

/** A server may lag behind a client for this long, which is the usual syncLimit. */
export const lagMsMax = 10_000;

/** A client that is refused tries again much sooner. */
const pauseMsMax = 60_000;

/** A scanner or a misconfigured client can be refused this often by a healthy server. */
export const refusalsByChanceMax = 2;

/** Adds a refusal. A healthy follower refuses many clients that are ahead, but catches up with each at once. */
export function extendStreak(
  streak: RefusalStreak | undefined,
  entry: ParsedEntry,
  quote: string,
): RefusalStreak {
  const { timeMs } = entry;
  const { seen, own = 0 } = entry.says.clientAhead ?? {};
  const continues = streak !== undefined && !hasPaused(streak, timeMs) && own < (streak.seen ?? Infinity);
  return continues
    ? { ...streak, count: streak.count + 1, lastMs: timeMs, quote }
    : { count: 1, sinceMs: timeMs, lastMs: timeMs, quote, seen };
}

/** True if it is longer than any lag, and still goes on at `nowMs`. Without times, the count decides. */
export function isLasting(streak: RefusalStreak, nowMs: number | undefined): boolean {
  const { count, sinceMs = -Infinity, lastMs = Infinity } = streak;
  return count > refusalsByChanceMax && lastMs - sinceMs > lagMsMax && !hasPaused(streak, nowMs);
}

function hasPaused({ lastMs = Infinity }: RefusalStreak, nowMs: number = 0): boolean {
  return nowMs - lastMs > pauseMsMax;
}
