import { growTo } from "../states/growable-memory.ts";

/** The buffer grows in multiples of this. */
const pageBytes = 2 ** 16;

/** Counts how often each instance was taken, in memory that the workers share. */
export class Coverage {
  readonly #buffer: SharedArrayBuffer;
  #counts: Float64Array;

  constructor(buffer: SharedArrayBuffer) {
    this.#buffer = buffer;
    this.#counts = new Float64Array(buffer, 0, buffer.byteLength >>> 3);
  }

  /** Adds to an instance's counts. Only one worker may do this at a time. */
  add(instance: number, generated: number, distinct: number): void {
    const at = 2 * instance;
    if (at + 2 > this.#counts.length) this.#widen(at + 2);
    this.#counts[at]! += generated;
    this.#counts[at + 1]! += distinct;
  }

  /** The counts [generated, distinct] of an instance. */
  of(instance: number): readonly [number, number] {
    const all = new Float64Array(this.#buffer, 0, this.#buffer.byteLength >>> 3);
    return [all[2 * instance] ?? 0, all[2 * instance + 1] ?? 0];
  }

  #widen(length: number): void {
    const bytes = Float64Array.BYTES_PER_ELEMENT * length;
    const withReserve = pageBytes * Math.ceil((2 * bytes) / pageBytes);
    if (bytes > this.#buffer.byteLength && !growTo(this.#buffer, withReserve))
      throw new RangeError("too many instances of actions");
    this.#counts = new Float64Array(this.#buffer, 0, this.#buffer.byteLength >>> 3);
  }
}
