import { type ServerDisk, type Zxid, counterOf, epochOf, successorOf } from "../../../model/index.ts";
import { initialZxid } from "../../support/zxids.ts";
import { type LogRuns, runsOf } from "./log-runs.ts";

/** ZooKeeper's own purge never leaves fewer snapshots than this (DatadirCleanupManager, PurgeTxnLog). */
export const keptSnapshotsMin = 3;

/**
 * The first zxid of each log before which whole logs seem to have been deleted, and are not needed.
 *
 * A purge deletes the old logs in any order, and only then the old snapshots. If it is interrupted, it leaves
 * gaps between files. But a server that has lost transactions can also begin a new file, at its restart. The
 * snapshots tell the two apart, because a server writes one whenever it ends a full log:
 *
 *     logs                      snapshots
 *     [1 2 3] [8 9] [10]        6 9         deleted: the snapshot 6 is from the end of the log [4 .. 7]
 *     [1 2 3] [8 9] [10]        8 9         deleted: the snapshot 8 began a moment later
 *     [1 2 3] [5 6] [7] [8]     3 6 7 8     deleted: the log [4] began at a snapshot, and ended at a restart
 *     [8 9] [10]                0 9         deleted: these are the oldest logs
 *     [1 2 3] [5 6 7 8 9]       0 9         lost: no snapshot is near the gap
 *     [1 2 3 8 9] [10]          6 9         lost: the gap is within a file
 *     [1 2 3] [8 9]             0 6         lost: the server needs 7 at its next start
 */
export function zxidsAfterDeletedLogs(disk: ServerDisk): ReadonlySet<Zxid> {
  const snapshotZxids = disk.snapshots
    .filter(({ invalid, unread }) => invalid === undefined && unread === undefined)
    .map(({ zxid }) => zxid);
  const loaded = snapshotZxids.at(-1) ?? initialZxid;
  const isDeleted = (previous: LogRuns | undefined, before: Zxid, next: Zxid): boolean => {
    const reached = Math.max(before, snapshotZxids.findLast((zxid) => zxid < next) ?? initialZxid);
    // A disk that begins with a log has no gap there. Nor is there one that a snapshot closes.
    if (before === initialZxid && snapshotZxids[0]! >= next) return false;
    if (next <= successorOf(reached, next, disk.firstCounter)) return false;
    if (before === initialZxid || snapshotZxids.some((zxid) => isAtGap(zxid, before, next))) return true;
    // This sign is weaker, so it needs the snapshots that a purge leaves.
    const mayBePurged = snapshotZxids.filter((zxid) => zxid >= next).length >= keptSnapshotsMin;
    return mayBePurged && snapshotZxids.some((zxid) => isNearEnd(zxid, previous));
  };

  const found = new Set<Zxid>();
  let highest = initialZxid;
  let previous: LogRuns | undefined;
  for (const log of runsOf(disk)) {
    const { path, runs } = log;
    // A file can be skimmed in part, and so come twice.
    const next = path === previous?.path ? undefined : runs[0]?.from;
    if (next !== undefined && next <= loaded && isDeleted(previous, highest, next)) found.add(next);
    for (const { to } of runs) highest = Math.max(highest, to);
    previous = log;
  }
  return found;
}

/** True within the gap, and behind it for as many transactions as it is known to lack. */
function isAtGap(zxid: Zxid, before: Zxid, next: Zxid): boolean {
  const missing = epochOf(before) === epochOf(next) ? next - before - 1 : counterOf(next) - 1;
  return before < zxid && zxid < next + missing;
}

/** True in the second half of the log, and in its last epoch. A new leader's snapshot is of an earlier one. */
function isNearEnd(zxid: Zxid, log: LogRuns | undefined): boolean {
  const end = log?.runs.at(-1)?.to;
  if (log === undefined || end === undefined) return false;
  return zxid <= end && epochOf(zxid) === epochOf(end) && end - zxid < zxid - log.firstZxid;
}
