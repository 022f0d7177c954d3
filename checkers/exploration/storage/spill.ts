import { closeSync, fsyncSync, mkdirSync, openSync, readdirSync, readSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { OperationError, messageOf } from "../../../model/errors.ts";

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
      if (owner !== undefined && !isAlive(Number(owner))) rmSync(join(directory, name), { recursive: true });
    }
    const folder = join(directory, `${prefix}${process.pid}-${Date.now().toString(36)}`);
    mkdirSync(folder);
    return folder;
  });
}

function isAlive(pid: number): boolean {
  try {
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
  readonly #buffer = new Int32Array(bufferBytes / 4);
  #filled = 0;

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
    const bytes = new Uint8Array(this.#buffer.buffer, 0, 4 * this.#filled);
    writeAll(this.#path, this.#file, bytes, null);
    this.#filled = 0;
  }
}

/** Reads a sorted run of fingerprints. */
export class RunReader {
  lo = 0;
  hi = 0;
  readonly #file: number;
  readonly #buffer: Int32Array;
  #length = 0;
  #next = 0;

  /** `readerCount` is the number of runs that are read at the same time. */
  constructor(path: string, readerCount: number) {
    const bytes = Math.max(2 ** 12, Math.min(bufferBytes, readingBytes / readerCount));
    this.#buffer = new Int32Array(2 * Math.floor(bytes / 8));
    this.#file = withSpillErrors(path, () => openSync(path, "r"));
  }

  /** Reads the next fingerprint. Returns false at the end. */
  advance(): boolean {
    if (this.#next === this.#length) {
      this.#length = readSync(this.#file, new Uint8Array(this.#buffer.buffer)) >>> 2;
      this.#next = 0;
      if (this.#length === 0) return false;
    }
    this.lo = this.#buffer[this.#next++]!;
    this.hi = this.#buffer[this.#next++]!;
    return true;
  }

  close(): void {
    closeSync(this.#file);
  }
}

/** True if the first fingerprint comes before the second one in a run. */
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
    writeAll(this.#path, this.#file, bytes, slot * bytes.length);
  }

  read(slot: number, into: Uint8Array): void {
    for (let at = 0; at < into.length;) {
      const read = readSync(this.#file, into, at, into.length - at, slot * into.length + at);
      if (read === 0)
        throw new OperationError("spill", `${this.#path}: is incomplete`, "start over without --resume");
      at += read;
    }
  }

  close(): void {
    closeSync(this.#file);
  }
}

function writeAll(path: string, file: number, bytes: Uint8Array, position: number | null): void {
  withSpillErrors(path, () => {
    for (let at = 0; at < bytes.length;) {
      at += writeSync(file, bytes, at, bytes.length - at, position === null ? null : position + at);
    }
  });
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
