import { lock, unlock } from "../states/growable-memory.ts";
import type { Row } from "../states/packing.ts";
import { ChunkFile, chunkFile } from "./spill.ts";
import { GrowingInts, word, type SharedMemory } from "./shared-memory.ts";

/**
 * The ints that describe a chunk: its number of rows, the number of its first state, and the packing of its
 * rows. `count` is the number of these fields.
 */
export const chunkField = { rows: 0, firstNumber: 1, packing: 2, count: 3 } as const;

/**
 * A worker takes one chunk at a time. A chunk has at least this many ints, and room for at least this many of
 * the widest rows.
 */
const chunkIntsMin = 2 ** 13;
const widestRowsMin = 32;
const chunkRowsMax = 2 ** 10;

/** The number of ints in a chunk, from the largest number of ints in a row. */
export function chunkIntsFor(strideMax: number): number {
  return Math.max(chunkIntsMin, widestRowsMin * strideMax);
}

/** A small level is divided into this many chunks for each worker, of at least this many rows. */
const chunksPerWorker = 4;
const chunkRowsMin = 8;

/** Marks a chunk that was taken. */
const taken = -1;

/** The entry of a level's list for a chunk on disk. Such entries are negative. */
export function diskEntry(slot: number): number {
  return -1 - slot;
}

function diskSlot(entry: number): number {
  return -1 - entry;
}

function isOnDisk(entry: number): boolean {
  return entry < 0;
}

/** Decides whether the row at `rows[at]` stays. If it does, the state `number` becomes `newNumber`. */
type RowFilter = (rows: Row, at: number, stride: number, number: number, newNumber: number) => boolean;

export interface FrontierOptions {
  /** The worker's number, from 0, and the number of workers. */
  readonly worker: number;
  readonly workers: number;
  readonly chunkInts: number;
  /** True if there may be another chunk. */
  readonly hasMemory: () => boolean;
  /** Where to write chunks if the frontier takes more than this many bytes. */
  readonly spill: { readonly folder: string; readonly frontierBytesMax: number } | undefined;
}

/**
 * The states of the current and the next level of a breadth-first search. A state is a row of ints, and a
 * chunk is a block of rows. A chunk goes round: `allocate`, fill, `publish`, and in the next level `take`,
 * expand, `release`.
 *
 * Lists 0 and 1 hold the chunks of the two levels, and swap their roles in `advance`. An entry of a list is
 * the number of a chunk in memory, or a `diskEntry`. Counters such as `word.listed + list` exist for each.
 *
 * Three kinds of number locate things: a *chunk* is a block in `rows`, a *slot* is a block in a list's file,
 * and each state has a *number*, which is its chunk's `firstNumber` plus its position there. A *packing* says
 * how a row's bits are used, and so decides the *stride*, the ints in a row. A chunk has only one packing.
 *
 * Each worker has its own Frontier on the same shared memory. Another worker may have grown a buffer, so
 * reads also go through `ensureLength`, which then only renews this worker's view.
 *
 * A worker first takes the chunks that it filled itself. Then it takes the last ones of
 * others (as in work stealing: Blumofe & Leiserson, J. ACM 46(5), 1999). So each worker stays among similar
 * states and has less to learn that others have learnt, too.
 */
export class Frontier {
  readonly chunkInts: number;
  readonly #control: Int32Array;
  readonly #hasMemory: () => boolean;
  readonly #rows: GrowingInts;
  /** For each chunk in memory: its `chunkField`s. */
  readonly #chunks: GrowingInts;
  readonly #lists: readonly [GrowingInts, GrowingInts];
  /**
   * For each entry of a list: the number, plus one, of the worker that filled the chunk; 0 if unknown; or
   * `taken`.
   */
  readonly #owners: readonly [GrowingInts, GrowingInts];
  readonly #ownerId: number;
  readonly #workers: number;
  /** Where to look next for this worker's own chunks and for those of others, and in which level. */
  #nextOwn = 0;
  #nextToSteal = 0;
  #level = -1;
  /** A stack of the chunks that were released. */
  readonly #free: GrowingInts;
  readonly #bytesMax: number;
  /** For each list: the file of its chunks on disk, and the `chunkField`s of each slot in that file. */
  readonly #files: readonly ChunkFile[] | undefined;
  readonly #diskChunks: readonly [GrowingInts, GrowingInts];

  constructor(memory: SharedMemory, { worker, workers, chunkInts, hasMemory, spill }: FrontierOptions) {
    this.chunkInts = chunkInts;
    this.#ownerId = worker + 1;
    this.#workers = workers;
    this.#bytesMax = spill?.frontierBytesMax ?? Number.POSITIVE_INFINITY;
    this.#files =
      spill === undefined
        ? undefined
        : [chunkFile(spill.folder, 0), chunkFile(spill.folder, 1)].map((path) => new ChunkFile(path));
    this.#diskChunks = [new GrowingInts(memory.diskChunks[0]), new GrowingInts(memory.diskChunks[1])];
    this.#hasMemory = hasMemory;
    this.#control = new Int32Array(memory.control);
    this.#rows = new GrowingInts(memory.rows);
    this.#chunks = new GrowingInts(memory.chunks);
    this.#lists = [new GrowingInts(memory.lists[0]), new GrowingInts(memory.lists[1])];
    this.#owners = [new GrowingInts(memory.owners[0]), new GrowingInts(memory.owners[1])];
    this.#free = new GrowingInts(memory.free);
  }

  get bytes(): number {
    return 4 * this.chunkInts * Atomics.load(this.#control, word.chunksMade);
  }

  get rows(): Row {
    return this.#rows.ints;
  }

  /** The number of rows in a new chunk: as many as fit, or a share for each worker if the level is small. */
  rowsMax(stride: number): number {
    const fitting = Math.min(chunkRowsMax, Math.floor(this.chunkInts / stride));
    if (this.#workers === 1) return fitting;
    const share = Math.ceil(this.#control[word.levelRows]! / (chunksPerWorker * this.#workers));
    return Math.min(fitting, Math.max(chunkRowsMin, share));
  }

  /** The position in `rows` where a chunk begins. */
  offset(chunk: number): number {
    return chunk * this.chunkInts;
  }

  /**
   * Returns a free chunk for rows of this packing and reserves numbers for `rows` states. Undefined if there
   * is no memory.
   */
  allocate(packing: number, rows: number): number | undefined {
    const control = this.#control;
    lock(control, word.lock);
    try {
      let chunk = this.#reuseChunk();
      if (chunk === undefined && this.#mayAllocate()) chunk = this.#makeChunk();
      if (chunk === undefined) return undefined;
      if (this.#chunks.ensureLength(chunkField.count * (chunk + 1)) === undefined) return undefined;
      this.#setFields(chunk, 0, control[word.numbers]!, packing);
      control[word.numbers]! += rows;
      return chunk;
    } finally {
      unlock(control, word.lock);
    }
  }

  /** A released chunk; undefined if there is none. The caller holds the lock. */
  #reuseChunk(): number | undefined {
    const free = this.#control[word.chunksFree]!;
    if (free === 0) return undefined;
    this.#control[word.chunksFree] = free - 1;
    const chunk = this.#free.ensureLength(free)![free - 1]!;
    this.#rows.ensureLength(this.offset(chunk + 1));
    return chunk;
  }

  /** A new chunk; undefined if the buffer cannot grow. The caller holds the lock. */
  #makeChunk(): number | undefined {
    const chunk = this.#control[word.chunksMade]!;
    if (this.#rows.ensureLength(this.offset(chunk + 1)) === undefined) return undefined;
    this.#control[word.chunksMade] = chunk + 1;
    return chunk;
  }

  /**
   * If chunks can go to disk, a few chunks in memory are always allowed, because chunks that are handed over
   * do not stay.
   */
  #mayAllocate(): boolean {
    return this.#hasMemory() || (this.#files !== undefined && this.bytes <= this.#bytesMax);
  }

  firstNumber(chunk: number): number {
    return this.#field(chunk, chunkField.firstNumber);
  }

  rowCount(chunk: number): number {
    return this.#field(chunk, chunkField.rows);
  }

  /** The number of the packing that its rows have. */
  packing(chunk: number): number {
    return this.#field(chunk, chunkField.packing);
  }

  #field(chunk: number, field: number): number {
    const at = chunkField.count * chunk;
    return this.#chunks.ensureLength(at + chunkField.count)![at + field]!;
  }

  #setFields(chunk: number, rows: number, firstNumber: number, packing: number): void {
    const at = chunkField.count * chunk;
    this.#chunks.ensureLength(at + chunkField.count)!.set([rows, firstNumber, packing], at);
  }

  #setRowCount(chunk: number, rows: number): void {
    this.#setFields(chunk, rows, this.firstNumber(chunk), this.packing(chunk));
  }

  #diskField(slot: number, list: 0 | 1, field: number): number {
    const at = chunkField.count * slot;
    return this.#diskChunks[list].ensureLength(at + chunkField.count)![at + field]!;
  }

  get #currentList(): 0 | 1 {
    return this.#control[word.current] as 0 | 1;
  }

  get #nextList(): 0 | 1 {
    return (1 - this.#control[word.current]!) as 0 | 1;
  }

  /** Hands a chunk over to the next level. */
  publish(chunk: number, rows: number): void {
    this.#setRowCount(chunk, rows);
    const control = this.#control;
    const list = this.#nextList;
    let entry = chunk;
    lock(control, word.lock);
    try {
      entry = this.#isFull() ? this.#writeToDisk(chunk, list) : chunk;
      const at = control[word.listed + list]!;
      const chunks = this.#lists[list].ensureLength(at + 1);
      const owners = this.#owners[list].ensureLength(at + 1);
      if (chunks === undefined || owners === undefined) throw new RangeError("too many chunks");
      chunks[at] = entry;
      owners[at] = this.#ownerId;
      control[word.listed + list] = at + 1;
      control[word.frontierRows]! += rows;
    } finally {
      unlock(control, word.lock);
    }
    if (isOnDisk(entry)) this.release(chunk);
  }

  /** True if chunks that are handed over go to disk. Once true, it stays true. */
  #isFull(): boolean {
    return this.#files !== undefined && this.bytes > this.#bytesMax;
  }

  #writeToDisk(chunk: number, list: 0 | 1): number {
    const control = this.#control;
    const slot = control[word.onDisk + list]!;
    this.#writeSlot(slot, list, chunk);
    control[word.onDisk + list] = slot + 1;
    return diskEntry(slot);
  }

  #writeSlot(slot: number, list: 0 | 1, chunk: number): void {
    this.#files?.[list]?.write(slot, this.#bytesOf(chunk));
    const at = chunkField.count * slot;
    const fields = [this.rowCount(chunk), this.firstNumber(chunk), this.packing(chunk)];
    this.#diskChunks[list].ensureLength(at + chunkField.count)!.set(fields, at);
  }

  #bytesOf(chunk: number): Uint8Array {
    const bytes = 4 * this.chunkInts;
    return new Uint8Array(this.#rows.ints.buffer, chunk * bytes, bytes);
  }

  /** Takes the next chunk of the current level; undefined if all are taken. */
  take(): number | undefined {
    const list = this.#currentList;
    const at = this.#claimNext(list);
    if (at === undefined) return undefined;
    const entry = this.#lists[list].ensureLength(at + 1)![at]!;
    const chunk = this.#load(entry, list);
    this.#rows.ensureLength(this.offset(chunk + 1));
    return chunk;
  }

  /**
   * Marks a chunk as taken, and returns its position in the list; undefined if all are taken. `#nextOwn`
   * moves forward and `#nextToSteal` backward. Neither has to turn round, because a taken chunk stays taken.
   */
  #claimNext(list: 0 | 1): number | undefined {
    const control = this.#control;
    lock(control, word.lock);
    try {
      const count = control[word.listed + list]!;
      const owners = this.#owners[list].ensureLength(count)!;
      if (this.#level !== control[word.level]) {
        this.#level = control[word.level]!;
        this.#nextOwn = 0;
        this.#nextToSteal = count - 1;
      }
      while (this.#nextOwn < count && owners[this.#nextOwn] !== this.#ownerId) this.#nextOwn++;
      while (this.#nextToSteal >= 0 && owners[this.#nextToSteal] === taken) this.#nextToSteal--;
      const at = this.#nextOwn < count ? this.#nextOwn : this.#nextToSteal;
      if (at < 0) return undefined;
      owners[at] = taken;
      return at;
    } finally {
      unlock(control, word.lock);
    }
  }

  /** The chunk of a list's entry. One on disk is read into a free chunk, which the caller must release. */
  #load(entry: number, list: 0 | 1): number {
    if (!isOnDisk(entry)) return entry;
    const slot = diskSlot(entry);
    const chunk = this.#allocateBeyondLimit();
    this.#files?.[list]?.read(slot, this.#bytesOf(chunk));
    const rows = this.#diskField(slot, list, chunkField.rows);
    const firstNumber = this.#diskField(slot, list, chunkField.firstNumber);
    const packing = this.#diskField(slot, list, chunkField.packing);
    this.#setFields(chunk, rows, firstNumber, packing);
    return chunk;
  }

  /** Returns a free chunk even if memory is short. Each worker needs one for the chunk that it works on. */
  #allocateBeyondLimit(): number {
    const control = this.#control;
    lock(control, word.lock);
    try {
      const chunk = this.#reuseChunk() ?? this.#makeChunk();
      if (chunk === undefined) throw new RangeError("no memory for a chunk");
      return chunk;
    } finally {
      unlock(control, word.lock);
    }
  }

  release(chunk: number): void {
    const control = this.#control;
    lock(control, word.lock);
    try {
      const free = control[word.chunksFree]!;
      this.#free.ensureLength(free + 1)![free] = chunk;
      control[word.chunksFree] = free + 1;
    } finally {
      unlock(control, word.lock);
    }
  }

  /** Makes the next level the current one, while all workers wait. Returns the number of its states. */
  advance(): number {
    const control = this.#control;
    const rows = control[word.frontierRows]!;
    const before = control[word.current]!;
    control[word.listed + before] = 0;
    control[word.onDisk + before] = 0;
    control[word.current] = 1 - before;
    control[word.settled] = 0;
    control[word.frontierRows] = 0;
    control[word.levelRows] = rows;
    return rows;
  }

  /** Notes that all present chunks of the next level are free of duplicates. */
  markSettled(): void {
    const control = this.#control;
    control[word.settled] = control[word.listed + this.#nextList]!;
  }

  /**
   * Removes rows from those chunks of the next level that may contain duplicates, while all workers wait.
   * `strides` is the length of rows in each packing. Returns the number of removed rows.
   */
  filterUnsettled(strides: readonly number[], keep: RowFilter): number {
    const control = this.#control;
    const list = this.#nextList;
    const count = control[word.listed + list]!;
    const entries = this.#lists[list].ensureLength(count)!;
    let removed = 0;
    for (let at = control[word.settled]!; at < count; at++) {
      const entry = entries[at]!;
      const chunk = this.#load(entry, list);
      removed += this.#filterChunk(chunk, strides[this.packing(chunk)]!, keep);
      if (!isOnDisk(entry)) continue;
      this.#writeSlot(diskSlot(entry), list, chunk);
      this.release(chunk);
    }
    control[word.frontierRows]! -= removed;
    return removed;
  }

  /** Moves the rows that stay to the front of the chunk. Returns the number of the others. */
  #filterChunk(chunk: number, stride: number, keep: RowFilter): number {
    // Another worker may have made the chunk, beyond the end of this worker's array.
    const rows = this.#rows.whole;
    const first = this.firstNumber(chunk);
    const count = this.rowCount(chunk);
    let kept = 0;
    for (let i = 0; i < count; i++) {
      const at = this.offset(chunk) + i * stride;
      if (!keep(rows, at, stride, first + i, first + kept)) continue;
      const to = this.offset(chunk) + kept++ * stride;
      if (to !== at) rows.copyWithin(to, at, at + stride);
    }
    this.#setRowCount(chunk, kept);
    return count - kept;
  }

  /** The number of states that were found but not expanded. */
  get unexpanded(): number {
    return this.#waitingRows(this.#currentList) + this.#control[word.frontierRows]!;
  }

  #waitingRows(list: 0 | 1): number {
    const count = this.#control[word.listed + list]!;
    const entries = this.#lists[list].ensureLength(count)!;
    const owners = this.#owners[list].ensureLength(count)!;
    let rows = 0;
    for (let i = 0; i < count; i++) {
      if (owners[i] === taken) continue;
      const entry = entries[i]!;
      rows += isOnDisk(entry)
        ? this.#diskField(diskSlot(entry), list, chunkField.rows)
        : this.rowCount(entry);
    }
    return rows;
  }

  /** The chunks of the current level, each with its bytes and its fields. */
  *currentChunks(): Generator<{ readonly bytes: Uint8Array; readonly fields: Int32Array }> {
    const list = this.#currentList;
    const count = this.#control[word.listed + list]!;
    for (let i = 0; i < count; i++) {
      const entry = this.#lists[list].ensureLength(count)![i]!;
      const chunk = this.#load(entry, list);
      const fields = Int32Array.of(this.rowCount(chunk), this.firstNumber(chunk), this.packing(chunk));
      yield { bytes: this.#bytesOf(chunk), fields };
      if (isOnDisk(entry)) this.release(chunk);
    }
  }

  close(): void {
    for (const file of this.#files ?? []) file.close();
  }
}
