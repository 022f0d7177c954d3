import type { Zxid } from "../../../model/zxid.ts";
import { firstAtLeast } from "../../ascending.ts";
import type { Step } from "./steps.ts";

/** Answers questions about the acknowledged writes that were sent from some event of the history on. */
export class LaterWrites {
  readonly #writes: readonly Step[];
  readonly #invokedAt: readonly number[];
  /** For each write: the least zxid among it and all later ones. */
  readonly #leastZxids: Float64Array;

  /** `writes` are in the order of their invocations. */
  constructor(writes: readonly Step[]) {
    this.#writes = writes;
    this.#invokedAt = writes.map((step) => step.invokedAt);
    this.#leastZxids = new Float64Array(writes.length + 1).fill(Infinity);
    for (let i = writes.length - 1; i >= 0; i--)
      this.#leastZxids[i] = Math.min(this.#leastZxids[i + 1]!, writes[i]!.zxid);
  }

  /** Their least zxid; Infinity if there is no such write. O(log n). */
  leastAfter(index: number): Zxid {
    return this.#leastZxids[firstAtLeast(this.#invokedAt, index)]!;
  }

  /** The first of them that took effect at or before a zxid. O(log n) if there is none. */
  findOvertaking(index: number, zxid: Zxid): Step | undefined {
    if (this.leastAfter(index) > zxid) return undefined;
    return this.#writes.find((step) => step.invokedAt >= index && step.zxid <= zxid);
  }
}
