import { disabled, type Action } from "../specification/index.ts";
import { nextPacket, send, takePacket } from "./channels.ts";
import { ownConstants, type Constants } from "./constants.ts";
import { commit, logRequest } from "./follower.ts";
import { attempt, JavaException } from "./java-exception.ts";
import type { Packet } from "./packets.ts";
import { crash, leave, restart } from "./quorum-peer.ts";
import { withSnapshotThread } from "./snapshot-thread.ts";
import { zookeeper, type Database, type Disk, type Following, type ZooKeeper } from "./state.ts";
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
import { describeZxid, epochOf, makeZxid, type Transactions, type Zxid } from "./zxid.ts";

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
  // Half a snapshot, all of it, each transaction, and the epoch, which is the last or the first.
  const writeCounts = Array.from({ length: bounds.transactions + 2 }, (_, index) => index + 1);

  /** `Learner.syncWithLeader`: follower i processes the next packet of its leader j. */
  const SyncWithLeader = zookeeper.action("SyncWithLeader", eachPair, (now, next, i, j) => {
    const peer = now.peer[i];
    if (peer.state !== "FOLLOWING" || peer.leader !== j || peer.phase === "BROADCAST") return disabled;
    const packet = nextPacket(now, j, i);
    if (packet === null) return disabled;
    const own = ownConstants(constants, now.isUpgraded, i);
    if (
      packet.type === "TRUNC" &&
      own.code.fixed("truncated-snapshot") &&
      now.disk[i].log.every((zxid) => zxid < packet.zxid)
    ) {
      restart(constants, now, next, i, own, withoutNewestSnapshot(now.disk[i]));
      return;
    }

    const replacesDatabase = packet.type === "SNAP" || packet.type === "TRUNC";
    const learner = {
      isObserver: now.isObserver[i],
      // The thread that writes a snapshot keeps the DataTree that it began with.
      disk: replacesDatabase ? withSnapshotThread(own, now, i) : now.disk[i],
      database: now.database[i],
      peer,
    };
    const result = attempt(() => syncWithLeader(own, learner, packet));
    if (result instanceof JavaException) {
      leave(constants, now, next, i, { exception: result });
      return;
    }

    takePacket(next, j, i);
    if (replacesDatabase) next.snapshotThread[i] = null;
    next.disk[i] = result.disk;
    next.database[i] = result.database;
    next.peer[i] = result.peer;
    const acks = (result.acks ?? []).map((zxid): Packet => ({ type: "ACK", zxid }));
    send(next, i, j, acks);
  });

  /**
   * The log thread writes and acknowledges what NEWLEADER gave it, before the learner acknowledges NEWLEADER
   * itself.
   */
  const AckProposalBeforeNewLeader = zookeeper.action(
    "AckProposalBeforeNewLeader",
    eachPair,
    (now, next, i, j) => {
      const own = ownConstants(constants, now.isUpgraded, i);
      const { fixed } = own.code;
      const usesLogThread = fixed("ZOOKEEPER-3911") && !fixed("ZOOKEEPER-4646");
      if (!usesLogThread || fixed("ZOOKEEPER-4685")) return disabled;
      const peer = now.peer[i];
      if (peer.state !== "FOLLOWING" || peer.leader !== j || peer.phase !== "SYNCHRONIZATION")
        return disabled;
      if (nextPacket(now, j, i)?.type !== "NEWLEADER") return disabled;
      const learner = { isObserver: now.isObserver[i], disk: now.disk[i], database: now.database[i], peer };
      const after = newLeader(own, learner);
      const [first, ...queuedRequests] = after.peer.queuedRequests;
      if (first === undefined) return disabled;
      takePacket(next, j, i);
      next.disk[i] = append(after.disk, after.database, first);
      next.peer[i] = { ...after.peer, queuedRequests };
      const acks = [first, ...(after.acks ?? [])];
      send(
        next,
        i,
        j,
        acks.map((zxid): Packet => ({ type: "ACK", zxid })),
      );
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
      const peer = now.peer[i];
      if (peer.state !== "FOLLOWING" || peer.leader !== j || peer.phase !== "SYNCHRONIZATION")
        return disabled;
      if (nextPacket(now, j, i)?.type !== "NEWLEADER") return disabled;
      const learner = { isObserver: now.isObserver[i], disk: now.disk[i], database: now.database[i], peer };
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
      const own = ownConstants(constants, now.isUpgraded, i);
      const peer = now.peer[i];
      if (peer.state !== "FOLLOWING" || peer.leader !== j || peer.phase !== "SYNCHRONIZATION")
        return disabled;
      if (nextPacket(now, j, i)?.type !== "NEWLEADER") return disabled;
      const disk = now.disk[i];
      const database = now.database[i];
      const result = attempt(() => newLeader(own, { isObserver: now.isObserver[i], disk, database, peer }));
      if (result instanceof JavaException) return disabled;
      const buffer = result.disk.log.slice(disk.log.length);
      if (buffer.length === 0) return disabled;
      const openLog = { ...database.openLog, buffer };
      leave(constants, now, next, i, {
        database: own.code.fixed("sync-disk-error")
          ? loadDataBase(own, disk)
          : { ...result.database, openLog },
      });
      next.diskErrors = now.diskErrors + 1;
    },
    { fault: true },
  );

  return [SyncWithLeader, AckProposalBeforeNewLeader, CrashInNewLeader, DiskErrorInNewLeader];
}

/** `Learner.syncWithLeader`, one packet of it. Throws JavaException. */
function syncWithLeader(constants: Constants, learner: Learner, packet: Packet): Result {
  const { code } = constants;
  const { disk, database, peer } = learner;
  const { zxid } = packet;
  switch (packet.type) {
    case "DIFF": {
      const lastProcessedZxid = code.fixed("ZOOKEEPER-2355") ? database.lastProcessedZxid : zxid;
      return { disk, database: { ...database, lastProcessedZxid }, peer: { ...peer, syncMode: "DIFF" } };
    }
    case "SNAP": {
      const { dataTree } = packet;
      const received = { ...database, dataTree, lastProcessedZxid: zxid, committedLog: [] };
      return { disk, database: received, peer: { ...peer, syncMode: "SNAP" } };
    }
    case "TRUNC": {
      const truncated = truncateLog(constants, disk, zxid);
      const loaded = { ...loadDataBase(constants, truncated), lastProcessedZxid: zxid };
      return { disk: truncated, database: loaded, peer: { ...peer, syncMode: "TRUNC" } };
    }
    case "PROPOSAL": {
      enforceContinuousProposal(constants, peer, zxid);
      return { disk, database, peer: { ...peer, packetsNotLogged: [...peer.packetsNotLogged, zxid] } };
    }
    case "COMMIT":
      return commitInSync(constants, learner, zxid);
    case "INFORM": {
      enforceContinuousProposal(constants, peer, zxid);
      const proposed = { ...peer, packetsNotLogged: [...peer.packetsNotLogged, zxid] };
      return commitInSync(constants, { ...learner, peer: proposed }, zxid);
    }
    case "NEWLEADER":
      return newLeader(constants, learner);
    case "UPTODATE":
      return upToDate(constants, learner);
    default:
      throw new RangeError(`a leader does not send ${packet.type}`);
  }
}

/** `Learner.enforceContinuousProposal`, from 3.9.4 on. */
function enforceContinuousProposal({ code }: Constants, { packetsNotLogged }: Following, zxid: Zxid): void {
  const lastQueued = packetsNotLogged.at(-1);
  if (!code.fixed("ZOOKEEPER-4925") || lastQueued === undefined || zxid === lastQueued + 1) return;
  if (epochOf(zxid) <= epochOf(lastQueued))
    throw new JavaException(
      `Exception in Learner.enforceContinuousProposal: ${describeZxid(zxid)} does not follow ${describeZxid(lastQueued)}`,
    );
}

/** `case Leader.COMMIT` */
function commitInSync(constants: Constants, { disk, database, peer }: Learner, zxid: Zxid): Result {
  const { code } = constants;
  const writeToTxnLog = peer.syncMode === "DIFF" || peer.phase === "ACKNOWLEDGED";
  const [first, ...others] = peer.packetsNotLogged;
  if (first === undefined && !(code.is34 && writeToTxnLog))
    throw new JavaException("NullPointerException in Learner.syncWithLeader");
  if (writeToTxnLog)
    return { disk, database, peer: { ...peer, packetsCommitted: [...peer.packetsCommitted, zxid] } };
  if (first !== zxid) return { disk, database, peer };
  return { disk, database: apply(constants, database, zxid), peer: { ...peer, packetsNotLogged: others } };
}

/** `ZooKeeperServer.processTxn` as `syncWithLeader` calls it. */
function apply(constants: Constants, database: Database, zxid: Zxid): Database {
  const applied = processTxn(database, zxid);
  return constants.code.fixed("ZOOKEEPER-4925") ? addCommittedProposal(constants, applied, zxid) : applied;
}

/**
 * `case Leader.NEWLEADER`: the follower saves what it has received, and the new epoch, and acknowledges the
 * leader.
 */
function newLeader(constants: Constants, { isObserver, disk, database, peer }: Learner): Result {
  const { code, bounds } = constants;
  const written: Disk[] = [];
  const write = (file: Disk): void => void written.push(file);
  const current = (): Disk => written.at(-1) ?? disk;
  const epoch = disk.acceptedEpoch;
  const setCurrentEpoch = (): void => write({ ...current(), currentEpoch: epoch });

  if (peer.syncMode !== "DIFF") {
    // Only a snapshot that the leader sent is synced to the disk, since the fix of ZOOKEEPER-2872.
    const isSynced =
      code.fixed("ZOOKEEPER-2310") || (peer.syncMode === "SNAP" && code.fixed("ZOOKEEPER-2872"));
    const during = isSynced ? undefined : duringSnapshot(constants, disk, database);
    if (during !== undefined) write(during);
    write(takeSnapshot(constants, disk, database, isSynced));
  }

  // Before the fix of ZOOKEEPER-4643, the epoch is written before the history.
  if (!code.fixed("ZOOKEEPER-4643")) setCurrentEpoch();
  // Before the fix of ZOOKEEPER-3911 everything waits for UPTODATE. Before the fix of 4394, this includes
  // what is not committed.
  const isCommitted = (zxid: Zxid): boolean => peer.packetsCommitted.includes(zxid);
  const waitsForUpToDate = !code.fixed("ZOOKEEPER-3911") || (isObserver && !code.fixed("observer-sync"));
  const history = waitsForUpToDate
    ? []
    : peer.packetsNotLogged.filter((z) => !code.fixed("ZOOKEEPER-4394") || isCommitted(z));
  if (code.fixed("ZOOKEEPER-4646")) for (const zxid of history) write(append(current(), database, zxid));
  if (code.fixed("ZOOKEEPER-4643")) setCurrentEpoch();

  const applied = code.fixed("ZOOKEEPER-4785") ? history.filter(isCommitted) : [];
  const isSlow = bounds.slowCommits && !code.fixed("ZOOKEEPER-3023");
  const after: Following = {
    ...peer,
    phase: "ACKNOWLEDGED",
    packetsNotLogged: peer.packetsNotLogged.filter((zxid) => !history.includes(zxid)),
    packetsCommitted: peer.packetsCommitted.filter((zxid) => !applied.includes(zxid)),
    queuedRequests: code.fixed("ZOOKEEPER-4646") ? [] : history,
    pendingTxns: history.filter((zxid) => !applied.includes(zxid)),
    committedRequests: isSlow ? applied : [],
    synchronizedZxid: bounds.slowCommits ? (peer.packetsCommitted.at(-1) ?? 0) : 0,
  };
  return {
    disk: current(),
    intermediateDisks: written.slice(0, -1),
    database: isSlow ? database : applied.reduce((result, zxid) => apply(constants, result, zxid), database),
    peer: after,
    acks: [makeZxid(epoch, 0)],
  };
}

/**
 * `case Leader.UPTODATE` and what follows the loop: the follower starts to serve, and logs and commits what
 * is left.
 */
function upToDate(constants: Constants, learner: Learner): Result {
  const { packetsNotLogged, packetsCommitted, pendingTxns, queuedRequests } = learner.peer;
  const serving: Following = {
    ...learner.peer,
    phase: "BROADCAST",
    syncMode: "UNKNOWN",
    packetsNotLogged: [],
    packetsCommitted: [],
  };
  const logged = packetsNotLogged.reduce(logRequest, serving);
  const result = packetsCommitted.reduce(
    ({ database, peer }, zxid) => commit(constants, database, peer, zxid),
    { database: learner.database, peer: logged },
  );
  // What was logged at NEWLEADER without the log thread is acknowledged only now.
  const acks = pendingTxns.filter((zxid) => !queuedRequests.includes(zxid));
  return { disk: learner.disk, ...result, ...(constants.code.fixed("ZOOKEEPER-4646") ? { acks } : {}) };
}
