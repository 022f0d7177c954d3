import { ProtocolError } from "./errors.ts";

/** 4 MiB: four times what a server accepts by default (jute.maxbuffer). */
export const frameBytesMaxDefault: number = 4 * 1024 * 1024;

const prefixBytes = 4;
const noBytes = Buffer.alloc(0);

/** A buffer that is filled from several chunks. */
interface PartialBuffer {
  readonly bytes: Buffer;
  filledBytes: number;
}

/**
 * Splits a stream of bytes into frames. Each has an i32 length, followed by that many bytes.
 *
 * Each byte is copied at most once, however the stream is chunked. Only the current chunk and at most one
 * incomplete frame are kept. Add a chunk with `push`, then take frames until `next` returns undefined.
 */
export class FrameReader {
  readonly #bytesMax: number;
  /** The length before the next frame. */
  readonly #prefix: PartialBuffer = { bytes: Buffer.alloc(prefixBytes), filledBytes: 0 };
  /** The frame whose length was read, while its bytes are still arriving. */
  #partialFrame: PartialBuffer | undefined;
  /** The newest chunk, and how much of it was consumed. */
  #chunk: Buffer = noBytes;
  #offset = 0;

  constructor(bytesMax: number = frameBytesMaxDefault) {
    this.#bytesMax = bytesMax;
  }

  /** True if a frame is incomplete. */
  get torn(): boolean {
    return this.#prefix.filledBytes > 0 || this.#partialFrame !== undefined;
  }

  /** Adds the next chunk. The frames of the previous one must have been taken. */
  push(chunk: Buffer): void {
    if (this.#offset !== this.#chunk.length)
      throw new TypeError("push before the frames of the last chunk were taken");
    this.#chunk = chunk;
    this.#offset = 0;
  }

  /** The next complete frame without its length; undefined if more bytes are needed. Throws ProtocolError. */
  next(): Buffer | undefined {
    const frame = this.#offset < this.#chunk.length ? this.#nextFrame() : undefined;
    if (frame === undefined) {
      // An idle connection must not keep its last chunk in memory.
      this.#chunk = noBytes;
      this.#offset = 0;
    }
    return frame;
  }

  #nextFrame(): Buffer | undefined {
    if (this.#partialFrame === undefined) {
      const length = this.#readLength();
      if (length === undefined) return undefined;
      const start = this.#offset;
      if (start + length <= this.#chunk.length) {
        // The whole frame is in this chunk, so it needs no copy.
        this.#offset += length;
        return this.#chunk.subarray(start, this.#offset);
      }
      this.#partialFrame = { bytes: Buffer.allocUnsafe(length), filledBytes: 0 };
    }

    if (!this.#fill(this.#partialFrame)) return undefined;
    const frame = this.#partialFrame.bytes;
    this.#partialFrame = undefined;
    return frame;
  }

  #readLength(): number | undefined {
    const isInChunk = this.#prefix.filledBytes === 0 && this.#offset + prefixBytes <= this.#chunk.length;
    if (isInChunk) this.#offset += prefixBytes;
    else if (!this.#fill(this.#prefix)) return undefined;
    const length = isInChunk
      ? this.#chunk.readInt32BE(this.#offset - prefixBytes)
      : this.#prefix.bytes.readInt32BE();
    if (length < 0 || length > this.#bytesMax) {
      throw new ProtocolError(`frame: expected a length from 0 to ${this.#bytesMax} bytes, found ${length}`);
    }
    this.#prefix.filledBytes = 0;
    return length;
  }

  /** Moves as many bytes as fit from the chunk to the buffer. Returns true if the buffer is full. */
  #fill(buffer: PartialBuffer): boolean {
    const copiedBytes = this.#chunk.copy(buffer.bytes, buffer.filledBytes, this.#offset);
    this.#offset += copiedBytes;
    buffer.filledBytes += copiedBytes;
    return buffer.filledBytes === buffer.bytes.length;
  }
}
