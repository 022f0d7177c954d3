/*
 * Phase 1: a prospective leader agrees on a new epoch with a quorum, and picks the most recent of their
 * histories.
 *
 *     follower   CEPOCH     the last epoch that it has accepted
 *     leader     NEWEPOCH   a higher epoch than any in a quorum
 *     follower   ACK-E      its promise to follow no older epoch, and its history
 *
 * A leader's `term` says which message it `awaits` from a quorum, and who has `answered`.
 * `progress[leader][follower]` is the last of these messages from that follower, or null without a
 * connection.
 */
import { disabled, setOf, type Server } from "../../specification/index.ts";
import { followersAt, leave, receive, reply, send } from "./network.ts";
import type { Rules } from "./rules.ts";
import type { AnyZab, Candidate, Outcome, Zab } from "./state.ts";
import { sendHistory } from "./synchronization.ts";

/**
 * Step f.1.1: a server connects to a prospective leader, and sends the last epoch that it has accepted.
 *
 * There is no election here, because ZAB must be safe with any. A server may pick anybody who does not follow
 * another. If that one is still looking, it begins to lead.
 */
export function Follow(zab: Zab, _: Rules, follower: Server, leader: Server): Outcome {
  // A server that returns must wait until the leader has closed its end of their old connection.
  if (zab.leader[follower] !== null || zab.progress[leader][follower] !== null) return disabled;
  if (zab.leader[leader] !== null && zab.leader[leader] !== leader) return disabled;
  if (zab.leader[leader] === null) {
    zab.leader[leader] = leader;
    zab.term[leader] = { awaits: "CEPOCH", answered: setOf(leader), highestEpoch: zab.acceptedEpoch[leader] };
    // The leader counts itself towards both quorums of this phase, without sending itself messages.
    zab.progress[leader][leader] = "ACK-E";
  }
  zab.leader[follower] = leader;
  zab.progress[leader][follower] = "connected";
  reply(zab, follower, { type: "CEPOCH", epoch: zab.acceptedEpoch[follower] });
}

/**
 * Step l.1.1: with the epochs of a quorum, the leader proposes a higher one. A latecomer gets that same
 * epoch.
 */
export function CountEpoch(zab: Zab, rules: Rules, leader: Server, follower: Server): Outcome {
  const message = receive(zab.toLeader[leader], follower, "CEPOCH");
  if (message === undefined) return disabled;
  zab.progress[leader][follower] = "CEPOCH";
  const term = zab.term[leader]!;
  if (term.awaits !== "CEPOCH")
    return send(zab, leader, [follower], { type: "NEWEPOCH", epoch: zab.acceptedEpoch[leader] });

  const answered = term.answered.with(follower);
  const highestEpoch = Math.max(term.highestEpoch, message.epoch);
  zab.term[leader] = { ...term, answered, highestEpoch };
  if (answered.size < rules.quorum) return;

  const epoch = rules.newEpoch(highestEpoch, zab.acceptedEpoch[leader]);
  zab.acceptedEpoch[leader] = epoch;
  zab.term[leader] = { awaits: "ACK-E", answered: setOf(leader), best: candidateOf(zab, leader) };
  send(zab, leader, followersAt(zab, rules, leader, "CEPOCH"), { type: "NEWEPOCH", epoch });
}

/**
 * Step f.1.2: the follower promises to follow no older epoch, and offers its history.
 *
 * Differs: in the paper, it answers only a higher epoch. Then it could never return to its leader. As in
 * ZooKeeper, it also answers the epoch that it has accepted before, but without a promise.
 */
export function AcceptEpoch(zab: Zab, rules: Rules, follower: Server): Outcome {
  const message = receive(zab.toFollower, follower, "NEWEPOCH");
  if (message === undefined) return disabled;
  const accepted = zab.acceptedEpoch[follower];
  if (rules.isStale(message.epoch, accepted)) return leave(zab, rules, follower);
  zab.acceptedEpoch[follower] = message.epoch;
  const promise = rules.isPromise(message.epoch, accepted) ? candidateOf(zab, follower) : null;
  reply(zab, follower, { type: "ACK-E", promise });
}

/**
 * Step l.1.2: with the promises of a quorum, the leader makes their most recent history the initial one of
 * its epoch.
 */
export function CountPromise(zab: Zab, rules: Rules, leader: Server, follower: Server): Outcome {
  const message = receive(zab.toLeader[leader], follower, "ACK-E");
  if (message === undefined) return disabled;
  zab.progress[leader][follower] = "ACK-E";
  const term = zab.term[leader]!;
  // The history is already chosen, and this latecomer gets it at once.
  if (term.awaits !== "ACK-E") return sendHistory(zab, leader, follower);
  // The follower may have promised this epoch to another leader. If it counted here too, two leaders could
  // get a quorum for one epoch. It still gets the history once others have formed the quorum.
  if (message.promise === null) return;

  const answered = term.answered.with(follower);
  const best = rules.isMoreRecent(message.promise, term.best) ? message.promise : term.best;
  zab.term[leader] = { ...term, answered, best };
  if (answered.size < rules.quorum) return;

  // This time `answered` begins empty. The leader sends the history to itself, too, and counts only after it
  // has adopted it like any follower.
  zab.term[leader] = { awaits: "ACK-LD", answered: setOf(), initial: best.log };
  for (const each of followersAt(zab, rules, leader, "ACK-E")) sendHistory(zab, leader, each);
}

/** What is on a server's disk, as it offers it to a new leader. */
export function candidateOf(zab: AnyZab, server: Server): Candidate {
  return { currentEpoch: zab.currentEpoch[server], log: zab.log[server] };
}
