import { closeSync, fstatSync, openSync, readSync } from "node:fs";

/** Reads bytes at any offset. Returns fewer at the end. */
export interface ByteSource {
  readonly size: number;
  /** Returns a view that the next call may change. */
  read(offset: number, length: number): Buffer;
}

export function bufferSource(bytes: Buffer): ByteSource {
  return { size: bytes.length, read: (offset, length) => bytes.subarray(offset, offset + length) };
}

const windowBytes = 1024 * 1024;

/**
 * Reads a file through a window of 1 MiB, or more for longer requests, so that the file's size does not
 * matter.
 */
export class FileSource implements ByteSource {
  readonly size: number;
  readonly #descriptor: number;
  #window: Buffer = Buffer.alloc(0);
  #start = 0;
  #filled = 0;

  constructor(path: string) {
    this.#descriptor = openSync(path, "r");
    this.size = fstatSync(this.#descriptor).size;
  }

  read(offset: number, length: number): Buffer {
    const end = Math.min(offset + length, this.size);
    if (offset < this.#start || end > this.#start + this.#filled) this.#move(offset, end - offset);
    return this.#window.subarray(offset - this.#start, Math.max(end, offset) - this.#start);
  }

  close(): void {
    closeSync(this.#descriptor);
  }

  #move(offset: number, length: number): void {
    const wanted = Math.max(length, Math.min(windowBytes, this.size - offset));
    if (this.#window.length < wanted) this.#window = Buffer.allocUnsafe(wanted);
    this.#start = offset;
    this.#filled = 0;
    while (this.#filled < wanted) {
      const read = readSync(
        this.#descriptor,
        this.#window,
        this.#filled,
        wanted - this.#filled,
        offset + this.#filled,
      );
      if (read === 0) break;
      this.#filled += read;
    }
  }
}
