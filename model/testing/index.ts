const isFullSize = process.env["ZABCHECK_TEST_SIZE"] === "full";

/** For series that draw their own cases. Only the soak changes it. */
export const testSeed: number = Number(process.env["ZABCHECK_TEST_SEED"] ?? 1);

/**
 * A bound, a number of cases, or whether a row of a table runs: the first in the gate and the release series,
 * the second in the soak.
 */
export function sized<T>(usual: T, full: T): T {
  return isFullSize ? full : usual;
}
