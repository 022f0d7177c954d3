import type { ZabZxid } from "../../model/zab/index.ts";
import type { WrongMessage } from "./deviation.ts";
import { same } from "./zxids.ts";

/**
 * The order of one learner's stream. A follower exits if a COMMIT does not name its first pending transaction
 * (`FollowerZooKeeperServer.commit`), and it acknowledges in the order in which it logs.
 */
export class InOrder {
  /** Proposed to the learner and not committed there. */
  readonly #uncommitted: ZabZxid[] = [];
  /** Proposed after the last one that it acknowledged; everything until its first acknowledgement. */
  readonly #unacknowledged: ZabZxid[] = [];
  #hasAcknowledged = false;

  proposed(zxid: ZabZxid): void {
    this.#uncommitted.push(zxid);
    this.#unacknowledged.push(zxid);
  }

  /** What is wrong with a COMMIT of this transaction; undefined if nothing is. */
  committed(zxid: ZabZxid): WrongMessage | undefined {
    const first = this.#uncommitted.shift();
    if (first !== undefined && same(first, zxid)) return undefined;
    return { kind: "commit-out-of-order", details: { zxid, first } };
  }

  /** True if the learner has not acknowledged this transaction individually. */
  isOpen(zxid: ZabZxid): boolean {
    return this.#unacknowledged.some((each) => same(each, zxid));
  }

  /** What is wrong with an ACK of this transaction; undefined if nothing is. */
  acknowledged(zxid: ZabZxid): WrongMessage | undefined {
    const at = this.#unacknowledged.findIndex((each) => same(each, zxid));
    // The release determines which transactions of its synchronization a learner acknowledges.
    const isNext = at === 0 || (at > 0 && !this.#hasAcknowledged);
    if (!isNext) return { kind: "ack-out-of-order", details: { zxid, next: this.#unacknowledged[0] } };
    this.#unacknowledged.splice(0, at + 1);
    this.#hasAcknowledged = true;
    return undefined;
  }
}
