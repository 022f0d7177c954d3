import { type AutomaticRepair, type Zxid, formatZxid, plural, successorOf } from "../../../model/index.ts";
import { bufferSource, ProtocolError, readLog } from "../../protocol/index.ts";

type LostRecords = Required<Pick<AutomaticRepair, "kind" | "zxid" | "lastZxid" | "summary">>;

/** The zxids in a log. A server stops at a torn record: of "1 2 (torn) 4 5", it reads only 1 and 2. */
interface LoggedZxids {
  readonly readable: Zxid[];
  readonly behindEnd: Zxid[];
}

/**
 * Finds transactions that a server has logged but will not read again: complete records after an incomplete
 * one, and gaps between zxids. `logs` contains the files of version-2 by path. `snapshots` contains the zxids
 * of the snapshots, because logs may lack what the newest one contains. Returns undefined if nothing is lost.
 */
export function lostRecords(
  logs: Readonly<Record<string, Buffer>>,
  snapshots: readonly Zxid[],
  firstCounter?: number,
): LostRecords | undefined {
  const newestSnapshot = Math.max(0, ...snapshots);
  const isNeeded = (zxid: Zxid): boolean => zxid > newestSnapshot;
  const contents = Object.values(logs).map((log) => zxidsIn(log));
  const readable = new Set(contents.flatMap((log) => log.readable).filter(isNeeded));
  const behindEnd = new Set(contents.flatMap((log) => log.behindEnd).filter(isNeeded));
  return findUnreadRecords(behindEnd, readable) ?? findHole(readable, newestSnapshot, firstCounter);
}

/** A record behind the end of one log is not lost if another log has it too. */
function findUnreadRecords(
  behindEnd: ReadonlySet<Zxid>,
  readable: ReadonlySet<Zxid>,
): LostRecords | undefined {
  const unread = [...behindEnd].filter((zxid) => !readable.has(zxid));
  if (unread.length === 0) return undefined;
  const zxid = Math.min(...unread);
  const summary = `${plural(unread.length, "record follows", "records follow")} a torn record, from ${formatZxid(zxid)} on`;
  return { kind: "records-behind-end", zxid, lastZxid: Math.max(...unread), summary };
}

/** The first gap in the zxids that follow the snapshot. */
function findHole(
  readable: ReadonlySet<Zxid>,
  snapshot: Zxid,
  firstCounter?: number,
): LostRecords | undefined {
  let before = snapshot;
  for (const zxid of [...readable].toSorted((a, b) => a - b)) {
    const expected = successorOf(before, zxid, firstCounter);
    if (zxid !== expected) {
      const summary = `${formatZxid(zxid)} follows ${formatZxid(before)}`;
      return { kind: "hole-in-log", zxid: expected, lastZxid: zxid - 1, summary };
    }
    before = zxid;
  }
  return undefined;
}

/** A file that is not a log has no zxids. */
function zxidsIn(log: Buffer): LoggedZxids {
  const zxids: LoggedZxids = { readable: [], behindEnd: [] };
  try {
    // `readLog` yields the readable records. Its return value has the rest, and `for ... of` would drop that.
    const reader = readLog(bufferSource(log));
    let next = reader.next();
    while (next.done !== true) {
      zxids.readable.push(next.value.transaction.header.zxid);
      next = reader.next();
    }
    for (const { transaction } of next.value.salvaged?.records ?? [])
      zxids.behindEnd.push(transaction.header.zxid);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
  }
  return zxids;
}
