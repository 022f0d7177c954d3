import { type Zxid, epochOf } from "../../../model/zxid.ts";
import type { Step } from "../history/steps.ts";

const countersOfEpoch = 2 ** 32;

/** The writes of one epoch. The index is the distance of their counter from `first`, the least counter. */
interface EpochWrites {
  readonly epoch: number;
  first: number;
  readonly writes: Step[];
}

/**
 * The acknowledged writes by zxid. If two writes have the same zxid, it holds the one that was answered
 * later. The counters of an epoch have few gaps, so a list is faster than a Map, which would have to hash
 * floating-point numbers.
 */
export class WritesByZxid {
  readonly #epochs = new Map<number, EpochWrites>();
  #last: EpochWrites | undefined;

  constructor(writes: readonly Step[]) {
    writes.forEach(({ zxid }) => {
      const epoch = epochOf(zxid);
      const knownWrites = this.#writesOfEpoch(epoch);
      const counter = zxid - epoch * countersOfEpoch;
      if (knownWrites === undefined) this.#epochs.set(epoch, { epoch, first: counter, writes: [] });
      else if (counter < knownWrites.first) knownWrites.first = counter;
    });
    writes.forEach((step) => {
      const epoch = epochOf(step.zxid);
      const knownWrites = this.#writesOfEpoch(epoch) as EpochWrites;
      const at = step.zxid - epoch * countersOfEpoch - knownWrites.first;
      const other = knownWrites.writes[at];
      if (other === undefined || other.completedAt < step.completedAt) knownWrites.writes[at] = step;
    });
  }

  at(zxid: Zxid): Step | undefined {
    const epoch = epochOf(zxid);
    const knownWrites = this.#writesOfEpoch(epoch);
    return knownWrites?.writes[zxid - epoch * countersOfEpoch - knownWrites.first];
  }

  /** Consecutive calls usually ask for the same epoch. */
  #writesOfEpoch(epoch: number): EpochWrites | undefined {
    if (this.#last?.epoch === epoch) return this.#last;
    const knownWrites = this.#epochs.get(epoch);
    if (knownWrites !== undefined) this.#last = knownWrites;
    return knownWrites;
  }
}
