import { type Statement, withoutNumbers } from "./lines/index.ts";

/**
 * A busy machine can cause an election without a fault, and each logs some lines for every peer. Only a loop
 * logs more than this within one window.
 */
const repeats = { windowMs: 60_000, countMax: 30, countMaxOfLoad: 10_000 };

/** Counts equal lines in a sliding window. */
export class Repeats {
  /** By line: the times of its last repetitions, as many as a window may have. */
  readonly #timesMs = new Map<string, number[]>();

  clear(): void {
    this.#timesMs.clear();
  }

  allows({ quote, growsWithLoad }: Statement, timeMs: number): boolean {
    const key = withoutNumbers(quote);
    const timesMs = this.#timesMs.get(key) ?? [];
    this.#timesMs.set(key, timesMs);
    timesMs.push(timeMs);
    const countMax = growsWithLoad ? repeats.countMaxOfLoad : repeats.countMax;
    return timesMs.length <= countMax || timeMs - timesMs.shift()! >= repeats.windowMs;
  }
}
