const lineFeed = 10;

/** Receives the lines of a stream. */
export interface LineReceiver {
  /** Whole lines, with line feeds between them but none at the end. The bytes may be overwritten later. */
  lines(bytes: Uint8Array): void;
  /** The next line is longer than the limit. It is cut short, unless this throws or calls `takeRest`. */
  tooLong(): void;
}

/**
 * Cuts chunks of bytes at their line feeds. Chunks may have any size and end anywhere. At most one unfinished
 * line is kept, so the limit applies only to a line that spans chunks.
 */
export class LineSplitter {
  readonly #bytesMax: number;
  readonly #receiver: LineReceiver;
  /** The pieces of a line whose line feed has not arrived yet. */
  #pieces: Uint8Array[] = [];
  #pieceBytes = 0;

  constructor(bytesMax: number, receiver: LineReceiver) {
    this.#bytesMax = bytesMax;
    this.#receiver = receiver;
  }

  /** A chunk has up to three parts: the end of the unfinished line, whole lines, and the start of another. */
  write(chunk: Uint8Array): void {
    const lastFeed = chunk.lastIndexOf(lineFeed);
    let from = 0;
    if (lastFeed !== -1 && this.#pieceBytes > 0) {
      from = chunk.indexOf(lineFeed) + 1;
      this.#keep(chunk.subarray(0, from - 1));
      this.#receiver.lines(this.takeRest());
    }
    if (from <= lastFeed) this.#receiver.lines(chunk.subarray(from, lastFeed));
    this.#keep(chunk.subarray(lastFeed + 1));
  }

  /** What has come after the last line feed. */
  takeRest(): Uint8Array {
    const line = new Uint8Array(this.#pieceBytes);
    let offset = 0;
    for (const piece of this.#pieces) {
      line.set(piece, offset);
      offset += piece.length;
    }
    this.#pieces = [];
    this.#pieceBytes = 0;
    return line;
  }

  #keep(piece: Uint8Array): void {
    if (this.#pieceBytes + piece.length > this.#bytesMax) this.#receiver.tooLong();
    // It is copied, because the caller may reuse its chunk. The `slice` of a Buffer would share the memory.
    const kept = new Uint8Array(piece.subarray(0, this.#bytesMax - this.#pieceBytes));
    if (kept.length > 0) this.#pieces.push(kept);
    this.#pieceBytes += kept.length;
  }
}
