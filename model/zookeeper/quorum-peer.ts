import { disabled, setOf, type Action, type FiniteSet, type Server } from "../specification/index.ts";
import { disconnect, send } from "./channels.ts";
import { ownConstants, type Constants } from "./constants.ts";
import { attempt, JavaException } from "./java-exception.ts";
import { delaysSync, startForwarding, syncFollower } from "./learner-handler.ts";
import type { Packet } from "./packets.ts";
import {
  following,
  looking,
  electedLeader,
  zookeeper,
  type Database,
  type Disk,
  type Draft,
  type Leading,
  type Peer,
  type Read,
  type ZooKeeper,
} from "./state.ts";
import { withSnapshotThread } from "./snapshot-thread.ts";
import { endElection, isElected } from "./votes.ts";
import { duringSnapshot, loadDataBase, takeSnapshot } from "./zk-database.ts";
import { shutdown } from "./zookeeper-server.ts";
import { epochOf, makeZxid } from "./zxid.ts";

/*
 * How a server's terms begin and end. A term is its time as a leader or follower of one leader. It begins
 * with `lead` or `follow`. It ends with `leave`, after which the process and its database remain, or with
 * `crash` or `restart`, after which only the disk remains.
 *
 * An action reads the state `now` and assigns to `next`. Where two servers take part, i leads and j follows.
 * Names such as `Leader.lead` are the Java methods that a step models. During an upgrade, servers run
 * different releases: `constants` belong to the ensemble, and `serverConstants` have the `code` of one
 * server.
 */

/** Election and discovery, in one step, and how servers go back to it. */
export function election(constants: Constants): Action<ZooKeeper>[] {
  const { eachPair, bounds } = constants;

  /**
   * `FastLeaderElection.lookForLeader` and `Leader.lead`: server i leads a new epoch, and j follows it. The
   * third server may be looking, too, and late. Differs: of two equal servers either may win, not only the
   * one with the higher id.
   */
  const Elect = zookeeper.action("Elect", eachPair, (now, next, i, j) => {
    const epoch = epochToPropose(constants, now, i, j);
    if (epoch === undefined) return disabled;
    lead(constants, now, next, i, j, { acceptedEpoch: epoch, currentEpoch: epoch });
  });

  /**
   * The same, but server i cannot write the epoch that it accepts. The writing thread ends, and another
   * thread treats the epoch as accepted, because `waitingForNewEpoch` is already false.
   */
  const DiskErrorInGetEpochToPropose = zookeeper.action(
    "DiskErrorInGetEpochToPropose",
    eachPair,
    (now, next, i, j) => {
      if (now.diskErrors >= bounds.diskErrors) return disabled;
      if (ownConstants(constants, now.isUpgraded, i).code.fixed("unwritten-epoch")) return disabled;
      const currentEpoch = epochToPropose(constants, now, i, j);
      if (currentEpoch === undefined) return disabled;
      lead(constants, now, next, i, j, { acceptedEpoch: now.disk[i].acceptedEpoch, currentEpoch });
      next.diskErrors = now.diskErrors + 1;
    },
    { fault: true },
  );

  /** Server i is elected, and killed while `ZooKeeperServer.loadData` writes its snapshot. */
  const CrashInLoadData = zookeeper.action(
    "CrashInLoadData",
    eachPair,
    (now, next, i, j) => {
      if (!bounds.crashesBetweenWrites || now.crashes >= bounds.crashes) return disabled;
      if (epochToPropose(constants, now, i, j) === undefined) return disabled;
      const serverConstants = ownConstants(constants, now.isUpgraded, i);
      const halfWritten = duringSnapshot(
        serverConstants,
        withSnapshotThread(serverConstants, now, i),
        now.database[i],
      );
      // A new leader of 3.4 takes no snapshot.
      if (halfWritten === undefined || serverConstants.code.is34) return disabled;
      crash(constants, now, next, i, halfWritten);
    },
    { fault: true },
  );

  /**
   * Server i is elected by j, and killed when it has accepted the new epoch (`Leader.getEpochToPropose`).
   * Server j may have accepted it, too.
   */
  const CrashInDiscovery = zookeeper.action(
    "CrashInDiscovery",
    eachPair.flatMap(([i, j]) => [true, false].map((isAccepted) => [i, j, isAccepted] as const)),
    (now, next, i, j, isAccepted) => {
      if (!bounds.crashesInDiscovery || now.crashes >= bounds.crashes) return disabled;
      const acceptedEpoch = epochToPropose(constants, now, i, j);
      if (acceptedEpoch === undefined) return disabled;
      if (isAccepted) next.disk[j] = { ...now.disk[j], acceptedEpoch };
      const serverConstants = ownConstants(constants, now.isUpgraded, i);
      const disk = loadData(serverConstants, now, i);
      crash(constants, now, next, i, { ...disk, acceptedEpoch });
    },
    { fault: true },
  );

  /** `Follower.followLeader`: server j finds an existing leader. */
  const FollowLeader = zookeeper.action(
    "FollowLeader",
    eachPair,
    (now, next, i, j) => {
      const leading = now.peer[i];
      if (leading.state !== "LEADING" || leading.isDeposed || now.peer[j].state !== "LOOKING")
        return disabled;
      if (bounds.rounds > 0 && !isElected(now, i, j)) return disabled;
      // The follower would give up with "Leaders epoch is less than accepted epoch".
      if (now.disk[j].acceptedEpoch > epochOf(leading.lastProposed)) return disabled;
      const serverConstants = ownConstants(constants, now.isUpgraded, i);
      if (delaysSync(serverConstants, leading, j, now.database[j].lastProcessedZxid)) return disabled;
      follow(constants, now, next, i, j, leading);
    },
    { actor: (_, j) => j },
  );

  /**
   * `LearnerHandler.run`: leader i queues NEWLEADER for follower j, after what it has proposed and committed
   * since.
   */
  const QueueNewLeader = zookeeper.action("QueueNewLeader", eachPair, (now, next, i, j) => {
    const leading = now.peer[i];
    if (leading.state !== "LEADING" || !leading.withoutNewLeader.has(j)) return disabled;
    next.peer[i] = { ...leading, withoutNewLeader: leading.withoutNewLeader.without(j) };
    send(next, i, j, [newLeaderPacket(leading)]);
  });

  return [
    Elect,
    DiskErrorInGetEpochToPropose,
    CrashInLoadData,
    CrashInDiscovery,
    FollowLeader,
    QueueNewLeader,
  ];
}

/** `Leader.getEpochToPropose`, if server i can be elected by j. */
function epochToPropose({ bounds }: Constants, now: Read, i: Server, j: Server): number | undefined {
  if (now.peer[i].state !== "LOOKING" || now.peer[j].state !== "LOOKING") return undefined;
  // `Leader.waitForEpochAck` refuses a follower that is ahead of the leader.
  if (now.isObserver[i] || now.isObserver[j] || isMoreRecent(now, j, i)) return undefined;
  if (bounds.rounds > 0 && !isElected(now, i, j)) return undefined;
  const epoch = Math.max(now.disk[i].acceptedEpoch, now.disk[j].acceptedEpoch) + 1;
  return epoch > bounds.epochs ? undefined : epoch;
}

/** `Leader.lead`, with the epochs that it writes. */
function lead(
  constants: Constants,
  now: Read,
  next: Draft,
  i: Server,
  j: Server,
  epochs: Pick<Disk, "acceptedEpoch" | "currentEpoch">,
): void {
  const serverConstants = ownConstants(constants, now.isUpgraded, i);
  const disk = loadData(serverConstants, now, i);
  next.snapshotThread[i] = null;
  next.disk[i] = { ...disk, ...epochs };
  follow(constants, now, next, i, j, electedLeader(epochs.currentEpoch));
}

/** `Learner.registerWithLeader`, and `LearnerHandler.run` until the packets for the learner are queued. */
function follow(constants: Constants, now: Read, next: Draft, i: Server, j: Server, leading: Leading): void {
  const { bounds } = constants;
  if (bounds.rounds > 0) endElection(next, i, j);
  const epoch = epochOf(leading.lastProposed);
  next.disk[j] = { ...now.disk[j], acceptedEpoch: epoch };
  next.peer[j] = following(i);
  // A late NEWLEADER is sent by the action QueueNewLeader.
  const isLate = bounds.lateNewLeader && leading.phase === "BROADCAST";
  next.peer[i] = {
    ...leading,
    forwardingFollowers: leading.forwardingFollowers.with(j),
    withoutNewLeader: isLate ? leading.withoutNewLeader.with(j) : leading.withoutNewLeader,
  };
  const { packets, currentZxid } = syncFollower(
    ownConstants(constants, now.isUpgraded, i),
    now.database[i],
    now.disk[i],
    now.database[j].lastProcessedZxid,
  );
  send(next, i, j, [
    ...packets,
    ...startForwarding(leading, currentZxid, now.isObserver[j]),
    ...(isLate ? [] : [newLeaderPacket(leading)]),
  ]);
}

/**
 * `ZooKeeperServer.loadData` takes a snapshot of what a new leader has, committed or not. 3.4 does not
 * (ZOOKEEPER-1558).
 */
function loadData(serverConstants: Constants, now: Read, i: Server): Disk {
  const disk = withSnapshotThread(serverConstants, now, i);
  return serverConstants.code.is34 ? disk : takeSnapshot(serverConstants, disk, now.database[i]);
}

function newLeaderPacket({ lastProposed }: Leading): Packet {
  return { type: "NEWLEADER", zxid: makeZxid(epochOf(lastProposed), 0) };
}

export function votersIn(now: Read, servers: FiniteSet<Server>): FiniteSet<Server> {
  return setOf(...[...servers].filter((server) => !now.isObserver[server]));
}

/** `FastLeaderElection.totalOrderPredicate` without the servers' ids. */
function isMoreRecent(now: Read, one: Server, other: Server): boolean {
  const epoch = now.disk[one].currentEpoch;
  const otherEpoch = now.disk[other].currentEpoch;
  if (epoch !== otherEpoch) return epoch > otherEpoch;
  return now.database[one].lastProcessedZxid > now.database[other].lastProcessedZxid;
}

/** A server's process ends and starts again from what is on its disk. */
export function crash(
  constants: Constants,
  now: Read,
  next: Draft,
  i: Server,
  disk: Disk = now.disk[i],
): void {
  restart(constants, now, next, i, ownConstants(constants, now.isUpgraded, i), disk);
  next.crashes = now.crashes + 1;
}

/** The same without counting it as a crash. `serverConstants` has the code that starts. */
export function restart(
  constants: Constants,
  now: Read,
  next: Draft,
  i: Server,
  serverConstants: Constants,
  disk: Disk = now.disk[i],
): void {
  endConnections(constants, now, next, i);
  start(serverConstants, next, i, disk, null);
}

/** How a term ends, if a lost connection is not the only cause. */
export interface TermEnd {
  readonly exception?: JavaException;
  /** The server's state at that moment, if it is not that of `now`. */
  readonly peer?: Peer;
  readonly database?: Database;
}

/** A server goes back to looking for a leader, in the same process. */
export function leave(constants: Constants, now: Read, next: Draft, i: Server, end: TermEnd = {}): void {
  const { exception } = end;
  endConnections(constants, now, next, i);
  if (exception?.endsProcess === true)
    start(ownConstants(constants, now.isUpgraded, i), next, i, now.disk[i], exception.message);
  else lookForLeader(constants, now, next, i, end);
}

/** `QuorumPeer.loadDataBase`, at the start of a process. `exception` ended the previous one, if any did. */
function start(constants: Constants, next: Draft, i: Server, disk: Disk, exception: string | null): void {
  next.orphanedRequests[i] = [];
  next.orphanedCommit[i] = null;
  next.snapshotThread[i] = null;
  const database = attempt(() => {
    if (disk.acceptedEpoch < disk.currentEpoch)
      throw new JavaException(
        "IOException in QuorumPeer.loadDataBase: the accepted epoch is older than the current one",
      );
    return loadDataBase(constants, disk);
  });
  if (database instanceof JavaException) {
    next.disk[i] = disk;
    next.peer[i] = { state: "DOWN", exception: database.message };
    return;
  }

  // A crash between writing a new leader's data and writing its epoch leaves the epoch behind the data.
  const epochOfZxid = epochOf(database.lastProcessedZxid);
  const isBehind = epochOfZxid > disk.currentEpoch;
  // In 3.4, a file says that the server was about to write the epoch.
  const isRepaired = constants.code.is34 || constants.code.fixed("ZOOKEEPER-1653");
  next.disk[i] = isBehind && isRepaired ? { ...disk, currentEpoch: epochOfZxid } : disk;
  next.database[i] = database;
  next.peer[i] =
    isBehind && !isRepaired
      ? {
          state: "DOWN",
          exception: "IOException in QuorumPeer.loadDataBase: the epoch is older than the last zxid",
        }
      : looking(exception);
}

/** The servers that were connected to i notice that it is gone. A leader without a quorum ends its term. */
function endConnections(constants: Constants, now: Read, next: Draft, i: Server): void {
  const peer = now.peer[i];
  if (peer.state === "LEADING") dropFollowers(constants, now, next, i, peer.forwardingFollowers);
  if (peer.state === "FOLLOWING") loseFollower(constants, now, next, peer.leader, i);
}

/** The leader continues without follower i, if it and the remaining voters are still a quorum. */
function loseFollower(constants: Constants, now: Read, next: Draft, leader: Server, i: Server): void {
  disconnect(next, leader, i);
  const leading = now.peer[leader] as Leading;
  const forwardingFollowers = leading.forwardingFollowers.without(i);
  if (constants.isQuorum(1 + votersIn(now, forwardingFollowers).size)) {
    next.peer[leader] = {
      ...leading,
      forwardingFollowers,
      withoutNewLeader: leading.withoutNewLeader.without(i),
      acknowledged: leading.acknowledged.without(i),
    };
    return;
  }
  dropFollowers(constants, now, next, leader, forwardingFollowers);
  lookForLeader(constants, now, next, leader);
}

/** These followers lose their connections to the leader, and look for another one. */
function dropFollowers(
  constants: Constants,
  now: Read,
  next: Draft,
  leader: Server,
  followers: FiniteSet<Server>,
): void {
  for (const follower of followers) {
    disconnect(next, leader, follower);
    lookForLeader(constants, now, next, follower);
  }
}

/** The followers of leader i look for another one, and it does not notice. */
export function depose(constants: Constants, now: Read, next: Draft, i: Server, leader: Leading): void {
  dropFollowers(constants, now, next, i, leader.forwardingFollowers);
  const none = setOf<Server>();
  next.peer[i] = {
    ...leader,
    forwardingFollowers: none,
    withoutNewLeader: none,
    acknowledged: none,
    isDeposed: true,
  };
}

/**
 * The end of a term in `QuorumPeer.run`: the server is shut down, its process and its database stay. Threads
 * can outlive the term: one that writes a snapshot, and processors with *orphaned* requests or commits. If
 * the shutdown throws, the process starts again from its disk.
 */
function lookForLeader(
  constants: Constants,
  now: Read,
  next: Draft,
  i: Server,
  { exception, peer = now.peer[i], database = now.database[i] }: TermEnd = {},
): void {
  const serverConstants = ownConstants(constants, now.isUpgraded, i);
  const waitsForSnapshot =
    serverConstants.code.fixed("growing-snapshot") || serverConstants.code.locksSnapshots;
  const disk = waitsForSnapshot ? withSnapshotThread(serverConstants, now, i) : now.disk[i];
  if (waitsForSnapshot) next.snapshotThread[i] = null;
  const process = {
    disk,
    database,
    orphanedRequests: now.orphanedRequests[i],
    orphanedCommit: now.orphanedCommit[i],
  };
  const after = attempt(() => shutdown(serverConstants, process, peer));
  if (after instanceof JavaException) {
    start(serverConstants, next, i, process.disk, after.message);
    return;
  }
  next.disk[i] = after.disk;
  next.database[i] = after.database;
  next.orphanedRequests[i] = after.orphanedRequests;
  next.orphanedCommit[i] = after.orphanedCommit;
  next.peer[i] = looking(exception?.message);
}
