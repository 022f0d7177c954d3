import type { SnapshotFile, Zxid } from "../../model/index.ts";
import { firstAtLeast } from "../ascending.ts";
import type { ServerLog } from "./server-log.ts";

/** The newest transaction that a snapshot shows. It can also hold a part of the next one. */
export function lastShown({ zxid, newestZxid, digest }: SnapshotFile): Zxid {
  return Math.max(zxid, newestZxid, digest?.zxid ?? 0);
}

/**
 * How many transactions we allow a server to apply after the last one that has left a zxid in its snapshot.
 */
export const unseenMax = 1000;

/**
 * For each snapshot, the record after which it holds nothing from the future; infinite if the log ends before
 * that.
 *
 * Deletions and changes of ACLs leave no zxid in a snapshot, so only its digest (3.6 and later) tells when it
 * was finished. A tree that came from the leader was fuzzy before it was written, and can still be so in the
 * next snapshots.
 */
export function fuzzyEnds({ snapshots, zxids, byZxid }: ServerLog): ReadonlyMap<SnapshotFile, Zxid> {
  const ends = new Map<SnapshotFile, Zxid>();
  let end = 0;
  for (const snapshot of snapshots) {
    const { zxid, newestZxid, digest } = snapshot;
    const isKnown = newestZxid === 0 || (digest !== undefined && byZxid.has(zxid));
    const next = firstAtLeast(zxids, lastShown(snapshot) + 1);
    end = Math.max(end, zxids[next + (isKnown ? 0 : unseenMax)] ?? Infinity);
    ends.set(snapshot, end);
  }
  return ends;
}
