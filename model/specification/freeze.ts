import { WithMemo } from "./memo.ts";
import { fieldOrderOf, hashOf, partsOf, type Value } from "./value.ts";

/**
 * Makes a value and everything in it immutable. A model that changes one in place then throws an error and damages
 * nothing. Throws ModelError as `canonical` does.
 */
export function freeze<T extends Value>(value: T): T {
  if (typeof value !== "object" || value === null || isFrozen(value)) return value;
  const parts = partsOf(value);
  for (let i = 0; i < parts.length; i++) freeze(parts[i] as Value);
  if (Object.isExtensible(value)) {
    const { lo, hi } = hashOf(value);
    new WithMemo(value, lo, hi, fieldOrderOf(value));
  }
  return Object.freeze(value);
}

/** True if `freeze` has frozen this object. */
export function isFrozen(value: object): boolean {
  return WithMemo.has(value);
}
