import { describe, test } from "vitest";

/*
 * The gate runs a sample of each long series. `npm run test:release` runs the same files again, at full size.
 */

const isFullSize = process.env["ZABCHECK_TEST_SIZE"] === "full";

/** For series that draw their own cases. Only the soak changes it. */
export const testSeed: number = Number(process.env["ZABCHECK_TEST_SEED"] ?? 1);

/** A bound or a number of cases: the first for the gate, the second for `test:release`. */
export function sized<T>(inGate: T, full: T): T {
  return isFullSize ? full : inGate;
}

/** The rows of a table that the gate runs; all of them in `test:release`. Throws if the gate has none. */
export function sampled<Row>(
  rows: readonly Row[],
  isInGate: (row: Row, at: number) => boolean,
): readonly Row[] {
  const sample = rows.filter(isInGate);
  if (sample.length === 0) throw new Error("the gate's sample of this table is empty");
  return sized(sample, rows);
}

/** Declares a test that only `test:release` has, beside the smaller ones whose helpers it shares. */
export function largeTest(name: string, body: () => void | Promise<void>, timeoutMs?: number): void {
  if (isFullSize) test(name, body, timeoutMs);
}

/** Like `largeTest`, for a whole table: `test.each(largeRows(rows))`. */
export function largeRows<Row>(rows: readonly Row[]): readonly Row[] {
  return sized([], rows);
}

/** Like `largeTest`, for a whole group with its hooks. A group without any test would fail the gate. */
export function largeSuite(
  name: string,
  ...rest: [body: () => void] | [options: { readonly skip: boolean }, body: () => void]
): void {
  if (!isFullSize) return;
  if (rest.length === 1) describe(name, rest[0]);
  else describe(name, rest[0], rest[1]);
}
