import type { ZabZxid } from "../../model/zab/index.ts";
import { later, same } from "./zxids.ts";

/** The zxids of committed transactions that the model's histories no longer hold, in order. */
export class Forgotten {
  readonly #zxids: ZabZxid[] = [];

  /** Adds the zxids that are later than the last stored one. */
  add(zxids: readonly ZabZxid[]): void {
    const last = this.#zxids.at(-1) ?? [0, 0];
    for (const zxid of zxids) if (later(zxid, last)) this.#zxids.push(zxid);
  }

  has(zxid: ZabZxid): boolean {
    const found = this.#zxids[this.#from(zxid)];
    return found !== undefined && same(found, zxid);
  }

  /** The stored zxids that are later than this one. */
  after(zxid: ZabZxid): readonly ZabZxid[] {
    const at = this.#from(zxid);
    return this.#zxids.slice(this.has(zxid) ? at + 1 : at);
  }

  /** The position of the first stored zxid that is not earlier than this one. */
  #from(zxid: ZabZxid): number {
    let [low, high] = [0, this.#zxids.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (later(zxid, this.#zxids[middle]!)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
