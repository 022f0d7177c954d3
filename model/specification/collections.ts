import { ModelError } from "./model-error.ts";

/** JavaScript's own Map or Set. A model can see the order of its keys, so that order is part of the state. */
export type Collection<T> = ReadonlyMap<T, T> | ReadonlySet<T>;

/** The methods that change a collection, even a frozen one. */
export function mutatorsOf(collection: object): readonly string[] {
  return [collection instanceof Map ? "set" : "add", "delete", "clear"];
}

/** True for a Map and for a Set, but not for an instance of a subclass. */
export function isCollection<T extends object>(value: T): value is Extract<T, Collection<unknown>> {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Map.prototype || prototype === Set.prototype;
}

/**
 * A Set's elements, or a Map's keys followed by its values. Throws ModelError if a state cannot keep the
 * collection.
 */
export function contentsOf<T>(collection: Collection<T>): readonly T[] {
  const keys = [...collection.keys()];
  if (keys.some((key) => typeof key === "object" && key !== null))
    throw new ModelError(
      "a Set or a Map finds lists and records by ===, which a state cannot keep: use setOf(a, b) from zabcheck/model, or strings as keys",
    );
  const [property] = Object.keys(collection);
  if (property !== undefined)
    throw new ModelError(`a Set or a Map cannot keep the property '${property}': use add, set, or a record`);
  return collection instanceof Map ? [...keys, ...collection.values()] : keys;
}

/** A new collection of the same class and order, in which each key and each value is transformed. */
export function mapCollection<T>(collection: Collection<T>, transform: (part: T) => T): Collection<T> {
  if (collection instanceof Set) return new Set(Array.from(collection.keys(), (key) => transform(key)));
  return new Map(Array.from(collection.entries(), ([key, value]) => [transform(key), transform(value)]));
}
