import { type LogFile, type Zxid, counterOf, epochOf, formatZxid, plural } from "../../model/index.ts";
import {
  at,
  describeTransaction,
  fileName,
  type DiskFinding,
  zxidRange,
  type LoggedRecord,
  placeOf,
} from "./findings.ts";
import { absence, reached, type ServerLog } from "./server-log.ts";

// Checks that need the disk of one server only.

/** Torn tails are legal. Damage, and records past the end of a log, are lost to the server that wrote them. */
export function readability(server: ServerLog): DiskFinding[] {
  const { name, disk } = server;
  const kind = "ignored-file";
  const findings: DiskFinding[] = disk.logs.flatMap((file, index) => [
    ...endOf(server, file, disk.logs[index + 1]),
    ...behindTheEnd(server, file),
  ]);
  for (const { path, zxid, invalid, unread } of disk.snapshots) {
    const reason = invalid ?? unread;
    if (reason === undefined) continue;
    const what = invalid === undefined ? "could not be read" : "is not valid, and left out";
    const text = `${name}: ${fileName(path)} ${what}: ${reason}`;
    findings.push({ kind, severity: "warning", server: name, file: path, zxid, text });
  }
  for (const { path, reason } of disk.strange ?? []) {
    const text = `${name}: ${fileName(path)} is left out: ${reason}`;
    findings.push({ kind, severity: "warning", server: name, file: path, text });
  }
  return findings;
}

function endOf(server: ServerLog, file: LogFile, next: LogFile | undefined): DiskFinding[] {
  const { end } = file;
  if (end.kind === "clean") return [];
  const found = {
    kind: `${end.kind}-log`,
    server: server.name,
    file: file.path,
    offset: end.offset,
  } as const;
  const place = `${server.name}: ${fileName(file.path)}`;
  if (end.kind === "unread") {
    const text = `${place} could not be read: ${end.reason}`;
    return [{ ...found, severity: "undecided", text }];
  }
  if (end.kind === "torn") {
    if (end.offset === 0) {
      const text = `${place} has no whole header, as after a full disk or a power cut: ${end.reason}; some releases do not start until it is deleted`;
      return [{ ...found, severity: "warning", text }];
    }
    const text = `${place} ends in a torn record at byte ${end.offset}: ${end.reason}`;
    return [{ ...found, severity: "warning", text }];
  }
  const text = `${place} is damaged at byte ${end.offset}: ${end.reason}`;
  // A server starts reading at the log file that holds the transactions after its newest snapshot.
  const needed = (next?.firstZxid ?? Infinity) > (server.snapshots.at(-1)?.zxid ?? 0);
  if (!needed) return [{ ...found, severity: "warning", text: `${text}; a snapshot covers it` }];
  return [{ ...found, severity: "violation", text: `${text}; the server refuses to start from it` }];
}

function behindTheEnd(server: ServerLog, file: LogFile): DiskFinding[] {
  const { behind, offset } = file.end;
  if (behind === undefined) return [];
  const { records, more } = behind;
  const isLost = (zxid: Zxid): boolean =>
    !server.byZxid.has(zxid) && (zxid > reached(server) || absence(server, zxid) === "lost");
  const first = records.find(({ transaction }) => isLost(transaction.header.zxid));
  const count = `${more ? "at least " : ""}${records.length} whole record${records.length === 1 ? "" : "s"}`;
  const found = { kind: "records-behind-end", server: server.name, file: file.path } as const;
  const place = `${server.name}: ${fileName(file.path)} has ${count} behind its end at byte ${offset}`;
  if (first === undefined) {
    const text = `${place}, none of which is lost: it logged them again, or a snapshot has them`;
    return [{ ...found, severity: "warning", offset, text }];
  }
  const { zxid } = first.transaction.header;
  const to = Math.max(...records.map(({ transaction }) => transaction.header.zxid));
  const text =
    `${place}, which the server will never read again: ` +
    `the first lost is ${formatZxid(zxid)} at byte ${first.offset} (${describeTransaction(first)})`;
  return [{ ...found, severity: "violation", zxid, to, offset: first.offset, text }];
}

/** acceptedEpoch >= currentEpoch >= the epoch of everything logged (Zab: FollowerInfo, NEWLEADER; QuorumPeer.loadDataBase). */
export function epochs(server: ServerLog): DiskFinding[] {
  const findings: DiskFinding[] = [];
  const { name, disk } = server;
  const { currentEpoch: current, acceptedEpoch: accepted } = disk;
  const found = { severity: "violation", server: name } as const;
  if (current !== undefined && accepted !== undefined && accepted.epoch < current.epoch) {
    const text = `${name}: acceptedEpoch is ${accepted.epoch}, below currentEpoch, which is ${current.epoch}; the server refuses to start`;
    findings.push({ ...found, kind: "accepted-epoch-behind", file: accepted.path, text });
  }
  const zxid = reached(server);
  if (current !== undefined && epochOf(zxid) > (disk.unfinishedEpoch ?? current).epoch) {
    const text = `${name}: currentEpoch is ${current.epoch}, below that of its newest transaction, ${formatZxid(zxid)}; the server refuses to start`;
    findings.push({ ...found, kind: "current-epoch-behind", file: current.path, zxid, text });
  }
  return findings;
}

/**
 * Zxids increase within a log. An immediately repeated record, as after a second attempt to join, is harmless. A server that
 * goes back and logs several records again loses nothing if it reaches the end. If it stops in the middle, it restarts with
 * older data. `replaced` is the point at which another server's tree replaced its log.
 */
export function order(server: ServerLog, replaced: Zxid): DiskFinding[] {
  const findings: DiskFinding[] = [];
  const { name } = server;
  let highest = server.entries[0];
  let again: LoggedRecord[] = [];
  for (const entry of server.entries) {
    const first = server.byZxid.get(entry.zxid) as LoggedRecord;
    if (first !== entry && first.record.content === entry.record.content) {
      again.push(entry);
      continue;
    }
    findings.push(...loggedAgain(server, again));
    again = [];
    if (highest === undefined || entry.zxid > highest.zxid || entry === highest) {
      highest = entry;
      continue;
    }
    const label = `${name} logged ${formatZxid(entry.zxid)}`;
    if (first === entry) {
      const text =
        `${label} (${describeTransaction(entry.record)}; ${placeOf(entry)}) behind ${formatZxid(highest.zxid)} ` +
        `(${placeOf(highest)})${epochOf(entry.zxid) < epochOf(highest.zxid) ? ", of a later epoch" : ""}`;
      findings.push(at("logged-out-of-order", "violation", name, entry, text));
    } else {
      const legal = entry.zxid <= replaced;
      const text =
        `${label} twice with different content: ${describeTransaction(first.record)} (${placeOf(first)}) and ` +
        `${describeTransaction(entry.record)} (${placeOf(entry)})${legal ? "; a snapshot took their place" : ""}`;
      findings.push(at("zxid-logged-differently", legal ? "warning" : "violation", name, entry, text));
    }
  }
  return [...findings, ...loggedAgain(server, again)];
}

/** Consecutive records that repeat the content of earlier ones. */
function loggedAgain(server: ServerLog, again: readonly LoggedRecord[]): DiskFinding[] {
  const [first] = again;
  if (first === undefined) return [];
  const last = again.at(-1) as LoggedRecord;
  const original = server.byZxid.get(first.zxid) as LoggedRecord;
  const range = zxidRange(first.zxid, last.zxid);
  const places = `(${placeOf(original)} and ${placeOf(first)})`;
  const before = server.entries[server.entries.indexOf(first) - 1];
  if (before === undefined || before.zxid <= first.zxid) {
    const text = `${server.name} logged ${range} twice, with the same content ${places}`;
    return [{ ...at("logged-twice", "warning", server.name, first, text), to: last.zxid }];
  }
  const text =
    `${server.name} went back in its log, and logged ${plural(again.length, "transaction")} a second time, ${range} ` +
    `${places}: had it stopped in the middle it would have gone back to older data`;
  return [{ ...at("logged-twice", "anomaly", server.name, first, text), to: last.zxid }];
}

/**
 * The transactions of a leader that a log skips, as the counters show: a leader numbers its proposals 1, 2, 3, ... and each
 * is logged. Returns the first zxid that neither the log nor a snapshot has, with the record after the gap.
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
