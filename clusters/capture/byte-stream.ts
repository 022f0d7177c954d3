import type { Segment } from "./segments.ts";
import { advance, signedDistance } from "./sequence-numbers.ts";

/** Receives what one end of a TCP connection has sent. */
export interface StreamListener {
  /** The next bytes. They are part of a large buffer, so the listener copies what it keeps. */
  data(bytes: Buffer): void;
  /** The capture lacks some bytes here. */
  gap(): void;
}

/** The payload of a segment, with the sequence number of its first byte. */
interface Payload {
  readonly sequence: number;
  readonly bytes: Buffer;
}

/** Segments after a hole wait for a retransmission until there are this many. */
const waitingMax = 4096;

/** SYN and FIN each use up a sequence number, although they carry no data. */
const flagLength = 1;

/**
 * Reassembles one direction of a TCP connection. A segment that comes too early waits until the hole before
 * it is filled. If that will not happen, the stream reports a gap and continues after it.
 */
export class ByteStream {
  readonly #listener: StreamListener;
  /** The sequence number of the next byte to deliver. Unknown until the first segment. */
  #nextSequence: number | undefined;
  /** What has arrived after a hole, sorted by sequence number. */
  readonly #waiting: Payload[] = [];
  /** The bytes that came after the stream had passed them, such as retransmissions. */
  repeatedBytes = 0;

  constructor(listener: StreamListener) {
    this.#listener = listener;
  }

  addSegment({ sequence, isSyn, payload }: Segment): void {
    if (isSyn) {
      this.#nextSequence ??= advance(sequence, flagLength);
      return;
    }
    if (payload === undefined || payload.length === 0) return;
    // If the capture lacks the SYN, the stream begins with the first data that it has.
    this.#nextSequence ??= sequence;
    if (sequence === this.#nextSequence && this.#waiting.length === 0) {
      this.#nextSequence = advance(sequence, payload.length);
      return this.#listener.data(payload);
    }

    const predecessor = this.#waiting.findLastIndex((other) => signedDistance(other.sequence, sequence) >= 0);
    this.#waiting.splice(predecessor + 1, 0, { sequence, bytes: Buffer.from(payload) });
    const { droppedBytes } = this.#deliverUpToHole();
    this.repeatedBytes += droppedBytes;
    if (this.#waiting.length > waitingMax) this.flush();
  }

  /** The first sequence number that is missing before this segment, if it has data and follows a hole. */
  holeBefore({ sequence, payload }: Segment): number | undefined {
    if (this.#nextSequence === undefined || !payload?.length) return undefined;
    return signedDistance(this.#nextSequence, sequence) > 0 ? this.#nextSequence : undefined;
  }

  /**
   * The other end has received everything before this number. If the capture lacks some of those bytes, no
   * retransmission will bring them, so the stream skips them.
   */
  onAcknowledgement(sequence: number): void {
    if (this.#nextSequence === undefined) return;
    const lacksData = signedDistance(this.#nextSequence, sequence) > flagLength;
    if (lacksData) this.skipTo(sequence);
  }

  /** Gives up on all holes. */
  flush(): void {
    const last = this.#waiting.at(-1);
    if (last !== undefined) this.skipTo(advance(last.sequence, last.bytes.length));
  }

  /**
   * Reports a gap, and drops what waits before that number. Events get the time of their delivery, so
   * requests in those bytes would seem to be sent later than they were. `Lookahead` calls this before any wait.
   */
  skipTo(sequence: number): void {
    this.#nextSequence = sequence;
    this.#listener.gap();
    this.#deliverUpToHole();
  }

  /** Delivers the waiting bytes that continue the stream, and drops those that it has passed already. */
  #deliverUpToHole(): { readonly droppedBytes: number } {
    let droppedBytes = 0;
    while (this.#waiting.length > 0) {
      const { sequence, bytes } = this.#waiting[0]!;
      const overlap = signedDistance(sequence, this.#nextSequence!);
      const followsHole = overlap < 0;
      if (followsHole) break;

      this.#waiting.shift();
      const newBytes = bytes.subarray(overlap);
      droppedBytes += bytes.length - newBytes.length;
      if (newBytes.length === 0) continue;
      this.#nextSequence = advance(sequence, bytes.length);
      this.#listener.data(newBytes);
    }
    return { droppedBytes };
  }
}
