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
      const known = this.#writesOfEpoch(epoch);
      const counter = zxid - epoch * countersOfEpoch;
      if (known === undefined) this.#epochs.set(epoch, { epoch, first: counter, writes: [] });
      else if (counter < known.first) known.first = counter;
    });
    writes.forEach((step) => {
      const epoch = epochOf(step.zxid);
      const known = this.#writesOfEpoch(epoch) as EpochWrites;
      const at = step.zxid - epoch * countersOfEpoch - known.first;
      const other = known.writes[at];
      if (other === undefined || other.completedAt < step.completedAt) known.writes[at] = step;
    });
  }

  at(zxid: Zxid): Step | undefined {
    const epoch = epochOf(zxid);
    const known = this.#writesOfEpoch(epoch);
    return known?.writes[zxid - epoch * countersOfEpoch - known.first];
  }

  /** Consecutive calls usually ask for the same epoch. */
  #writesOfEpoch(epoch: number): EpochWrites | undefined {
    if (this.#last?.epoch === epoch) return this.#last;
    const known = this.#epochs.get(epoch);
    if (known !== undefined) this.#last = known;
    return known;
  }
}
