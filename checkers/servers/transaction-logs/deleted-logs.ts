import { type ServerDisk, type Zxid, counterOf, epochOf, successorOf } from "../../../model/index.ts";
import { initialZxid } from "../../support/zxids.ts";
import { runsOf } from "./log-runs.ts";

/**
 * The first zxid of each log before which whole logs seem to have been deleted, and are not needed.
 *
 * A purge deletes the old logs in any order, and only then the old snapshots. If it is interrupted, it leaves
 * gaps between files. But a server that has lost transactions can also begin a new file, at its restart. The
 * snapshots tell the two apart, because a server writes one whenever it ends a full log:
 *
 *     logs [1 2 3] [8 9] [10]   snapshots 6 9    deleted: the snapshot 6 is from the end of the log [4 .. 7]
 *     logs [1 2 3] [8 9] [10]   snapshots 8 9    deleted: the snapshot 8 began a moment later
 *     logs [8 9] [10]           snapshots 0 9    deleted: these are the oldest logs
 *     logs [1 2 3] [5 6 7 8 9]  snapshots 0 9    lost: no snapshot is near the gap
 *     logs [1 2 3 8 9] [10]     snapshots 6 9    lost: the gap is within a file
 *     logs [1 2 3] [8 9]        snapshots 0 6    lost: the server needs 7 at its next start
 */
export function zxidsAfterDeletedLogs(disk: ServerDisk): ReadonlySet<Zxid> {
  const snapshotZxids = disk.snapshots
    .filter(({ invalid, unread }) => invalid === undefined && unread === undefined)
    .map(({ zxid }) => zxid);
  const loaded = snapshotZxids.at(-1) ?? initialZxid;
  const isDeleted = (before: Zxid, next: Zxid): boolean => {
    const reached = Math.max(before, snapshotZxids.findLast((zxid) => zxid < next) ?? initialZxid);
    // A disk that begins with a log has no gap there. Nor is there one that a snapshot closes.
    if (before === initialZxid && snapshotZxids[0]! >= next) return false;
    if (next <= successorOf(reached, next, disk.firstCounter)) return false;
    return before === initialZxid || snapshotZxids.some((zxid) => isAtGap(zxid, before, next));
  };

  const found = new Set<Zxid>();
  let highest = initialZxid;
  let previousPath: string | undefined;
  for (const { path, runs } of runsOf(disk)) {
    // A file can be skimmed in part, and so come twice.
    const next = path === previousPath ? undefined : runs[0]?.from;
    if (next !== undefined && next <= loaded && isDeleted(highest, next)) found.add(next);
    for (const { to } of runs) highest = Math.max(highest, to);
    previousPath = path;
  }
  return found;
}

/** True within the gap, and behind it for as many transactions as it is known to lack. */
function isAtGap(zxid: Zxid, before: Zxid, next: Zxid): boolean {
  const missing = epochOf(before) === epochOf(next) ? next - before - 1 : counterOf(next) - 1;
  return before < zxid && zxid < next + missing;
}
