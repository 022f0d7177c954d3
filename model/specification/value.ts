import { hashInPlace, hashOfSet, hashSeeds, hashText, mix, type Hash } from "./hash.ts";
import { renamed, type Identity } from "./identity.ts";
import { WithMemo } from "./memo.ts";

/** Values that states consist of: plain, immutable and finite. */
export type Value =
  | null
  | boolean
  | number
  | string
  | Identity
  | readonly Value[]
  | FiniteSet<Value>
  | { readonly [name: string]: Value };

/**
 * A model that cannot be evaluated: it threw an error, or it made a value that cannot be hashed. This is the user's
 * fault: exit code 64.
 */
export class ModelError extends Error {
  override readonly name: string = "ModelError";
  /** Where in the model's source: "lock.js:14". */
  readonly place: string | undefined;
  /** The state in which it happened, one line for each entry. */
  readonly state: readonly string[];

  constructor(
    message: string,
    more: {
      readonly cause?: unknown;
      readonly place?: string | undefined;
      readonly state?: readonly string[];
    } = {},
  ) {
    super(message, "cause" in more ? { cause: more.cause } : undefined);
    this.place = more.place;
    this.state = more.state ?? [];
  }
}

/**
 * A text that two values share exactly when they are equal. The order of a set's elements and of a record's fields does
 * not matter. Throws ModelError for anything that is not a value: undefined, NaN, fractions, functions, class
 * instances.
 */
export function canonical(value: Value): string {
  switch (typeof value) {
    case "string":
      return quoted(value);
    case "boolean":
      return value ? "T" : "F";
    case "number":
      if (!Number.isSafeInteger(value)) throw new ModelError(`${value} is not a safe integer`);
      return Object.is(value, -0) ? "0" : String(value);
    case "object": {
      if (value === null) return "N";
      if (value instanceof FiniteSet) return value.key;
      const memo = WithMemo.memoOf(value);
      return memo === undefined ? canonicalObject(value) : (memo.text ??= canonicalObject(value));
    }
    default:
      throw new ModelError(
        `${value === undefined ? "undefined" : `a ${typeof value}`} cannot be part of a state`,
      );
  }
}

function canonicalObject(value: readonly Value[] | { readonly [name: string]: Value }): string {
  if (!Array.isArray(value)) return canonicalRecord(value as { readonly [name: string]: Value });
  let text = "[";
  for (let i = 0; i < value.length; i++) text += (i === 0 ? "" : ",") + canonical(value[i] as Value);
  return `${text}]`;
}

/** Remembers the results of a function for the first 10,000 texts. */
function cached<T>(compute: (text: string) => T): (text: string) => T {
  const results = new Map<string, T>();
  return (text) => {
    const known = results.get(text);
    if (known !== undefined) return known;
    const result = compute(text);
    if (results.size < 10_000) results.set(text, result);
    return result;
  };
}

const quoted = cached((text) => JSON.stringify(text));
const hashOfText = cached(hashText);

function isPlain(record: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(record);
  return prototype === Object.prototype || prototype === null;
}

function canonicalRecord(record: { readonly [name: string]: Value }): string {
  if (!isPlain(record)) {
    throw new ModelError(
      record.constructor === Object
        ? "a table of the state cannot be a value by itself: copy it, { ...table }"
        : `an instance of ${record.constructor?.name ?? "a class"} cannot be part of a state: use plain records, arrays and finite sets`,
    );
  }
  const { names, labels } = shapeOf(Object.keys(record));
  let text = "(";
  for (let i = 0; i < names.length; i++) {
    text += (labels[i] as string) + canonical(record[names[i] as string] as Value);
  }
  return `${text})`;
}

/** A record's field names in the order of its text, and the text before each field's value. */
interface Shape {
  readonly names: readonly string[];
  readonly labels: readonly string[];
}

/** A trie over field names, in the order that records have them. */
interface Shapes {
  shape: Shape | undefined;
  readonly longer: Map<string, Shapes>;
}

const shapes: Shapes = { shape: undefined, longer: new Map() };
const shapesMax = 50_000;
let shapeCount = 0;

function shapeOf(names: readonly string[]): Shape {
  if (shapeCount > shapesMax) {
    shapes.longer.clear();
    shapeCount = 0;
  }
  let node = shapes;
  for (const name of names) {
    let next = node.longer.get(name);
    if (next === undefined) {
      shapeCount++;
      node.longer.set(name, (next = { shape: undefined, longer: new Map() }));
    }
    node = next;
  }
  return (node.shape ??= makeShape(names));
}

function makeShape(names: readonly string[]): Shape {
  const marked = names.find((name) => name.startsWith("#"));
  if (marked !== undefined) throw new ModelError(`field '${marked}': a field's name must not begin with '#'`);
  const sorted = names.toSorted();
  const labels = sorted.map((name, i) => `${i === 0 ? "" : ","}${quoted(name)}:`);
  return { names: sorted, labels };
}

/**
 * A hash that equal values share. New values mostly consist of frozen ones, whose hashes are known. Throws ModelError as
 * `canonical` does.
 */
export function hashOf(value: Value): Hash {
  if (typeof value === "string") return hashOfText(value);
  if (typeof value === "number" && Number.isSafeInteger(value))
    return mix(value | 0, Math.floor(value / 2 ** 32) | 0);
  if (typeof value === "boolean" || value === null)
    return mix(value === null ? 2 : Number(value), hashSeeds.constant);
  if (typeof value !== "object") return refuse(value);
  const memo = WithMemo.memoOf(value);
  if (memo !== undefined) return memo;
  if (Array.isArray(value)) return hashOfList(value);
  if (value instanceof FiniteSet) return hashOfElements(listOf(value));
  return hashOfRecord(value as { readonly [name: string]: Value });
}

function hashOfList(list: readonly Value[]): Hash {
  let { lo, hi } = mix(list.length, hashSeeds.list);
  for (let i = 0; i < list.length; i++) {
    const element = list[i] as Value;
    if (typeof element === "number" && (element | 0) === element) lo ^= element;
    else {
      const part = hashOf(element);
      lo ^= part.lo;
      hi ^= part.hi;
    }
    ({ lo, hi } = mix(lo, hi));
  }
  return { lo, hi };
}

function hashOfElements(elements: readonly Value[]): Hash {
  let lo = 0;
  let hi = 0;
  for (let i = 0; i < elements.length; i++) {
    const element = hashOf(elements[i] as Value);
    lo = (lo + element.lo) | 0;
    hi = (hi + element.hi) | 0;
  }
  return hashOfSet(elements.length, lo, hi);
}

/** A sum, because the order of fields does not matter. */
function hashOfRecord(record: { readonly [name: string]: Value }): Hash {
  if (!isPlain(record)) return refuse(record);
  let lo = 0;
  let hi: number = hashSeeds.record;
  for (const name in record) {
    if (name[0] === "#") return refuse(record);
    const field = hashInPlace(hashOfText(name), hashOf(record[name] as Value));
    lo = (lo + field.lo) | 0;
    hi = (hi + field.hi) | 0;
  }
  return mix(lo, hi);
}

/** Lets `canonical` say why this is not a value. */
function refuse(value: Value): never {
  throw new Error(`${canonical(value)} has no hash`);
}

/** A set's own array of elements. */
let listOf: <T extends Value>(set: FiniteSet<T>) => readonly T[];

/** Makes a set from sorted texts, all different, and their elements. */
let inOrder: <T extends Value>(keys: readonly string[], elements: readonly T[]) => FiniteSet<T>;

function elementsOf<T extends Value>(this: FiniteSet<T>): readonly T[] {
  return [...this];
}

const none: readonly never[] = [];

/** In a set up to this size, comparing all hashes is cheaper than making an element's text. */
const scannedMax = 128;

/** An immutable set of values. Sets with the same elements are equal and are iterated in the same order. */
export class FiniteSet<T extends Value> implements Iterable<T> {
  /** The elements' texts, sorted, and the elements in the same order. */
  #keys: readonly string[] = none;
  #elements: readonly T[] = none;
  #key: string | undefined;
  /** Half of each element's hash, once `has` has needed them. */
  #hashes: readonly number[] | undefined;
  /**
   * The elements, for `JSON.stringify`. It is a property of each set so that `structuredClone`, which would silently lose
   * the elements, refuses to copy a set.
   */
  readonly toJSON: () => readonly T[] = elementsOf;

  static {
    listOf = (set) => set.#elements;
    inOrder = <U extends Value>(keys: readonly string[], elements: readonly U[]): FiniteSet<U> => {
      const set = new FiniteSet<U>();
      set.#keys = keys;
      set.#elements = elements;
      return set;
    };
  }

  constructor(elements: Iterable<T> = none) {
    if (elements === none) return;
    const byKey = new Map<string, T>();
    for (const element of elements) byKey.set(canonical(element), element);
    if (byKey.size === 0) return;
    this.#keys = [...byKey.keys()].sort();
    this.#elements = this.#keys.map((key) => byKey.get(key) as T);
  }

  get key(): string {
    this.#key ??= `{${this.#keys.join(",")}}`;
    return this.#key;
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

  has(element: T): boolean {
    if (typeof element !== "object") return this.#elements.includes(element);
    if (this.size > scannedMax) {
      const key = canonical(element);
      return this.#keys[this.#place(key)] === key;
    }
    const hashes = (this.#hashes ??= this.#elements.map((each) => hashOf(each).lo));
    const { lo } = hashOf(element);
    for (let i = 0; i < hashes.length; i++) {
      if (hashes[i] === lo && (this.#elements[i] === element || this.#keys[i] === canonical(element)))
        return true;
    }
    return false;
  }

  with(...elements: readonly T[]): FiniteSet<T> {
    return elements.reduce<FiniteSet<T>>((set, element) => set.#withOne(element), this);
  }

  #withOne(element: T): FiniteSet<T> {
    const key = canonical(element);
    const place = this.#place(key);
    if (this.#keys[place] === key) return this;
    return inOrder(this.#keys.toSpliced(place, 0, key), this.#elements.toSpliced(place, 0, element));
  }

  /** The position of a text, or the position where it belongs. */
  #place(key: string): number {
    let [from, to] = [0, this.#keys.length];
    while (from < to) {
      const middle = (from + to) >>> 1;
      if ((this.#keys[middle] as string) < key) from = middle + 1;
      else to = middle;
    }
    return from;
  }

  without(...elements: readonly T[]): FiniteSet<T> {
    return elements.reduce<FiniteSet<T>>((set, element) => set.#withoutOne(element), this);
  }

  #withoutOne(element: T): FiniteSet<T> {
    const place = this.#keys.indexOf(canonical(element));
    return place < 0 ? this : inOrder(this.#keys.toSpliced(place, 1), this.#elements.toSpliced(place, 1));
  }

  union(other: Iterable<T>): FiniteSet<T> {
    return this.with(...other);
  }

  map<U extends Value>(transform: (element: T) => U): FiniteSet<U> {
    return new FiniteSet(this.#elements.map((element) => transform(element)));
  }

  filter(keep: (element: T) => boolean): FiniteSet<T> {
    const keys: string[] = [];
    const elements: T[] = [];
    for (let i = 0; i < this.#elements.length; i++) {
      if (!keep(this.#elements[i] as T)) continue;
      keys.push(this.#keys[i] as string);
      elements.push(this.#elements[i] as T);
    }
    return elements.length === this.#elements.length ? this : inOrder(keys, elements);
  }

  some(test: (element: T) => boolean): boolean {
    return this.#elements.some((element) => test(element));
  }

  every(test: (element: T) => boolean): boolean {
    return this.#elements.every((element) => test(element));
  }

  /** The first element, in the set's order, that passes the test: TLA+'s CHOOSE. */
  find(test: (element: T) => boolean): T | undefined {
    return this.#elements.find((element) => test(element));
  }
}

/** `{a, b, ...}` */
export function setOf<T extends Value>(...elements: readonly T[]): FiniteSet<T> {
  return new FiniteSet(elements);
}

/** The value with each identity replaced, also within texts. Identities that the permutation does not name stay. */
export function permute<T extends Value>(value: T, permutation: ReadonlyMap<Identity, Identity>): T {
  return permuted(value, permutation) as T;
}

function permuted(value: Value, permutation: ReadonlyMap<Identity, Identity>): Value {
  if (typeof value === "string") return renamed(value, permutation);
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof FiniteSet) return value.map((element) => permuted(element, permutation));
  if (Array.isArray(value))
    return (value as readonly Value[]).map((element) => permuted(element, permutation));
  const source = value as { readonly [name: string]: Value };
  const result: Record<string, Value> = {};
  for (const name in source)
    result[renamed(name, permutation)] = permuted(source[name] as Value, permutation);
  return result;
}

/**
 * Makes a value and everything in it immutable. A model that changes one in place then throws an error and damages
 * nothing. Throws ModelError as `canonical` does.
 */
export function freeze<T extends Value>(value: T): T {
  if (typeof value !== "object" || value === null || isFrozen(value)) return value;
  const parts = partsOf(value);
  for (let i = 0; i < parts.length; i++) freeze(parts[i] as Value);
  if (Object.isExtensible(value)) new WithMemo(value, hashOf(value));
  return Object.freeze(value);
}

/** True if `freeze` has frozen this object. */
export function isFrozen(value: object): boolean {
  return WithMemo.memoOf(value) !== undefined;
}

/** The elements of a list or a set, or the values of a record's fields. */
export function partsOf(value: Value & object): readonly Value[] {
  return Array.isArray(value) ? value : value instanceof FiniteSet ? listOf(value) : Object.values(value);
}

/**
 * The element at a position, counted from 1 as in TLA+. Throws ModelError if the position is out of range, as TLC does.
 */
export function at<T>(sequence: readonly T[], position: number): T {
  if (!Number.isInteger(position) || position < 1 || position > sequence.length) {
    throw new ModelError(`position ${position} is outside of a sequence of length ${sequence.length}`);
  }
  return sequence[position - 1] as T;
}
