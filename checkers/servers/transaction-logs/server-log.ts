import { type ServerDisk, type SnapshotFile, type Zxid, epochOf } from "../../../model/index.ts";
import { firstAtLeast } from "../../../model/ascending.ts";
import { afterAllZxids, initialZxid, newestOf } from "../../support/zxids.ts";
import { keptSnapshotsMin, zxidsAfterDeletedLogs } from "./deleted-logs.ts";
import type { LoggedRecord } from "./findings.ts";

/** Which transactions a server has. That is enough to say who lacks one. */
export interface ZxidLog {
  readonly name: string;
  readonly disk: ServerDisk;
  readonly byZxid: Pick<ReadonlySet<Zxid>, "has">;
  /** Those in `byZxid`, ascending. */
  readonly zxids: readonly Zxid[];
  /** Zxids whose first entry comes after that of a higher one. */
  readonly late: ReadonlySet<Zxid>;
  /** The newest readable record; `initialZxid` if there is none. */
  readonly last: Zxid;
  readonly lastOfEpoch: ReadonlyMap<number, Zxid>;
  /**
   * The snapshots that a server would load, and those that nobody could read, in the order of their zxids.
   */
  readonly snapshots: readonly SnapshotFile[];
  /**
   * A gap that ends at or before this zxid proves nothing, because a snapshot that covered it may have been
   * deleted. 0 if everything that the server ever wrote may still be there.
   */
  readonly purgedTo: Zxid;
  /** See `zxidsAfterDeletedLogs`. The gap before each of these zxids proves nothing either. */
  readonly afterDeletedLogs: ReadonlySet<Zxid>;
  /** False if the snapshot folder was not given. A snapshot may then cover any gap. */
  readonly hasDataFolder: boolean;
}

/** The decoded records of a server. */
export interface ServerLog extends ZxidLog {
  /** Every readable record, in the order in which the server reads them. */
  readonly entries: readonly LoggedRecord[];
  /** The first entry of each zxid. */
  readonly byZxid: ReadonlyMap<Zxid, LoggedRecord>;
  /** The values of `byZxid`, parallel to `zxids`. */
  readonly inOrder: readonly LoggedRecord[];
}

type RecordIndex = Pick<ServerLog, "byZxid" | "late" | "inOrder" | "zxids" | "last" | "lastOfEpoch">;

export function indexServerLog(disk: ServerDisk): ServerLog {
  const entries = disk.logs.flatMap((file) =>
    file.records.map((record) => ({ zxid: record.transaction.header.zxid, record, file })),
  );

  // On a large disk, only the newer logs are decoded, and the older ones count as purged here.
  // `checkSkimmedLogs` checks those. A snapshot is of use only if the decoded logs continue it.
  const firstDecoded = firstDecodedZxid(disk);
  const snapshots = disk.snapshots.filter(
    ({ invalid, zxid }) => invalid === undefined && zxid + 1 >= firstDecoded,
  );
  const purgedTo = Math.max(firstDecoded, purgedUpTo(disk.logs, snapshots));

  // Snapshots and epoch files are in one folder, so either shows that it was given.
  const hasEpochFile = disk.currentEpoch !== undefined || disk.acceptedEpoch !== undefined;
  const hasDataFolder = disk.snapshots.length > 0 || hasEpochFile;
  const afterDeletedLogs = zxidsAfterDeletedLogs(disk);
  return {
    name: disk.name,
    disk,
    entries,
    ...indexRecords(entries),
    snapshots,
    purgedTo,
    afterDeletedLogs,
    hasDataFolder,
  };
}

function firstDecodedZxid({ skimmed, logs }: ServerDisk): Zxid {
  if (skimmed === undefined) return initialZxid;
  return logs[0]?.firstZxid ?? afterAllZxids;
}

function indexRecords(entries: readonly LoggedRecord[]): RecordIndex {
  const byZxid = new Map<Zxid, LoggedRecord>();
  const late = new Set<Zxid>();
  let last = initialZxid;
  for (const entry of entries) {
    const { zxid } = entry;
    if (byZxid.has(zxid)) continue;
    byZxid.set(zxid, entry);
    if (zxid < last) late.add(zxid);
    else last = zxid;
  }

  const inOrder = [...byZxid.values()].sort((a, b) => a.zxid - b.zxid);
  const zxids = inOrder.map(({ zxid }) => zxid);
  const lastOfEpoch = new Map<number, Zxid>();
  for (const zxid of zxids) lastOfEpoch.set(epochOf(zxid), zxid);
  return { byZxid, late, inOrder, zxids, last, lastOfEpoch };
}

/**
 * The zxid up to which deleted files may explain a gap (`ServerLog.purgedTo`). With a log that begins at 1:5:
 *
 *     snapshots 1:6 1:8 1:9   1:6   ZooKeeper's own purge may have deleted older snapshots
 *     snapshot 1:4            0     too few for a purge, and the snapshot precedes the log
 *     snapshot 1:8, or none   1:5   the files before the log may have been deleted in another way
 */
export function purgedUpTo(
  logs: readonly { readonly firstZxid: Zxid }[],
  snapshots: readonly SnapshotFile[],
): Zxid {
  const [oldest] = snapshots;
  const firstLogged = logs[0]?.firstZxid ?? initialZxid;
  // A purge deletes the snapshots before the oldest remaining one.
  const mayBePurged = oldest !== undefined && snapshots.length >= keptSnapshotsMin;
  if (mayBePurged) return oldest.zxid;

  const beginsWithSnapshot = oldest !== undefined && oldest.zxid < firstLogged;
  return beginsWithSnapshot ? initialZxid : firstLogged;
}

export function findRecord(servers: readonly ServerLog[], zxid: Zxid): LoggedRecord | undefined {
  return servers.find(({ byZxid }) => byZxid.has(zxid))?.byZxid.get(zxid);
}

export function newestSnapshotZxid(server: ZxidLog): Zxid {
  return server.snapshots.at(-1)?.zxid ?? initialZxid;
}

/** The server has reached this zxid: everything up to it is in the log or in a snapshot. */
export function reachedZxid(server: ZxidLog): Zxid {
  return Math.max(server.last, newestSnapshotZxid(server));
}

export type AbsenceFromLog =
  /** The server has not reached it, or a snapshot may hold it. */
  | "legal"
  /** The server skipped it: it logged later transactions, and no snapshot from before those can hold it. */
  | "lost"
  /** It may be in a file that was not given, or could not be read. */
  | "unknown";

/**
 * A gap in a log is legal if it contains a snapshot at or after the missing transactions. The server then
 * received another server's tree. A later snapshot proves nothing, because it holds the server's own tree
 * without them. For example, 1:4 is missing here:
 *
 *     log 1:1 1:2 1:7 1:8, snapshot 1:6   legal: the leader sent its tree at 1:6
 *     log 1:1 1:2 1:7 1:8, snapshot 1:8   lost: the server applied 1:7 to the tree of 1:2
 *     log 1:1 1:2                         legal: the server is only behind
 */
export function classifyAbsence(server: ZxidLog, zxid: Zxid): AbsenceFromLog {
  if (zxid >= server.last || server.byZxid.has(zxid)) return "legal";
  // The first record after the missing one. It exists, because `zxid` is less than `server.last`.
  const afterGap = server.zxids[firstAtLeast(server.zxids, zxid)] as Zxid;
  if (afterGap <= server.purgedTo || server.afterDeletedLogs.has(afterGap)) return "legal";
  if (server.snapshots.some((snapshot) => zxid <= snapshot.zxid && snapshot.zxid < afterGap)) return "legal";
  if (mayBeUnread(server, zxid)) return "unknown";
  if (server.hasDataFolder) return "lost";

  // The snapshots were not given. One of them may fill the gap, unless no leader would have sent one.
  const beforeGap = lastLoggedBefore(server, zxid);
  const isTooShortForSnapshot =
    epochOf(beforeGap) === epochOf(afterGap) && afterGap - beforeGap <= sentByDiffMax;
  return isTooShortForSnapshot ? "lost" : "unknown";
}

function lastLoggedBefore({ zxids }: ZxidLog, zxid: Zxid): Zxid {
  return zxids[firstAtLeast(zxids, zxid) - 1] ?? initialZxid;
}

/**
 * A leader sends no snapshot to a follower that is at most this many transactions behind
 * (ZKDatabase.commitLogCount).
 */
const sentByDiffMax = 500;

function mayBeUnread(server: ZxidLog, zxid: Zxid): boolean {
  const { skimmed = [], logs: decoded } = server.disk;
  return [...skimmed, ...decoded].some(({ end, firstZxid }, index, logs) => {
    const next = logs[index + 1]?.firstZxid ?? afterAllZxids;
    return end.kind === "unread" && firstZxid <= zxid && zxid < next;
  });
}

/**
 * The newest record that a snapshot may have replaced. A snapshot with a later zxid than everything logged
 * before it is another server's tree (SNAP). The server continued from that tree, which need not contain what
 * it had logged. With the log 1:1 1:2 1:3 2:5 and the snapshot 2:4, the result is 1:3. It is `initialZxid` if
 * nothing can have been replaced.
 */
export function lastReplacedZxidOf(server: ZxidLog): Zxid {
  const receivedSnapshots = server.snapshots.filter(({ zxid }) => !server.byZxid.has(zxid));
  // A purge may have deleted a received snapshot, which can have been anywhere before the oldest one.
  const [oldest] = server.snapshots;
  const mayBePurged = oldest !== undefined && server.snapshots.length >= keptSnapshotsMin;
  const boundaries = mayBePurged ? [oldest, ...receivedSnapshots] : receivedSnapshots;
  return newestOf(boundaries.map(({ zxid }) => lastLoggedBefore(server, zxid)));
}

/** The newest transaction that a snapshot shows. It can also hold a part of the next one. */
export function lastShown({ zxid, newestZxid, digest }: SnapshotFile): Zxid {
  return Math.max(zxid, newestZxid, digest?.zxid ?? initialZxid);
}

/**
 * How many transactions we allow a server to apply after the last one that has left a zxid in its snapshot.
 */
const unseenMax = 1000;

/**
 * For each snapshot, the zxid of the last record in its fuzzy range; `afterAllZxids` if the log ends earlier.
 *
 * A tree that came from the leader was fuzzy before it was written, and can still be so in the next
 * snapshots. So no range ends before that of an earlier snapshot.
 */
export function fuzzyEnds(server: ServerLog): ReadonlyMap<SnapshotFile, Zxid> {
  const ends = new Map<SnapshotFile, Zxid>();
  let end = initialZxid;
  for (const snapshot of server.snapshots) {
    end = Math.max(end, ownFuzzyEnd(snapshot, server));
    ends.set(snapshot, end);
  }
  return ends;
}

/**
 * Deletions and changes of ACLs leave no zxid in a snapshot, so only its digest (3.6 and later) tells when it
 * was finished. If that moment is unknown, the range gets `unseenMax` more records.
 */
function ownFuzzyEnd(snapshot: SnapshotFile, { zxids, byZxid }: ServerLog): Zxid {
  const showsNoTransaction = snapshot.newestZxid === initialZxid;
  const isOwnSnapshot = byZxid.has(snapshot.zxid);
  const isEndKnown = showsNoTransaction || (isOwnSnapshot && snapshot.digest !== undefined);

  const firstUnshownIndex = firstAtLeast(zxids, lastShown(snapshot) + 1);
  const endIndex = isEndKnown ? firstUnshownIndex : firstUnshownIndex + unseenMax;
  return zxids[endIndex] ?? afterAllZxids;
}
