import type { Row } from "../states/layout.ts";
import { type ChunkHeader, ChunkList, type ChunkLocation, ChunkPool } from "./chunk-pool.ts";
import { ControlBlock } from "./control.ts";
import type { SharedMemory } from "./shared-memory.ts";
import { ChunkFile, chunkFile } from "./spill.ts";

/*
 * The *frontier* of a breadth-first search has the states that still have to be expanded.
 *
 * A worker calls `allocate`, fills the chunk, and calls `publish`. In the next level, some worker calls
 * `takeChunk`, expands the chunk, and releases it to the `pool`.
 */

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

/** Decides which states stay in the next level. */
interface RowFilter {
  /** The row of `state` has `stride` ints, and begins at `rows[offset]`. */
  keeps(rows: Row, offset: number, stride: number, state: number): boolean;
  /** Called if a state moves up, because earlier rows of its chunk were removed. */
  renumber?(oldNumber: number, newNumber: number): void;
}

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
 * The states of the current and the next level of a breadth-first search. Each worker has its own Frontier on
 * the same shared memory.
 *
 * A worker first takes the chunks that it filled itself. Then it takes the last ones of others (as in work
 * stealing: Blumofe & Leiserson, J. ACM 46(5), 1999). So each worker stays among similar states, for which it
 * has already cached what the actions do.
 */
export class Frontier {
  readonly pool: ChunkPool;
  readonly #options: FrontierOptions;
  readonly #control: ControlBlock;
  /** The chunks of the two levels. The lists swap their roles in `advance`. */
  readonly #lists: readonly ChunkList[];
  /** A file for each list; none without the option `spill`. */
  readonly #files: readonly ChunkFile[];
  /** How far this worker has looked through the list of a level: from the front, and from the back. */
  #scan: { readonly level: number; nextOwn: number; nextToSteal: number } | undefined;

  constructor(memory: SharedMemory, options: FrontierOptions) {
    const { spill, chunkInts } = options;
    this.pool = new ChunkPool(memory, chunkInts);
    this.#options = options;
    this.#control = new ControlBlock(memory.control);
    this.#lists = [new ChunkList(memory, 0), new ChunkList(memory, 1)];
    this.#files =
      spill === undefined
        ? []
        : this.#lists.map(({ index }) => new ChunkFile(chunkFile(spill.folder, index)));
  }

  get bytes(): number {
    return this.pool.bytes;
  }

  #currentList(): ChunkList {
    return this.#lists[this.#control.currentList.value]!;
  }

  #nextList(): ChunkList {
    return this.#lists[1 - this.#control.currentList.value]!;
  }

  /** The number of rows in a new chunk: as many as fit, or a share for each worker if the level is small. */
  rowsMax(stride: number): number {
    const { chunkInts, workers } = this.#options;
    const fittingRows = Math.min(chunkRowsMax, Math.floor(chunkInts / stride));
    if (workers === 1) return fittingRows;

    const share = Math.ceil(this.#control.currentLevelStates.value / (chunksPerWorker * workers));
    return Math.min(fittingRows, Math.max(chunkRowsMin, share));
  }

  /** Returns an empty chunk, and reserves numbers for its states. Undefined if there is no memory. */
  allocate(packing: number, rowsMax: number): number | undefined {
    const { hasMemory, spill } = this.#options;
    // Chunks go to disk only once the frontier exceeds its share of the memory, so it may always grow that
    // far.
    const isWithinShare = spill !== undefined && this.bytes <= spill.frontierBytesMax;
    const chunk = this.pool.allocate({ mayGrow: isWithinShare || hasMemory() });
    if (chunk === undefined) return undefined;

    // `add` returns the new total. A state's number is `firstNumber` plus its row, so a chunk that is not
    // filled leaves a gap in the numbers.
    const endNumber = this.#control.reservedStateNumbers.add(rowsMax);
    this.pool.headers.set(chunk, { rowCount: 0, firstNumber: endNumber - rowsMax, packing });
    return chunk;
  }

  /** Hands a chunk over to the next level. */
  publish(chunk: number, rowCount: number): void {
    const { worker, spill } = this.#options;
    const list = this.#nextList();
    const mustSpill = spill !== undefined && this.bytes > spill.frontierBytesMax;
    this.pool.headers.set(chunk, { ...this.pool.headers.get(chunk), rowCount });

    this.#control.withLock(() => {
      if (mustSpill) {
        const slot = list.nextSlot;
        this.#writeToDisk(chunk, list, slot);
        list.append({ kind: "disk", slot }, worker);
      } else {
        list.append({ kind: "memory", chunk }, worker);
      }
      this.#control.nextLevelStates.add(rowCount);
    });
    if (mustSpill) this.pool.release(chunk);
  }

  #writeToDisk(chunk: number, list: ChunkList, slot: number): void {
    this.#files[list.index]!.write(slot, this.pool.bytesOf(chunk));
    list.diskHeaders.set(slot, this.pool.headers.get(chunk));
  }

  /** Makes the next level the current one, while all workers wait. Returns the number of its states. */
  advance(): number {
    const control = this.#control;
    this.#currentList().clear();
    control.currentList.value = this.#nextList().index;

    control.currentLevelStates.value = control.nextLevelStates.value;
    control.nextLevelStates.value = 0;
    control.deduplicatedChunks.value = 0;
    return control.currentLevelStates.value;
  }

  /** Takes the next chunk of the current level; undefined if all are taken. */
  takeChunk(): number | undefined {
    const list = this.#currentList();
    const location = this.#control.withLock(() => this.#claimNext(list));
    return location === undefined ? undefined : this.#load(list, location);
  }

  #claimNext(list: ChunkList): ChunkLocation | undefined {
    const level = this.#control.level.value;
    if (this.#scan?.level !== level) this.#scan = { level, nextOwn: 0, nextToSteal: list.length - 1 };

    // A taken chunk stays taken, so the scan continues where it stopped last time.
    const scan = this.#scan;
    while (scan.nextOwn < list.length && !list.isOwnedBy(scan.nextOwn, this.#options.worker)) scan.nextOwn++;
    while (scan.nextToSteal >= 0 && list.isTaken(scan.nextToSteal)) scan.nextToSteal--;
    // The scan from the back stops at any chunk that is not taken, including our own. So none is left at all.
    if (scan.nextToSteal < 0) return undefined;

    const position = scan.nextOwn < list.length ? scan.nextOwn : scan.nextToSteal;
    list.markTaken(position);
    return list.locationAt(position);
  }

  /** The chunk at a location. One on disk is read into a free chunk, which the caller must release. */
  #load(list: ChunkList, location: ChunkLocation): number {
    if (location.kind === "memory") return location.chunk;

    // A worker cannot continue without this chunk, so it ignores the limit of memory.
    const chunk = this.pool.allocate({ mayGrow: true });
    if (chunk === undefined) throw new RangeError("no memory for a chunk");
    this.#files[list.index]!.read(location.slot, this.pool.bytesOf(chunk));
    this.pool.headers.set(chunk, list.diskHeaders.get(location.slot));
    return chunk;
  }

  /**
   * Removes rows from the chunks that were published since `markDeduplicated`, while all workers wait.
   * `strides` has the stride of each packing. Returns the number of removed rows.
   */
  filterNewChunks(strides: readonly number[], filter: RowFilter): number {
    const list = this.#nextList();
    let removedRows = 0;
    for (let position = this.#control.deduplicatedChunks.value; position < list.length; position++) {
      const location = list.locationAt(position);
      const chunk = this.#load(list, location);
      removedRows += this.#filterChunk(chunk, strides, filter);
      if (location.kind === "disk") {
        this.#writeToDisk(chunk, list, location.slot);
        this.pool.release(chunk);
      }
    }

    this.#control.nextLevelStates.add(-removedRows);
    return removedRows;
  }

  /** Moves the rows that stay to the front of the chunk. Returns the number of the others. */
  #filterChunk(chunk: number, strides: readonly number[], filter: RowFilter): number {
    const { rows, headers } = this.pool;
    const { rowCount, firstNumber, packing } = headers.get(chunk);
    const start = this.pool.offsetOf(chunk);
    const stride = strides[packing]!;

    let keptRows = 0;
    for (let row = 0; row < rowCount; row++) {
      const offset = start + row * stride;
      if (!filter.keeps(rows, offset, stride, firstNumber + row)) continue;
      if (keptRows < row) {
        rows.copyWithin(start + keptRows * stride, offset, offset + stride);
        filter.renumber?.(firstNumber + row, firstNumber + keptRows);
      }
      keptRows++;
    }

    headers.set(chunk, { rowCount: keptRows, firstNumber, packing });
    return rowCount - keptRows;
  }

  /** Notes that all present chunks of the next level are free of duplicates. */
  markDeduplicated(): void {
    this.#control.deduplicatedChunks.value = this.#nextList().length;
  }

  /** The number of states that were found but not expanded. */
  get unexpandedCount(): number {
    const list = this.#currentList();
    let states = this.#control.nextLevelStates.value;
    for (let position = 0; position < list.length; position++) {
      if (!list.isTaken(position)) states += this.#headerOf(list, list.locationAt(position)).rowCount;
    }
    return states;
  }

  #headerOf(list: ChunkList, location: ChunkLocation): ChunkHeader {
    if (location.kind === "disk") return list.diskHeaders.get(location.slot);
    return this.pool.headers.get(location.chunk);
  }

  /** The chunks of the current level. The bytes of each are valid until the next one is asked for. */
  *currentChunks(): Generator<{ readonly bytes: Uint8Array; readonly header: ChunkHeader }> {
    const list = this.#currentList();
    for (let position = 0; position < list.length; position++) {
      const location = list.locationAt(position);
      const chunk = this.#load(list, location);
      yield { bytes: this.pool.bytesOf(chunk), header: this.pool.headers.get(chunk) };
      if (location.kind === "disk") this.pool.release(chunk);
    }
  }

  close(): void {
    for (const file of this.#files) file.close();
  }
}
