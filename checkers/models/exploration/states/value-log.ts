import { ModelError, type Hash } from "../../../../model/specification/index.ts";
import { growable, growTo, int32Max, lock, unlock } from "./growable-memory.ts";

/*
 * Workers refer to values by ids, and must agree on them. So each new value is appended to a shared log, and
 * every worker numbers the values in the order of the log.
 */

const intBytes = Int32Array.BYTES_PER_ELEMENT;

/** The log begins with its lock, and the position at which its entries end. `ints` is the header's length. */
const header = { lock: 0, end: 1, ints: 2 } as const;

/** An entry has a value's kind (such as its variable), its hash, and the length and ints of its encoding. */
const entry = { kind: 0, lo: 1, hi: 2, length: 3, body: 4 } as const;

const bytesMax = int32Max - 2 ** 16;
/** The log doubles, but by no more than this. */
const growthBytesMax = 2 ** 26;
/** A search ends when this share of the log is used. Otherwise it would fail in the middle of a chunk. */
const fullShare = 0.85;

export function makeValueLog(): SharedArrayBuffer {
  const log = growable(2 ** 16, bytesMax);
  headerOf(log)[header.end] = header.ints;
  return log;
}

/** The written part of a log. */
export function logBytes(log: SharedArrayBuffer): Uint8Array {
  return new Uint8Array(log, 0, intBytes * Atomics.load(headerOf(log), header.end));
}

/** Makes a log usable after `logBytes` of this length were copied into it. */
export function reopenValueLog(log: SharedArrayBuffer, bytes: number): void {
  unlockValueLog(log);
  headerOf(log)[header.end] = bytes / intBytes;
}

/** Call it only while no other thread uses the log. */
export function unlockValueLog(log: SharedArrayBuffer): void {
  unlock(headerOf(log), header.lock);
}

function headerOf(log: SharedArrayBuffer): Int32Array {
  return new Int32Array(log, 0, header.ints);
}

/** Takes an entry of the log. `bodyStart` is where the encoded value begins in `ValueLog.ints`. */
type Reader = (kind: number, hash: Hash, bodyStart: number) => void;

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
    this.ints = headerOf(buffer);
  }

  /** True if there is hardly any room left. */
  get isFull(): boolean {
    return intBytes * this.#position > fullShare * bytesMax;
  }

  /** Reads the entries that other workers have written. */
  catchUp(): void {
    const logEnd = Atomics.load(this.ints, header.end);
    const ints = this.#ensureLength(logEnd);
    while (this.#position < logEnd) {
      const start = this.#position;
      const hash = { lo: ints[start + entry.lo]!, hi: ints[start + entry.hi]! };
      this.#position = this.#endOfEntry(start);
      this.#reader(ints[start + entry.kind]!, hash, start + entry.body);
    }
  }

  /** Shows the entries that `catchUp` would read, and leaves them unread. */
  peek(visit: (kind: number, ints: Int32Array, bodyStart: number) => void): void {
    const logEnd = Atomics.load(this.ints, header.end);
    const ints = this.#ensureLength(logEnd);
    for (let start = this.#position; start < logEnd; start = this.#endOfEntry(start)) {
      visit(ints[start + entry.kind]!, ints, start + entry.body);
    }
  }

  #endOfEntry(start: number): number {
    return start + entry.body + this.ints[start + entry.length]!;
  }

  /**
   * Appends an entry, and returns the start of its body. Another worker may just have written the same value.
   * So it reads all entries first, and writes nothing if `isKnown` is then true. Throws ModelError if the log
   * is full.
   */
  append(kind: number, hash: Hash, body: readonly number[], isKnown: () => boolean): number | "known" {
    lock(this.ints, header.lock);
    try {
      this.catchUp();
      return isKnown() ? "known" : this.#write(kind, hash, body);
    } finally {
      unlock(this.ints, header.lock);
    }
  }

  #write(kind: number, { lo, hi }: Hash, body: readonly number[]): number {
    const start = this.#position;
    const end = start + entry.body + body.length;
    const ints = this.#ensureLength(end);
    ints[start + entry.kind] = kind;
    ints[start + entry.lo] = lo;
    ints[start + entry.hi] = hi;
    ints[start + entry.length] = body.length;
    ints.set(body, start + entry.body);

    // Readers take no lock, so the end moves only when the entry is complete.
    Atomics.store(ints, header.end, end);
    this.#position = end;
    return start + entry.body;
  }

  /** The log, with at least this many ints. */
  #ensureLength(length: number): Int32Array {
    if (length <= this.ints.length) return this.ints;

    const bytes = intBytes * length;
    const bytesWithReserve = Math.max(bytes, Math.min(2 * bytes, bytes + growthBytesMax, bytesMax));
    if (bytes > this.#buffer.byteLength && !growTo(this.#buffer, bytesWithReserve)) {
      throw new ModelError("the model's states contain too many different values");
    }
    this.ints = new Int32Array(this.#buffer, 0, this.#buffer.byteLength / intBytes);
    return this.ints;
  }
}
