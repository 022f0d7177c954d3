import { ProtocolError } from "./errors.ts";

/** 4 MiB: four times what a server accepts by default (jute.maxbuffer). */
export const frameBytesMaxDefault: number = 4 * 1024 * 1024;

/**
 * Splits a stream of bytes into frames. Each has an i32 length, followed by that many bytes.
 *
 * Each byte is copied at most once, however the stream is chunked. Only the current chunk and at most one
 * incomplete frame are kept. Add a chunk with `push`, then take frames until `next` returns undefined.
 */
export class FrameReader {
  readonly #bytesMax: number;
  readonly #header: Buffer = Buffer.alloc(4);
  #headerFilled = 0;
  /** The current frame, if it spans several chunks. */
  #frame: Buffer | undefined;
  /** Undefined until the header of the current frame is complete. */
  #frameLength: number | undefined;
  #frameFilled = 0;
  #chunk: Buffer = Buffer.alloc(0);
  #offset = 0;

  constructor(bytesMax: number = frameBytesMaxDefault) {
    this.#bytesMax = bytesMax;
  }

  /** True if a frame is incomplete. */
  get torn(): boolean {
    return this.#headerFilled > 0 || this.#frameLength !== undefined;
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
    this.#frameLength ??= this.#readLength();
    if (this.#frameLength === undefined) return undefined;
    const available = this.#chunk.length - this.#offset;
    const missing = this.#frameLength - this.#frameFilled;
    if (this.#frame === undefined) {
      if (available >= missing) {
        const frame = this.#chunk.subarray(this.#offset, this.#offset + missing);
        this.#offset += missing;
        this.#frameLength = undefined;
        return frame;
      }
      this.#frame = Buffer.allocUnsafe(this.#frameLength);
    }
    const taken = Math.min(available, missing);
    this.#chunk.copy(this.#frame, this.#frameFilled, this.#offset, this.#offset + taken);
    this.#offset += taken;
    this.#frameFilled += taken;
    if (taken < missing) return undefined;
    const frame = this.#frame;
    this.#frame = undefined;
    this.#frameFilled = 0;
    this.#frameLength = undefined;
    return frame;
  }

  #readLength(): number | undefined {
    while (this.#headerFilled < 4) {
      const byte = this.#chunk[this.#offset];
      if (byte === undefined) return undefined;
      this.#header[this.#headerFilled] = byte;
      this.#headerFilled += 1;
      this.#offset += 1;
    }
    const length = this.#header.readInt32BE(0);
    if (length < 0 || length > this.#bytesMax) {
      throw new ProtocolError(`frame: expected a length from 0 to ${this.#bytesMax} bytes, found ${length}`);
    }
    this.#headerFilled = 0;
    return length;
  }
}
