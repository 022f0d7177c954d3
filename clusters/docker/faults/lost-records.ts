import { type Repair, type Zxid, epochOf, formatZxid, plural, makeZxid } from "../../../model/index.ts";
import { bufferSource, ProtocolError, readLog } from "../../protocol/index.ts";

/**
 * Finds transactions that a server has logged but will not read again: complete records after an incomplete
 * one, and gaps between zxids. `logs` contains the files of version-2 by path. `snapshots` contains the zxids
 * of the snapshots, because logs may lack what the newest one contains. Returns undefined if nothing is lost.
 */
export function lostRecords(
  logs: Readonly<Record<string, Buffer>>,
  snapshots: readonly Zxid[],
): Required<Pick<Repair, "kind" | "zxid" | "lastZxid" | "summary">> | undefined {
  const newest = Math.max(0, ...snapshots);
  const readable = new Set<Zxid>();
  const behind = new Set<Zxid>();
  for (const log of Object.values(logs)) {
    for (const [zxid, isBehind] of recordsOf(log)) {
      if (zxid > newest) (isBehind ? behind : readable).add(zxid);
    }
  }
  const unread = [...behind].filter((zxid) => !readable.has(zxid));
  if (unread.length > 0) {
    const zxid = Math.min(...unread);
    const summary = `${plural(unread.length, "record follows", "records follow")} a torn record, from ${formatZxid(zxid)} on`;
    return { kind: "records-behind-end", zxid, lastZxid: Math.max(...unread), summary };
  }
  let before = newest;
  for (const zxid of [...readable].toSorted((a, b) => a - b)) {
    const expected = successor(before, zxid);
    if (zxid !== expected) {
      const summary = `${formatZxid(zxid)} follows ${formatZxid(before)}`;
      return { kind: "hole-in-log", zxid: expected, lastZxid: zxid - 1, summary };
    }
    before = zxid;
  }
  return undefined;
}

/** The zxids in a log, and whether each comes after the log's end. A file that is not a log has none. */
function* recordsOf(log: Buffer): Generator<readonly [zxid: Zxid, isBehind: boolean]> {
  try {
    const records = readLog(bufferSource(log));
    for (;;) {
      const next = records.next();
      if (next.done === true) {
        for (const { transaction } of next.value.salvaged?.records ?? [])
          yield [transaction.header.zxid, true];
        return;
      }
      yield [next.value.transaction.header.zxid, false];
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
  }
}

/**
 * The zxid that must follow `before` in a log that later reaches `zxid`. The transactions of each epoch are
 * numbered from 1.
 */
function successor(before: Zxid, zxid: Zxid): Zxid {
  const epoch = epochOf(zxid);
  return epochOf(before) === epoch ? before + 1 : makeZxid(epoch, 1);
}
