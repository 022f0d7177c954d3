/*
 * Phase 2: the followers adopt the leader's initial history. When a quorum has it, it is committed.
 *
 *     leader     NEWLEADER   its history
 *     follower   ACK-LD      it has adopted that history
 *     leader     COMMIT-LD   a quorum has adopted it, so the follower may deliver it and serve clients
 *
 * A leader is in this phase while its term `awaits` "ACK-LD". Once the term awaits "ACK", the leader is
 * established. A follower that comes later, a *latecomer*, gets the same messages without waiting for others.
 */
import { disabled, type Server } from "../../specification/index.ts";
import { deliverUpTo } from "./broadcast.ts";
import { lastZxid } from "./log.ts";
import { followersAt, receive, reply, send } from "./network.ts";
import type { Rules } from "./rules.ts";
import type { AnyMessage, Outcome, Zab } from "./state.ts";

/**
 * Steps l.2.1 and l.3.3: the leader sends its history to a follower.
 *
 * Differs: as in ZooKeeper, a latecomer gets the open (uncommitted) proposals one by one, so that it
 * acknowledges each. There is one exception: a proposal that this follower has acknowledged on an earlier
 * connection is sent as part of the history. The leader still counts that acknowledgement, so the proposal
 * must stay on the follower's disk. ZooKeeper lacks this exception, and can lose a write that way
 * (docs/findings/kept-ack.md).
 */
export function sendHistory<Message extends AnyMessage>(
  zab: Zab<Message>,
  leader: Server,
  follower: Server,
): void {
  const term = zab.term[leader]!;
  if (term.awaits === "ACK-LD") send(zab, leader, [follower], { type: "NEWLEADER", history: term.initial });
  if (term.awaits !== "ACK") return;

  // A follower acknowledges in order, so these are the first of the open proposals.
  const acknowledged = term.open.filter(({ acks }) => acks.has(follower));
  const history = term.committed.concat(acknowledged.map(({ transaction }) => transaction));
  send(zab, leader, [follower], { type: "NEWLEADER", history });
  for (const { transaction } of term.open.slice(acknowledged.length))
    send(zab, leader, [follower], { type: "PROPOSE", transaction });
}

/**
 * Step f.2.1: the follower replaces its log by the leader's history, and notes the epoch from which it came.
 */
export function AcceptHistory(zab: Zab, _: Rules, follower: Server): Outcome {
  const message = receive(zab.toFollower, follower, "NEWLEADER");
  if (message === undefined) return disabled;
  zab.log[follower] = message.history;
  zab.currentEpoch[follower] = zab.acceptedEpoch[follower];
  reply(zab, follower, { type: "ACK-LD" });
}

/**
 * Steps l.2.2 and l.3.4: when a quorum has the initial history, the leader commits it. Now the leader is
 * established.
 */
export function CountSynced(zab: Zab, rules: Rules, leader: Server, follower: Server): Outcome {
  const message = receive(zab.toLeader[leader], follower, "ACK-LD");
  if (message === undefined) return disabled;
  zab.progress[leader][follower] = "ACK-LD";
  const term = zab.term[leader]!;
  // The leader is already established, and this latecomer may serve at once.
  if (term.awaits === "ACK")
    send(zab, leader, [follower], { type: "COMMIT-LD", zxid: lastZxid(term.committed) });
  if (term.awaits !== "ACK-LD") return;

  const answered = term.answered.with(follower);
  zab.term[leader] = { ...term, answered };
  if (answered.size < rules.quorum) return;

  zab.term[leader] = { awaits: "ACK", committed: term.initial, open: [] };
  const synced = followersAt(zab, rules, leader, "ACK-LD");
  send(zab, leader, synced, { type: "COMMIT-LD", zxid: lastZxid(term.initial) });
}

/** Step f.2.2: the follower delivers what is committed, and begins to serve clients. */
export function StartServing(zab: Zab, _: Rules, follower: Server): Outcome {
  const message = receive(zab.toFollower, follower, "COMMIT-LD");
  if (message === undefined) return disabled;
  deliverUpTo(zab, follower, message.zxid);
}
