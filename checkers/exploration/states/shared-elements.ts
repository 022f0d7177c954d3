import { FiniteSet, isFrozen, partsOf, setInOrder, type Value } from "../../../model/specification/index.ts";

/** An element is not replaced if the comparison would have to go deeper than this. */
const depthMax = 3;
/** Larger lists and sets stay as they are, because the search for duplicates is quadratic. */
const elementsMax = 128;

/**
 * Replaces the new elements of a list or a set by equal objects that were met before. A model has many boards or queues, but few
 * pieces or messages. `firstOf` returns the first object that was equal to an element. Other values stay as they are.
 *
 * A new element is not replaced by an object that the list already contains, so `list.filter((each) => each !== list[0])` usually
 * removes only one. Models must still use `equal`.
 */
export function withSharedElements(value: Value, firstOf: (element: Value) => Value): Value {
  const isList = Array.isArray(value);
  if (!isList && !(value instanceof FiniteSet)) return value;
  const own = partsOf(value);
  if (own.length > elementsMax) return value;
  let elements = own;
  for (let i = 0; i < elements.length; i++) {
    const element = elements[i]!;
    if (typeof element !== "object" || element === null || isFrozen(element)) continue;
    const first = firstOf(element);
    if (!looksTheSame(element, first, depthMax) || elements.includes(first)) continue;
    if (elements === own) elements = [...own];
    for (let at = i; at >= 0; at = elements.indexOf(element, at)) (elements as Value[])[at] = first;
  }
  if (elements === own) return value;
  return isList ? elements : setInOrder(elements);
}

/** True if the records in two equal values have the same prototypes, and their fields in the same order. */
function looksTheSame(value: Value, other: Value, depth: number): boolean {
  if (value === other || typeof value !== "object" || value === null) return true;
  if (depth === 0) return false;
  if (!Array.isArray(value) && !(value instanceof FiniteSet)) {
    const names = Object.keys(other as object);
    if (Object.getPrototypeOf(value) !== Object.getPrototypeOf(other)) return false;
    if (Object.keys(value).some((name, i) => name !== names[i])) return false;
  }
  const [parts, otherParts] = [partsOf(value), partsOf(other as typeof value)];
  for (let i = 0; i < parts.length; i++)
    if (!looksTheSame(parts[i]!, otherParts[i]!, depth - 1)) return false;
  return true;
}
