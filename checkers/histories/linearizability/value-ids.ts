import type { Json } from "../../../model/index.ts";
import { canonicalJson } from "../../../model/key-order.ts";

/** Numbers values from 0 in order of first appearance. Values that are equal as JSON share a number. */
export class ValueIds {
  readonly #primitiveIds: Map<Json, number> = new Map();
  readonly #structuredIds: Map<string, number> = new Map();

  get size(): number {
    return this.#primitiveIds.size + this.#structuredIds.size;
  }

  /** The number of a value. Assigns a new one if it has none. */
  idOf(value: Json): number {
    const known = this.find(value);
    if (known !== undefined) return known;
    const id = this.size;
    if (isPlain(value)) this.#primitiveIds.set(value, id);
    else this.#structuredIds.set(canonicalJson(value), id);
    return id;
  }

  /** The number of a value that was seen before. */
  find(value: Json): number | undefined {
    return isPlain(value) ? this.#primitiveIds.get(value) : this.#structuredIds.get(canonicalJson(value));
  }
}

/** Whether a Map compares the value as JSON would. */
function isPlain(value: Json): boolean {
  return typeof value !== "object" || value === null;
}
