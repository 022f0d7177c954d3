import { ControlBlock, type SharedInt } from "./control.ts";
import { GrowingInts, type SharedMemory } from "./shared-memory.ts";

/** The contents of a chunk. */
export interface ChunkHeader {
  readonly rowCount: number;
  /** The number of the state in the first row. The others follow consecutively. */
  readonly firstNumber: number;
  /** The number of the rows' format (see `Packing`). */
  readonly packing: number;
}

const headerInts = 3;
export const chunkHeaderBytes: number = headerInts * Int32Array.BYTES_PER_ELEMENT;

export function encodeChunkHeader({ rowCount, firstNumber, packing }: ChunkHeader): Int32Array {
  return Int32Array.of(rowCount, firstNumber, packing);
}

/** An array of headers in shared memory. */
export class ChunkHeaders {
  readonly #ints: GrowingInts;

  constructor(buffer: SharedArrayBuffer) {
    this.#ints = new GrowingInts(buffer);
  }

  /** Makes room for a header. Returns false if there is no memory. */
  reserve(index: number): boolean {
    return this.#ints.ensureLength(headerInts * (index + 1)) !== undefined;
  }

  get(index: number): ChunkHeader {
    const start = headerInts * index;
    return {
      rowCount: this.#ints.get(start),
      firstNumber: this.#ints.get(start + 1),
      packing: this.#ints.get(start + 2),
    };
  }

  set(index: number, header: ChunkHeader): void {
    for (const [offset, value] of encodeChunkHeader(header).entries()) {
      this.#ints.set(headerInts * index + offset, value);
    }
  }
}

/** Allocates chunks of one size in the workers' shared memory. A chunk is known by its number. */
export class ChunkPool {
  readonly chunkInts: number;
  readonly headers: ChunkHeaders;
  readonly #control: ControlBlock;
  readonly #rows: GrowingInts;
  /** The chunks that were released. `control.freeChunks` is the height of this stack. */
  readonly #freeStack: GrowingInts;

  constructor(memory: SharedMemory, chunkInts: number) {
    this.chunkInts = chunkInts;
    this.headers = new ChunkHeaders(memory.chunks);
    this.#control = new ControlBlock(memory.control);
    this.#rows = new GrowingInts(memory.rows);
    this.#freeStack = new GrowingInts(memory.free);
  }

  /** The size of all chunks, including the released ones. It never shrinks. */
  get bytes(): number {
    return this.#chunkBytes() * this.#control.allocatedChunks.value;
  }

  #chunkBytes(): number {
    return Int32Array.BYTES_PER_ELEMENT * this.chunkInts;
  }

  /** The ints of all chunks, including those that other workers have allocated. */
  get rows(): Int32Array {
    return this.#rows.whole;
  }

  /** Where a chunk begins in `rows`. */
  offsetOf(chunk: number): number {
    return chunk * this.chunkInts;
  }

  /** A view of a chunk, for files to read and write. */
  bytesOf(chunk: number): Uint8Array {
    return new Uint8Array(this.rows.buffer, chunk * this.#chunkBytes(), this.#chunkBytes());
  }

  /** A released chunk, or else a new one if the pool may and can grow. */
  allocate({ mayGrow }: { mayGrow: boolean }): number | undefined {
    const { freeChunks } = this.#control;
    return this.#control.withLock(() => {
      if (freeChunks.value === 0) return mayGrow ? this.#addChunk() : undefined;
      freeChunks.add(-1);
      return this.#freeStack.get(freeChunks.value);
    });
  }

  #addChunk(): number | undefined {
    const chunk = this.#control.allocatedChunks.value;
    if (this.#rows.ensureLength(this.offsetOf(chunk + 1)) === undefined) return undefined;
    if (!this.headers.reserve(chunk)) return undefined;

    this.#control.allocatedChunks.add(1);
    return chunk;
  }

  release(chunk: number): void {
    const { freeChunks } = this.#control;
    this.#control.withLock(() => {
      this.#freeStack.set(freeChunks.value, chunk);
      freeChunks.add(1);
    });
  }
}

/** A chunk is in the `ChunkPool`, or in a slot of its list's file. */
export type ChunkLocation =
  | { readonly kind: "memory"; readonly chunk: number }
  | { readonly kind: "disk"; readonly slot: number };

/** Owners besides the numbers of workers. A chunk from a checkpoint has `noOwner`. */
const noOwner = -1;
const alreadyTaken = -2;

/**
 * The chunks (blocks of states) of one level of a breadth-first search, in memory that workers share. Each
 * has an *owner*: the worker that filled it. While other workers run, hold the lock to change the list.
 */
export class ChunkList {
  /** Which of the two lists this is. */
  readonly index: 0 | 1;
  /** The headers of the chunks on disk, by slot. */
  readonly diskHeaders: ChunkHeaders;
  readonly #locations: GrowingInts;
  readonly #owners: GrowingInts;
  readonly #length: SharedInt;
  readonly #usedSlots: SharedInt;

  constructor(memory: SharedMemory, index: 0 | 1) {
    const control = new ControlBlock(memory.control);
    this.index = index;
    this.diskHeaders = new ChunkHeaders(memory.diskChunks[index]);
    this.#locations = new GrowingInts(memory.lists[index]);
    this.#owners = new GrowingInts(memory.owners[index]);
    this.#length = control.listedChunks(index);
    this.#usedSlots = control.chunksOnDisk(index);
  }

  get length(): number {
    return this.#length.value;
  }

  /** The first unused slot of the file. */
  get nextSlot(): number {
    return this.#usedSlots.value;
  }

  append(location: ChunkLocation, owner: number = noOwner): void {
    this.#locations.set(this.length, encodeLocation(location));
    this.#owners.set(this.length, owner);
    this.#length.add(1);
    if (location.kind === "disk") this.#usedSlots.add(1);
  }

  locationAt(position: number): ChunkLocation {
    return decodeLocation(this.#locations.get(position));
  }

  /** False once the chunk is taken. */
  isOwnedBy(position: number, worker: number): boolean {
    return this.#owners.get(position) === worker;
  }

  markTaken(position: number): void {
    this.#owners.set(position, alreadyTaken);
  }

  isTaken(position: number): boolean {
    return this.#owners.get(position) === alreadyTaken;
  }

  clear(): void {
    this.#length.value = 0;
    this.#usedSlots.value = 0;
  }
}

/** A chunk in memory is stored as its number, and the slots 0, 1, ... as -1, -2, ... */
function encodeLocation(location: ChunkLocation): number {
  return location.kind === "memory" ? location.chunk : -1 - location.slot;
}

function decodeLocation(code: number): ChunkLocation {
  return code >= 0 ? { kind: "memory", chunk: code } : { kind: "disk", slot: -1 - code };
}
