import { availableParallelism } from "node:os";
import { availableMemory } from "../../../checkers/support/machine-memory.ts";

/** Trials mostly wait, for a reconnection or a timeout, so a processor can serve several lanes. */
const lanesMax = Math.min(24, 10 * availableParallelism());
/** No lane is added with less available memory. */
const freeBytesMin = 2 ** 31;
/**
 * If timers are this late, no lane is added, and half of the lanes end. An overloaded machine lets sessions
 * expire, and every trial look stuck.
 */
const lagMs = { full: 20, overloaded: 100 };
/** This many lanes continue however late timers are. */
const lanesMin = 2;
/** The weight of the newest sample in the average lag. */
const lagSmoothing = 0.1;

/** After an overload, the limit changes at most once in this time. */
const adjustmentMs = 5000;

/**
 * How many lanes the machine can bear, judged by how late its timers are. As in TCP, an overload halves the
 * limit, which then grows slowly. Starts are expensive, so new lanes would otherwise prolong the overload.
 */
export class LaneLimit {
  /** A moving average of how late timers are. */
  #lagMs = 0;
  #limit = lanesMax;
  #adjustedMs = -Infinity;

  addLag(lateMs: number, activeLanes: number): void {
    this.#lagMs += lagSmoothing * (lateMs - this.#lagMs);
    if (performance.now() - this.#adjustedMs < adjustmentMs) return;
    if (this.#lagMs >= lagMs.overloaded) this.#adjust(Math.ceil(activeLanes / 2));
    else if (this.#lagMs < lagMs.full && this.#limit < lanesMax) this.#adjust(this.#limit + 1);
  }

  #adjust(limit: number): void {
    this.#limit = Math.max(lanesMin, limit);
    this.#adjustedMs = performance.now();
  }

  allowsAnother(activeLanes: number): boolean {
    if (activeLanes === 0) return true;
    return activeLanes < this.#limit && this.#lagMs < lagMs.full && availableMemory() > freeBytesMin;
  }

  isExceededBy(activeLanes: number): boolean {
    return activeLanes > this.#limit;
  }
}
