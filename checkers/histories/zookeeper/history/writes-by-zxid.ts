import { type Zxid, epochOf } from "../../../../model/zxid.ts";
import type { ZnodeCall } from "./calls.ts";

/** The writes of one epoch. The write with the zxid `z` is at the index `z - firstZxid`. */
interface EpochWrites {
  readonly epoch: number;
  firstZxid: Zxid;
  readonly writes: ZnodeCall[];
}

/**
 * The acknowledged writes by zxid. If two writes have the same zxid, it holds the one that was answered
 * later. The counters of an epoch have few gaps, so a list is faster than a Map, which would have to hash
 * floating-point numbers.
 */
export class WritesByZxid {
  readonly #epochs = new Map<number, EpochWrites>();
  #last: EpochWrites | undefined;

  constructor(writes: readonly ZnodeCall[]) {
    // The index of a write depends on the least zxid of its epoch, so a first pass finds those zxids.
    writes.forEach(({ zxid }) => this.#extendEpochTo(zxid));
    writes.forEach((call) => this.#store(call));
  }

  at(zxid: Zxid): ZnodeCall | undefined {
    const ofEpoch = this.#writesOfEpoch(epochOf(zxid));
    return ofEpoch?.writes[zxid - ofEpoch.firstZxid];
  }

  #extendEpochTo(zxid: Zxid): void {
    const epoch = epochOf(zxid);
    const ofEpoch = this.#writesOfEpoch(epoch);
    if (ofEpoch === undefined) this.#epochs.set(epoch, { epoch, firstZxid: zxid, writes: [] });
    else if (zxid < ofEpoch.firstZxid) ofEpoch.firstZxid = zxid;
  }

  #store(call: ZnodeCall): void {
    const { writes, firstZxid } = this.#writesOfEpoch(epochOf(call.zxid))!;
    const index = call.zxid - firstZxid;
    const other = writes[index];
    if (other === undefined || other.completedAt < call.completedAt) writes[index] = call;
  }

  /** Consecutive calls usually ask for the same epoch. */
  #writesOfEpoch(epoch: number): EpochWrites | undefined {
    if (this.#last?.epoch === epoch) return this.#last;
    const ofEpoch = this.#epochs.get(epoch);
    if (ofEpoch !== undefined) this.#last = ofEpoch;
    return ofEpoch;
  }
}
