import { growTo } from "../states/growable-memory.ts";

/** The buffer grows in multiples of this. */
const pageBytes = 2 ** 16;

interface StepCounts {
  /** All steps. */
  readonly generated: number;
  /** The steps that have led to a new state. */
  readonly distinct: number;
}

/** The counts of an instance are two doubles: `generated`, then `distinct`. */
const countsPerInstance = 2;

/** Counts the steps of each instance, in memory that the workers share. */
export class Coverage {
  readonly #buffer: SharedArrayBuffer;
  #counts: Float64Array = new Float64Array(0);

  constructor(buffer: SharedArrayBuffer) {
    this.#buffer = buffer;
  }

  /** Adds to an instance's counts. Only one worker may do this at a time. */
  add(instance: number, { generated, distinct }: StepCounts): void {
    const start = countsPerInstance * instance;
    this.#ensureLength(start + countsPerInstance);
    this.#counts[start]! += generated;
    this.#counts[start + 1]! += distinct;
  }

  countsOf(instance: number): StepCounts {
    const start = countsPerInstance * instance;
    this.#ensureLength(start + countsPerInstance);
    return { generated: this.#counts[start]!, distinct: this.#counts[start + 1]! };
  }

  #ensureLength(length: number): void {
    if (length <= this.#counts.length) return;

    const buffer = this.#buffer;
    const bytes = Float64Array.BYTES_PER_ELEMENT * length;
    const bytesWithReserve = pageBytes * Math.ceil((2 * bytes) / pageBytes);
    if (bytes > buffer.byteLength && !growTo(buffer, bytesWithReserve)) {
      throw new RangeError("too many instances of actions");
    }
    this.#counts = new Float64Array(buffer, 0, buffer.byteLength / Float64Array.BYTES_PER_ELEMENT);
  }
}
