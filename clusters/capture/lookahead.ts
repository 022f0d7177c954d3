import type { Flow } from "./flow.ts";
import type { Segment } from "./segments.ts";
import { signedDistance } from "./sequence-numbers.ts";

/** A segment with its connection, and its time in the capture. */
export interface Arrival {
  readonly flow: Flow;
  readonly segment: Segment;
  readonly timeUs: number;
}

/** The other end answers or acknowledges well within this many segments, and this time. */
const segmentsMax = 4096;
const waitUsMax = 2_000_000;

/**
 * A segment after a hole must wait if the network has lost the bytes before it, but not if only the capture has.
 * What follows shows which: a retransmission, or an acknowledgement without one. Until then, this holds the segments of
 * all connections back. So each event keeps its time and its order, and no request seems to be sent later than it was.
 */
export class Lookahead {
  readonly #deliver: (arrival: Arrival) => void;
  /** The first of them follows a hole. */
  readonly #held: Arrival[] = [];
  /** How many of the held ones are known to say nothing about that hole. */
  #examined = 0;

  constructor(deliver: (arrival: Arrival) => void) {
    this.#deliver = deliver;
  }

  add(arrival: Arrival): void {
    const { flow, segment } = arrival;
    if (this.#held.length === 0 && flow.holeBefore(segment) === undefined) return this.#deliver(arrival);
    // The payload is part of a buffer that its reader uses again.
    this.#held.push({
      ...arrival,
      segment: { ...segment, payload: segment.payload && Buffer.from(segment.payload) },
    });
    this.#release(false);
  }

  /** Delivers all segments, because no more will come. */
  flush(): void {
    this.#release(true);
  }

  #release(isLast: boolean): void {
    while (this.#held.length > 0) {
      const { flow, segment, timeUs } = this.#held[0]!;
      const hole = flow.holeBefore(segment);
      const fate = hole === undefined ? "filled" : this.#fateOf(hole, flow, segment);
      const mayWait = this.#held.length < segmentsMax && this.#held.at(-1)!.timeUs - timeUs < waitUsMax;
      if (fate === undefined && mayWait && !isLast) return;
      // Without an answer, a gap is the safe choice. It only leaves the bytes of a late retransmission out.
      if (fate !== "filled") flow.skipHoleBefore(segment);
      this.#examined = 0;
      this.#deliver(this.#held.shift()!);
    }
  }

  /** `hole` is the first missing sequence number. Undefined unless a later segment shows what became of it. */
  #fateOf(hole: number, flow: Flow, { from, sequence }: Segment): "filled" | "missed" | undefined {
    for (; this.#examined < this.#held.length; this.#examined++) {
      const { flow: other, segment } = this.#held[this.#examined]!;
      if (other !== flow) continue;
      const { acknowledged, payload } = segment;
      if (segment.from !== from) {
        if (acknowledged !== undefined && signedDistance(hole, acknowledged) > 0) return "missed";
        // A duplicate acknowledgement asks for the retransmission.
        if (acknowledged === hole && segment.length === 0) return "filled";
      } else if (payload?.length && signedDistance(segment.sequence, sequence) > 0) return "filled";
    }
    return undefined;
  }
}
