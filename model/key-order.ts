import type { Json } from "./json.ts";

/** A value as JSON. Equal values get the same text, whatever the order of their fields. */
export function canonicalJson(value: Json | undefined): string {
  return JSON.stringify(typeof value === "object" ? inKeyOrder(value) : value);
}

/**
 * Sorts the fields of each object in a value, because equal maps may be written in different orders. Returns
 * the same object if they are already sorted.
 */
export function inKeyOrder(value: Json): Json {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) {
    if (!hasObject(value as readonly Json[])) return value;
    const items = (value as readonly Json[]).map(inKeyOrder);
    // A part that was in order comes back as the same object, so `!==` finds those that have changed.
    const hasChangedItem = items.some((item, index) => item !== value[index]);
    return hasChangedItem ? items : value;
  }

  const fields = Object.entries(value as { readonly [name: string]: Json });
  const newFields = fields.map(([name, field]) => [name, inKeyOrder(field)] as const);
  const hasSortedNames = fields.every(([name], index) => index === 0 || name > fields[index - 1]![0]);
  if (hasSortedNames && newFields.every(([, field], index) => field === fields[index]![1])) return value;
  return Object.fromEntries(newFields.sort(([one], [other]) => (one < other ? -1 : 1)));
}

/** Every event of a foreign history passes here, so it allocates nothing. */
function hasObject(list: readonly Json[]): boolean {
  for (let at = 0; at < list.length; at++) {
    const item = list[at];
    if (typeof item === "object" && item !== null && (!Array.isArray(item) || hasObject(item))) return true;
  }
  return false;
}
