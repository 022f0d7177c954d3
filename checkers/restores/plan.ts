import { type PlannedRestore, type ServerDisk, type SnapshotFile, counterOf } from "../../model/index.ts";
import { firstAtLeast } from "../ascending.ts";
import { groupBy } from "../group-by.ts";
import type { LoggedRecord } from "../transaction-logs/findings.ts";
import { lastShown } from "../transaction-logs/fuzzy-range.ts";
import { type ServerLog, indexServerLog } from "../transaction-logs/server-log.ts";

/**
 * A restore for each valid snapshot that holds a write, and whose fuzzy range is in its server's log.
 * O(records).
 */
export function planRestores(disk: ServerDisk): readonly PlannedRestore[] {
  const server = indexServerLog(disk);
  return server.snapshots.flatMap((snapshot) => {
    if (snapshot.newestZxid === 0 || snapshot.readTree === undefined) return [];
    const entries = fuzzyRecords(server, snapshot);
    const to = entries.at(-1)?.zxid ?? snapshot.zxid;
    if (to < lastShown(snapshot) || snapshot.invalidLastPart !== undefined) return [];
    const logs = [...groupBy(entries, ({ file }) => file)].map(([{ path, records, end }, inFile]) => ({
      path,
      start: inFile[0]!.record.offset,
      end: (records[records.indexOf(inFile.at(-1)!.record) + 1] ?? end).offset,
    }));
    const transactions = entries.map(({ record }) => record.transaction);
    return { server: disk.name, snapshot, to, transactions, logs };
  });
}

/**
 * The records up to the first one that the snapshot does not show. More of them would overwrite what a replay
 * gets wrong. They end early at a gap or a repetition.
 */
function fuzzyRecords(
  { entries, inOrder, zxids }: ServerLog,
  snapshot: SnapshotFile,
): readonly LoggedRecord[] {
  const first = inOrder[firstAtLeast(zxids, snapshot.zxid + 1)];
  if (first === undefined) return [];
  const found: LoggedRecord[] = [];
  let last = snapshot.zxid;
  for (let at = entries.indexOf(first); at < entries.length && last <= lastShown(snapshot); at++) {
    const entry = entries[at]!;
    const beginsEpoch = last === lastShown(snapshot) && entry.zxid > last && counterOf(entry.zxid) === 1;
    if ((entry.zxid !== last + 1 && !beginsEpoch) || entry.file.end.kind === "unread") break;
    found.push(entry);
    last = entry.zxid;
  }
  return found;
}
