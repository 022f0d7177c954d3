/*
 * A *configuration* is a node of the search: how far the history is explained, and the state of the object.
 * It is packed into a row of 32-bit words:
 *
 *     [2 * level + committed, state, discharged bits..., consumed bits...]
 *
 * Each open operation has one bit in both sets, at its slot (problem.ts). A *discharged* operation no longer
 * has to be linearized. A *consumed* one was linearized, and cannot be used again.
 *
 * The two differ because of overwrites. Suppose write(1) and write(2) are open, and the search linearizes
 * write(2). Then write(1) is discharged, because it may have happened just before. It is not consumed, so it
 * can still explain a later read of 1. Such an operation is *optional*.
 */

/** The number of words before the two bit sets. */
export const headerWords = 2;

/** The number of completions that the configuration has passed. */
export function getLevel(row: Int32Array): number {
  return row[0]! >> 1;
}

/** Also clears the committed bit. */
export function setLevel(row: Int32Array, level: number): void {
  row[0] = 2 * level;
}

/** True if the optional operation that completes next must be linearized before it completes. */
export function isCommitted(row: Int32Array): boolean {
  return (row[0]! & 1) === 1;
}

export function setCommitted(row: Int32Array): void {
  row[0]! |= 1;
}

/** The number of the object's state in the `StateTable`. */
export function getState(row: Int32Array): number {
  return row[1]!;
}

export function setState(row: Int32Array, state: number): void {
  row[1] = state;
}

/** Tests a slot of the bit set that begins at the word `from`. */
export function hasBit(row: Int32Array, from: number, slot: number): boolean {
  return ((row[from + (slot >>> 5)]! >>> (slot & 31)) & 1) === 1;
}

export function setBit(row: Int32Array, from: number, slot: number): void {
  row[from + (slot >>> 5)]! |= 1 << (slot & 31);
}

export function clearBit(row: Int32Array, from: number, slot: number): void {
  row[from + (slot >>> 5)]! &= ~(1 << (slot & 31));
}
