import {
  fieldOrderOf,
  FiniteSet,
  hashText,
  partsOf,
  type Value,
} from "../../../model/specification/index.ts";

/** Two fields of a record. */
export type FieldPair = readonly [string, string];

/**
 * Pairs of fields are numbered below this, so that workers can share flags about them. Different pairs may
 * have one number.
 */
export const pairNumbers = 4096;

export function numberOfPair(pair: FieldPair): number {
  return hashText(pair.toSorted().join("\0")).lo & (pairNumbers - 1);
}

export function pairsOf(keys: readonly string[]): FieldPair[] {
  return keys.flatMap((key, index) => keys.slice(index + 1).map((later): FieldPair => [key, later]));
}

/** The pairs of fields that come in different orders in two equal values. */
export function swappedFields(one: Value, other: Value): FieldPair[] {
  if (typeof one !== "object" || one === null || fieldOrderOf(one) === fieldOrderOf(other)) return [];
  if (Array.isArray(one) || one instanceof FiniteSet || one instanceof Map) {
    const others = partsOf(other as Value & object);
    return partsOf(one).flatMap((part, index) => swappedFields(part, others[index]!));
  }
  const fields = one as Record<string, Value>;
  const otherFields = other as Record<string, Value>;
  const keys = Object.keys(one);
  return [
    ...swappedKeys(keys, Object.keys(otherFields)),
    ...keys.flatMap((key) => swappedFields(fields[key]!, otherFields[key]!)),
  ];
}

/** The pairs of keys that come in different orders in two lists of the same keys. */
export function swappedKeys(keys: readonly string[], others: readonly string[]): FieldPair[] {
  if (keys.every((key, index) => key === others[index])) return [];
  return pairsOf(keys).filter(([first, second]) => others.indexOf(first) > others.indexOf(second));
}
