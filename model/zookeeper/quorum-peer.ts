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
import { diskAfterSnapshotThread } from "./snapshot-thread.ts";
import { endElection, isElected } from "./votes.ts";
import { duringSnapshot, loadDataBase, takeSnapshot } from "./zk-database.ts";
import { shutdown } from "./zookeeper-server.ts";
import { epochOf, makeZxid } from "./zxid.ts";

/*
 * How a server's terms begin and end. A term is its time as a leader or follower of one leader. It begins
 * with `lead` or `follow`. It ends with `leave`, after which the process and its database remain, or with
 * `crash` or `restart`, after which only the disk remains.
 *
 * An action reads the state `now` and assigns to `next`. In every action here, i leads and j follows. Names
 * such as `Leader.lead` are the Java methods that a step models.
 *
 * During an upgrade, servers run different releases. So `constants` are always those of the whole ensemble,
 * and `serverConstants` are those of one server (`ownConstants`). Ask only the latter what the code does:
 * `code.fixed(id)` is true if it has the fix of that defect, and `code.is34` if it is a release 3.4.
 *
 * `bounds.rounds` chooses between two models of the election. With 0, there are no votes: any server may lead
 * another whose history is not more recent. With more, the servers first exchange votes for up to that many
 * rounds (votes.ts), and `isElected` must confirm the pair.
 */

/** Election and discovery, in one step, and how servers go back to it. */
export function election(constants: Constants): Action<ZooKeeper>[] {
  const { eachPair, bounds } = constants;

  /**
   * `FastLeaderElection.lookForLeader` and `Leader.lead`: server i leads a new epoch, and j follows it. The
   * two are a quorum, so the third server is not asked, even if it is looking and has a more recent history.
   * Its vote may simply have come too late.
   *
   * Differs: of two equal servers either may win, not only the one with the higher id.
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
        diskAfterSnapshotThread(serverConstants, now, i),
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

/** `Leader.getEpochToPropose`. Undefined if this follower cannot elect this leader, or no epoch is left. */
function epochToPropose(
  { bounds }: Constants,
  now: Read,
  leader: Server,
  follower: Server,
): number | undefined {
  if (now.peer[leader].state !== "LOOKING" || now.peer[follower].state !== "LOOKING") return undefined;
  // `Leader.waitForEpochAck` refuses a follower that is ahead of the leader.
  if (now.isObserver[leader] || now.isObserver[follower] || isMoreRecent(now, follower, leader))
    return undefined;
  const electsByVotes = bounds.rounds > 0;
  if (electsByVotes && !isElected(now, leader, follower)) return undefined;

  const epoch = Math.max(now.disk[leader].acceptedEpoch, now.disk[follower].acceptedEpoch) + 1;
  return epoch > bounds.epochs ? undefined : epoch;
}

/** `Leader.lead`, with the epochs that it writes. */
function lead(
  constants: Constants,
  now: Read,
  next: Draft,
  leader: Server,
  follower: Server,
  epochs: Pick<Disk, "acceptedEpoch" | "currentEpoch">,
): void {
  const serverConstants = ownConstants(constants, now.isUpgraded, leader);
  const disk = loadData(serverConstants, now, leader);
  next.snapshotThread[leader] = null;
  next.disk[leader] = { ...disk, ...epochs };
  follow(constants, now, next, leader, follower, electedLeader(epochs.currentEpoch));
}

/** `Learner.registerWithLeader`, and `LearnerHandler.run` until the packets for the learner are queued. */
function follow(
  constants: Constants,
  now: Read,
  next: Draft,
  leader: Server,
  follower: Server,
  leading: Leading,
): void {
  const { bounds } = constants;
  const electsByVotes = bounds.rounds > 0;
  if (electsByVotes) endElection(next, leader, follower);

  const epoch = epochOf(leading.lastProposed);
  next.disk[follower] = { ...now.disk[follower], acceptedEpoch: epoch };
  next.peer[follower] = following(leader);

  // A leader that serves may forward new proposals before it queues NEWLEADER. In that case, the action
  // QueueNewLeader sends that packet later.
  const isNewLeaderLate = bounds.lateNewLeader && leading.phase === "BROADCAST";
  next.peer[leader] = {
    ...leading,
    forwardingFollowers: leading.forwardingFollowers.with(follower),
    withoutNewLeader: isNewLeaderLate ? leading.withoutNewLeader.with(follower) : leading.withoutNewLeader,
  };

  const { packets, currentZxid } = syncFollower(
    ownConstants(constants, now.isUpgraded, leader),
    now.database[leader],
    now.disk[leader],
    now.database[follower].lastProcessedZxid,
  );
  send(next, leader, follower, [
    ...packets,
    ...startForwarding(leading, currentZxid, now.isObserver[follower]),
    ...(isNewLeaderLate ? [] : [newLeaderPacket(leading)]),
  ]);
}

/**
 * `ZooKeeperServer.loadData` takes a snapshot of what a new leader has, committed or not. 3.4 does not
 * (ZOOKEEPER-1558).
 */
function loadData(serverConstants: Constants, now: Read, leader: Server): Disk {
  const disk = diskAfterSnapshotThread(serverConstants, now, leader);
  return serverConstants.code.is34 ? disk : takeSnapshot(serverConstants, disk, now.database[leader]);
}

function newLeaderPacket({ lastProposed }: Leading): Packet {
  return { type: "NEWLEADER", zxid: makeZxid(epochOf(lastProposed), 0) };
}

/** These servers without the observers. */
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
  server: Server,
  disk: Disk = now.disk[server],
): void {
  restart(constants, now, next, server, ownConstants(constants, now.isUpgraded, server), disk);
  next.crashes = now.crashes + 1;
}

/**
 * Like `crash`, but not counted as one. `serverConstants` has the code of the new process, which after an
 * upgrade is not the code that `now` gives this server.
 */
export function restart(
  constants: Constants,
  now: Read,
  next: Draft,
  server: Server,
  serverConstants: Constants,
  disk: Disk = now.disk[server],
): void {
  endConnections(constants, now, next, server);
  start(serverConstants, next, server, disk, null);
}

/** How a term ends, if a lost connection is not the only cause. */
export interface TermEnd {
  readonly exception?: JavaException;
  /** The server's state at that moment, if it is not that of `now`. */
  readonly peer?: Peer;
  readonly database?: Database;
}

/** A server goes back to looking for a leader, in the same process. */
export function leave(constants: Constants, now: Read, next: Draft, server: Server, end: TermEnd = {}): void {
  const { exception } = end;
  endConnections(constants, now, next, server);
  if (exception?.endsProcess === true)
    start(ownConstants(constants, now.isUpgraded, server), next, server, now.disk[server], exception.message);
  else lookForLeader(constants, now, next, server, end);
}

/** `QuorumPeer.loadDataBase`, at the start of a process. `exception` ended the previous one, if any did. */
function start(
  serverConstants: Constants,
  next: Draft,
  server: Server,
  disk: Disk,
  exception: string | null,
): void {
  // No thread of the old process survives.
  next.orphanedRequests[server] = [];
  next.orphanedCommit[server] = null;
  next.snapshotThread[server] = null;
  const database = attempt(() => {
    if (disk.acceptedEpoch < disk.currentEpoch)
      throw new JavaException(
        "IOException in QuorumPeer.loadDataBase: the accepted epoch is older than the current one",
      );
    return loadDataBase(serverConstants, disk);
  });
  if (database instanceof JavaException) {
    next.disk[server] = disk;
    next.peer[server] = { state: "DOWN", exception: database.message };
    return;
  }

  // A crash between writing a new leader's data and writing its epoch leaves the epoch behind the data.
  const epochOfZxid = epochOf(database.lastProcessedZxid);
  const isEpochStale = epochOfZxid > disk.currentEpoch;
  // A release with the fix then raises the epoch. So does 3.4, in which a marker file says that the server
  // was about to write the epoch. All others refuse to start.
  const correctsEpoch = serverConstants.code.is34 || serverConstants.code.fixed("ZOOKEEPER-1653");
  next.disk[server] = isEpochStale && correctsEpoch ? { ...disk, currentEpoch: epochOfZxid } : disk;
  next.database[server] = database;
  next.peer[server] =
    isEpochStale && !correctsEpoch
      ? {
          state: "DOWN",
          exception: "IOException in QuorumPeer.loadDataBase: the epoch is older than the last zxid",
        }
      : looking(exception);
}

/** Those who were connected to this server notice that it is gone. */
function endConnections(constants: Constants, now: Read, next: Draft, server: Server): void {
  const peer = now.peer[server];
  if (peer.state === "LEADING") dropFollowers(constants, now, next, server, peer.forwardingFollowers);
  if (peer.state === "FOLLOWING") loseFollower(constants, now, next, peer.leader, server);
}

/** The leader continues without this follower if it still has a quorum. Otherwise its term ends, too. */
function loseFollower(constants: Constants, now: Read, next: Draft, leader: Server, follower: Server): void {
  disconnect(next, leader, follower);
  // A leader drops all followers in the step that ends its term. So the leader of a follower still leads.
  const leading = now.peer[leader] as Leading;
  const forwardingFollowers = leading.forwardingFollowers.without(follower);
  // The 1 is the leader itself. Observers do not count.
  if (constants.isQuorum(1 + votersIn(now, forwardingFollowers).size)) {
    next.peer[leader] = {
      ...leading,
      forwardingFollowers,
      withoutNewLeader: leading.withoutNewLeader.without(follower),
      acknowledged: leading.acknowledged.without(follower),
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

/** The followers look for another leader, and their old leader does not notice. */
export function depose(constants: Constants, now: Read, next: Draft, leader: Server, leading: Leading): void {
  dropFollowers(constants, now, next, leader, leading.forwardingFollowers);
  const none = setOf<Server>();
  next.peer[leader] = {
    ...leading,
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
  server: Server,
  { exception, peer = now.peer[server], database = now.database[server] }: TermEnd = {},
): void {
  const serverConstants = ownConstants(constants, now.isUpgraded, server);
  const waitsForSnapshot =
    serverConstants.code.fixed("growing-snapshot") || serverConstants.code.locksSnapshots;
  const disk = waitsForSnapshot ? diskAfterSnapshotThread(serverConstants, now, server) : now.disk[server];
  if (waitsForSnapshot) next.snapshotThread[server] = null;
  const process = {
    disk,
    database,
    orphanedRequests: now.orphanedRequests[server],
    orphanedCommit: now.orphanedCommit[server],
  };
  const after = attempt(() => shutdown(serverConstants, process, peer));
  if (after instanceof JavaException) {
    start(serverConstants, next, server, process.disk, after.message);
    return;
  }
  next.disk[server] = after.disk;
  next.database[server] = after.database;
  next.orphanedRequests[server] = after.orphanedRequests;
  next.orphanedCommit[server] = after.orphanedCommit;
  next.peer[server] = looking(exception?.message);
}
