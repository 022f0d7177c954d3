import { bufferBytesMax, growable, growTo } from "../states/growable-memory.ts";

/** The largest number of workers. */
export const workersMax = 64;

/** Positions in the control block, an Int32Array that all workers share. `listed` and `onDisk` take two. */
export const word = {
  lock: 0,
  /** The barrier: how many workers have arrived, and how often it has opened. */
  arrived: 1,
  generation: 2,
  /** Set to call all workers to the barrier before the level is done (see `pauseReason`). */
  pause: 3,
  /** Set from outside to end the search at the next chunk (see `stopReason`). */
  stop: 4,
  done: 5,
  level: 6,
  /** The number of states in the current level. */
  levelRows: 7,
  /** Which list of chunks, 0 or 1, is the current level. */
  current: 8,
  /** The number of chunks in list 0 and in list 1. */
  listed: 9,
  chunksMade: 11,
  chunksFree: 12,
  /** How many state numbers were reserved. */
  numbers: 13,
  distinct: 14,
  /** The number of home slots in the table of fingerprints. */
  capacity: 15,
  findings: 16,
  /** The number of states in the next level so far. */
  frontierRows: 17,
  /** The time of the last checkpoint, in ms modulo 2^30, and how long it took to write. */
  checkpointAt: 18,
  checkpointMs: 19,
  /**
   * The number of fingerprints in the table. After the table was written to disk, it is smaller than that of
   * distinct states.
   */
  inTable: 20,
  /** The number of sorted runs of fingerprints on disk. */
  runs: 21,
  /** The number of chunks of the next level that are free of duplicates. */
  settled: 22,
  /** The number of chunks on disk in list 0 and in list 1. */
  onDisk: 23,
  /** The number of states that were audited as a whole. */
  audited: 25,
  /** The size of each worker's heap in KiB. */
  heaps: 26,
  /** Includes a heap's word for each of `workersMax`. */
  count: 90,
} as const;

/** Values of `word.pause`: a worker needs a larger table, or the table must be written to disk. */
export const pauseReason = { none: 0, grow: 1, writeOut: 2 } as const;

/** Why an exploration ended before its time. */
export const stopReason = { none: 0, violation: 1, time: 2, memory: 3, interrupted: 4, depth: 5 } as const;

/** The buffers of one exploration. They can be sent to workers. */
export interface SharedMemory {
  readonly control: SharedArrayBuffer;
  readonly values: SharedArrayBuffer;
  /** The table of fingerprints: pairs [lo, hi]. */
  readonly visited: SharedArrayBuffer;
  /** For each state by number: [number of the state before, instance]. */
  readonly parents: SharedArrayBuffer;
  /** The chunks, which contain rows. */
  readonly rows: SharedArrayBuffer;
  /** For each chunk: the fields in `chunkField`. */
  readonly chunks: SharedArrayBuffer;
  /** The lists of chunks of the current and of the next level. */
  readonly lists: readonly [SharedArrayBuffer, SharedArrayBuffer];
  /** For each entry of the two lists: which worker filled the chunk (see `Frontier`). */
  readonly owners: readonly [SharedArrayBuffer, SharedArrayBuffer];
  readonly free: SharedArrayBuffer;
  /** The fields of each chunk on disk, for list 0 and for list 1. */
  readonly diskChunks: readonly [SharedArrayBuffer, SharedArrayBuffer];
  /** For each instance: [generated, distinct] as doubles. */
  readonly coverage: SharedArrayBuffer;
  /** See `Knowledge`. */
  readonly knowledge: SharedArrayBuffer;
}

export function makeSharedMemory(values: SharedArrayBuffer, knowledge: SharedArrayBuffer): SharedMemory {
  const initialBytes = 2 ** 16;
  const listBytesMax = 2 ** 28;
  return {
    control: new SharedArrayBuffer(4 * word.count),
    values,
    visited: growable(initialBytes, bufferBytesMax),
    parents: growable(initialBytes, bufferBytesMax),
    rows: growable(initialBytes, bufferBytesMax),
    chunks: growable(initialBytes, listBytesMax),
    lists: [growable(initialBytes, listBytesMax), growable(initialBytes, listBytesMax)],
    owners: [growable(initialBytes, listBytesMax), growable(initialBytes, listBytesMax)],
    free: growable(initialBytes, listBytesMax),
    diskChunks: [growable(initialBytes, listBytesMax), growable(initialBytes, listBytesMax)],
    coverage: growable(initialBytes, 2 ** 30),
    knowledge,
  };
}

/** A buffer grows in whole pages, and with a reserve: a share of its size, up to a limit. */
const pageBytes = 2 ** 16;
const growth = 1.25;
const reserveBytesMax = 2 ** 26;

/**
 * Makes a buffer at least `bytes` long, and somewhat longer if possible. Returns false if there is no memory
 * or address space.
 */
function ensureBytes(buffer: SharedArrayBuffer, bytes: number): boolean {
  if (buffer.byteLength >= bytes) return true;
  const withReserve = Math.max(bytes, Math.min(buffer.byteLength * growth, bytes + reserveBytesMax));
  const rounded = Math.ceil(withReserve / pageBytes) * pageBytes;
  return growTo(buffer, rounded) || growTo(buffer, bytes);
}

/** The ints of a growing buffer. The array is replaced only if it has become too short. */
export class GrowingInts {
  ints: Int32Array;
  readonly #buffer: SharedArrayBuffer;

  constructor(buffer: SharedArrayBuffer) {
    this.#buffer = buffer;
    this.ints = new Int32Array(buffer, 0, buffer.byteLength >>> 2);
  }

  /** The array, with at least `length` ints. Undefined if there is no memory or address space. */
  ensureLength(length: number): Int32Array | undefined {
    if (length > this.ints.length) {
      if (!ensureBytes(this.#buffer, 4 * length)) return undefined;
      this.ints = new Int32Array(this.#buffer, 0, this.#buffer.byteLength >>> 2);
    }
    return this.ints;
  }

  /** An array of the whole buffer, including what others have added. */
  get whole(): Int32Array {
    return this.ensureLength(this.#buffer.byteLength >>> 2)!;
  }
}
