import { availableParallelism, freemem } from "node:os";

/* The time of a systematic search, and the number of its *lanes*, each of which plays one trial at a time. */

/** Up to this much time may be left out of a search's time. */
const excludedMsMax = 20_000;

/** How much of its time a search has used. */
export class SearchClock {
  readonly #budgetMs: number;
  #startMs: number | undefined;
  #excludedMs = 0;

  constructor(budgetMs: number) {
    this.#budgetMs = budgetMs;
  }

  /** Only the first call counts. */
  start(): void {
    this.#startMs ??= performance.now();
  }

  /** Leaves out time in which no trial could begin. */
  exclude(ms: number): void {
    if (this.#excludedMs < excludedMsMax) this.#excludedMs += ms;
  }

  /** From 0 to 1. */
  get elapsedShare(): number {
    if (this.#startMs === undefined) return 0;
    const elapsedMs = Math.max(0, performance.now() - this.#startMs - this.#excludedMs);
    return Math.min(1, elapsedMs / this.#budgetMs);
  }

  get isTimeUp(): boolean {
    return this.elapsedShare === 1;
  }
}

/** Trials mostly wait, for a reconnection or a timeout, so a processor can serve several lanes. */
const lanesMax = Math.min(12, 4 * availableParallelism());
/** No lane is added with less free memory, or after this share of the time. */
const growth = { freeBytesMin: 2 ** 30, share: 0.7 };
/**
 * If timers are this late, no lane is added, and lanes end. An overloaded machine lets sessions expire, and
 * every trial look stuck.
 */
const lagMs = { full: 40, overloaded: 150 };
/** This many lanes continue however late timers are. */
const lanesMin = 2;
/** The weight of the newest sample in the average lag. */
const lagSmoothing = 0.1;

/** How many lanes the machine can bear, judged by how late its timers are. */
export class LaneLimit {
  /** A moving average of how late timers are. */
  #lagMs = 0;

  addLag(lateMs: number): void {
    this.#lagMs += lagSmoothing * (lateMs - this.#lagMs);
  }

  allowsAnother(activeLanes: number, clock: SearchClock): boolean {
    if (activeLanes === 0) return true;
    if (activeLanes >= lanesMax || clock.elapsedShare >= growth.share) return false;
    return this.#lagMs < lagMs.full && freemem() > growth.freeBytesMin;
  }

  isExceededBy(activeLanes: number): boolean {
    return this.#lagMs >= lagMs.overloaded && activeLanes > lanesMin;
  }
}
