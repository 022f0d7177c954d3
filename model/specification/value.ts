/*
 * The values that a state consists of, and three views of them: a canonical text, a 64-bit hash and a total
 * order. FiniteSet is here, too, because each view handles sets, and a set needs the hash and the order.
 *
 * Hashing runs for every new state, so it allocates nothing: a hash function returns the low 32 bits, and
 * leaves the high 32 bits in `last.hi` (hash.ts). Read `last.hi` before the next call overwrites it.
 */
import { contentsOf, isCollection, type Collection } from "./collections.ts";
import { finalize, hashPlace, hashSeeds, hashText, last, mix, mixSet, type Hash } from "./hash.ts";
import type { Identity } from "./identity.ts";
import { literalOf } from "./literals.ts";
import { WithMemo } from "./memo.ts";
import { ModelError } from "./model-error.ts";

/** Values that states consist of: plain, immutable and finite. */
export type Value =
  | undefined
  | null
  | boolean
  | number
  | bigint
  | string
  | Identity
  | readonly Value[]
  | FiniteSet<Value>
  | ReadonlySet<Value>
  | ReadonlyMap<Value, Value>
  | { readonly [name: string]: Value };

type Fields = { readonly [name: string]: Value };

/**
 * A text that two values share exactly when they are the same in a state. The order of a record's fields does
 * not matter. Unlike in `equal`, the order of a Map or a Set does, and so does the sign of 0. Throws
 * ModelError for anything that is not a value: functions, symbols, class instances.
 */
export function canonical(value: Value): string {
  switch (typeof value) {
    case "string":
      return quoted(value);
    case "boolean":
      return value ? "T" : "F";
    case "number":
    case "bigint":
    case "undefined":
      return literalOf(value);
    case "object": {
      if (value === null) return "N";
      // A frozen value cannot change, so it can carry a memo of its text and its hash (memo.ts).
      return WithMemo.has(value) ? WithMemo.text(value, canonicalObject) : canonicalObject(value);
    }
    default:
      throw new ModelError(`a ${typeof value} cannot be part of a state: use a text that names it`);
  }
}

function canonicalObject(value: Value & object): string {
  if (value instanceof FiniteSet) return `{${listOf(value).map(canonical).join(",")}}`;
  if (isCollection(value)) return value.constructor.name + canonical(contentsOf(value));
  if (!Array.isArray(value)) return canonicalRecord(value as Fields);
  let text = "[";
  for (let i = 0; i < value.length; i++) text += (i === 0 ? "" : ",") + canonical(value[i]);
  return `${text}]`;
}

const cachedTextsMax = 10_000;

/** Remembers the results of a function, until the cache is full. */
function cached<T>(compute: (text: string) => T): (text: string) => T {
  const results = new Map<string, T>();
  return (text) => {
    const known = results.get(text);
    if (known !== undefined) return known;
    const result = compute(text);
    if (results.size < cachedTextsMax) results.set(text, result);
    return result;
  };
}

const quoted = cached((text) => JSON.stringify(text));
const hashOfText = cached(hashText);
const labelOf = cached((name) => `${quoted(checkedFieldName(name))}:`);
const placeOfField = cached((name) => hashPlace(checkedFieldName(name)));

/** Names such as "#set" and "#id" are reserved for the encoding of values as JSON. */
function checkedFieldName(name: string): string {
  if (name.startsWith("#")) throw new ModelError(`field '${name}': a field's name must not begin with '#'`);
  return name;
}

function isPlain(record: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(record);
  return prototype === Object.prototype || prototype === null;
}

function canonicalRecord(record: Fields): string {
  if (!isPlain(record)) {
    throw new ModelError(
      record.constructor?.name === FiniteSet.name
        ? 'a set comes from a copy of zabcheck\'s code: import from "zabcheck/model" instead, or change a built-in model with --variant FILE (docs/variants.md)'
        : `an instance of ${record.constructor?.name ?? "a class"} cannot be part of a state: use a plain record such as { ...object }, a list or a number`,
    );
  }
  const fields = Object.keys(record)
    .sort()
    .map((name) => labelOf(name) + canonical(record[name]));
  return `(${fields.join(",")})`;
}

/**
 * A hash that values with the same canonical text share. New values mostly consist of frozen ones, whose
 * hashes are known. Throws ModelError as `canonical` does.
 */
export function hashOf(value: Value): Hash {
  // The order of these fields matters: `hashValue` sets `last.hi`.
  return { lo: hashValue(value), hi: last.hi };
}

/**
 * False once this thread has hashed a Map, a Set or -0. Such a value can be `equal` to one with another hash:
 * 0 equals -0, and `new Set([1, 2])` equals `new Set([2, 1])`. While this is true, `FiniteSet.has` can rule
 * out an element by its hash alone.
 */
let equalValuesHashAlike = true;

// `hashValue` and the functions for lists, sets and records call each other, once for each level of a value.

/** The low half of a value's hash. The high half is left in `last`. */
function hashValue(value: Value): number {
  if (typeof value === "string") {
    const { lo, hi } = hashOfText(value);
    last.hi = hi;
    return lo;
  }
  if (typeof value === "object" && value !== null) {
    if (WithMemo.has(value)) return WithMemo.lowHalf(value);
    if (Array.isArray(value)) return hashList(value);
    return value instanceof FiniteSet ? hashSetElements(listOf(value)) : hashRecord(value as Fields);
  }
  if (typeof value === "boolean") return mix(Number(value), hashSeeds.constant);
  // The third constant, after false and true.
  if (value === null) return mix(2, hashSeeds.constant);
  // -0 is a safe integer, but must not get the hash of 0. So it continues below, and is hashed by its text.
  if (Object.is(value, -0)) equalValuesHashAlike = false;
  else if (Number.isSafeInteger(value)) return hashInteger(value as number);

  // All other atoms are hashed by their text, with a seed that sets 1.5 apart from "1.5".
  const lo = hashValue(canonical(value));
  return mix(lo, last.hi ^ hashSeeds.literal);
}

function hashInteger(value: number): number {
  const lowBits = value | 0;
  const highBits = Math.floor(value / 2 ** 32) | 0;
  return mix(lowBits, highBits);
}

/** Hashes a Map or a Set, in the order of insertion. Throws for an instance of any other class. */
function hashCollection(collection: Value & object): number {
  if (!isCollection(collection)) return refuse(collection);
  equalValuesHashAlike = false;
  const seed = hashSeeds.collection + (collection instanceof Map ? 1 : 0);
  return mix(hashList(contentsOf(collection)), last.hi ^ seed);
}

/** Scrambles each half once for each element, and mixes both halves thoroughly at the end. */
function hashList(list: readonly Value[]): number {
  let lo = 0x2c1b3c6d; // An arbitrary seed.
  let hi = hashSeeds.list + list.length;
  for (let i = 0; i < list.length; i++) {
    const element = list[i];
    if (isInt32(element)) {
      // A small integer needs no hash of its own, because `finalize` scrambles it below.
      lo ^= element;
    } else {
      const isHole = element === undefined && !(i in list);
      if (isHole) {
        throw new ModelError(
          "a list with holes cannot be part of a state: fill it, as in Array(3).fill(null)",
        );
      }
      lo ^= hashValue(element);
      hi ^= last.hi;
    }
    lo = finalize(lo);
    hi = finalize((hi + lo) | 0);
  }
  return mix(lo, hi);
}

function isInt32(value: Value): value is number {
  return typeof value === "number" && (value | 0) === value && !Object.is(value, -0);
}

function hashSetElements(elements: readonly Value[]): number {
  let lo = 0;
  let hi = 0;
  for (let i = 0; i < elements.length; i++) {
    lo = (lo + hashValue(elements[i])) | 0;
    hi = (hi + last.hi) | 0;
  }
  return mixSet(elements.length, lo, hi);
}

/**
 * Adds up the hashes of the fields, so that their order does not matter. `hashValue` sends Maps and Sets
 * here, too, and they are passed on.
 */
function hashRecord(record: Fields): number {
  if (!isPlain(record)) return hashCollection(record);
  let lo = 0;
  let hi: number = hashSeeds.record;
  for (const name in record) {
    const place = placeOfField(name);
    const valueLo = hashValue(record[name]);
    const fieldLo = mix(place.lo ^ valueLo, place.hi ^ last.hi);
    const fieldHi = last.hi;
    lo = (lo + fieldLo) | 0;
    hi = (hi + fieldHi) | 0;
  }
  return mix(lo, hi);
}

/** A hash of the order of the fields in all records of a value. Equal values can differ in it. */
export function fieldOrderOf(value: Value): number {
  if (typeof value !== "object" || value === null) return 0;
  if (WithMemo.has(value)) return WithMemo.fieldOrder(value);
  let hash = 0;
  if (Array.isArray(value) || value instanceof FiniteSet || value instanceof Map) {
    const parts = partsOf(value);
    for (let i = 0; i < parts.length; i++) hash = finalize(hash ^ fieldOrderOf(parts[i]));
  } else {
    const record = value as Fields;
    for (const name in record) hash = finalize(hash ^ placeOfField(name).lo ^ fieldOrderOf(record[name]));
  }
  return hash;
}

/** Throws for something that is not a value. `canonical` throws first, with a ModelError that says why. */
function refuse(value: Value): never {
  throw new Error(`${canonical(value)} has no hash`);
}

/**
 * True if two values have the same contents: TLA+'s `=`. Lists, records and sets must not be compared with
 * `===`.
 */
export function equal(one: Value, other: Value): boolean {
  return compare(one, other) === 0;
}

/** The order of values of different types. `sort` always puts `undefined` last. */
const ranks = {
  string: 0,
  number: 1,
  false: 2,
  null: 3,
  true: 4,
  record: 5,
  list: 6,
  set: 7,
  bigint: 8,
  nan: 9,
  nativeSet: 10,
  map: 11,
  undefined: 12,
} as const;

function rankOf(value: Value): number {
  if (typeof value === "string") return ranks.string;
  if (typeof value === "boolean") return value ? ranks.true : ranks.false;
  if (typeof value === "number") return Number.isNaN(value) ? ranks.nan : ranks.number;
  if (typeof value === "bigint") return ranks.bigint;
  if (typeof value !== "object") return value === undefined ? ranks.undefined : refuse(value);
  if (value === null) return ranks.null;
  if (Array.isArray(value)) return ranks.list;
  if (value instanceof FiniteSet) return ranks.set;
  if (isPlain(value)) return ranks.record;
  if (!isCollection(value)) return refuse(value);
  return value instanceof Map ? ranks.map : ranks.nativeSet;
}

/**
 * A total order of values: negative if `one` comes first, 0 if they are equal. Numbers ascend. Texts, lists
 * and sets are in lexicographic order. Throws ModelError if the result depends on something that is not a
 * value.
 */
function compare(one: Value, other: Value): number {
  if (one === other) return 0;
  // The difference is NaN if either number is. Then the ranks decide.
  if (typeof one === "number" && typeof other === "number") return one - other || rankOf(one) - rankOf(other);
  if (typeof one === "string" && typeof other === "string") return one < other ? -1 : 1;
  if (Array.isArray(one) && Array.isArray(other)) return compareLists(one, other);
  if (one instanceof FiniteSet && other instanceof FiniteSet) return compareLists(listOf(one), listOf(other));

  const rank = rankOf(one);
  const order = rank - rankOf(other);
  if (order !== 0) return order;
  if (rank === ranks.record) return compareRecords(one as Fields, other as Fields);
  if (rank === ranks.bigint) return (one as bigint) < (other as bigint) ? -1 : 1;
  // Only two Maps or two Sets are left. Their order of insertion must not count.
  return compareLists(sortedEntries(one as Collection<Value>), sortedEntries(other as Collection<Value>));
}

function sortedEntries(collection: Collection<Value>): readonly Value[] {
  return [...collection].sort(compare);
}

function compareLists(one: readonly Value[], other: readonly Value[]): number {
  const length = Math.min(one.length, other.length);
  for (let i = 0; i < length; i++) {
    const order = compare(one[i], other[i]);
    if (order !== 0) return order;
  }
  return one.length - other.length;
}

/** The first differing field in alphabetical order decides. A record that lacks this field comes last. */
function compareRecords(one: Fields, other: Fields): number {
  // The first differing field so far. Looking for it is cheaper than sorting the names.
  let decidingField: string | undefined;
  let order = 0;
  for (const name in one) {
    if (decidingField !== undefined && name > decidingField) continue;
    const fieldOrder = Object.hasOwn(other, name) ? compare(one[name], other[name]) : -1;
    if (fieldOrder === 0) continue;
    decidingField = name;
    order = fieldOrder;
  }

  // A field that only `other` has may come even earlier.
  for (const name in other) {
    if (decidingField !== undefined && name > decidingField) continue;
    if (Object.hasOwn(one, name)) continue;
    decidingField = name;
    order = 1;
  }
  return order;
}

// These two need a private field of FiniteSet, so its static block assigns them.

/** A set's own array of elements. */
let listOf: <T extends Value>(set: FiniteSet<T>) => readonly T[];

/** Makes a set from elements that are sorted and all different. */
let fromSorted: <T extends Value>(elements: readonly T[]) => FiniteSet<T>;

function setToJson<T extends Value>(this: FiniteSet<T>): readonly T[] {
  return [...this];
}

const none: readonly never[] = [];

/** Returns the position of an element in a sorted list, or a negative number for `insertionPoint`. */
function binarySearch(sorted: readonly Value[], element: Value): number {
  let from = 0;
  let to = sorted.length;
  while (from < to) {
    const middle = (from + to) >>> 1;
    const order = compare(sorted[middle], element);
    if (order === 0) return middle;
    if (order < 0) from = middle + 1;
    else to = middle;
  }
  return -1 - from;
}

/** Where an element that `binarySearch` did not find belongs. */
function insertionPoint(searchResult: number): number {
  return -1 - searchResult;
}

/** Throws ModelError if this is not a value. Computing its hash is the cheapest way to find out. */
function checked<T extends Value>(value: T): T {
  if (typeof value !== "string" && !Number.isSafeInteger(value)) hashValue(value);
  return value;
}

/** Checks that all elements of a list are values, sorts the list in place, and leaves out duplicates. */
function sortedDistinct<T extends Value>(elements: T[]): readonly T[] {
  let isAscending = true;
  for (let i = 0; i < elements.length; i++) {
    checked(elements[i]);
    if (isAscending && i > 0) isAscending = compare(elements[i - 1], elements[i]) < 0;
  }
  if (isAscending) return elements;

  elements.sort(compare);
  return elements.filter((element, i) => i === 0 || !equal(elements[i - 1], element));
}

/** In a set up to this size, comparing all hashes is cheaper than a binary search. */
const scannedElementsMax = 128;

/**
 * An immutable set of values. Sets with the same elements are equal. Elements are iterated in ascending
 * order.
 */
export class FiniteSet<T extends Value> implements Iterable<T> {
  #elements: readonly T[] = none;
  /**
   * The same array, for `isDeepStrictEqual` and its relatives. They see no private fields, and would find all
   * sets equal. The quotes make this an ordinary property, although its name looks private.
   */
  protected "#contents": readonly T[] = none;
  /** Half of each element's hash, once `has` has needed them. */
  #hashes: readonly number[] | undefined;
  /**
   * The elements, for `JSON.stringify`. It is a property of each set so that `structuredClone`, which would
   * silently lose the elements, refuses to copy a set.
   */
  readonly toJSON: () => readonly T[] = setToJson;

  static {
    listOf = (set) => set.#elements;
    fromSorted = <U extends Value>(elements: readonly U[]): FiniteSet<U> => {
      const set = new FiniteSet<U>();
      set.#elements = set["#contents"] = elements;
      return set;
    };
  }

  constructor(elements: Iterable<T> = none) {
    if (elements === none) return;
    this.#elements = this["#contents"] = sortedDistinct([...elements]);
  }

  get size(): number {
    return this.#elements.length;
  }

  /** Throws ModelError. Without this, `set.length > 1` would silently be false. */
  get length(): never {
    throw new ModelError("a finite set has no length: use its size");
  }

  [Symbol.iterator](): IterableIterator<T> {
    return this.#elements.values();
  }

  /** Without this, all sets would be the same in a template, in `join` and as the key of a record. */
  toString(): string {
    return canonical(this);
  }

  has(element: T): boolean {
    const elements = this.#elements;
    if (elements.length > scannedElementsMax) return binarySearch(elements, element) >= 0;
    if (typeof element !== "object") return elements.includes(element);

    this.#hashes ??= elements.map(hashValue);
    const hashes = this.#hashes;
    const hash = hashValue(element);
    for (let i = 0; i < hashes.length; i++) {
      if (hashes[i] === hash && equal(elements[i] as T, element)) return true;
    }
    // A miss is final unless equal values can differ in their hashes, as [0] and [-0] do.
    return !equalValuesHashAlike && binarySearch(elements, element) >= 0;
  }

  isSubsetOf(other: FiniteSet<T>): boolean {
    return this.size <= other.size && this.every((element) => other.has(element));
  }

  with(...elements: readonly T[]): FiniteSet<T> {
    return this.union(elements);
  }

  without(...elements: readonly T[]): FiniteSet<T> {
    let rest = this.#elements;
    for (const element of elements) {
      const place = binarySearch(rest, element);
      if (place >= 0) rest = rest.toSpliced(place, 1);
    }
    return rest === this.#elements ? this : fromSorted(rest);
  }

  union(other: Iterable<T>): FiniteSet<T> {
    const added = other instanceof FiniteSet ? (other as FiniteSet<T>).#elements : other;
    let all = this.#elements;
    for (const element of added) {
      const place = binarySearch(all, element);
      if (place < 0) all = all.toSpliced(insertionPoint(place), 0, checked(element));
    }
    return all === this.#elements ? this : fromSorted(all);
  }

  intersection(other: FiniteSet<T>): FiniteSet<T> {
    return this.filter((element) => other.has(element));
  }

  difference(other: FiniteSet<T>): FiniteSet<T> {
    return this.filter((element) => !other.has(element));
  }

  /** All subsets, including the empty set and this one: TLA+'s SUBSET. */
  subsets(): FiniteSet<FiniteSet<T>> {
    const elements = this.#elements;
    const all: FiniteSet<T>[] = [];
    // A subset comes just before its extensions, so the result is already sorted.
    const add = (chosen: readonly T[], first: number): void => {
      all.push(fromSorted(chosen));
      for (let i = first; i < elements.length; i++)
        add(chosen.toSpliced(chosen.length, 0, elements[i] as T), i + 1);
    };
    add(none, 0);
    return fromSorted(all);
  }

  map<U extends Value>(transform: (element: T) => U): FiniteSet<U> {
    return fromSorted(sortedDistinct(this.#elements.map((element) => transform(element))));
  }

  filter(keep: (element: T) => boolean): FiniteSet<T> {
    const kept = this.#elements.filter((element) => keep(element));
    return kept.length === this.size ? this : fromSorted(kept);
  }

  some(test: (element: T) => boolean): boolean {
    const elements = this.#elements;
    for (let i = 0; i < elements.length; i++) if (test(elements[i] as T)) return true;
    return false;
  }

  every(test: (element: T) => boolean): boolean {
    return this.#elements.every((element) => test(element));
  }

  /** The least element that passes the test: TLA+'s CHOOSE. */
  find(test: (element: T) => boolean): T | undefined {
    const elements = this.#elements;
    for (let i = 0; i < elements.length; i++) if (test(elements[i] as T)) return elements[i];
    return undefined;
  }
}

/** `{a, b, ...}` */
export function setOf<T extends Value>(...elements: readonly T[]): FiniteSet<T> {
  return new FiniteSet(elements);
}

/** Makes a set from elements that are known to be sorted and all different. It checks nothing. */
export function setInOrder<T extends Value>(elements: readonly T[]): FiniteSet<T> {
  return fromSorted(elements);
}

/** The elements of a list or a set, or the values of a record's fields. For a Map, see `contentsOf`. */
export function partsOf(value: Value & object): readonly Value[] {
  if (Array.isArray(value)) return value;
  if (value instanceof FiniteSet) return listOf(value);
  return isCollection(value) ? contentsOf(value) : Object.values(value);
}
