/*
 * Phase 3: the leader proposes transactions, and commits each one when a quorum has logged it. Nothing is
 * ever aborted.
 *
 * Each step changes `zab` in place, or returns `disabled` if it cannot be taken. "l.3.1" and "f.3.1" are the
 * paper's numbers for the steps of the leader and of a follower. A leader is in this phase when its term
 * `awaits` "ACK", and `term.open` has its uncommitted proposals. `followersAt` selects followers by how far
 * they have come: at "ACK-E" they were sent the leader's history, and at "ACK-LD" they have adopted it.
 */
import { disabled, setOf, type Server } from "../../specification/index.ts";
import { extended, isLater, isSameZxid, lastZxid, type Transaction, type ZabZxid } from "./log.ts";
import { followersAt, receive, reply, send } from "./network.ts";
import type { Rules } from "./rules.ts";
import type { AnyZab, Outcome, Zab } from "./state.ts";

/**
 * Step l.3.1: a client writes. The leader gives the write the next zxid, and proposes it to all who got its
 * history.
 */
export function Propose(zab: Zab, rules: Rules, leader: Server): Outcome {
  const term = zab.term[leader];
  if (term?.awaits !== "ACK") return disabled;
  // Step f.3.1: it is ready only when it has delivered the initial history itself.
  if (zab.delivered[leader] === null) return disabled;
  const epoch = zab.currentEpoch[leader];
  const [lastEpoch, lastCounter] = term.open.at(-1)?.transaction.zxid ?? lastZxid(term.committed);
  const transaction: Transaction = {
    zxid: [epoch, lastEpoch === epoch ? lastCounter + 1 : rules.firstCounter],
    value: zab.everProposed.length + 1,
  };
  zab.everProposed = zab.everProposed.concat([transaction]);
  zab.term[leader] = { ...term, open: [...term.open, { transaction, acks: setOf() }] };
  send(zab, leader, followersAt(zab, rules, leader, "ACK-E", "ACK-LD"), { type: "PROPOSE", transaction });
}

/** Step f.3.2: the follower writes the transaction to its disk, and then acknowledges it. */
export function AcceptProposal(zab: Zab, _: Rules, follower: Server): Outcome {
  const message = receive(zab.toFollower, follower, "PROPOSE");
  if (message === undefined) return disabled;
  zab.log[follower] = zab.log[follower].concat([message.transaction]);
  reply(zab, follower, { type: "ACK", zxid: message.transaction.zxid });
}

/**
 * Step l.3.2: the leader commits a transaction that a quorum has acknowledged. That quorum need not include
 * the leader.
 */
export function CountAck(zab: Zab, rules: Rules, leader: Server, follower: Server): Outcome {
  const message = receive(zab.toLeader[leader], follower, "ACK");
  if (message === undefined) return disabled;
  const term = zab.term[leader]!;
  if (term.awaits !== "ACK") return;
  const at = term.open.findIndex(({ transaction }) => isSameZxid(transaction.zxid, message.zxid));
  // A quorum of others was faster.
  if (at === -1) return;

  const { transaction } = term.open[at]!;
  const acks = term.open[at]!.acks.with(follower);
  zab.term[leader] = { ...term, open: term.open.with(at, { transaction, acks }) };
  if (acks.size < rules.quorum) return;

  // Followers acknowledge in order, so the oldest open proposal is always the first to have a quorum.
  zab.term[leader] = { ...term, committed: term.committed.concat([transaction]), open: term.open.slice(1) };
  send(zab, leader, followersAt(zab, rules, leader, "ACK-LD"), { type: "COMMIT", zxid: transaction.zxid });
}

/** Step f.3.3: the follower delivers a committed transaction. */
export function Deliver(zab: Zab, _: Rules, follower: Server): Outcome {
  const message = receive(zab.toFollower, follower, "COMMIT");
  if (message === undefined) return disabled;
  deliverUpTo(zab, follower, message.zxid);
}

/** The server lets its clients see its log up to this zxid. */
export function deliverUpTo(zab: AnyZab, server: Server, zxid: ZabZxid): void {
  const log = zab.log[server];
  let count = zab.delivered[server] ?? 0;
  while (count < log.length && !isLater(log.at(count)!.zxid, zxid)) count++;
  zab.delivered[server] = count;
  zab.everDelivered = extended(zab.everDelivered, log.slice(0, count));
}
