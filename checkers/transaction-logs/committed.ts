import { ZnodeTree } from "../../model/sequential/znodes/index.ts";
import type { LoggedTransaction, ServerDisk } from "../../model/server-disk.ts";
import { type Zxid, counterOf, epochOf } from "../../model/zxid.ts";
import { minBy } from "../collections.ts";
import { initialZxid, newestOf } from "../zxids.ts";
import { type ServerLog, indexServerLog, findRecord, lastLoggedBefore } from "./server-log.ts";

/** The transactions that an ensemble has committed, in order and without gaps. */
export interface CommittedLog {
  /** The tree before the first of them. It is a fuzzy snapshot if the beginning of the logs was purged. */
  readonly start: ZnodeTree;
  /** The last ones may have been proposed only. */
  readonly records: readonly LoggedTransaction[];
}

/**
 * Merges disks that agree into one log, as far back as it has no gap. No single disk has it all: a server
 * that got a snapshot lacks transactions, and keeps some that were never committed. So this walks back from
 * the newest transaction. O(records x servers).
 */
export function unbrokenLog(disks: readonly ServerDisk[]): {
  readonly records: readonly LoggedTransaction[];
  /** The zxid before the first record: `initialZxid` if the log is complete, undefined if it is unknown. */
  readonly after: Zxid | undefined;
} {
  const servers = disks.map(indexServerLog);
  const records: LoggedTransaction[] = [];
  let zxid: Zxid | undefined = newestOf(servers.map(({ last }) => last));
  while (zxid !== undefined && zxid !== initialZxid) {
    const entry = findRecord(servers, zxid);
    if (entry === undefined) break;
    records.push(entry.record);
    // Zxids are consecutive within an epoch. What came before the counter 1 has to be found on the disks.
    zxid = counterOf(zxid) > 1 ? zxid - 1 : endOfPreviousEpoch(zxid, servers);
  }
  return { records: records.reverse(), after: zxid };
}

/** The `unbrokenLog`, from the first point at which a tree fits it; undefined if none does. */
export function committedLog(disks: readonly ServerDisk[]): CommittedLog | undefined {
  const { records, after: zxidBeforeLog } = unbrokenLog(disks);
  if (zxidBeforeLog === initialZxid) return { start: new ZnodeTree({ digests: true }), records };

  // The beginning is missing, so the log must start from a snapshot that it continues without a gap.
  const zxids = new Set([zxidBeforeLog, ...records.map(({ transaction }) => transaction.header.zxid)]);
  const fittingSnapshots = disks
    .flatMap(({ snapshots }) => snapshots)
    .filter((snapshot) => snapshot.readTree !== undefined && zxids.has(snapshot.zxid));
  // The oldest snapshot leaves the most transactions to replay, and so to check.
  const oldest = minBy(fittingSnapshots, ({ zxid }) => zxid);
  const start = oldest?.readTree?.();
  if (oldest === undefined || start === undefined) return undefined;
  return { start, records: records.filter(({ transaction }) => transaction.header.zxid > oldest.zxid) };
}

/**
 * The transaction before the first one of an epoch; undefined if no disk shows it.
 * After an epoch without transactions, only its snapshot may be known, such as 1:0.
 *
 * Within an epoch, zxids are consecutive. But 2:1 does not say where epoch 1 ended, so the servers that
 * logged 2:1 are the witnesses:
 *
 *     s1:  1:4  1:5                          2:1
 *     s2:  1:4  1:5  1:6                            (no witness; 1:6 was never committed)
 *     s3:  1:4            snapshot of 1:5    2:1
 *
 * s1 is the best one, because its log continues directly. The log of s3 has a gap, which its snapshot fills.
 */
function endOfPreviousEpoch(first: Zxid, servers: readonly ServerLog[]): Zxid | undefined {
  if (epochOf(first) <= 1) return initialZxid;

  // A server is no witness if a purge may have deleted what it had before that transaction.
  const witnesses = servers
    .filter(({ byZxid, purgedTo }) => byZxid.has(first) && purgedTo < first)
    .map((server) => {
      const lastLogged = lastLoggedBefore(server, first);
      const snapshotBetween = server.snapshots.findLast(
        ({ zxid }) => lastLogged < zxid && zxid < first,
      )?.zxid;
      return { lastLogged, snapshotBetween };
    });
  const direct = witnesses.find(({ snapshotBetween }) => snapshotBetween === undefined);
  if (direct !== undefined) return direct.lastLogged;

  // Every witness has a snapshot after its last record, so that snapshot says where the epoch ended. One with
  // the counter 0 is the last choice: it names no transaction, so the walk back would stop there.
  const snapshotZxids = witnesses.flatMap(({ snapshotBetween }) => snapshotBetween ?? []);
  return snapshotZxids.find((zxid) => counterOf(zxid) > 0) ?? snapshotZxids[0];
}
