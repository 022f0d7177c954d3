import { isCollection, mapCollection, mutatorsOf, type Collection } from "./collections.ts";
import { WithMemo } from "./memo.ts";
import { ModelError } from "./model-error.ts";
import { fieldOrderOf, hashOf, partsOf, type Value } from "./value.ts";

/**
 * Makes a value and everything in it immutable. A model that changes one in place then throws an error and
 * damages nothing. Throws ModelError as `canonical` does, and for a value that is nested too deeply.
 */
export function freeze<T extends Value>(value: T): T {
  freezeLevels(value);
  return value;
}

/** Values are copied, compared and printed by recursion. */
const valueDepthMax = 200;

/** Returns the number of levels that the value has. */
function freezeLevels(value: Value): number {
  if (typeof value !== "object" || value === null) return 0;
  if (isFrozen(value)) return WithMemo.depth(value);
  const parts = partsOf(value);
  let depth = 1;
  for (let i = 0; i < parts.length; i++) depth = Math.max(depth, 1 + freezeLevels(parts[i] as Value));
  if (depth > valueDepthMax)
    throw new ModelError(
      `makes a value with more than ${valueDepthMax} nested levels: does each step wrap it once more?`,
    );
  if (isCollection(value)) disableMutators(value);
  // The constructor of WithMemo stores the hashes in `value` itself. A value that the model has already
  // passed to `Object.freeze` gets no memo.
  if (Object.isExtensible(value)) {
    const { lo, hi } = hashOf(value);
    new WithMemo(value, lo, hi, fieldOrderOf(value), depth);
  }
  Object.freeze(value);
  return depth;
}

/** `Object.freeze` does not stop `set.add(x)`. So an own property that throws hides each such method. */
function disableMutators(collection: Collection<Value>): void {
  for (const name of mutatorsOf(collection)) {
    const isDisabledNow = Reflect.defineProperty(collection, name, { value: refuseChange });
    // That fails for a collection that is frozen already. This is harmless if a library such as immer has
    // hidden the method in the same way.
    if (!isDisabledNow && !Object.hasOwn(collection, name))
      throw new ModelError("Object.freeze does not protect a Map or a Set: leave it out, and zabcheck will");
  }
}

function refuseChange(): never {
  throw new ModelError(
    "changes a value of the state in place: copy it first, as in new Map(map).set(key, value) or new Set(set).add(element)",
  );
}

/** True if `freeze` has frozen this object, and has given it a memo. */
export function isFrozen(value: object): boolean {
  return WithMemo.has(value);
}

/** True if a frozen collection was changed anyway. Nothing can prevent `Set.prototype.add.call(set, x)`. */
export function isChangedSinceFreeze(collection: Collection<Value>): boolean {
  if (!isFrozen(collection)) return false;
  // The collection's hash comes from its memo. A copy has no memo, so its hash shows the present contents.
  const copy = mapCollection(collection, (part) => part);
  return hashOf(collection).lo !== hashOf(copy).lo;
}
