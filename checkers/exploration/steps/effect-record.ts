/**
 * Fields of an effect's record, with which the effect is replayed on rows.
 *
 * - `predicates`, `steps`, `constraint`: lists of the conditions that the effect concerns (see `Notes`), 0 at first.
 * - `shape`: three numbers in one: written words, components that are written but not read, and updates.
 * - `change`: the known part of the change of the fingerprints.
 *
 * After the fields follow [word, bits that stay, new bits] for each written word; the components that are written but
 * not read, whose old values the replay removes from the fingerprints; and [component, number of the update] for each
 * update (see `Updates`).
 */
export const field = {
  instance: 0,
  effect: 1,
  predicates: 2,
  steps: 3,
  constraint: 4,
  shape: 5,
  change: 6,
} as const;
/** The number of bits for each number in `shape`. */
export const shapeBits = 10;
export const shapeMask: number = 2 ** shapeBits - 1;
/** The number of ints for each written word, and for each update. */
export const writeInts = 3;
export const updateInts = 2;
