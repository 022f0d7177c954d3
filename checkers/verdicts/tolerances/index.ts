import { formatCount } from "../../../model/plural.ts";
import { historyTolerances } from "./histories.ts";
import { recipeTolerances } from "./recipes.ts";
import type { ToleranceRow } from "./row.ts";
import { runTolerances } from "./runs.ts";
import { serverTolerances } from "./servers.ts";

/** Something suspicious that a check forgives. docs/reference/checks.md has the reason and the bound of each. */
export type Tolerance =
  | keyof typeof historyTolerances
  | keyof typeof recipeTolerances
  | keyof typeof serverTolerances
  | keyof typeof runTolerances
  | OfDefect;

/** The row "exceptions of DEFECT" has one name for each record. */
type OfDefect = `exceptions of ${string}`;

/** Every tolerance, by its heading in the reference. */
export const toleranceGroups: { readonly [heading: string]: { readonly [name: string]: ToleranceRow } } = {
  "In histories": historyTolerances,
  "In recipes and applications": recipeTolerances,
  "In disks and logs": serverTolerances,
  "In messages and runs": runTolerances,
};

const rows = new Map(Object.values(toleranceGroups).flatMap((group) => Object.entries(group)));

/** Whether a tolerance counts against a pass. A stored verdict may name one that no longer exists. */
export function isExcuse(name: string): boolean {
  return rows.get(name)?.isExcuse === true;
}

/** How often each tolerance was used. One that was not used is absent. */
export type Tolerated = { readonly [tolerance in Exclude<Tolerance, OfDefect>]?: number } & {
  readonly [tolerance: OfDefect]: number;
};

/** Counts the tolerances that a check uses. */
export class ToleranceTally {
  readonly #counts = new Map<string, number>();

  add(tolerance: Tolerance, times: number = 1): void {
    if (times > 0) this.#counts.set(tolerance, (this.#counts.get(tolerance) ?? 0) + times);
  }

  /** To spread into a verdict. */
  get field(): ToleratedField {
    return this.#counts.size === 0 ? {} : { tolerated: Object.fromEntries(this.#counts) };
  }
}

type ToleratedField = { readonly tolerated?: Tolerated };

/** The sum over several verdicts, to spread into the one that stands for them. */
export function sumTolerated(parts: Iterable<ToleratedField>): ToleratedField {
  const tally = new ToleranceTally();
  for (const { tolerated = {} } of parts)
    for (const [name, times] of Object.entries<number>(tolerated)) tally.add(name as Tolerance, times);
  return tally.field;
}

/** The same for verdicts whose cases overlap: the highest count of each tolerance. */
export function mostTolerated(parts: readonly ToleratedField[]): ToleratedField {
  const counts = parts.flatMap(({ tolerated = {} }) => Object.entries<number>(tolerated));
  // Of entries with one name, the last counts.
  return counts.length === 0
    ? {}
    : { tolerated: Object.fromEntries(counts.toSorted(([, a], [, b]) => a - b)) };
}

/** "torn logs (2), fuzzy snapshots (1)" */
export function describeTolerated(tolerated: Tolerated): string {
  return Object.entries<number>(tolerated)
    .map(([name, times]) => `${name} (${formatCount(times)})`)
    .join(", ");
}
