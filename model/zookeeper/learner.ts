import { disabled, type Action, type Server } from "../specification/index.ts";
import { nextPacket, send, takePacket } from "./channels.ts";
import { ownConstants, type Constants } from "./constants.ts";
import { commit, logRequest } from "./follower.ts";
import { attempt, JavaException } from "./java-exception.ts";
import type { Packet } from "./packets.ts";
import { type TermEnd, crash, leave, restart } from "./quorum-peer.ts";
import { diskAfterSnapshotThread } from "./snapshot-thread.ts";
import { zookeeper, type Database, type Disk, type Following, type Read, type ZooKeeper } from "./state.ts";
import {
  addCommittedProposal,
  append,
  duringSnapshot,
  loadDataBase,
  processTxn,
  takeSnapshot,
  truncateLog,
  withoutNewestSnapshot,
} from "./zk-database.ts";
import { describeZxid, epochOf, isStartOfEpoch, makeZxid, type Transactions, type Zxid } from "./zxid.ts";

/*
 * How a *learner*, which is a follower or an observer, adopts its leader's history (Learner.syncWithLeader).
 * In every action here, i is the learner and j its leader. `serverConstants` have the release that i runs.
 *
 * A learner gets DIFF, TRUNC or SNAP, then proposals and commits, then NEWLEADER, and at last UPTODATE. It
 * collects proposals in `packetsNotLogged`, and commits in `packetsCommitted`. Releases differ in when these
 * reach the disk and the database. `code.fixed(id)` selects the code after a fix; each id has a record in
 * model/defects/records.
 *
 * Two threads can take work from the learner, which then continues without waiting for them (follower.ts).
 * The *log thread* writes and acknowledges `queuedRequests`. The *commit processor* applies
 * `committedRequests`.
 *
 * Most of the fixes change what happens at NEWLEADER:
 *
 *     ZOOKEEPER-3911   proposals are logged now, and not only at UPTODATE
 *     ZOOKEEPER-4394   only the committed ones are
 *     ZOOKEEPER-4646   the learner logs them itself before its ACK, and not through the log thread
 *     ZOOKEEPER-4685   the log thread's ACK cannot overtake that of NEWLEADER
 *     ZOOKEEPER-4643   the epoch is written after the log
 *     ZOOKEEPER-4785   the commits are processed before the ACK
 *     ZOOKEEPER-3023   they are applied at once, and not through the commit processor
 */

/** A follower or an observer, while it synchronizes. */
interface Learner {
  readonly isObserver: boolean;
  readonly disk: Disk;
  readonly database: Database;
  readonly peer: Following;
}

/** The result of one packet. */
interface Result extends Omit<Learner, "isObserver"> {
  /** The disk after each write but the last, which is `disk`. */
  readonly intermediateDisks?: readonly Disk[];
  /** Transactions that are acknowledged to the leader. */
  readonly acks?: Transactions;
}

/** Synchronization: a follower adopts the leader's history, packet by packet. */
export function synchronization(constants: Constants): Action<ZooKeeper>[] {
  const { eachPair, bounds } = constants;
  const writeCounts = writeCountsBeforeCrash(bounds.transactions);

  /** `Learner.syncWithLeader`: follower i processes the next packet of its leader j. */
  const SyncWithLeader = zookeeper.action("SyncWithLeader", eachPair, (now, next, i, j) => {
    const peer = now.peer[i];
    if (peer.state !== "FOLLOWING" || peer.leader !== j || peer.phase === "BROADCAST") return disabled;
    const packet = nextPacket(now, j, i);
    if (packet === null) return disabled;
    const serverConstants = ownConstants(constants, now.isUpgraded, i);
    const isLogTooShort = packet.type === "TRUNC" && now.disk[i].log.every((zxid) => zxid < packet.zxid);
    if (isLogTooShort && serverConstants.code.fixed("truncated-snapshot")) {
      // What must be truncated came in a snapshot. With the fix, the follower deletes that and joins again.
      restart(constants, now, next, i, serverConstants, withoutNewestSnapshot(now.disk[i]));
      return;
    }

    const replacesDatabase = packet.type === "SNAP" || packet.type === "TRUNC";
    const learner = {
      isObserver: now.isObserver[i],
      // A running snapshot thread keeps the DataTree that it began with. So the model lets it finish now,
      // before that tree is replaced.
      disk: replacesDatabase ? diskAfterSnapshotThread(serverConstants, now, i) : now.disk[i],
      database: now.database[i],
      peer,
    };
    const result = attempt(() => syncWithLeader(serverConstants, learner, packet));
    if (result instanceof JavaException) {
      leave(constants, now, next, i, { exception: result });
      return;
    }

    takePacket(next, j, i);
    if (replacesDatabase) next.snapshotThread[i] = null;
    next.disk[i] = result.disk;
    next.database[i] = result.database;
    next.peer[i] = result.peer;
    send(next, i, j, ackPackets(result.acks ?? []));
  });

  /**
   * The log thread writes and acknowledges what NEWLEADER gave it, before the learner acknowledges NEWLEADER
   * itself.
   */
  const AckProposalBeforeNewLeader = zookeeper.action(
    "AckProposalBeforeNewLeader",
    eachPair,
    (now, next, i, j) => {
      const serverConstants = ownConstants(constants, now.isUpgraded, i);
      const { fixed } = serverConstants.code;
      // Before ZOOKEEPER-3911, NEWLEADER logs nothing. Since ZOOKEEPER-4646, the learner logs by itself.
      const usesLogThread = fixed("ZOOKEEPER-3911") && !fixed("ZOOKEEPER-4646");
      if (!usesLogThread || fixed("ZOOKEEPER-4685")) return disabled;
      const learner = learnerAtNewLeader(now, i, j);
      if (learner === undefined) return disabled;
      const after = newLeader(serverConstants, learner);
      const [first, ...queuedRequests] = after.peer.queuedRequests;
      if (first === undefined) return disabled;
      takePacket(next, j, i);
      next.disk[i] = append(after.disk, after.database, first);
      next.peer[i] = { ...after.peer, queuedRequests };
      send(next, i, j, ackPackets([first, ...(after.acks ?? [])]));
    },
  );

  /**
   * Follower i crashes between two of the files that it writes at NEWLEADER, after the first `writes` of
   * them.
   */
  const CrashInNewLeader = zookeeper.action(
    "CrashInNewLeader",
    eachPair.flatMap(([i, j]) => writeCounts.map((writes) => [i, j, writes] as const)),
    (now, next, i, j, writes) => {
      if (!bounds.crashesBetweenWrites || now.crashes >= bounds.crashes) return disabled;
      const learner = learnerAtNewLeader(now, i, j);
      if (learner === undefined) return disabled;
      const result = attempt(() => newLeader(ownConstants(constants, now.isUpgraded, i), learner));
      const disk = result instanceof JavaException ? undefined : result.intermediateDisks?.[writes - 1];
      if (disk === undefined) return disabled;
      crash(constants, now, next, i, disk);
    },
    { fault: true },
  );

  /**
   * Follower i cannot write its log at NEWLEADER, and looks for a leader in the same process. It has already
   * applied the transactions, and they stay in the log's buffer.
   */
  const DiskErrorInNewLeader = zookeeper.action(
    "DiskErrorInNewLeader",
    eachPair,
    (now, next, i, j) => {
      if (now.diskErrors >= bounds.diskErrors) return disabled;
      const serverConstants = ownConstants(constants, now.isUpgraded, i);
      const learner = learnerAtNewLeader(now, i, j);
      if (learner === undefined) return disabled;
      const { disk, database } = learner;
      const result = attempt(() => newLeader(serverConstants, learner));
      if (result instanceof JavaException) return disabled;
      // What a successful NEWLEADER would have added to the log stays in the buffer instead.
      const buffer = result.disk.log.slice(disk.log.length);
      if (buffer.length === 0) return disabled;
      const openLog = { ...database.openLog, buffer };
      const end = serverConstants.code.fixed("sync-disk-error")
        ? reloadDatabase(serverConstants, disk)
        : { database: { ...result.database, openLog } };
      leave(constants, now, next, i, end);
      next.diskErrors = now.diskErrors + 1;
    },
    { fault: true },
  );

  return [SyncWithLeader, AckProposalBeforeNewLeader, CrashInNewLeader, DiskErrorInNewLeader];
}

/** The numbers of disk writes at NEWLEADER after which a crash can come: 1, 2, and so on. */
function writeCountsBeforeCrash(transactionsMax: number): readonly number[] {
  // `writesAtNewLeader` writes two halves of a snapshot, each transaction, and the epoch.
  const snapshotWrites = 2;
  const epochWrites = 1;
  const writesMax = snapshotWrites + transactionsMax + epochWrites;
  // A crash after the last write is an ordinary Crash, so the list ends before that write.
  return Array.from({ length: writesMax - 1 }, (_, index) => index + 1);
}

/** Ends a term with what the disk has. If an earlier disk error has left a hole there, the process ends. */
function reloadDatabase(serverConstants: Constants, disk: Disk): TermEnd {
  const database = attempt(() => loadDataBase(serverConstants, disk));
  if (!(database instanceof JavaException)) return { database };
  return { exception: new JavaException(database.message, { endsProcess: true }) };
}

/** The server as a learner, if it follows this leader and its next packet is NEWLEADER. */
function learnerAtNewLeader(now: Read, server: Server, leader: Server): Learner | undefined {
  const peer = now.peer[server];
  if (peer.state !== "FOLLOWING" || peer.leader !== leader || peer.phase !== "SYNCHRONIZATION")
    return undefined;
  if (nextPacket(now, leader, server)?.type !== "NEWLEADER") return undefined;
  return { isObserver: now.isObserver[server], disk: now.disk[server], database: now.database[server], peer };
}

function ackPackets(zxids: Transactions): readonly Packet[] {
  return zxids.map((zxid) => ({ type: "ACK", zxid }));
}

/** `Learner.syncWithLeader`, one packet of it. Throws JavaException. */
function syncWithLeader(serverConstants: Constants, learner: Learner, packet: Packet): Result {
  const { code } = serverConstants;
  const { disk, database, peer } = learner;
  const { zxid } = packet;
  switch (packet.type) {
    case "DIFF": {
      // Before the fix, the follower takes the leader's zxid before it has the transactions.
      const lastProcessedZxid = code.fixed("ZOOKEEPER-2355") ? database.lastProcessedZxid : zxid;
      return { disk, database: { ...database, lastProcessedZxid }, peer: { ...peer, syncMode: "DIFF" } };
    }
    case "SNAP": {
      const { dataTree } = packet;
      const received = { ...database, dataTree, lastProcessedZxid: zxid, committedLog: [] };
      // Only a learner at the start of an epoch gets SNAP although it is ahead. The fix truncates its log.
      const truncates = code.fixed("snap-keeps-log") && isStartOfEpoch(database.lastProcessedZxid);
      const log = truncates ? disk.log.filter((each) => each <= zxid) : disk.log;
      return { disk: { ...disk, log }, database: received, peer: { ...peer, syncMode: "SNAP" } };
    }
    case "TRUNC": {
      const truncated = truncateLog(serverConstants, disk, zxid);
      const loaded = { ...loadDataBase(serverConstants, truncated), lastProcessedZxid: zxid };
      return { disk: truncated, database: loaded, peer: { ...peer, syncMode: "TRUNC" } };
    }
    case "PROPOSAL": {
      enforceContinuousProposal(serverConstants, peer, zxid);
      return { disk, database, peer: { ...peer, packetsNotLogged: [...peer.packetsNotLogged, zxid] } };
    }
    case "COMMIT":
      return commitInSync(serverConstants, learner, zxid);
    case "INFORM": {
      // For an observer, this packet is a proposal and its commit in one.
      enforceContinuousProposal(serverConstants, peer, zxid);
      const proposed = { ...peer, packetsNotLogged: [...peer.packetsNotLogged, zxid] };
      return commitInSync(serverConstants, { ...learner, peer: proposed }, zxid);
    }
    case "NEWLEADER":
      return newLeader(serverConstants, learner);
    case "UPTODATE":
      return upToDate(serverConstants, learner);
    default:
      throw new RangeError(`a leader does not send ${packet.type}`);
  }
}

/** `Learner.enforceContinuousProposal`, from 3.9.4 on. */
function enforceContinuousProposal({ code }: Constants, { packetsNotLogged }: Following, zxid: Zxid): void {
  const lastQueued = packetsNotLogged.at(-1);
  if (!code.fixed("ZOOKEEPER-4925") || lastQueued === undefined || zxid === lastQueued + 1) return;
  // Zxids may jump only into a later epoch.
  if (epochOf(zxid) <= epochOf(lastQueued))
    throw new JavaException(
      `Exception in Learner.enforceContinuousProposal: ${describeZxid(zxid)} does not follow ${describeZxid(lastQueued)}`,
    );
}

/**
 * `case Leader.COMMIT`. Between SNAP or TRUNC and NEWLEADER, the transaction is applied at once, because a
 * snapshot will save it. Otherwise it has to be logged, and its commit waits.
 */
function commitInSync(serverConstants: Constants, { disk, database, peer }: Learner, zxid: Zxid): Result {
  const { code } = serverConstants;
  const writeToTxnLog = peer.syncMode === "DIFF" || peer.phase === "ACKNOWLEDGED";
  const [oldestProposal, ...others] = peer.packetsNotLogged;
  // In 3.4, a commit that only waits does not look at its proposal.
  const readsProposal = !code.is34 || !writeToTxnLog;
  if (oldestProposal === undefined && readsProposal)
    throw new JavaException("NullPointerException in Learner.syncWithLeader");
  if (writeToTxnLog)
    return { disk, database, peer: { ...peer, packetsCommitted: [...peer.packetsCommitted, zxid] } };
  // A commit that is not for the oldest proposal is ignored.
  if (oldestProposal !== zxid) return { disk, database, peer };
  return {
    disk,
    database: apply(serverConstants, database, zxid),
    peer: { ...peer, packetsNotLogged: others },
  };
}

/** `ZooKeeperServer.processTxn` as `syncWithLeader` calls it. */
function apply(serverConstants: Constants, database: Database, zxid: Zxid): Database {
  const applied = processTxn(database, zxid);
  // Without the fix, the transaction is missing from committedLog, and so from any DIFF that this server
  // sends.
  return serverConstants.code.fixed("ZOOKEEPER-4925")
    ? addCommittedProposal(serverConstants, applied, zxid)
    : applied;
}

/**
 * `case Leader.NEWLEADER`: the follower saves what it has received, and the new epoch, and acknowledges the
 * leader.
 */
function newLeader(serverConstants: Constants, learner: Learner): Result {
  const { code, bounds } = serverConstants;
  const { disk, database, peer } = learner;
  const history = historyToLog(serverConstants, learner);
  const disks = writesAtNewLeader(serverConstants, learner, history);

  const usesLogThread = !code.fixed("ZOOKEEPER-4646");
  const commitsBeforeAck = code.fixed("ZOOKEEPER-4785");
  const usesCommitProcessor = bounds.slowCommits && !code.fixed("ZOOKEEPER-3023");
  // Each transaction of `history` ends up in one place: in the database, in the commit processor's queue
  // (`committedRequests`), or among those that wait for their commit (`pendingTxns`).
  const committed = commitsBeforeAck ? history.filter((zxid) => peer.packetsCommitted.includes(zxid)) : [];
  const applied = usesCommitProcessor ? [] : committed;
  const after: Following = {
    ...peer,
    phase: "ACKNOWLEDGED",
    packetsNotLogged: peer.packetsNotLogged.filter((zxid) => !history.includes(zxid)),
    packetsCommitted: peer.packetsCommitted.filter((zxid) => !committed.includes(zxid)),
    queuedRequests: usesLogThread ? history : [],
    pendingTxns: history.filter((zxid) => !committed.includes(zxid)),
    committedRequests: usesCommitProcessor ? committed : [],
    // Only the invariant ServesWhatItSynchronized needs this. With 0, that invariant does not apply.
    synchronizedZxid: bounds.slowCommits ? (peer.packetsCommitted.at(-1) ?? 0) : 0,
  };
  return {
    disk: disks.at(-1)!,
    intermediateDisks: disks.slice(0, -1),
    database: applied.reduce((result, zxid) => apply(serverConstants, result, zxid), database),
    peer: after,
    // The ACK of NEWLEADER carries the start of the new epoch.
    acks: [makeZxid(disk.acceptedEpoch, 0)],
  };
}

/** The proposals that a learner logs at NEWLEADER. The others wait for UPTODATE. */
function historyToLog({ code }: Constants, { isObserver, peer }: Learner): Transactions {
  const waitsForUpToDate = !code.fixed("ZOOKEEPER-3911") || (isObserver && !code.fixed("observer-sync"));
  if (waitsForUpToDate) return [];
  const logsOnlyCommitted = code.fixed("ZOOKEEPER-4394");
  return peer.packetsNotLogged.filter((zxid) => !logsOnlyCommitted || peer.packetsCommitted.includes(zxid));
}

/** The disk after each write at NEWLEADER, in order. There is always one, for the epoch. */
function writesAtNewLeader(
  serverConstants: Constants,
  { disk, database, peer }: Learner,
  history: Transactions,
): readonly Disk[] {
  const { code } = serverConstants;
  const disks: Disk[] = [];
  const latest = (): Disk => disks.at(-1) ?? disk;

  if (peer.syncMode !== "DIFF") {
    // The fix of ZOOKEEPER-2872 syncs only a snapshot that the leader sent. That of 2310 syncs every one.
    const isSynced =
      code.fixed("ZOOKEEPER-2310") || (peer.syncMode === "SNAP" && code.fixed("ZOOKEEPER-2872"));
    // An unsynced snapshot may overwrite one with the same zxid. A crash in between then loses both.
    const halfWritten = isSynced ? undefined : duringSnapshot(serverConstants, disk, database);
    if (halfWritten !== undefined) disks.push(halfWritten);
    disks.push(takeSnapshot(serverConstants, disk, database, isSynced));
  }

  const writesEpochFirst = !code.fixed("ZOOKEEPER-4643");
  const usesLogThread = !code.fixed("ZOOKEEPER-4646");
  if (writesEpochFirst) disks.push({ ...latest(), currentEpoch: disk.acceptedEpoch });
  if (!usesLogThread) for (const zxid of history) disks.push(append(latest(), database, zxid));
  if (!writesEpochFirst) disks.push({ ...latest(), currentEpoch: disk.acceptedEpoch });
  return disks;
}

/**
 * `case Leader.UPTODATE` and what follows the loop: the follower starts to serve, and logs and commits what
 * is left.
 */
function upToDate(serverConstants: Constants, learner: Learner): Result {
  const { packetsNotLogged, packetsCommitted, pendingTxns, queuedRequests } = learner.peer;
  const serving: Following = {
    ...learner.peer,
    phase: "BROADCAST",
    syncMode: "UNKNOWN",
    packetsNotLogged: [],
    packetsCommitted: [],
  };
  let result = { database: learner.database, peer: packetsNotLogged.reduce(logRequest, serving) };
  for (const zxid of packetsCommitted) result = commit(serverConstants, result.database, result.peer, zxid);
  // What was logged at NEWLEADER without the log thread is acknowledged only now.
  const usesLogThread = !serverConstants.code.fixed("ZOOKEEPER-4646");
  const acks = usesLogThread ? [] : pendingTxns.filter((zxid) => !queuedRequests.includes(zxid));
  return { disk: learner.disk, ...result, acks };
}
