import { freeze, hashInPlace, hashOf, type Hash, type Value } from "../../../model/specification/index.ts";
import { IdTable } from "./id-table.ts";
import { withSharedElements } from "./shared-elements.ts";
import { readBody, writeBody } from "./value-bodies.ts";
import { ValueLog } from "./value-log.ts";

type Added = (kind: number, id: number, hash: Hash) => void;

/** Sharing ends for a kind after this many different elements. If elements rarely repeat, it only costs time and memory. */
export const sharedElementsMax = 1024;

/** Each kind has its own shared elements, so that what a model keeps in two variables stays apart. */
function hashOfElement(kind: number, element: Value): Hash {
  return hashInPlace({ lo: kind, hi: 0 }, hashOf(element));
}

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
  /** One more kind, for parts that values in the log refer to: atoms and shared elements. */
  readonly #partKind: number;
  readonly #partOf = (id: number): Value => this.kept(this.#partKind, id);
  /** For each kind: the number of shared elements that this worker has added. */
  readonly #sharedElements: number[];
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
    this.#sharedElements = this.#values.map(() => 0);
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
    const built = readBody(this.#log.ints, { at: this.#places[kind]![id]! }, this.#partOf);
    return (this.#values[kind]![id] = protect(built));
  }

  /** The id of a value. What the store keeps of it is frozen. Throws ModelError if it is not a valid value. */
  id(kind: number, value: Value): number {
    const hash = hashOf(value);
    const known = this.#ids[kind]!.find(hash);
    if (known < 0) return this.#append(kind, hash, this.#toKeep(kind, value));
    // This saves building it later.
    if (this.#isShared) this.#values[kind]![known] ??= this.#toKeep(kind, value);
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

  #sharesElements(kind: number): boolean {
    return this.#sharedElements[kind]! < sharedElementsMax;
  }

  #toKeep(kind: number, value: Value): Value {
    if (!this.#sharesElements(kind)) return protect(value);
    return protect(withSharedElements(value, (element) => this.#firstOf(kind, element)));
  }

  /** The first element of a kind's values that was equal to this one, in any worker. */
  #firstOf(kind: number, element: Value): Value {
    const hash = hashOfElement(kind, element);
    const known = this.#ids[this.#partKind]!.find(hash);
    if (known >= 0) return this.#partOf(known);
    this.#sharedElements[kind]!++;
    return this.#partOf(this.#append(this.#partKind, hash, freeze(element)));
  }

  /** The id of an atom or of a shared object. It is -1 for any other object, even an equal one. */
  #partId(kind: number, part: Value): number {
    if (typeof part !== "object" || part === null) return this.id(this.#partKind, part);
    if (!this.#sharesElements(kind)) return -1;
    const id = this.#ids[this.#partKind]!.find(hashOfElement(kind, part));
    return id >= 0 && this.#values[this.#partKind]![id] === part ? id : -1;
  }

  #append(kind: number, hash: Hash, value: Value): number {
    if (!this.#isShared) return this.#add(kind, hash, -1, value);
    // As much as possible happens outside of the lock.
    const body = writeBody(value, (part) => this.#partId(kind, part));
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
