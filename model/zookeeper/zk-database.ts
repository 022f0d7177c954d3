import type { Constants } from "./constants.ts";
import { JavaException } from "./java-exception.ts";
import { emptySnapshot, newLog, type Database, type Disk, type OpenLog, type Snapshot } from "./state.ts";
import { describeZxid, epochOf, type Transactions, type Zxid } from "./zxid.ts";

/*
 * What a server stores. Its `Disk` has a snapshot and a log. Its `Database`, in memory, has the applied
 * transactions (`dataTree`) and a cache of the latest ones (`committedLog`). A transaction is just its zxid,
 * and a snapshot's *name* is the zxid in its file name.
 *
 * Each function mirrors a Java method, defects included. `code.fixed(id)` is true if the release has that
 * fix.
 */

/** `ZKDatabase.loadDataBase`: the newest snapshot, and the log entries after it. */
export function loadDataBase(constants: Constants, disk: Disk, openLog: OpenLog = newLog): Database {
  const { transactions, zxid } = disk.snapshot;
  const snapshot = { dataTree: transactions, lastProcessedZxid: zxid, committedLog: [], openLog };
  return fastForwardFromEdits(constants, disk, snapshot);
}

/** `ZKDatabase.fastForwardDataBase`: applies what the log has beyond the database. */
export function fastForwardDataBase(constants: Constants, disk: Disk, database: Database): Database {
  const lastLoggedZxid = Math.max(disk.snapshot.zxid, disk.log.at(-1) ?? 0);
  // With the fix, a database that is ahead of the disk is read from the disk again.
  if (constants.code.fixed("ZOOKEEPER-4882") && lastLoggedZxid < database.lastProcessedZxid)
    return loadDataBase(constants, disk, database.openLog);
  return fastForwardFromEdits(constants, disk, database);
}

/**
 * `FileTxnSnapLog.fastForwardFromEdits`. `FileTxnIterator` skips only the entries before the first new
 * transaction.
 */
function fastForwardFromEdits(constants: Constants, { log }: Disk, database: Database): Database {
  const first = log.findIndex((zxid) => zxid > database.lastProcessedZxid);
  const edits = first < 0 ? [] : log.slice(first);
  return edits.reduce(
    (result, zxid) => addCommittedProposal(constants, processTxn(result, zxid), zxid),
    database,
  );
}

/** `DataTree.processTxn` */
export function processTxn(database: Database, zxid: Zxid): Database {
  const { dataTree, lastProcessedZxid } = database;
  return {
    ...database,
    // A snapshot can hold transactions beyond its name, so the replay of the log may bring one again.
    dataTree: dataTree.includes(zxid) ? dataTree : [...dataTree, zxid],
    lastProcessedZxid: Math.max(lastProcessedZxid, zxid),
  };
}

/** `ZKDatabase.addCommittedProposal`. Throws JavaException for a hole, from 3.9.4 on. */
export function addCommittedProposal({ code, bounds }: Constants, database: Database, zxid: Zxid): Database {
  const maxCommittedLog = database.committedLog.at(-1);
  if (code.fixed("ZOOKEEPER-4925") && maxCommittedLog !== undefined) {
    if (zxid <= maxCommittedLog) return database;
    // Zxids may jump only into a later epoch.
    const leavesHole = zxid !== maxCommittedLog + 1 && epochOf(zxid) <= epochOf(maxCommittedLog);
    if (leavesHole)
      throw new JavaException(
        `IllegalStateException in ZKDatabase.addCommittedProposal: ${describeZxid(zxid)} does not follow ${describeZxid(maxCommittedLog)}`,
      );
  }
  return { ...database, committedLog: [...database.committedLog, zxid].slice(-bounds.committedLog) };
}

/** `ZKDatabase.append` and `commit`. */
export function append(disk: Disk, { openLog }: Database, zxid: Zxid): Disk {
  // Nobody reads what follows a torn record, so it counts as not written.
  if (openLog.isTorn) return disk;
  // What a failed write has left in the buffer comes first, unless it has reached the log since.
  const buffer = openLog.buffer.filter((each) => !disk.log.includes(each) && each !== zxid);
  return { ...disk, log: [...disk.log, ...buffer, zxid] };
}

/**
 * `FileTxnLog.truncate` and `ZKDatabase.truncateLog`. Throws JavaException if the log ends before that zxid,
 * because the later transactions came in a snapshot.
 */
export function truncateLog({ code }: Constants, disk: Disk, zxid: Zxid): Disk {
  const { snapshot, log } = disk;
  // The log is cut after the first transaction that is not older than the zxid. Without the fix, that one
  // stays even if it is newer: [1:1, 2:1] truncated to 1:2 still has 2:1.
  const first = log.findIndex((each) => each >= zxid);
  if (first < 0)
    throw new JavaException(
      `System.exit in Learner.syncWithLeader: the log ends before ${describeZxid(zxid)}, so it cannot be truncated`,
      { endsProcess: true },
    );
  const keepsFirst = log[first] === zxid || !code.fixed("truncation");
  const truncated = { ...disk, log: log.slice(0, keepsFirst ? first + 1 : first) };
  if (snapshot.zxid <= zxid || !code.fixed("ZOOKEEPER-1549")) return truncated;
  // The fix removes a snapshot that has truncated transactions. An older snapshot, and the log after it, hold
  // the same transactions up to this zxid.
  const older = { zxid, transactions: snapshot.transactions.filter((each) => each <= zxid) };
  return { ...truncated, snapshot: older };
}

/**
 * `FileTxnSnapLog.save`. A snapshot with an older name than another is never loaded. One with the same name
 * replaces it. `isSynced`: whether it is on the disk for certain when the method returns.
 */
export function takeSnapshot(
  { code, bounds }: Constants,
  disk: Disk,
  { dataTree, lastProcessedZxid }: Database,
  isSynced: boolean = code.fixed("ZOOKEEPER-2310"),
): Disk {
  const { snapshot, olderSnapshot, log } = disk;
  if (lastProcessedZxid < snapshot.zxid) return disk;
  const isReplaced = lastProcessedZxid === snapshot.zxid;
  // The model keeps the previous snapshot only if the log cannot replace it.
  const previous = isInLog(snapshot, log) ? null : snapshot;
  return {
    ...disk,
    snapshot: { zxid: lastProcessedZxid, transactions: dataTree },
    olderSnapshot: isReplaced ? olderSnapshot : previous,
    // Only a power cut can lose a snapshot. Without those, the flag stays true, which saves states.
    isSnapshotSynced: isSynced || !bounds.powerCuts,
  };
}

/** Whether a server that loses this snapshot reads the same from its log. */
function isInLog({ zxid, transactions }: Snapshot, log: Transactions): boolean {
  const logged = log.filter((each) => each <= zxid);
  return logged.length === transactions.length && logged.every((each, index) => each === transactions[index]);
}

/**
 * What is left when the newest snapshot is not complete. `FileSnap.deserialize` then takes the one before it.
 */
export function withoutNewestSnapshot(disk: Disk): Disk {
  const snapshot = disk.olderSnapshot ?? emptySnapshot;
  return { ...disk, snapshot, olderSnapshot: null, isSnapshotSynced: true };
}

/**
 * The disk while `FileSnap.serialize` writes a snapshot; undefined if that one has a name of its own, so that
 * nothing is lost if it is not completed. Without fsync the file is written in place.
 */
export function duringSnapshot({ code }: Constants, disk: Disk, database: Database): Disk | undefined {
  if (database.lastProcessedZxid !== disk.snapshot.zxid || code.fixed("snapshot-in-place")) return undefined;
  return withoutNewestSnapshot(disk);
}
