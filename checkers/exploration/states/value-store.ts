import { freeze, hashOf, type Hash, type Value } from "../../../model/specification/index.ts";
import { IdTable } from "./id-table.ts";
import { withSharedElements } from "./shared-elements.ts";
import { readBody, writeBody, type Parts } from "./value-bodies.ts";
import { ValueLog } from "./value-log.ts";

type Added = (kind: number, id: number, hash: Hash) => void;

/** Copying a longer list for each call could cost far more than the call itself. */
const lentMax = 64;

/** True for the lists that the store does not freeze. A model must only get copies of them (see `LentLists`). */
export function isLent(value: Value): value is readonly Value[] {
  return Array.isArray(value) && value.length <= lentMax;
}

/** Protects a value from changes by the model. It copies a short list and freezes its elements; it freezes any other value. */
function protect(value: Value): Value {
  if (!isLent(value)) return freeze(value);
  for (let i = 0; i < value.length; i++) freeze(value[i]!);
  return value.slice();
}

/**
 * Gives equal values of one kind the same small id, and one object in each worker (hash-consing). A kind is a
 * variable, or the instances of actions. Like states, values count as equal if their 64-bit hashes are.
 */
export class ValueStore {
  readonly #log: ValueLog;
  /** A value from another worker is undefined until it is needed. `#places` has its position in the log. */
  readonly #values: (Value | undefined)[][];
  readonly #places: number[][];
  /** Frozen copies of the lists in `#values`. Few explorations need them. */
  readonly #frozen: (Value | undefined)[][];
  readonly #ids: IdTable[];
  /** One more kind, for `Parts`. */
  readonly #partKind: number;
  readonly #parts: Parts = {
    idOf: (part) => this.#partId(part),
    valueOf: (id) => this.kept(this.#partKind, id),
  };
  readonly #added: Added;
  readonly #isShared: boolean;

  /** `added` is called with each new id, including those from other workers. A store that is not shared only reads the log. */
  constructor(log: SharedArrayBuffer, kinds: number, isShared: boolean, added: Added) {
    this.#isShared = isShared;
    this.#log = new ValueLog(log, (kind, hash, place) => this.#add(kind, hash, place, undefined));
    this.#added = added;
    this.#partKind = kinds;
    this.#values = Array.from({ length: kinds + 1 }, () => []);
    this.#frozen = this.#values.map(() => []);
    this.#places = this.#values.map(() => []);
    this.#ids = this.#values.map(() => new IdTable());
  }

  /** The memory that it takes besides the heap and the log. */
  get bytes(): number {
    return this.#ids.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /** The number of values of each kind, followed by the number of parts. */
  get counts(): readonly number[] {
    return this.#values.map(({ length }) => length);
  }

  /** True if the log has hardly any room for more values. */
  get isFull(): boolean {
    return this.#log.isFull;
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
    const built = readBody(this.#log.ints, { at: this.#places[kind]![id]! }, this.#parts);
    return (this.#values[kind]![id] = kind === this.#partKind ? freeze(built) : protect(built));
  }

  /** The id of a value. What the store keeps of it is frozen. Throws ModelError if it is not a valid value. */
  id(kind: number, value: Value): number {
    const hash = hashOf(value);
    const known = this.#ids[kind]!.find(hash);
    if (known < 0) return this.#append(kind, hash, this.#toKeep(kind, value));
    // This saves building it later. A part must be the same in all workers, because their values refer to it.
    if (this.#isShared && kind !== this.#partKind) this.#values[kind]![known] ??= this.#toKeep(kind, value);
    return known;
  }

  /** Reads the values that other workers have added. Call it before reading their rows. */
  catchUp(): void {
    this.#log.catchUp();
  }

  /** See `ValueLog.peek`. */
  peek(visit: Parameters<ValueLog["peek"]>[0]): void {
    this.#log.peek(visit);
  }

  #toKeep(kind: number, value: Value): Value {
    return kind === this.#partKind ? freeze(value) : protect(withSharedElements(value, this.#firstOf));
  }

  readonly #firstOf = (element: Value): Value => this.kept(this.#partKind, this.id(this.#partKind, element));

  #partId(part: Value): number {
    if (typeof part !== "object" || part === null) return this.id(this.#partKind, part);
    const id = this.#ids[this.#partKind]!.find(hashOf(part));
    return id >= 0 && this.#values[this.#partKind]![id] === part ? id : -1;
  }

  #append(kind: number, hash: Hash, value: Value): number {
    if (!this.#isShared) return this.#add(kind, hash, -1, value);
    // As much as possible happens outside of the lock.
    const body = writeBody(value, this.#parts);
    this.catchUp();
    const ids = this.#ids[kind]!;
    const place = this.#log.append(kind, hash, body, () => ids.find(hash) >= 0);
    return place < 0 ? ids.find(hash) : this.#add(kind, hash, place, value);
  }

  /** `place` is -1 for a value that is not in the log. */
  #add(kind: number, hash: Hash, place: number, value: Value | undefined): number {
    const id = this.#ids[kind]!.add(hash);
    this.#values[kind]!.push(value);
    if (place >= 0) this.#places[kind]!.push(place);
    if (kind !== this.#partKind) this.#added(kind, id, hash);
    return id;
  }
}
