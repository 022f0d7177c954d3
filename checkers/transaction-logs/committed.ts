import { ZnodeTree } from "../../model/sequential/znodes/index.ts";
import type { LoggedTransaction, ServerDisk } from "../../model/server-disk.ts";
import { type Zxid, counterOf, epochOf } from "../../model/zxid.ts";
import { firstAtLeast } from "../ascending.ts";
import { type ServerLog, indexServerLog } from "./server-log.ts";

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
 * the newest transaction. `after` is the transaction before the first, 0 if there is none, and undefined if
 * it is unknown. O(records x servers).
 */
export function unbrokenLog(disks: readonly ServerDisk[]): {
  readonly records: readonly LoggedTransaction[];
  readonly after: Zxid | undefined;
} {
  const servers = disks.map(indexServerLog);
  const records: LoggedTransaction[] = [];
  let zxid: Zxid | undefined = Math.max(0, ...servers.map(({ last }) => last));
  while (zxid !== undefined && zxid !== 0) {
    const wanted: Zxid = zxid;
    const record = servers.find(({ byZxid }) => byZxid.has(wanted))?.byZxid.get(wanted)?.record;
    if (record === undefined) break;
    records.push(record);
    zxid = counterOf(wanted) > 1 ? wanted - 1 : endOfPreviousEpoch(wanted, servers);
  }
  return { records: records.reverse(), after: zxid };
}

/** The `unbrokenLog`, from the first point at which a tree fits it; undefined if none does. */
export function committedLog(disks: readonly ServerDisk[]): CommittedLog | undefined {
  const { records, after: zxid } = unbrokenLog(disks);
  if (zxid === 0) return { start: new ZnodeTree({ digests: true }), records };
  const zxids = new Set([zxid, ...records.map(({ transaction }) => transaction.header.zxid)]);
  const [oldest] = disks
    .flatMap(({ snapshots }) => snapshots)
    .filter((snapshot) => snapshot.readTree !== undefined && zxids.has(snapshot.zxid))
    .toSorted((a, b) => a.zxid - b.zxid);
  const start = oldest?.readTree?.();
  if (oldest === undefined || start === undefined) return undefined;
  return { start, records: records.filter(({ transaction }) => transaction.header.zxid > oldest.zxid) };
}

/**
 * The transaction before the first one of an epoch; 0 if there is none, and undefined if no disk shows it.
 * After an epoch without transactions, only its snapshot may be known, such as 1:0.
 */
function endOfPreviousEpoch(first: Zxid, servers: readonly ServerLog[]): Zxid | undefined {
  if (epochOf(first) <= 1) return 0;
  const witnesses = servers
    .filter(({ byZxid, purgedTo }) => byZxid.has(first) && purgedTo < first)
    .map(({ zxids, snapshots }) => {
      const logged = zxids[firstAtLeast(zxids, first) - 1] ?? 0;
      return { logged, received: snapshots.findLast(({ zxid }) => logged < zxid && zxid < first)?.zxid };
    });
  // The best witness logged both epochs without a snapshot in between. Next is a snapshot of a transaction.
  return (
    witnesses.find(({ received }) => received === undefined)?.logged ??
    witnesses.find(({ received = 0 }) => counterOf(received) > 0)?.received ??
    witnesses[0]?.received
  );
}
