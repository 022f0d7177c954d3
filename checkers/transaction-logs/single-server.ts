import { type LogFile, type Zxid, counterOf, epochOf } from "../../model/index.ts";
import { recordLocation, type DiskFinding, type LoggedRecord, referToRecord } from "./findings.ts";
import { classifyAbsence, reachedZxid, type ServerLog } from "./server-log.ts";

// Checks that need the disk of one server only.

/**
 * Torn tails are legal. Damage, and records past the end of a log, are lost to the server that wrote them.
 */
export function checkReadability(server: ServerLog): DiskFinding[] {
  const { name, disk } = server;
  const kind = "ignored-file";
  const findings: DiskFinding[] = disk.logs.flatMap((file, index) => [
    ...checkLogEnd(server, file, disk.logs[index + 1]),
    ...checkRecordsBehindEnd(server, file),
  ]);
  for (const { path, zxid, invalid, unread } of disk.snapshots) {
    const reason = invalid ?? unread;
    if (reason === undefined) continue;
    const details = {
      server: name,
      file: path,
      why: invalid === undefined ? "unread" : "invalid",
      reason,
    } as const;
    findings.push({ kind, severity: "warning", server: name, file: path, zxid, details });
  }
  for (const { path, reason } of disk.strange ?? []) {
    const details = { server: name, file: path, why: "strange", reason } as const;
    findings.push({ kind, severity: "warning", server: name, file: path, details });
  }
  return findings;
}

function checkLogEnd(server: ServerLog, file: LogFile, next: LogFile | undefined): DiskFinding[] {
  const { end } = file;
  if (end.kind === "clean") return [];
  const place = { server: server.name, file: file.path, offset: end.offset };
  const details = { ...place, reason: end.reason };
  if (end.kind === "unread") return [{ kind: "unread-log", severity: "undecided", ...place, details }];
  if (end.kind === "torn") return [{ kind: "torn-log", severity: "warning", ...place, details }];
  // A server starts reading at the log file that holds the transactions after its newest snapshot.
  const isNeeded = (next?.firstZxid ?? Infinity) > (server.snapshots.at(-1)?.zxid ?? 0);
  const severity = isNeeded ? "violation" : "warning";
  return [{ kind: "damaged-log", severity, ...place, details: { ...details, isNeeded } }];
}

/**
 * A server stops reading a log at its end or at damage, so it never sees intact records behind that point.
 * That is a violation if it has one of these transactions nowhere else.
 */
function checkRecordsBehindEnd(server: ServerLog, file: LogFile): DiskFinding[] {
  const { behind, offset } = file.end;
  if (behind === undefined) return [];
  const { records, more } = behind;
  const isLost = (zxid: Zxid): boolean =>
    !server.byZxid.has(zxid) && (zxid > reachedZxid(server) || classifyAbsence(server, zxid) === "lost");
  const first = records.find(({ transaction }) => isLost(transaction.header.zxid));
  const place = { server: server.name, file: file.path, offset };
  const lost = first && referToRecord({ record: first, file });
  const details = { ...place, count: records.length, hasMore: more, lost };
  const found = { kind: "records-behind-end", ...place, details } as const;
  if (first === undefined) return [{ ...found, severity: "warning" }];
  // The server had written the damaged record completely, so that one is lost, too.
  const isAfterDamage = file.end.kind === "damaged" && file.end.isPadded === true && first === records[0];
  const zxid = first.transaction.header.zxid - (isAfterDamage ? 1 : 0);
  const to = Math.max(...records.map(({ transaction }) => transaction.header.zxid));
  return [{ ...found, severity: "violation", zxid, to, offset: first.offset }];
}

/**
 * acceptedEpoch >= currentEpoch >= the epoch of everything logged (Zab: FollowerInfo, NEWLEADER;
 * QuorumPeer.loadDataBase).
 */
export function checkEpochFiles(server: ServerLog): DiskFinding[] {
  const findings: DiskFinding[] = [];
  const { name, disk } = server;
  const { currentEpoch: current, acceptedEpoch: accepted } = disk;
  const found = { severity: "violation", server: name } as const;
  if (current !== undefined && accepted !== undefined && accepted.epoch < current.epoch) {
    const details = { server: name, accepted: accepted.epoch, current: current.epoch };
    findings.push({ ...found, kind: "accepted-epoch-behind", file: accepted.path, details });
  }
  const zxid = reachedZxid(server);
  if (current !== undefined && epochOf(zxid) > (disk.unfinishedEpoch ?? current).epoch) {
    const details = { server: name, current: current.epoch, zxid };
    findings.push({ ...found, kind: "current-epoch-behind", file: current.path, zxid, details });
  }
  return findings;
}

/**
 * Zxids increase within a log. An immediately repeated record, as after a second attempt to join, is
 * harmless. A server that goes back and logs several records again loses nothing if it reaches the end. If it
 * stops in the middle, it restarts with older data. `replaced` is the point at which another server's tree
 * replaced its log.
 */
export function checkZxidOrder(server: ServerLog, replaced: Zxid): DiskFinding[] {
  const findings: DiskFinding[] = [];
  const { name } = server;
  let highest: LoggedRecord | undefined;
  // The current run of exact copies. It becomes one finding when it ends.
  let repeated: LoggedRecord[] = [];
  for (const entry of server.entries) {
    // The first record with this zxid. Usually that is the entry itself.
    const first = server.byZxid.get(entry.zxid) as LoggedRecord;
    if (first !== entry && first.record.content === entry.record.content) {
      repeated.push(entry);
      continue;
    }
    findings.push(...reportRepeated(server, repeated));
    repeated = [];
    if (highest === undefined || entry.zxid > highest.zxid) {
      highest = entry;
      continue;
    }
    findings.push(
      first === entry ? reportOutOfOrder(name, entry, highest) : reportConflict(name, entry, first, replaced),
    );
  }
  return [...findings, ...reportRepeated(server, repeated)];
}

/** A zxid that is logged for the first time, but behind a higher one. */
function reportOutOfOrder(
  server: ServerLog["name"],
  entry: LoggedRecord,
  highest: LoggedRecord,
): DiskFinding {
  const details = { server, record: referToRecord(entry), behind: referToRecord(highest) };
  return { kind: "logged-out-of-order", severity: "violation", ...recordLocation(server, entry), details };
}

/** A zxid that is logged again, with another content. */
function reportConflict(
  server: ServerLog["name"],
  entry: LoggedRecord,
  first: LoggedRecord,
  replaced: Zxid,
): DiskFinding {
  const isReplaced = entry.zxid <= replaced;
  const severity = isReplaced ? "warning" : "violation";
  const details = { server, first: referToRecord(first), record: referToRecord(entry), isReplaced };
  return { kind: "zxid-logged-differently", severity, ...recordLocation(server, entry), details };
}

/** Consecutive records that repeat the content of earlier ones. */
function reportRepeated(server: ServerLog, repeated: readonly LoggedRecord[]): DiskFinding[] {
  const [first] = repeated;
  if (first === undefined) return [];
  const last = repeated.at(-1) as LoggedRecord;
  const original = server.byZxid.get(first.zxid) as LoggedRecord;
  const before = server.entries[server.entries.indexOf(first) - 1];
  const wentBack = before !== undefined && before.zxid > first.zxid;
  const severity = wentBack ? "anomaly" : "warning";
  const details = {
    server: server.name,
    original: referToRecord(original),
    copy: referToRecord(first),
    to: last.zxid,
    count: repeated.length,
    wentBack,
  };
  return [{ kind: "logged-twice", severity, ...recordLocation(server.name, first), to: last.zxid, details }];
}

/**
 * The transactions of a leader that a log skips, as the counters show: a leader numbers its proposals 1, 2,
 * 3, ... and each is logged. Returns the first zxid that neither the log nor a snapshot has, with the record
 * after the gap. The log 1:1 1:4 2:3 has gaps from 1:2 and from 2:1. A snapshot at 1:3 would close the first.
 */
export function counterGaps(server: ServerLog): { readonly from: Zxid; readonly next: Zxid }[] {
  const gaps: { from: Zxid; next: Zxid }[] = [];
  let previous = 0;
  for (const next of server.zxids) {
    const isSameEpoch = previous > 0 && epochOf(previous) === epochOf(next);
    const first = isSameEpoch ? previous + 1 : next - counterOf(next) + 1;
    previous = next;
    if (first >= next) continue;
    const covered = server.snapshots.findLast(({ zxid }) => zxid < next)?.zxid ?? 0;
    const from = Math.max(first, covered + 1);
    if (from < next) gaps.push({ from, next });
  }
  return gaps;
}
