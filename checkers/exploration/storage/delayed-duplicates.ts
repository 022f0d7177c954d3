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
 */
export function removeDuplicates(state: SpillState): void {
  if (state.control[word.runs]! > 0) {
    const duplicates = findDuplicateSlots(state);
    if (duplicates.count > 0) removeFromNextLevel(state, duplicates.slots);
  }
  state.frontier.markSettled();
}

/**
 * Removes duplicates, writes the table to disk as a run, and empties it. Throws OperationError if the disk is
 * full.
 */
export function writeOut(state: SpillState): void {
  const { control, visited, folder } = state;
  const duplicates = control[word.runs]! > 0 ? findDuplicateSlots(state) : undefined;
  if (duplicates !== undefined && duplicates.count > 0) removeFromNextLevel(state, duplicates.slots);
  state.frontier.markSettled();
  const writer = new RunWriter(runFile(folder, control[word.runs]!));
  try {
    visited.forEachSorted((lo, hi, slot) => {
      if (duplicates === undefined || !isMarked(duplicates.slots, slot)) writer.add(lo, hi);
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
      let ended = false;
      for (const reader of open) {
        let more = true;
        while (more && isBefore(reader.lo, reader.hi, lo, hi)) more = reader.advance();
        if (!more) {
          reader.lo = reader.hi = -1;
          ended = true;
        } else if (reader.lo === lo && reader.hi === hi) {
          slots[slot >>> 3] = slots[slot >>> 3]! | (1 << (slot & 7));
          count++;
        }
      }
      if (ended) open = open.filter((reader) => reader.lo !== -1 || reader.hi !== -1);
    });
  } finally {
    for (const reader of readers) reader.close();
  }
  return { slots, count };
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
      coverage.add(parents[2 * number + 1]!, 0, -1);
      return false;
    }
    parents[2 * newNumber] = parents[2 * number]!;
    parents[2 * newNumber + 1] = parents[2 * number + 1]!;
    return true;
  });
  control[word.distinct]! -= removed;
}
