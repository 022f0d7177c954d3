import { ModelError, type Hash } from "../../../model/specification/index.ts";
import { growable, growTo, int32Max, lock, unlock } from "./growable-memory.ts";

/** The ints at the beginning of the log. Entries follow. */
const header = { lock: 0, end: 1, ints: 2 } as const;

/** The ints of an entry. */
const entry = { kind: 0, lo: 1, hi: 2, length: 3, body: 4 } as const;

const bytesMax = int32Max - 2 ** 16;
/** The log doubles, but by no more than this. */
const growthBytesMax = 2 ** 26;
/** A search ends when this share of the log is used. Otherwise it would fail in the middle of a chunk. */
const fullShare = 0.85;

/**
 * Makes the log of all values, in the order in which they were first met. Workers share it, and it determines
 * the ids of values.
 */
export function makeValueLog(): SharedArrayBuffer {
  const log = growable(2 ** 16, bytesMax);
  new Int32Array(log, 0, header.ints)[header.end] = header.ints;
  return log;
}

/** The written part of a log. */
export function logBytes(log: SharedArrayBuffer): Uint8Array {
  return new Uint8Array(log, 0, 4 * Atomics.load(new Int32Array(log, 0, header.ints), header.end));
}

/** Takes an entry of the log. `place` is where its body begins in `ValueLog.ints`. */
type Reader = (kind: number, hash: Hash, place: number) => void;

/** One worker's access to the log. */
export class ValueLog {
  /** Covers all entries that this worker has read or written. */
  ints: Int32Array;
  readonly #buffer: SharedArrayBuffer;
  readonly #reader: Reader;
  #position: number = header.ints;

  /** `reader` gets each entry that another worker has written. */
  constructor(buffer: SharedArrayBuffer, reader: Reader) {
    this.#buffer = buffer;
    this.#reader = reader;
    this.ints = new Int32Array(buffer, 0, header.ints);
  }

  /** True if there is hardly any room left. */
  get isFull(): boolean {
    return 4 * this.#position > fullShare * bytesMax;
  }

  /** Reads the entries that other workers have written. */
  catchUp(): void {
    const written = Atomics.load(this.ints, header.end);
    while (this.#position < written) {
      const ints = this.#ensureLength(written);
      const at = this.#position;
      this.#position += entry.body + ints[at + entry.length]!;
      this.#reader(
        ints[at + entry.kind]!,
        { lo: ints[at + entry.lo]!, hi: ints[at + entry.hi]! },
        at + entry.body,
      );
    }
  }

  /** Shows the entries that `catchUp` would read, and leaves them unread. */
  peek(visit: (kind: number, ints: Int32Array, place: number) => void): void {
    const written = Atomics.load(this.ints, header.end);
    const ints = this.#ensureLength(written);
    for (let at = this.#position; at < written; at += entry.body + ints[at + entry.length]!)
      visit(ints[at + entry.kind]!, ints, at + entry.body);
  }

  /**
   * Appends an entry, and returns the place of its body. Another worker may just have written the same value.
   * So it reads all entries first, and returns -1 if `isKnown` is then true. Throws ModelError if the log is
   * full.
   */
  append(kind: number, { lo, hi }: Hash, body: readonly number[], isKnown: () => boolean): number {
    lock(this.ints, header.lock);
    try {
      this.catchUp();
      if (isKnown()) return -1;
      const at = this.#position;
      const end = at + entry.body + body.length;
      const ints = this.#ensureLength(end);
      ints[at + entry.kind] = kind;
      ints[at + entry.lo] = lo;
      ints[at + entry.hi] = hi;
      ints[at + entry.length] = body.length;
      for (let i = 0; i < body.length; i++) ints[at + entry.body + i] = body[i]!;
      this.#position = end;
      Atomics.store(ints, header.end, end);
      return at + entry.body;
    } finally {
      unlock(this.ints, header.lock);
    }
  }

  /** The log, with at least this many ints. */
  #ensureLength(end: number): Int32Array {
    if (end <= this.ints.length) return this.ints;
    const bytes = 4 * end;
    const withReserve = Math.max(bytes, Math.min(2 * bytes, bytes + growthBytesMax, bytesMax));
    if (bytes > this.#buffer.byteLength && !growTo(this.#buffer, withReserve))
      throw new ModelError("the model's states contain too many different values");
    return (this.ints = new Int32Array(this.#buffer, 0, this.#buffer.byteLength >>> 2));
  }
}
