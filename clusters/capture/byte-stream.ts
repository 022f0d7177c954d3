import type { Segment } from "./segments.ts";

/** Receives what one end of a TCP connection has sent. */
export interface StreamListener {
  /** The next bytes. They stay valid. */
  data(bytes: Buffer): void;
  /** The capture lacks some bytes here. */
  gap(): void;
}

/** Segments after a hole wait for a retransmission until there are this many. */
const waitingMax = 4096;

/** Sequence numbers wrap around. */
const distance = (from: number, to: number): number => (to - from) | 0;

/** Puts the segments of one direction of a TCP connection in order. */
export class ByteStream {
  readonly #listener: StreamListener;
  /** The sequence number of the next byte to deliver. Unknown until the first segment. */
  #next: number | undefined;
  /** The segments after a hole, in order. */
  #waiting: { readonly sequence: number; readonly bytes: Buffer }[] = [];
  /** The bytes that came after the stream had passed them. */
  repeatedBytes = 0;

  constructor(listener: StreamListener) {
    this.#listener = listener;
  }

  take({ sequence, isSyn, payload }: Segment): void {
    if (isSyn) this.#next ??= sequence + 1;
    if (payload === undefined || payload.length === 0 || isSyn) return;
    this.#next ??= sequence;
    const at = this.#waiting.findLastIndex((each) => distance(each.sequence, sequence) >= 0);
    this.#waiting.splice(at + 1, 0, { sequence, bytes: Buffer.from(payload) });
    this.#deliver({ isAfterGap: false });
    if (this.#waiting.length > waitingMax) this.flush();
  }

  /**
   * The other end has received everything before this number. What the capture lacks of that will not be sent
   * again.
   */
  acknowledged(number: number): void {
    // A FIN takes one number.
    if (this.#next !== undefined && distance(this.#next, number) > 1) this.#skipTo(number);
  }

  /** Gives up on all holes. */
  flush(): void {
    const last = this.#waiting.at(-1);
    if (last !== undefined) this.#skipTo((last.sequence + last.bytes.length) >>> 0);
  }

  /**
   * Also drops the segments that waited before that number. Their requests would seem later than they were.
   */
  #skipTo(sequence: number): void {
    this.#next = sequence;
    this.#listener.gap();
    this.#deliver({ isAfterGap: true });
  }

  #deliver({ isAfterGap }: { readonly isAfterGap: boolean }): void {
    for (let first = this.#waiting[0]; first !== undefined; first = this.#waiting[0]) {
      const seen = distance(first.sequence, this.#next!);
      if (seen < 0) return;
      this.#waiting.shift();
      if (!isAfterGap) this.repeatedBytes += Math.min(seen, first.bytes.length);
      if (seen >= first.bytes.length) continue;
      this.#next = (first.sequence + first.bytes.length) >>> 0;
      this.#listener.data(first.bytes.subarray(seen));
    }
  }
}
