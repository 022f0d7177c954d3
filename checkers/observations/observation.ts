import { groupBy } from "../group-by.ts";
import { nsPerMs } from "../time-units.ts";

/** Something that an application did, as a sentence and a table. */
export interface Observation {
  /** "elections", "sessions". */
  readonly name: string;
  readonly summary: string;
  readonly columns: readonly string[];
  /** At most `rowsMax`. */
  readonly rows: readonly (readonly (string | number)[])[];
}

export const rowsMax = 200;

/** The summary of a table without rows. Nobody sees it, because `observe` leaves such a table out. */
export const noSummary = "";

/** Groups items by key, the largest group first. */
export function largestGroups<Item>(
  items: readonly Item[],
  keyOf: (item: Item) => string,
): [string, Item[]][] {
  return [...groupBy(items, keyOf)].sort(([, a], [, b]) => b.length - a.length);
}

/** From ns, with three decimals. */
export const seconds = (ns: number): number => Math.round(ns / nsPerMs) / 1000;
