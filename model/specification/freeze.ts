import { isCollection, mapCollection, mutatorsOf, type Collection } from "./collections.ts";
import { WithMemo } from "./memo.ts";
import { ModelError } from "./model-error.ts";
import { fieldOrderOf, hashOf, partsOf, type Value } from "./value.ts";

/**
 * Makes a value and everything in it immutable. A model that changes one in place then throws an error and
 * damages nothing. Throws ModelError as `canonical` does.
 */
export function freeze<T extends Value>(value: T): T {
  if (typeof value !== "object" || value === null || isFrozen(value)) return value;
  const parts = partsOf(value);
  for (let i = 0; i < parts.length; i++) freeze(parts[i] as Value);
  if (isCollection(value)) disableMutators(value);
  if (Object.isExtensible(value)) {
    const { lo, hi } = hashOf(value);
    new WithMemo(value, lo, hi, fieldOrderOf(value));
  }
  return Object.freeze(value);
}

function disableMutators(collection: Collection<Value>): void {
  for (const name of mutatorsOf(collection)) {
    // A library such as immer may have disabled it already.
    if (
      !Reflect.defineProperty(collection, name, { value: refuseChange }) &&
      !Object.hasOwn(collection, name)
    )
      throw new ModelError("Object.freeze does not protect a Map or a Set: leave it out, and zabcheck will");
  }
}

function refuseChange(): never {
  throw new ModelError(
    "changes a value of the state in place: copy it first, as in new Map(map).set(key, value) or new Set(set).add(element)",
  );
}

/** True if `freeze` has frozen this object. */
export function isFrozen(value: object): boolean {
  return WithMemo.has(value);
}

/** True if a frozen collection was changed anyway. Nothing can prevent `Set.prototype.add.call(set, x)`. */
export function isChangedSinceFreeze(collection: Collection<Value>): boolean {
  return (
    isFrozen(collection) && hashOf(collection).lo !== hashOf(mapCollection(collection, (part) => part)).lo
  );
}
