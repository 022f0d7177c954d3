import { type LogFile, type Zxid, epochOf } from "../../../model/index.ts";
import {
  type DiskFinding,
  type LoggedRecord,
  checkOfKind,
  recordLocation,
  referToRecord,
} from "./findings.ts";
import { type ServerLog, classifyAbsence, newestSnapshotZxid, reachedZxid } from "./server-log.ts";
import { withRemarks } from "../../verdicts/sentences/index.ts";

// Checks that need the disk of one server only.

/** Reports each file that the server, or we, cannot read to its end. A torn last record is legal. */
export function checkReadability(server: ServerLog): DiskFinding[] {
  const { logs } = server.disk;
  const logFindings = logs.flatMap((file, index) => [
    ...checkLogEnd(server, file, logs[index + 1]),
    ...checkRecordsBehindEnd(server, file),
  ]);
  return [...logFindings, ...reportIgnoredFiles(server)];
}

function reportIgnoredFiles({ name: server, disk }: ServerLog): DiskFinding[] {
  const warning = { kind: "ignored-file", severity: "warning", server } as const;
  const findings: DiskFinding[] = [];
  for (const { path: file, zxid, invalid, unread } of disk.snapshots) {
    const reason = invalid ?? unread;
    if (reason === undefined) continue;
    const why = invalid === undefined ? "unread" : "invalid";
    findings.push({ ...warning, file, zxid, details: { server, file, why, reason } });
  }
  for (const { path: file, reason } of disk.malformedFiles ?? []) {
    findings.push({ ...warning, file, details: { server, file, why: "strange", reason } });
  }
  return findings;
}

function checkLogEnd(server: ServerLog, file: LogFile, next: LogFile | undefined): DiskFinding[] {
  const { end } = file;
  if (end.kind === "clean") return [];
  const location = { server: server.name, file: file.path, offset: end.offset };
  const details = { ...location, reason: end.reason };
  if (end.kind === "unread") return [{ kind: "unread-log", severity: "undecided", ...location, details }];
  if (end.kind === "torn") return [{ kind: "torn-log", severity: "warning", ...location, details }];

  // A starting server skips a log if the next one begins at or before its snapshot. Damage there is harmless.
  const isNeeded = next === undefined || next.firstZxid > newestSnapshotZxid(server);
  const severity = isNeeded ? "violation" : "warning";
  return [{ kind: "damaged-log", severity, ...location, details: { ...details, isNeeded } }];
}

/**
 * A server stops reading a log at its end or at damage, so it never sees intact records behind that point.
 * That is a violation if it has one of these transactions nowhere else.
 */
function checkRecordsBehindEnd(server: ServerLog, file: LogFile): DiskFinding[] {
  const { salvaged, offset } = file.end;
  if (salvaged === undefined) return [];
  const { records, isIncomplete } = salvaged;
  const firstLost = records.find(({ transaction }) => isLost(server, transaction.header.zxid));

  const location = { server: server.name, file: file.path, offset };
  const lost = firstLost && referToRecord({ record: firstLost, file });
  const details = { ...location, count: records.length, hasMore: isIncomplete, lost };
  const finding = { kind: "records-behind-end", ...location, details } as const;
  if (firstLost === undefined) return [{ ...finding, severity: "warning" }];

  // A padded record was written completely, before preallocation overwrote one of its bytes. It cannot be
  // read, so it is not among `records`. If the record right after it is lost, the reported range begins one
  // zxid earlier, to include it.
  const endsAtPaddedRecord = file.end.kind === "damaged" && file.end.isPadded === true;
  const firstLostZxid = firstLost.transaction.header.zxid;
  const zxid = endsAtPaddedRecord && firstLost === records[0] ? firstLostZxid - 1 : firstLostZxid;
  const to = Math.max(...records.map(({ transaction }) => transaction.header.zxid));
  return [{ ...finding, severity: "violation", zxid, to, offset: firstLost.offset }];
}

/** True if neither a readable record nor a snapshot of the server can have the transaction. */
function isLost(server: ServerLog, zxid: Zxid): boolean {
  if (server.byZxid.has(zxid)) return false;
  // `classifyAbsence` excuses a zxid beyond the log's end, because the server may only be behind. Here the
  // record proves that the server once had it, so that case is a loss, too.
  return zxid > reachedZxid(server) || classifyAbsence(server, zxid) === "lost";
}

/**
 * acceptedEpoch >= currentEpoch >= the epoch of everything logged (Zab: FollowerInfo, NEWLEADER;
 * QuorumPeer.loadDataBase).
 */
export function checkEpochFiles(server: ServerLog): DiskFinding[] {
  const findings: DiskFinding[] = [];
  const { name, disk } = server;
  const { currentEpoch: current, acceptedEpoch: accepted } = disk;
  const finding = { severity: "violation", server: name } as const;
  if (current !== undefined && accepted !== undefined && accepted.epoch < current.epoch) {
    const details = { server: name, accepted: accepted.epoch, current: current.epoch };
    findings.push({ ...finding, kind: "accepted-epoch-behind", file: accepted.path, details });
  }

  // If the server ended while it wrote a new epoch, that one (currentEpoch.tmp) counts.
  const zxid = reachedZxid(server);
  if (current !== undefined && epochOf(zxid) > (disk.unfinishedEpoch ?? current).epoch) {
    const details = { server: name, current: current.epoch, zxid };
    findings.push({ ...finding, kind: "current-epoch-behind", file: current.path, zxid, details });
  }
  return findings;
}

/**
 * Zxids increase within a server's log. There are three ways in which they may not:
 *
 *     1:1 1:3 1:2        a new zxid comes after a higher one             (logged-out-of-order)
 *     1:1 1:2 1:2'       a zxid comes again, with another content        (zxid-logged-differently)
 *     1:1 1:2 1:1 1:2    records come again, with the same content       (logged-twice)
 *
 * Another server's snapshot has replaced the records up to `lastReplacedZxid`, so a conflict there is only a
 * warning.
 */
export function checkZxidOrder(server: ServerLog, lastReplacedZxid: Zxid): DiskFinding[] {
  const findings: DiskFinding[] = [];
  const { name } = server;
  let highest: LoggedRecord | undefined;
  // The current run of exact copies. It becomes one finding when it ends.
  let copies: LoggedRecord[] = [];
  for (const entry of server.entries) {
    // The first record with this zxid. Usually that is the entry itself.
    const first = server.byZxid.get(entry.zxid) as LoggedRecord;
    if (first !== entry && first.record.content === entry.record.content) {
      copies.push(entry);
      continue;
    }
    findings.push(...reportRepeated(server, copies));
    copies = [];

    if (highest === undefined || entry.zxid > highest.zxid) highest = entry;
    else if (first === entry) {
      const details = { server: name, record: referToRecord(entry), behind: referToRecord(highest) };
      findings.push({
        kind: "logged-out-of-order",
        severity: "violation",
        ...recordLocation(name, entry),
        details,
      });
    } else {
      const isReplaced = entry.zxid <= lastReplacedZxid;
      const severity = isReplaced ? "warning" : "violation";
      const details = { server: name, first: referToRecord(first), record: referToRecord(entry), isReplaced };
      findings.push({ kind: "zxid-logged-differently", severity, ...recordLocation(name, entry), details });
    }
  }
  return [...findings, ...reportRepeated(server, copies)];
}

/**
 * An immediately repeated record, as after a second attempt to join, is harmless. Going back further is an
 * anomaly: had the server stopped in the middle of the copies, it would have restarted with older data.
 */
function reportRepeated(server: ServerLog, copies: readonly LoggedRecord[]): DiskFinding[] {
  const [first] = copies;
  if (first === undefined) return [];
  const last = copies.at(-1) as LoggedRecord;
  const original = server.byZxid.get(first.zxid) as LoggedRecord;
  const previousRecord = server.entries[server.entries.indexOf(first) - 1];
  const wentBack = previousRecord !== undefined && copies.some(({ zxid }) => zxid < previousRecord.zxid);
  const severity = wentBack ? "anomaly" : "warning";
  const details = {
    server: server.name,
    original: referToRecord(original),
    copy: referToRecord(first),
    to: last.zxid,
    count: copies.length,
    wentBack,
  };
  return [{ kind: "logged-twice", severity, ...recordLocation(server.name, first), to: last.zxid, details }];
}

/** A fault that can leave incomplete files on a server. */
export interface ServerCrash {
  readonly server: string;
  /** A file that begins after this zxid was written when the fault was over. */
  readonly upTo: Zxid;
  /** False if only the process ended. That tears at most the log and the snapshot that it was writing. */
  readonly losesWrites: boolean;
}

/** Each of the server's `corruptions` has damaged one log on purpose. */
export function excuseCorruptions(findings: readonly DiskFinding[], corruptions: number): DiskFinding[] {
  const files = new Set(findings.filter(({ severity }) => severity !== "warning").map(({ file }) => file));
  const excused = [...files].slice(0, corruptions);
  return findings.map((finding) =>
    excused.includes(finding.file) ? { ...finding, severity: "warning" } : finding,
  );
}

/** A run knows its faults. So damage that a server can live with still needs one of them as its cause. */
export function requireCrashes(
  findings: readonly DiskFinding[],
  servers: readonly ServerLog[],
  crashes: readonly ServerCrash[],
): DiskFinding[] {
  const files = new Set(servers.flatMap((server) => unexplainedFiles(server, crashes)));
  const isUnexplained = ({ kind, file = "" }: DiskFinding): boolean => {
    // A zxid is only used again if servers have forgotten its epoch.
    if (checkOfKind[kind] === "same-transaction") return !crashes.some(({ losesWrites }) => losesWrites);
    return checkOfKind[kind] === "logs-readable" && files.has(file);
  };
  return findings.map((finding) =>
    finding.severity === "warning" && isUnexplained(finding)
      ? { ...withRemarks(finding, { doubt: "unseen-crash" }), severity: "undecided" }
      : finding,
  );
}

function unexplainedFiles({ name, disk }: ServerLog, crashes: readonly ServerCrash[]): string[] {
  // A run copies the disks of running servers, so the newest log and snapshot may be unfinished.
  const snapshots = disk.snapshots.slice(0, -1).filter(({ invalid }) => invalid !== undefined);
  const logs = [...(disk.skimmed ?? []), ...disk.logs]
    .filter(({ end }, at, all) => at < all.length - 1 && (end.kind !== "clean" || end.salvaged !== undefined))
    .map(({ path, firstZxid }) => ({ path, zxid: firstZxid }));

  const unexplained: string[] = [];
  for (const files of [snapshots, logs]) {
    const unused = crashes.filter(({ server }) => server === name).sort((a, b) => a.upTo - b.upTo);
    for (const { path, zxid } of files) {
      if (unused.some(({ upTo, losesWrites }) => losesWrites && zxid <= upTo)) continue;
      const crash = unused.findIndex(({ upTo }) => zxid <= upTo);
      if (crash === -1) unexplained.push(path);
      else unused.splice(crash, 1);
    }
  }
  return unexplained;
}
