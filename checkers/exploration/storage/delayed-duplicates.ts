import type { Coverage } from "./coverage.ts";
import { leastFingerprint } from "../states/fingerprints.ts";
import type { Frontier } from "./frontier.ts";
import { isBefore, RunReader, runFile, RunWriter } from "./spill.ts";
import { word } from "./shared-memory.ts";
import type { Visited } from "./visited.ts";

/** What is needed to find duplicates. */
export interface SpillState {
  readonly control: Int32Array;
  readonly visited: Visited;
  readonly frontier: Frontier;
  readonly coverage: Coverage;
  /** For each state by number: [number of the state before, instance]. */
  readonly parents: Int32Array;
  /** The length of rows in each packing, and the number of ints at their end that are fingerprints. */
  readonly strides: readonly number[];
  readonly width: number;
  /** The folder that contains the runs. */
  readonly folder: string;
}

/**
 * Removes states from the next level that were visited before (delayed duplicate detection: Stern & Dill
 * 1998). The table in memory contains only the states since it was last written to disk. So a state that
 * looks new can be an old one. The table is nearly sorted, so it can be merged with the sorted runs on disk
 * to find old states. They are removed from the next level and from all counts. Call it while all workers
 * wait and have handed over their chunks.
 *
 * Returns the table's slots that hold old states, as a bit set; undefined if there is no run yet.
 */
export function removeDuplicates(state: SpillState): Uint8Array | undefined {
  const duplicates = state.control[word.runs]! > 0 ? findDuplicateSlots(state) : undefined;
  if (duplicates !== undefined && duplicates.count > 0) removeFromNextLevel(state, duplicates.slots);
  state.frontier.markSettled();
  return duplicates?.slots;
}

/**
 * Removes duplicates, writes the table to disk as a run, and empties it. Throws OperationError if the disk is
 * full.
 */
export function writeOut(state: SpillState): void {
  const { control, visited, folder } = state;
  const duplicateSlots = removeDuplicates(state);
  const writer = new RunWriter(runFile(folder, control[word.runs]!));
  try {
    visited.forEachSorted((lo, hi, slot) => {
      if (duplicateSlots === undefined || !isMarked(duplicateSlots, slot)) writer.add(lo, hi);
    });
  } finally {
    writer.close();
  }
  control[word.runs]! += 1;
  visited.clear();
}

/** The slots of the table whose fingerprints are also in a run, as a bit set. */
function findDuplicateSlots({ control, visited, folder }: SpillState): {
  readonly slots: Uint8Array;
  readonly count: number;
} {
  const slots = new Uint8Array(Math.ceil(visited.slotsMax / 8));
  let count = 0;
  const readers = Array.from(
    { length: control[word.runs]! },
    (_, run) => new RunReader(runFile(folder, run), control[word.runs]!),
  );
  try {
    let open = readers.filter((reader) => reader.advance());
    visited.forEachSorted((lo, hi, slot) => {
      let exhausted: RunReader[] | undefined;
      for (const reader of open) {
        let hasEntry = true;
        while (hasEntry && isBefore(reader.lo, reader.hi, lo, hi)) hasEntry = reader.advance();
        if (!hasEntry) (exhausted ??= []).push(reader);
        else if (reader.lo === lo && reader.hi === hi) {
          mark(slots, slot);
          count++;
        }
      }
      if (exhausted !== undefined) open = without(open, exhausted);
    });
  } finally {
    for (const reader of readers) reader.close();
  }
  return { slots, count };
}

function without(readers: readonly RunReader[], removed: readonly RunReader[]): RunReader[] {
  return readers.filter((reader) => !removed.includes(reader));
}

function mark(slots: Uint8Array, slot: number): void {
  slots[slot >>> 3]! |= 1 << (slot & 7);
}

function isMarked(slots: Uint8Array, slot: number): boolean {
  return (slots[slot >>> 3]! & (1 << (slot & 7))) !== 0;
}

function removeFromNextLevel(
  { control, visited, frontier, coverage, parents, strides, width }: SpillState,
  slots: Uint8Array,
): void {
  const removed = frontier.filterUnsettled(strides, (rows, at, stride, number, newNumber) => {
    const { lo, hi } = leastFingerprint(rows, at + stride - width, width);
    if (isMarked(slots, visited.slot(lo, hi))) {
      // The step that led here still counts as generated, but no longer as distinct.
      const instance = parents[2 * number + 1]!;
      coverage.add(instance, 0, -1);
      return false;
    }
    parents[2 * newNumber] = parents[2 * number]!;
    parents[2 * newNumber + 1] = parents[2 * number + 1]!;
    return true;
  });
  control[word.distinct]! -= removed;
}
