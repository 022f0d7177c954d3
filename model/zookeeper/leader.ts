import { disabled, setOf, type Action, type Server } from "../specification/index.ts";
import { nextPacket, send, takePacket } from "./channels.ts";
import { ownConstants, type Constants } from "./constants.ts";
import { finalRequestProcessor } from "./follower.ts";
import { JavaException } from "./java-exception.ts";
import { leave, votersIn } from "./quorum-peer.ts";
import {
  remember,
  zookeeper,
  type Draft,
  type Leading,
  type Peer,
  type Read,
  type ZooKeeper,
} from "./state.ts";
import { append } from "./zk-database.ts";
import { counterMax, counterOf, epochOf, isStartOfEpoch, makeZxid, type Zxid } from "./zxid.ts";

/*
 * What an elected leader does. It waits until a quorum has acknowledged NEWLEADER, and then serves. Each
 * write passes through these phases:
 *
 *     proposed    it is in `outstandingProposals`, where it collects the followers' ACKs
 *     logged      at once; with `bounds.slowLeaderDisk`, after a wait in `queuedRequests`
 *     committed   when it is the oldest proposal, and a quorum has logged it
 *     applied     at once; with `bounds.slowCommits`, after a wait in `toBeApplied`
 *
 * An action reads the state `now` and assigns to `next`. Throughout this file, i is the leading server,
 * `leader` is its state, and j is a follower. Names such as `Leader.propose` are the Java methods that a step
 * models. `remember` records what clients have seen, which only the invariants read.
 */

const refusedAck = "Leader.waitForNewLeaderAck: the first ACK of a follower is not that of NEWLEADER";

/** What a leader does. */
export function leading(constants: Constants): Action<ZooKeeper>[] {
  const { eachPair, eachServer, bounds } = constants;

  /** `Leader.propose`: leader i takes a client's write. By default it is on the leader's own disk at once. */
  const Propose = zookeeper.action("Propose", eachServer, (now, next, i) => {
    // With a moving client, all writes are its own (sessions.ts).
    if (bounds.connections > 0) return disabled;
    if (!propose(constants, now, next, i)) return disabled;
  });

  /**
   * The same in the middle of `Leader.startZkServer`: after `ZooKeeperServer.startup`, and before
   * `setlastProcessedZxid`, which then mistakes this zxid for the start of the epoch. Only the leader's own
   * threads get that far, for example with an expired session. A follower's requests wait behind its ACK, for
   * which `processAck` needs the lock that this method holds.
   */
  const ProposeInStartZkServer = zookeeper.action("ProposeInStartZkServer", eachServer, (now, next, i) => {
    if (!bounds.slowStart || ownConstants(constants, now.isUpgraded, i).code.fixed("start-zxid"))
      return disabled;
    const database = now.database[i];
    if (!isStartOfEpoch(database.lastProcessedZxid) || !propose(constants, now, next, i)) return disabled;
    // The defect: the leader's last zxid now names this proposal, which it has not applied.
    next.database[i] = { ...database, lastProcessedZxid: database.lastProcessedZxid + 1 };
  });

  /** `SyncRequestProcessor.run` and `AckRequestProcessor`, where leader i logs later than it proposes. */
  const LeaderSyncRequestProcessor = zookeeper.action(
    "LeaderSyncRequestProcessor",
    eachServer,
    (now, next, i) => {
      const leader = now.peer[i];
      if (leader.state !== "LEADING") return disabled;
      const [zxid, ...queuedRequests] = leader.queuedRequests;
      if (zxid === undefined) return disabled;
      next.disk[i] = append(now.disk[i], now.database[i], zxid);
      tryToCommit(constants, now, next, i, { ...leader, queuedRequests }, zxid);
    },
  );

  /** `LearnerHandler.run`: leader i processes an acknowledgement of its follower j. */
  const ProcessAck = zookeeper.action("ProcessAck", eachPair, (now, next, i, j) => {
    const leader = now.peer[i];
    if (leader.state !== "LEADING") return disabled;
    const packet = nextPacket(now, j, i);
    if (packet?.type !== "ACK") return disabled;
    // The ACK of NEWLEADER carries the start of the epoch. Every other ACK carries a proposal's zxid.
    if (leader.phase === "SYNCHRONIZATION" && !isStartOfEpoch(packet.zxid)) {
      // waitForNewLeaderAck refuses it, so the follower is never counted, and the leader never gets its
      // quorum.
      leave(constants, now, next, i, { exception: new JavaException(refusedAck) });
      return;
    }
    takePacket(next, j, i);
    // `leader.acknowledged` has the followers that have acknowledged NEWLEADER. A follower's first ACK is
    // taken for that one. If the real ACK of NEWLEADER comes later, it is ignored.
    if (!leader.acknowledged.has(j)) waitForNewLeaderAck(constants, now, next, i, j, leader);
    else if (!isStartOfEpoch(packet.zxid)) processAck(constants, now, next, i, j, leader, packet.zxid);
  });

  /**
   * `CommitProcessor.run` and `ToBeAppliedRequestProcessor`, where leader i applies later than it commits.
   */
  const LeaderCommitProcessor = zookeeper.action("LeaderCommitProcessor", eachServer, (now, next, i) => {
    const leader = now.peer[i];
    if (leader.state !== "LEADING") return disabled;
    const [zxid, ...toBeApplied] = leader.toBeApplied;
    if (zxid === undefined) return disabled;
    next.peer[i] = { ...leader, toBeApplied };
    apply(constants, now, next, i, zxid);
  });

  return [Propose, ProposeInStartZkServer, LeaderSyncRequestProcessor, ProcessAck, LeaderCommitProcessor];
}

/**
 * `Leader.propose`: proposes one write in `next`, and returns true. If server i cannot take a write, it
 * changes nothing and returns false. Pass `leader` if this step has already changed the server's state.
 */
export function propose(
  { bounds }: Constants,
  now: Read,
  next: Draft,
  i: Server,
  leader: Peer = now.peer[i],
): boolean {
  if (leader.state !== "LEADING" || leader.phase !== "BROADCAST") return false;
  if (now.transactions >= bounds.transactions || counterOf(leader.lastProposed) === counterMax) return false;
  const zxid = leader.lastProposed + 1;
  if (!bounds.slowLeaderDisk) next.disk[i] = append(now.disk[i], now.database[i], zxid);
  next.peer[i] = {
    ...leader,
    lastProposed: zxid,
    outstandingProposals: [...leader.outstandingProposals, { zxid, acks: setOf() }],
    queuedRequests: bounds.slowLeaderDisk ? [...leader.queuedRequests, zxid] : [],
  };
  // Observers get no proposals. They get INFORM at the commit.
  for (const follower of votersIn(now, leader.forwardingFollowers))
    send(next, i, follower, [{ type: "PROPOSAL", zxid }]);
  next.transactions = now.transactions + 1;
  return true;
}

/** `Leader.waitForNewLeaderAck`: with a quorum, the leader starts to serve. */
function waitForNewLeaderAck(
  { isQuorum }: Constants,
  now: Read,
  next: Draft,
  i: Server,
  j: Server,
  leader: Leading,
): void {
  const acknowledged = leader.acknowledged.with(j);
  if (leader.phase === "BROADCAST") {
    // The leader already serves, so a latecomer need not wait.
    next.peer[i] = { ...leader, acknowledged };
    send(next, i, j, [{ type: "UPTODATE", zxid: 0 }]);
    return;
  }
  // The 1 is the leader itself. Observers do not count.
  if (!isQuorum(1 + votersIn(now, acknowledged).size)) {
    next.peer[i] = { ...leader, acknowledged };
    return;
  }
  // `Leader.startZkServer`: from here on, clients can read all that the leader has.
  const database = now.database[i];
  next.peer[i] = { ...leader, acknowledged, phase: "BROADCAST" };
  next.database[i] = { ...database, lastProcessedZxid: makeZxid(epochOf(leader.lastProposed), 0) };
  remember(next, "read", database.dataTree);
  for (const follower of acknowledged) send(next, i, follower, [{ type: "UPTODATE", zxid: 0 }]);
}

/** `Leader.processAck` */
function processAck(
  constants: Constants,
  now: Read,
  next: Draft,
  i: Server,
  j: Server,
  leader: Leading,
  zxid: Zxid,
): void {
  // A late ACK matches nothing, because a committed proposal has left this list.
  const outstandingProposals = leader.outstandingProposals.map((proposal) =>
    proposal.zxid === zxid ? { ...proposal, acks: proposal.acks.with(j) } : proposal,
  );
  tryToCommit(constants, now, next, i, { ...leader, outstandingProposals }, zxid);
}

/**
 * `Leader.tryToCommit`: commits the proposal if it is the oldest one and has a quorum. By default the leader
 * applies it at once. `leader` is the updated state of server i, which is stored in either case.
 */
function tryToCommit(
  constants: Constants,
  now: Read,
  next: Draft,
  i: Server,
  leader: Leading,
  zxid: Zxid,
): void {
  const { bounds, isQuorum } = constants;
  const [oldest, ...others] = leader.outstandingProposals;
  // The leader counts itself once it has logged the proposal.
  const ownAck = leader.queuedRequests.includes(zxid) ? 0 : 1;
  if (oldest === undefined || oldest.zxid !== zxid || !isQuorum(ownAck + oldest.acks.size)) {
    next.peer[i] = leader;
    return;
  }
  const toBeApplied = bounds.slowCommits ? [...leader.toBeApplied, zxid] : [];
  next.peer[i] = { ...leader, outstandingProposals: others, toBeApplied };
  for (const learner of leader.forwardingFollowers)
    send(next, i, learner, [{ type: now.isObserver[learner] ? "INFORM" : "COMMIT", zxid }]);
  if (!bounds.slowCommits) apply(constants, now, next, i, zxid);
}

/** `FinalRequestProcessor.processRequest`: the leader applies a write, and responds to its client. */
function apply(constants: Constants, now: Read, next: Draft, i: Server, zxid: Zxid): void {
  next.database[i] = finalRequestProcessor(ownConstants(constants, now.isUpgraded, i), now.database[i], zxid);
  remember(next, "read", [zxid]);
  remember(next, "acknowledged", [zxid]);
}
