import { type Statement, withoutNumbers } from "./lines/index.ts";

/** How many equal lines a server may log within `windowMs`: of any kind, and of those that grow with the load. */
export interface RepeatLimit {
  readonly countMax: number;
  readonly countMaxOfLoad: number;
}

const windowMs = 60_000;

/** A busy machine can cause an election without a fault, and each logs some lines for every peer. */
export const quietLimit: RepeatLimit = { countMax: 30, countMaxOfLoad: 10_000 };
/** In production, probes also connect to the ports of a server that serves. */
export const productionLimit: RepeatLimit = { countMax: 1000, countMaxOfLoad: 100_000 };
/** During a fault, elections can follow each other without a pause. Only a thread that spins logs more. */
export const faultLimit: RepeatLimit = { countMax: 10_000, countMaxOfLoad: 100_000 };

/** With more different lines than this, the one that was logged least recently is forgotten. */
const linesMax = 1000;

/** Counts equal lines in a sliding window. */
export class Repeats {
  readonly #limit: RepeatLimit;
  /** By line: how often it came, and a ring of its last times, as many as a window may have. */
  readonly #byLine = new Map<string, { count: number; readonly timesMs: number[] }>();

  constructor(limit: RepeatLimit) {
    this.#limit = limit;
  }

  clear(): void {
    this.#byLine.clear();
  }

  allows({ quote, growsWithLoad }: Statement, timeMs: number): boolean {
    const key = withoutNumbers(quote);
    const line = this.#byLine.get(key) ?? { count: 0, timesMs: [] };
    this.#byLine.delete(key);
    this.#byLine.set(key, line);
    if (this.#byLine.size > linesMax) this.#byLine.delete(this.#byLine.keys().next().value!);

    const slot = line.count++ % (growsWithLoad ? this.#limit.countMaxOfLoad : this.#limit.countMax);
    const oldestMs = line.timesMs[slot] ?? -Infinity;
    line.timesMs[slot] = timeMs;
    return timeMs - oldestMs >= windowMs;
  }
}
