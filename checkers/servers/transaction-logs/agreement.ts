import { type Zxid, successorOf } from "../../../model/index.ts";
import { firstAtLeast } from "../../../model/ascending.ts";
import { initialZxid } from "../../support/zxids.ts";
import { type ServerGroups, checkMissingOrKept, groupServers } from "./absences.ts";
import {
  type LoggedEnsemble,
  type RecordCopy,
  type ZxidHolders,
  isRetained,
  loggedAnywhere,
} from "./ensemble.ts";
import { type DiskFinding, recordLocation, referToRecord } from "./findings.ts";
import { type ServerLog, classifyAbsence, newestSnapshotZxid } from "./server-log.ts";
import { type TransactionProblem, TransactionRanges } from "./transaction-ranges.ts";

/** Compares the decoded logs, transaction by transaction. */
export function checkAgreement(ensemble: LoggedEnsemble): DiskFinding[] {
  const ranges = new TransactionRanges();
  const conflicts: DiskFinding[] = [];
  const newestShared = newestSharedZxids(ensemble);
  let position = 0;
  for (const loggedHolders of loggedAnywhere(ensemble.servers)) {
    position += 1;
    conflicts.push(...checkSameTransaction(loggedHolders, ensemble));
    if (loggedHolders.copies.length === ensemble.servers.length) continue;

    const { zxid, copies } = loggedHolders;
    const groups = groupServers(zxid, ensemble);
    for (const problem of checkMissingOrKept(groups, ensemble)) {
      const { entry } = copies.find(({ server }) => server.name === problem.server) ?? copies[0]!;
      ranges.add({ ...problem, example: entry }, position);
    }
    for (const problem of checkPrefixes(groups, newestShared)) ranges.add(problem, position);
  }
  return [...conflicts, ...ranges.findings(), ...findSkippedByAll(ensemble)];
}

/** The newest transaction that two servers have both logged. */
type NewestSharedZxid = (one: ServerLog, other: ServerLog) => Zxid;

function newestSharedZxids({ servers }: LoggedEnsemble): NewestSharedZxid {
  const cache = new Map(servers.map((server) => [server, new Map<ServerLog, Zxid>()]));
  return (one, other) => {
    const search = (): Zxid => one.zxids.findLast((zxid) => other.byZxid.has(zxid)) ?? initialZxid;
    return cache.get(one)!.getOrInsertComputed(other, search);
  };
}

/** Two servers' logs are equal from their newest snapshots up to the newest transaction that both have. */
function* checkPrefixes(
  { zxid, retaining, lost }: ServerGroups<ServerLog>,
  newestShared: NewestSharedZxid,
): Generator<TransactionProblem> {
  for (const without of lost) {
    for (const having of retaining) {
      const snapshotZxid = Math.max(newestSnapshotZxid(having), newestSnapshotZxid(without));
      const shared = newestShared(having, without);
      // Up to a snapshot, the logs may differ legally. After `shared`, the zxid is in no common prefix.
      if (zxid <= snapshotZxid || zxid > shared) continue;
      yield {
        report: { kind: "prefixes-differ", details: { having: having.name, without: without.name, shared } },
        severity: "violation",
        server: without.name,
        otherServer: having.name,
        zxid,
      };
    }
  }
}

/*
 * A leader numbers its proposals 1, 2, 3, ... and each is logged. So the counters reveal a hole even if no
 * server has the missing transactions. The log 1:1 1:4 2:3 has gaps from 1:2 and from 2:1.
 */

interface CounterGap {
  /** The first zxid that neither the log nor a snapshot has. */
  readonly from: Zxid;
  readonly next: Zxid;
}

/** Transactions of a leader that nobody logged, though a server logged later ones of the same leader. */
function findSkippedByAll({ servers, loggedZxids }: LoggedEnsemble): DiskFinding[] {
  return servers.flatMap((server) =>
    counterGaps(server).flatMap((gap) => checkGap(gap, server, loggedZxids)),
  );
}

function counterGaps(server: ServerLog): CounterGap[] {
  const gaps: CounterGap[] = [];
  let previous = initialZxid;
  for (const next of server.zxids) {
    const expected = successorOf(previous, next, server.disk.firstCounter);
    previous = next;
    if (next <= expected) continue;

    // A snapshot has all transactions up to its zxid. In the example, one at 1:3 closes the first gap.
    const snapshotZxid = server.snapshots.findLast(({ zxid }) => zxid < next)?.zxid ?? initialZxid;
    const from = Math.max(expected, snapshotZxid + 1);
    if (from < next) gaps.push({ from, next });
  }
  return gaps;
}

/** Reports the parts of a gap that no server logged. `checkAgreement` reports the other parts. */
function checkGap(
  { from, next }: CounterGap,
  server: ServerLog,
  loggedAnywhere: readonly Zxid[],
): DiskFinding[] {
  const findings: DiskFinding[] = [];
  let zxid = from;
  while (zxid < next) {
    const nextLogged = loggedAnywhere[firstAtLeast(loggedAnywhere, zxid)] ?? next;
    // A gap can have billions of zxids, so a range that nobody logged is one step.
    const to = Math.max(zxid, Math.min(next, nextLogged) - 1);
    if (nextLogged === zxid || classifyAbsence(server, zxid) !== "lost") {
      zxid = to + 1;
      continue;
    }

    const details = { case: "skipped-by-all", server: server.name, range: [zxid, to], next } as const;
    findings.push({
      kind: "hole-in-log",
      severity: "violation",
      server: server.name,
      zxid,
      to,
      count: to - zxid + 1,
      details,
    });
    zxid = to + 1;
  }
  return findings;
}

/**
 * Equal zxids name equal transactions. A conflict is only a warning if it needs a record on which its
 * server's state no longer builds.
 */
function checkSameTransaction({ zxid, copies }: ZxidHolders, ensemble: LoggedEnsemble): DiskFinding[] {
  const conflict = findConflict(copies);
  if (conflict === undefined) return [];

  const retainedConflict = findConflict(copies.filter(({ server }) => isRetained(server, zxid, ensemble)));
  const isReplaced = retainedConflict === undefined;
  const { one, other } = retainedConflict ?? conflict;
  return [
    {
      kind: "conflicting-transactions",
      severity: isReplaced ? "warning" : "violation",
      ...recordLocation(other.server.name, other.entry),
      otherServer: one.server.name,
      details: {
        servers: [one.server.name, other.server.name],
        one: referToRecord(one.entry),
        other: referToRecord(other.entry),
        isReplaced,
      },
    },
  ];
}

function findConflict(
  copies: readonly RecordCopy[],
): { readonly one: RecordCopy; readonly other: RecordCopy } | undefined {
  const one = copies.find((copy) => !lacksPaths(copy)) ?? copies[0];
  if (one === undefined) return undefined;
  const other = copies.find((copy) => !isCopyOf(one, copy));
  return other && { one, other };
}

/** A server before 3.6 logs a closeSession without the paths that its newer leader has sent. */
function lacksPaths({ entry }: RecordCopy): boolean {
  const { body } = entry.record.transaction;
  return body.type === "closeSession" && body.paths === null;
}

function isCopyOf(original: RecordCopy, copy: RecordCopy): boolean {
  const [one, other] = [original.entry.record, copy.entry.record];
  if (one.content === other.content) return true;
  return (
    lacksPaths(copy) &&
    one.transaction.body.type === "closeSession" &&
    JSON.stringify(one.transaction.header) === JSON.stringify(other.transaction.header)
  );
}
