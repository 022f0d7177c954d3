import { isCollection, mapCollection } from "./collections.ts";
import { renamed, type Identity } from "./identity.ts";
import { FiniteSet, type Value } from "./value.ts";

/**
 * The value with each identity replaced, also within texts. Identities that the permutation does not name
 * stay.
 */
export function permute<T extends Value>(value: T, permutation: ReadonlyMap<Identity, Identity>): T {
  return permuted(value, permutation) as T;
}

function permuted(value: Value, permutation: ReadonlyMap<Identity, Identity>): Value {
  if (typeof value === "string") return renamed(value, permutation);
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof FiniteSet) return value.map((element) => permuted(element, permutation));
  if (Array.isArray(value))
    return (value as readonly Value[]).map((element) => permuted(element, permutation));
  if (isCollection(value)) return mapCollection(value, (part) => permuted(part, permutation));
  const source = value as { readonly [name: string]: Value };
  const result: Record<string, Value> = {};
  for (const name in source)
    result[renamed(name, permutation)] = permuted(source[name] as Value, permutation);
  return result;
}
