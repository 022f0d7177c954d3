import {
  FiniteSet,
  freeze,
  hashOf,
  ModelError,
  partsOf,
  type Hash,
  type Value,
} from "../../../model/specification/index.ts";
import { growable, growTo, int32Max, lock, unlock } from "./growable-memory.ts";
import { IdTable } from "./id-table.ts";

/** The ints at the beginning of the log. Entries follow. */
const header = { lock: 0, end: 1, ints: 2 } as const;

/** The ints of an entry. The body of an atom (a text, a large number, a boolean or null) is its JSON, as code points. */
const entry = { kind: 0, lo: 1, hi: 2, length: 3, body: 4 } as const;

/**
 * The body of any other entry is [form, number]: the integer itself, the atom's id, or the number of parts. The bodies of the
 * parts follow; a record has its names first. Equal parts stay separate. A model could notice shared parts through `===` or the
 * order of fields, and would behave differently with several workers.
 */
const forms = { integer: 0, atom: 1, list: 2, set: 3, record: 4 } as const;

/**
 * Makes the log of all values, in the order in which they were first met. Workers share it, and it determines the ids
 * of values.
 */
export function makeValueLog(): SharedArrayBuffer {
  const log = growable(2 ** 16, int32Max - 2 ** 16);
  new Int32Array(log, 0, header.ints)[header.end] = header.ints;
  return log;
}

/** The written part of a log. */
export function logBytes(log: SharedArrayBuffer): Uint8Array {
  return new Uint8Array(log, 0, 4 * Atomics.load(new Int32Array(log, 0, header.ints), header.end));
}

type Added = (kind: number, id: number, hash: Hash) => void;

/** Copying a longer list for each call could cost far more than the call itself. */
const lentMax = 64;

/** True for the lists that the store does not freeze. A model must only get copies of them (see `LentLists`). */
export function isLent(value: Value): value is readonly Value[] {
  return Array.isArray(value) && value.length <= lentMax;
}

/** Protects a value from changes by the model. It copies a short list and freezes its elements; it freezes any other value. */
function toKeep(value: Value): Value {
  if (!isLent(value)) return freeze(value);
  for (let i = 0; i < value.length; i++) freeze(value[i]!);
  return value.slice();
}

/**
 * Gives equal values of one kind the same small id, and one object in each worker (hash-consing). A kind is a
 * variable, or the instances of actions. Like states, values count as equal if their 64-bit hashes are.
 */
export class ValueStore {
  readonly #log: SharedArrayBuffer;
  /** A value from another worker is undefined until it is needed. `#places` has its position in the log. */
  readonly #values: (Value | undefined)[][];
  readonly #places: number[][];
  /** Frozen copies of the lists in `#values`. Few explorations need them. */
  readonly #frozen: (Value | undefined)[][];
  readonly #ids: IdTable[];
  /** One more kind, for the atoms in logged values. */
  readonly #atomKind: number;
  readonly #added: Added;
  readonly #isShared: boolean;
  #ints: Int32Array;
  #position: number = header.ints;

  /** `added` is called with each new id, including those from other workers. A store that is not shared only reads the log. */
  constructor(log: SharedArrayBuffer, kinds: number, isShared: boolean, added: Added) {
    this.#log = log;
    this.#isShared = isShared;
    this.#ints = new Int32Array(log, 0, header.ints);
    this.#added = added;
    this.#atomKind = kinds;
    this.#values = Array.from({ length: kinds + 1 }, () => []);
    this.#frozen = this.#values.map(() => []);
    this.#places = this.#values.map(() => []);
    this.#ids = this.#values.map(() => new IdTable());
  }

  /** The memory that it takes besides the heap and the log. */
  get bytes(): number {
    return this.#ids.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /** The number of pairs of values whose hashes must differ. */
  get pairs(): number {
    return this.#values.reduce((sum, { length }) => sum + (length * (length - 1)) / 2, 0);
  }

  count(kind: number): number {
    return this.#values[kind]!.length;
  }

  /** The frozen value of an id; the same object each time. */
  value(kind: number, id: number): Value {
    const value = this.kept(kind, id);
    return isLent(value) ? (this.#frozen[kind]![id] ??= freeze(value.slice())) : value;
  }

  /** The store's own object for an id. Short lists are not frozen (see `isLent`). */
  kept(kind: number, id: number): Value {
    const value = this.#values[kind]![id];
    if (value !== undefined) return value;
    return (this.#values[kind]![id] = toKeep(this.#decodeEntry(this.#places[kind]![id]!)));
  }

  /** The id of a value. The parts of a new value are frozen. Throws ModelError if it is not a valid value. */
  id(kind: number, value: Value): number {
    const hash = hashOf(value);
    const known = this.#ids[kind]!.find(hash);
    if (known < 0 && !this.#isShared) return this.#add(kind, hash, toKeep(value));
    const id = known < 0 ? this.#append(kind, hash, toKeep(value)) : known;
    // This saves decoding it later.
    if (this.#isShared) this.#values[kind]![id] ??= toKeep(value);
    return id;
  }

  /** Reads the values that other workers have added. Call it before reading their rows. */
  catchUp(): void {
    const written = Atomics.load(this.#ints, header.end);
    while (this.#position < written) {
      const ints = this.#reach(written);
      const at = this.#position;
      const kind = ints[at + entry.kind]!;
      this.#places[kind]!.push(at);
      this.#position += entry.body + ints[at + entry.length]!;
      this.#add(kind, { lo: ints[at + entry.lo]!, hi: ints[at + entry.hi]! }, undefined);
    }
  }

  #append(kind: number, hash: Hash, value: Value): number {
    // As much as possible happens outside of the lock.
    const body =
      kind === this.#atomKind
        ? Array.from(JSON.stringify(value), (each) => each.codePointAt(0)!)
        : this.#encode(value, []);
    this.catchUp();
    lock(this.#ints, header.lock);
    try {
      this.catchUp();
      const known = this.#ids[kind]!.find(hash);
      if (known >= 0) return known;
      const at = this.#position;
      const end = at + entry.body + body.length;
      const ints = this.#reach(end);
      ints[at + entry.kind] = kind;
      ints[at + entry.lo] = hash.lo;
      ints[at + entry.hi] = hash.hi;
      ints[at + entry.length] = body.length;
      for (let i = 0; i < body.length; i++) ints[at + entry.body + i] = body[i]!;
      this.#places[kind]!.push(at);
      this.#position = end;
      Atomics.store(ints, header.end, end);
    } finally {
      unlock(this.#ints, header.lock);
    }
    return this.#add(kind, hash, value);
  }

  /** The log, with at least this many ints. */
  #reach(end: number): Int32Array {
    if (end <= this.#ints.length) return this.#ints;
    const bytes = 4 * end;
    if (bytes > this.#log.byteLength && !growTo(this.#log, Math.max(bytes, Math.min(2 * bytes, 2 ** 30))))
      throw new ModelError("the model's states contain too many different values");
    return (this.#ints = new Int32Array(this.#log, 0, this.#log.byteLength >>> 2));
  }

  /** Appends a value to a body. */
  #encode(value: Value, body: number[]): number[] {
    if (typeof value === "number" && (value | 0) === value) body.push(forms.integer, value);
    else if (typeof value !== "object" || value === null)
      body.push(forms.atom, this.id(this.#atomKind, value));
    else {
      const form = Array.isArray(value) ? forms.list : value instanceof FiniteSet ? forms.set : forms.record;
      const parts = form === forms.record ? [...Object.keys(value), ...partsOf(value)] : partsOf(value);
      body.push(form, parts.length);
      for (let i = 0; i < parts.length; i++) this.#encode(parts[i]!, body);
    }
    return body;
  }

  #decodeEntry(at: number): Value {
    const body = at + entry.body;
    if (this.#ints[at + entry.kind] !== this.#atomKind) return this.#decode({ at: body });
    const points = this.#ints.subarray(body, body + this.#ints[at + entry.length]!);
    return JSON.parse(Array.from(points, (point) => String.fromCodePoint(point)).join("")) as Value;
  }

  #decode(cursor: { at: number }): Value {
    const form = this.#ints[cursor.at++]!;
    const number = this.#ints[cursor.at++]!;
    if (form === forms.integer) return number;
    if (form === forms.atom) return this.value(this.#atomKind, number);
    const parts: Value[] = [];
    for (let i = 0; i < number; i++) parts.push(this.#decode(cursor));
    // A copy takes less memory than an array that has grown.
    if (form === forms.list) return parts.slice();
    if (form === forms.set) return new FiniteSet(parts);
    const names = parts.splice(0, number / 2) as string[];
    return Object.fromEntries(names.map((name, i) => [name, parts[i]!]));
  }

  #add(kind: number, hash: Hash, value: Value | undefined): number {
    const id = this.#ids[kind]!.add(hash);
    this.#values[kind]!.push(value);
    if (kind !== this.#atomKind) this.#added(kind, id, hash);
    return id;
  }
}
