import type { MessageType } from "../../model/index.ts";
import { isSameZxid, type ZabZxid } from "../../model/zab/index.ts";
import type { WrongMessage } from "./deviation.ts";

/** The handshake has one message for each of these numbers, in their order. */
const handshake: { readonly [type in MessageType]?: number } = {
  FOLLOWERINFO: 1,
  LEADERINFO: 2,
  ACKEPOCH: 3,
  DIFF: 4,
  TRUNC: 4,
  SNAP: 4,
  NEWLEADER: 5,
  UPTODATE: 6,
};

/**
 * The order of one learner's stream. A follower exits if a COMMIT does not name its first pending transaction
 * (`FollowerZooKeeperServer.commit`), and it acknowledges in the order in which it logs.
 */
export class MessageOrder {
  /** Proposed to the learner and not committed there. */
  readonly #uncommitted: ZabZxid[] = [];
  /** Proposed after the last one that it acknowledged; everything until its first acknowledgement. */
  readonly #unacknowledged: ZabZxid[] = [];
  #hasAcknowledged = false;
  #handshake = 0;

  /** Advances the handshake. Returns false if a message of this type is out of order. */
  advance(type: MessageType): boolean {
    if (type === "PROPOSAL" || type === "COMMIT") return this.#handshake >= handshake.DIFF!;
    return handshake[type] === undefined || handshake[type] === ++this.#handshake;
  }

  noteProposal(zxid: ZabZxid): void {
    this.#uncommitted.push(zxid);
    this.#unacknowledged.push(zxid);
  }

  /** What is wrong with a COMMIT of this transaction; undefined if nothing is. */
  checkCommit(zxid: ZabZxid): WrongMessage | undefined {
    const first = this.#uncommitted.shift();
    if (first !== undefined && isSameZxid(first, zxid)) return undefined;
    return { kind: "commit-out-of-order", details: { zxid, first } };
  }

  /** What is wrong with an ACK of this transaction; undefined if nothing is. */
  checkAck(zxid: ZabZxid): WrongMessage | undefined {
    const index = this.#unacknowledged.findIndex((proposal) => isSameZxid(proposal, zxid));
    // The release determines which transactions of its synchronization a learner acknowledges.
    const isNext = index === 0 || (index > 0 && !this.#hasAcknowledged);
    if (!isNext) return { kind: "ack-out-of-order", details: { zxid, next: this.#unacknowledged[0] } };
    this.#unacknowledged.splice(0, index + 1);
    this.#hasAcknowledged = true;
    return undefined;
  }
}
