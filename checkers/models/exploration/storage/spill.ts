import { closeSync, fsyncSync, mkdirSync, openSync, readdirSync, readSync, rmSync } from "node:fs";
import { join } from "node:path";
import { OperationError, messageOf } from "../../../../model/errors.ts";
import { readFully, writeFully } from "./files.ts";

/*
 * The files of a search that does not fit into memory. A *run* has the sorted fingerprints of visited states,
 * each as two Int32s, `lo` and `hi`.
 */

const intBytes = Int32Array.BYTES_PER_ELEMENT;
const fingerprintInts = 2;
const bufferBytesMin = 2 ** 12;
const bufferBytes = 2 ** 20;
/** The buffers of all runs that are read at the same time. */
const readingBytes = 2 ** 24;
const prefix = "zabcheck-spill-";

/** Makes a folder for what does not fit into memory, and removes folders that dead processes left behind. */
export function makeSpillFolder(directory: string): string {
  return withSpillErrors(directory, () => {
    mkdirSync(directory, { recursive: true });
    for (const name of readdirSync(directory)) {
      const owner = new RegExp(`^${prefix}(\\d+)-`).exec(name)?.[1];
      if (owner === undefined || isAlive(Number(owner))) continue;
      // Another search may have removed the same folder since we listed it.
      rmSync(join(directory, name), { recursive: true, force: true });
    }
    const folder = join(directory, `${prefix}${process.pid}-${Date.now().toString(36)}`);
    mkdirSync(folder);
    return folder;
  });
}

function isAlive(pid: number): boolean {
  try {
    // Signal 0 only tests whether the process exists. EPERM means that it does, but is not ours.
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}

/** The file of a sorted run of fingerprints. */
export function runFile(folder: string, run: number): string {
  return join(folder, `run-${run}`);
}

/** The file for chunks that do not fit into memory. Levels use the two files in turn. */
export function chunkFile(folder: string, list: 0 | 1): string {
  return join(folder, `level-${list}`);
}

/** Writes a sorted run of fingerprints. Throws OperationError where the disk is full. */
export class RunWriter {
  readonly #path: string;
  readonly #file: number;
  readonly #buffer = new Int32Array(bufferBytes / intBytes);
  #filled = 0;
  #fileBytes = 0;

  constructor(path: string) {
    this.#path = path;
    this.#file = withSpillErrors(path, () => openSync(path, "w"));
  }

  add(lo: number, hi: number): void {
    this.#buffer[this.#filled++] = lo;
    this.#buffer[this.#filled++] = hi;
    if (this.#filled === this.#buffer.length) this.#flush();
  }

  /** Flushes the run to disk and closes the file. */
  close(): void {
    try {
      this.#flush();
      withSpillErrors(this.#path, () => fsyncSync(this.#file));
    } finally {
      closeSync(this.#file);
    }
  }

  #flush(): void {
    const bytes = new Uint8Array(this.#buffer.buffer, 0, intBytes * this.#filled);
    withSpillErrors(this.#path, () => writeFully(this.#file, bytes, this.#fileBytes));
    this.#fileBytes += bytes.length;
    this.#filled = 0;
  }
}

/** Reads a sorted run of fingerprints. */
export class RunReader {
  readonly #file: number;
  readonly #buffer: Int32Array;
  /** The buffer's unread ints are those from `#position` up to `#end`. */
  #position = 0;
  #end = 0;
  #isAtEndOfFile = false;

  /** `readerCount` is the number of runs that are read at the same time. */
  constructor(path: string, readerCount: number) {
    const bytes = Math.max(bufferBytesMin, Math.min(bufferBytes, readingBytes / readerCount));
    const fingerprints = Math.floor(bytes / (fingerprintInts * intBytes));
    this.#buffer = new Int32Array(fingerprintInts * fingerprints);
    this.#file = withSpillErrors(path, () => openSync(path, "r"));
  }

  /** The reader only moves forward, so ask for fingerprints in ascending order. */
  contains(lo: number, hi: number): boolean {
    while (this.#position < this.#end || this.#refill()) {
      const storedLo = this.#buffer[this.#position]!;
      const storedHi = this.#buffer[this.#position + 1]!;
      if (!isBefore(storedLo, storedHi, lo, hi)) return storedLo === lo && storedHi === hi;
      this.#position += fingerprintInts;
    }
    return false;
  }

  /** Returns false at the end of the file. */
  #refill(): boolean {
    if (this.#isAtEndOfFile) return false;
    this.#position = 0;
    this.#end = Math.floor(readSync(this.#file, new Uint8Array(this.#buffer.buffer)) / intBytes);
    this.#isAtEndOfFile = this.#end === 0;
    return !this.#isAtEndOfFile;
  }

  close(): void {
    closeSync(this.#file);
  }
}

/** The order of fingerprints in a run: by `lo`, then by `hi`, both as unsigned numbers. */
export function isBefore(lo: number, hi: number, otherLo: number, otherHi: number): boolean {
  return lo === otherLo ? hi >>> 0 < otherHi >>> 0 : lo >>> 0 < otherLo >>> 0;
}

/** A file of chunks, which all have the same size. */
export class ChunkFile {
  readonly #path: string;
  readonly #file: number;

  constructor(path: string) {
    this.#path = path;
    // "a+" creates the file without emptying it, but only "r+" can write at a position.
    closeSync(withSpillErrors(path, () => openSync(path, "a+")));
    this.#file = withSpillErrors(path, () => openSync(path, "r+"));
  }

  write(slot: number, bytes: Uint8Array): void {
    withSpillErrors(this.#path, () => writeFully(this.#file, bytes, slot * bytes.length));
  }

  read(slot: number, into: Uint8Array): void {
    const isComplete = readFully(this.#file, into, slot * into.length);
    if (!isComplete) {
      throw new OperationError("spill", `${this.#path}: is incomplete`, "start over without --resume");
    }
  }

  close(): void {
    closeSync(this.#file);
  }
}

function withSpillErrors<T>(path: string, step: () => T): T {
  try {
    return step();
  } catch (error) {
    if (error instanceof OperationError) throw error;
    const reason = messageOf(error);
    throw new OperationError(
      "spill",
      `${path}: could not spill states to disk: ${reason}`,
      "free disk space or choose another folder with --spill; the last checkpoint, if there is one, is intact",
      error,
    );
  }
}
