import { renamed, type Identity } from "./identity.ts";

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
    case "object":
      if (value === null) return "N";
      if (value instanceof FiniteSet) return value.key;
      return Object.hasOwn(value, frozenText)
        ? (value as unknown as Frozen)[frozenText]
        : canonicalObject(value);
    default:
      throw new ModelError(
        `${value === undefined ? "undefined" : `a ${typeof value}`} cannot be part of a state`,
      );
  }
}

/**
 * The text of a frozen value: a property that is not copied or listed. New values mostly consist of old ones, whose texts are
 * known then. (A WeakMap would take three times as long.)
 */
const frozenText: unique symbol = Symbol("canonical text");
interface Frozen {
  readonly [frozenText]: string;
}

function canonicalObject(value: readonly Value[] | { readonly [name: string]: Value }): string {
  if (!Array.isArray(value)) return canonicalRecord(value as { readonly [name: string]: Value });
  let text = "[";
  for (let i = 0; i < value.length; i++) text += (i === 0 ? "" : ",") + canonical(value[i] as Value);
  return `${text}]`;
}

const quotedTexts = new Map<string, string>();
const quotedTextsMax = 10_000;

function quoted(text: string): string {
  const known = quotedTexts.get(text);
  if (known !== undefined) return known;
  const result = JSON.stringify(text);
  if (quotedTexts.size < quotedTextsMax) quotedTexts.set(text, result);
  return result;
}

function canonicalRecord(record: { readonly [name: string]: Value }): string {
  const prototype: unknown = Object.getPrototypeOf(record);
  if (prototype !== Object.prototype && prototype !== null) {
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

const shapes = new Map<string, Shape>();
const shapesMax = 10_000;

function shapeOf(names: readonly string[]): Shape {
  const key = names.join("\0");
  const known = shapes.get(key);
  if (known !== undefined) return known;
  const marked = names.find((name) => name.startsWith("#"));
  if (marked !== undefined) throw new ModelError(`field '${marked}': a field's name must not begin with '#'`);
  const sorted = names.toSorted();
  const labels = sorted.map((name, i) => `${i === 0 ? "" : ","}${quoted(name)}:`);
  const shape = { names: sorted, labels };
  if (shapes.size < shapesMax) shapes.set(key, shape);
  return shape;
}

/** Makes a set from sorted texts, all different, and their elements. */
let inOrder: <T extends Value>(keys: readonly string[], elements: readonly T[]) => FiniteSet<T>;

function elementsOf<T extends Value>(this: FiniteSet<T>): readonly T[] {
  return [...this];
}

const none: readonly never[] = [];

/** An immutable set of values. Sets with the same elements are equal and are iterated in the same order. */
export class FiniteSet<T extends Value> implements Iterable<T> {
  /** The elements' texts, sorted, and the elements in the same order. */
  #keys: readonly string[] = none;
  #elements: readonly T[] = none;
  #key: string | undefined;
  /**
   * The elements, for `JSON.stringify`. It is a property of each set so that `structuredClone`, which would silently lose
   * the elements, refuses to copy a set.
   */
  readonly toJSON: () => readonly T[] = elementsOf;

  static {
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
    const key = canonical(element);
    return this.#keys[this.#place(key)] === key;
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
    const gone = elements.map(canonical);
    return this.#keep((i) => !gone.includes(this.#keys[i] as string));
  }

  union(other: Iterable<T>): FiniteSet<T> {
    return this.with(...other);
  }

  map<U extends Value>(transform: (element: T) => U): FiniteSet<U> {
    return new FiniteSet(this.#elements.map((element) => transform(element)));
  }

  filter(keep: (element: T) => boolean): FiniteSet<T> {
    return this.#keep((i) => keep(this.#elements[i] as T));
  }

  #keep(isKept: (index: number) => boolean): FiniteSet<T> {
    const keys: string[] = [];
    const elements: T[] = [];
    for (let i = 0; i < this.#elements.length; i++) {
      if (!isKept(i)) continue;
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
 * nothing. `text`: its canonical text, if that is known.
 */
export function freeze<T extends Value>(value: T, text?: string): T {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value;
  if (value instanceof FiniteSet) for (const element of value) freeze(element);
  else for (const part of Array.isArray(value) ? value : Object.values(value)) freeze(part);
  if (!(value instanceof FiniteSet) && Object.isExtensible(value))
    Object.defineProperty(value, frozenText, { value: text ?? canonical(value) });
  return Object.freeze(value);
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
