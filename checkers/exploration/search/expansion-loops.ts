import { field } from "../steps/effect-record.ts";

/*
 * Hot loops over the steps of a chunk. They take typed arrays singly, for speed (see steps/step-loops.ts).
 * Step i has the record at `records[effects[i]]`, and starts from the row at `offsets[i]`. `fresh` lists the
 * steps that have led to new states.
 */
const instanceAt: number = field.instance;

/**
 * The number of the row that begins `distance` ints after the first one. `perInt` is 1 / stride: this is
 * faster than a division.
 */
function rowOf(distance: number, perInt: number): number {
  // The half keeps a rounding error from giving the row before.
  return ((distance + 0.5) * perInt) | 0;
}

/**
 * Stores the parents of the new states `begin` to `end` of `fresh`, and counts the states for each instance.
 *
 * The parents' rows are `stride` ints apart, and the one at `firstOffset` is the state `firstNumber`. Each
 * new state gets two ints in `parents`, from `to` on: [the number of its parent, the instance that led to
 * it].
 */
export function noteParents(
  effects: Int32Array,
  offsets: Int32Array,
  fresh: Int32Array,
  begin: number,
  end: number,
  records: Int32Array,
  firstOffset: number,
  firstNumber: number,
  stride: number,
  parents: Int32Array,
  to: number,
  counts: Float64Array,
): void {
  const perInt = 1 / stride;
  let at = to;
  for (let f = begin; f < end; f++) {
    const i = fresh[f]!;
    const instance = records[effects[i]! + instanceAt]!;
    parents[at++] = firstNumber + rowOf(offsets[i]! - firstOffset, perInt);
    parents[at++] = instance;
    counts[instance]! += 1;
  }
}

/** Counts the steps for each instance. */
export function countInstances(
  counts: Float64Array,
  records: Int32Array,
  effects: Int32Array,
  count: number,
): void {
  for (let i = 0; i < count; i++) {
    const instance = records[effects[i]! + instanceAt]!;
    counts[instance]! += 1;
  }
}

/**
 * Writes the positions of effects whose list number, a field of their record, differs from `emptyList`.
 * Returns how many there are.
 */
export function selectWithLists(
  records: Int32Array,
  listField: number,
  emptyList: number,
  effects: Int32Array,
  begin: number,
  end: number,
  selected: Int32Array,
): number {
  let count = 0;
  for (let i = begin; i < end; i++) {
    // Written without a branch, because it would be unpredictable.
    selected[count] = i;
    count += records[effects[i]! + listField] === emptyList ? 0 : 1;
  }
  return count;
}
