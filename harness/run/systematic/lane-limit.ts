import { availableParallelism } from "node:os";
import type { LaneMemory } from "./lane-memory.ts";

/** Trials mostly wait, for a reconnection or a timeout, so a processor can serve several lanes. */
const lanesMax = Math.min(24, 10 * availableParallelism());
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
 * How many lanes the machine can bear, judged by its memory and by how late its timers are. As in TCP, an
 * overload halves the limit, which then grows slowly. Starts are expensive, so new lanes would otherwise
 * prolong the overload.
 */
export class LaneLimit {
  readonly #memory: Pick<LaneMemory, "lanesMax">;
  /** A moving average of how late timers are. */
  #lagMs = 0;
  #limit = lanesMax;
  #adjustedMs = -Infinity;

  constructor(memory: Pick<LaneMemory, "lanesMax">) {
    this.#memory = memory;
  }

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
    return !this.isExceededBy(activeLanes + 1) && this.#lagMs < lagMs.full;
  }

  isExceededBy(activeLanes: number): boolean {
    // The memory of one lane is kept for the copies of a first turn, or of a fresh run.
    return activeLanes > Math.min(this.#limit, Math.max(1, this.#memory.lanesMax - 1));
  }
}
