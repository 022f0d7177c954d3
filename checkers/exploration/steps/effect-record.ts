/**
 * Fields of an effect's record, with which the effect is replayed on rows.
 *
 * - `predicates`, `steps`: lists of the conditions that the effect concerns (see `EffectLists`), 0 at first.
 * - `shape`: two numbers in one: written words, and components that are written but not read.
 * - `change`: the known part of the change of the fingerprints.
 *
 * After the fields follow [word, bits that stay, new bits] for each written word; and the components that are
 * written but not read, whose old values the replay removes from the fingerprints.
 */
export const field = { instance: 0, effect: 1, predicates: 2, steps: 3, shape: 4, change: 5 } as const;
/** The number of bits for each number in `shape`. */
export const shapeBits = 10;
export const shapeMask: number = 2 ** shapeBits - 1;
/** The number of ints for each written word. */
export const writeInts = 3;
