import { canonical, freeze, ModelError, type Value } from "../../../model/specification/index.ts";
import { decodeValue, encodeValue, type EncodedValue } from "./value-codec.ts";
import { growable, growTo, int32Max, lock, unlock } from "./growable-memory.ts";

/** Words of the log's header; entries follow, each [kind, bytes of the text, bytes of the JSON, canonical text, JSON]. */
const header = { lock: 0, end: 1, bytes: 16 } as const;

/**
 * Makes the log of all values, in the order in which they were first met. Workers share it, and it determines the ids
 * of values.
 */
export function makeValueLog(bytesMax: number = int32Max - 2 ** 16): SharedArrayBuffer {
  const log = growable(2 ** 16, bytesMax);
  new Int32Array(log, 0, 4)[header.end] = header.bytes;
  return log;
}

/** The written part of a log. */
export function logBytes(log: SharedArrayBuffer): Uint8Array {
  return new Uint8Array(log, 0, Atomics.load(new Int32Array(log, 0, 4), header.end));
}

/**
 * For the values of one kind in a log, which are lists that begin with a number: these numbers, in the order of the values'
 * ids.
 */
export function loggedNumbers(log: SharedArrayBuffer, wanted: number): number[] {
  const numbers: number[] = [];
  const bytes = Buffer.from(log, 0, logBytes(log).length);
  for (let at: number = header.bytes; at < bytes.length;) {
    const { kind, text, json, end } = entryAt(bytes, at);
    // The text begins with "[12,".
    if (kind === wanted) numbers.push(Number.parseInt(bytes.toString("utf8", text + 1, json), 10));
    at = end;
  }
  return numbers;
}

const headBytes = 12;

/** An entry's kind, and the positions of its parts. */
function entryAt(bytes: Buffer, at: number): Record<"kind" | "text" | "json" | "end", number> {
  const text = at + headBytes;
  const json = text + bytes.readUInt32BE(at + 4);
  return { kind: bytes.readUInt32BE(at), text, json, end: json + bytes.readUInt32BE(at + 8) };
}

type Added = (kind: number, id: number, text: string) => void;

/**
 * Gives equal values of one kind the same small id, and one frozen object in each worker (hash-consing). A kind is a
 * variable, or the instances of actions.
 */
export class ValueStore {
  readonly #log: SharedArrayBuffer;
  readonly #words: Int32Array;
  /** A value from another worker is undefined until it is needed. `#places` has its position in the log. */
  readonly #values: (Value | undefined)[][];
  readonly #places: number[][];
  readonly #ids: Map<string, number>[];
  readonly #added: Added;
  readonly #isShared: boolean;
  #bytes: Buffer = Buffer.alloc(0);
  #position: number = header.bytes;

  /**
   * `added` is called with each new id, including those from other workers. If the store is not shared, it only reads the
   * log: writing takes as long as everything else that is done with a new value.
   */
  constructor(log: SharedArrayBuffer, kinds: number, isShared: boolean, added: Added) {
    this.#log = log;
    this.#isShared = isShared;
    this.#words = new Int32Array(log, 0, 4);
    this.#added = added;
    this.#values = Array.from({ length: kinds }, () => []);
    this.#places = Array.from({ length: kinds }, () => []);
    this.#ids = Array.from({ length: kinds }, () => new Map());
  }

  count(kind: number): number {
    return this.#values[kind]!.length;
  }

  value(kind: number, id: number): Value {
    const value = this.#values[kind]![id];
    return value === undefined ? this.#decode(kind, id) : value;
  }

  /** The id of a value. The value is frozen. Throws ModelError if it is not a valid value. */
  id(kind: number, value: Value): number {
    const key = canonical(value);
    const known = this.#ids[kind]!.get(key);
    if (known === undefined) {
      freeze(value, key);
      return this.#isShared ? this.#append(kind, key, value) : this.#add(kind, key, value);
    }
    // This saves decoding it later.
    if (this.#isShared) this.#values[kind]![known] ??= freeze(value, key);
    return known;
  }

  /** Reads the values that other workers have added. Call it before reading their rows. */
  catchUp(): void {
    const written = Atomics.load(this.#words, header.end);
    while (this.#position < written) {
      const bytes = this.#reach(written);
      const { kind, text, json, end } = entryAt(bytes, this.#position);
      this.#places[kind]!.push(this.#position);
      this.#position = end;
      this.#add(kind, bytes.toString("utf8", text, json), undefined);
    }
  }

  #append(kind: number, key: string, value: Value): number {
    // As much as possible happens outside of the lock.
    const entry = Buffer.from(" ".repeat(headBytes) + key + JSON.stringify(encodeValue(value)));
    const textBytes = Buffer.byteLength(key);
    entry.writeUInt32BE(kind, 0);
    entry.writeUInt32BE(textBytes, 4);
    entry.writeUInt32BE(entry.length - headBytes - textBytes, 8);
    this.catchUp();
    lock(this.#words, header.lock);
    try {
      this.catchUp();
      const known = this.#ids[kind]!.get(key);
      if (known !== undefined) return known;
      const end = this.#position + entry.length;
      this.#reach(end).set(entry, this.#position);
      this.#places[kind]!.push(this.#position);
      this.#position = end;
      Atomics.store(this.#words, header.end, end);
    } finally {
      unlock(this.#words, header.lock);
    }
    return this.#add(kind, key, value);
  }

  /** The log, with at least this many bytes. */
  #reach(end: number): Buffer {
    if (end <= this.#bytes.length) return this.#bytes;
    if (end > this.#log.byteLength && !growTo(this.#log, Math.max(end, Math.min(2 * end, 2 ** 30))))
      throw new ModelError("the model's states contain too many different values");
    return (this.#bytes = Buffer.from(this.#log, 0, this.#log.byteLength));
  }

  #decode(kind: number, id: number): Value {
    const { json, end } = entryAt(this.#bytes, this.#places[kind]![id]!);
    const encoded = JSON.parse(this.#bytes.toString("utf8", json, end)) as EncodedValue;
    return (this.#values[kind]![id] = freeze(decodeValue(encoded)));
  }

  #add(kind: number, key: string, value: Value | undefined): number {
    const id = this.#values[kind]!.push(value) - 1;
    this.#ids[kind]!.set(key, id);
    this.#added(kind, id, key);
    return id;
  }
}
