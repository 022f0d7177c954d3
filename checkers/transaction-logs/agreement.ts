import { type Severity, type Zxid, epochOf } from "../../model/index.ts";
import { firstAtLeast } from "../ascending.ts";
import type { RangeExample, DetailsOf } from "../sentences/index.ts";
import { type LoggedEnsemble, type ZxidHolders, loggedAnywhere } from "./ensemble.ts";
import { recordLocation, type DiskFinding, type LoggedRecord, referToRecord } from "./findings.ts";
import { TransactionRanges } from "./ranges.ts";
import { classifyAbsence, reachedZxid, type ServerLog } from "./server-log.ts";
import { counterGaps } from "./single-server.ts";
import { names } from "../names-of.ts";

/*
 * Logs may differ legally: a server can be behind, or have received a snapshot in place of transactions. So
 * for each zxid, the servers are sorted into groups:
 *
 *     holders     have it in their log
 *     retaining   holders whose state still builds on it (`isRetained`)
 *     lost        have logged later transactions without it, and no snapshot can have brought it
 *     undecided   like lost, but it may be in a file that we could not read
 *
 * If a server has lost it, the question is who is wrong. Three examples for the transaction 1:2:
 *
 *     s1            s2            s3
 *     1:1 1:2 2:1   1:1 1:2 2:1   1:1 2:1   s3 is wrong: a quorum has 1:2 (epoch-end-missing)
 *     1:1 1:2 1:3   1:1           1:1 1:3   s3 is wrong: the leader sent 1:2 before 1:3 (hole-in-log)
 *     1:1 1:2 2:1   1:1 2:1       1:1 2:1   s1 is wrong: epoch 2 began without 1:2 (uncommitted-kept)
 *
 * `TransactionRanges` merges equal findings about consecutive transactions.
 */

/** Compares the servers' logs, transaction by transaction. */
export function checkAgreement(ensemble: LoggedEnsemble): DiskFinding[] {
  const ranges = new TransactionRanges();
  const differing: DiskFinding[] = [];
  const pairs = sharedUpTo(ensemble);
  for (const logged of loggedAnywhere(ensemble.servers)) {
    ranges.next();
    differing.push(...checkSameTransaction(logged, ensemble));
    if (logged.holders.length === ensemble.servers.length) continue;
    const absences = ensemble.servers.map((server) => classifyAbsence(server, logged.zxid));
    const lost = ensemble.servers.filter((_, index) => absences[index] === "lost");
    const undecided = ensemble.servers.filter((_, index) => absences[index] === "unknown");
    if (lost.length + undecided.length === 0) continue;
    checkMissingOrKept(logged, { lost, undecided }, ensemble, ranges);
    checkPrefixes(logged, lost, ensemble, pairs, ranges);
  }
  return [...differing, ...ranges.findings(), ...findSkippedByAll(ensemble)];
}

/**
 * True if the server kept `zxid`: it logged it in order, and no snapshot of another server replaced its log
 * later.
 */
function isRetained(server: ServerLog, zxid: Zxid, ensemble: LoggedEnsemble): boolean {
  return zxid > (ensemble.replaced.get(server) ?? 0) && !server.late.has(zxid);
}

/** Equal zxids name equal transactions. */
function checkSameTransaction(
  { zxid, holders, entries }: ZxidHolders,
  ensemble: LoggedEnsemble,
): DiskFinding[] {
  const [first] = entries;
  if (first === undefined || entries.every(({ record }) => record.content === first.record.content))
    return [];
  const logged = entries.map((entry, index) => ({ entry, server: holders[index] as ServerLog }));
  const retaining = logged.filter(({ server }) => isRetained(server, zxid, ensemble));
  // A conflict is legal if it needs a record that its server has not kept.
  const retainedConflict = findConflict(retaining);
  const isReplaced = retainedConflict === undefined;
  const [one, other] = retainedConflict ?? findConflict(logged)!;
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

interface ServerRecord {
  readonly server: ServerLog;
  readonly entry: LoggedRecord;
}

/** The first record, and the first one with another content. */
function findConflict([first, ...others]: readonly ServerRecord[]): [ServerRecord, ServerRecord] | undefined {
  if (first === undefined) return undefined;
  const other = others.find(({ entry }) => entry.record.content !== first.entry.record.content);
  return other && [first, other];
}

type MissingReason = DetailsOf<"hole-in-log">["why"];

function isQuorum(servers: readonly ServerLog[], { voters, quorum }: LoggedEnsemble): boolean {
  return servers.filter((server) => voters.has(server)).length >= quorum;
}

/**
 * A server lacks no transaction that a majority logged, or that a leader sent before one that the server has.
 * It keeps no transaction that a later epoch skipped (Junqueira et al., DSN 2011, §IV: primary integrity,
 * total order).
 *
 * A server that logged `zxid` and then a transaction of a later epoch keeps it for good. A server that logged
 * later transactions without it has lost it for good. A server whose log ends earlier is only behind: its
 * next leader sends it the transaction, or truncates its log.
 */
function checkMissingOrKept(
  { zxid, holders, entries }: ZxidHolders,
  { lost, undecided }: { readonly lost: readonly ServerLog[]; readonly undecided: readonly ServerLog[] },
  ensemble: LoggedEnsemble,
  ranges: TransactionRanges,
): void {
  const retaining = holders.filter((server) => isRetained(server, zxid, ensemble));
  const isOnQuorum = isQuorum(retaining, ensemble);
  const hasLaterInEpoch = (server: ServerLog): boolean => (server.lastOfEpoch.get(epochOf(zxid)) ?? 0) > zxid;
  const loggers = names(holders);
  const [example] = entries;
  if (example === undefined) return;
  const reportMissing = (server: ServerLog, why: MissingReason, severity: Severity = "violation"): void =>
    ranges.add({
      report: {
        kind: hasLaterInEpoch(server) ? "hole-in-log" : "epoch-end-missing",
        details: { server: server.name, loggers, why },
      },
      severity,
      server: server.name,
      witnesses: loggers,
      zxid,
      example,
      behindEnd: findBehindEnd(server, zxid),
    });

  for (const server of undecided) {
    if (!isOnQuorum && !hasLaterInEpoch(server)) continue;
    reportMissing(server, server.hasDataFolder ? "unread-log" : "no-snapshots", "undecided");
  }
  const obliged = isOnQuorum ? lost : lost.filter(hasLaterInEpoch);
  for (const server of obliged) reportMissing(server, isOnQuorum ? "quorum" : "skipped");
  if (obliged.length > 0) return;

  // Some servers entered a later epoch with it, and some without. Who is wrong depends on the quorum.
  const keepers = retaining.filter((server) => epochOf(server.last) > epochOf(zxid));
  if (keepers.length === 0 || lost.length === 0) return;
  // Servers that have the transaction only in a snapshot may complete a quorum.
  const hidden = ensemble.servers.filter(
    (server) => !retaining.includes(server) && !lost.includes(server) && zxid <= reachedZxid(server),
  );
  const mayBeCommitted = isQuorum([...retaining, ...hidden], ensemble) && lost.length < ensemble.quorum;
  if (mayBeCommitted) {
    const unseen = hidden.filter((server) => !holders.includes(server));
    for (const server of lost) reportMissing(server, { hidden: names(unseen) });
    return;
  }

  for (const server of keepers) {
    ranges.add({
      report: { kind: "uncommitted-kept", details: { server: server.name, others: names(lost) } },
      severity: "violation",
      server: server.name,
      zxid,
      example: server.byZxid.get(zxid) ?? example,
      witnesses: names(lost),
    });
  }
}

/** Finds the transaction behind the point at which the server stops reading a log, such as a torn record. */
function findBehindEnd(server: ServerLog, zxid: Zxid): RangeExample["behindEnd"] {
  for (const file of server.disk.logs) {
    const behind = file.end.behind?.records.find(({ transaction }) => transaction.header.zxid === zxid);
    if (behind !== undefined) return { file: file.path, offset: behind.offset };
  }
  return undefined;
}

/** Transactions of a leader that nobody logged, though a server logged later ones of the same leader. */
function findSkippedByAll({ servers, logged }: LoggedEnsemble): DiskFinding[] {
  const findings: DiskFinding[] = [];
  for (const server of servers) {
    for (const { from, next } of counterGaps(server)) {
      for (let zxid = from; zxid < next; zxid += 1) {
        const nextLogged = logged[firstAtLeast(logged, zxid)] ?? next;
        // Transactions that other servers logged are already reported as missing on this one.
        if (nextLogged === zxid || classifyAbsence(server, zxid) !== "lost") continue;
        const to = Math.min(next, nextLogged) - 1;
        const details = { case: "skipped-by-all", server: server.name, range: [zxid, to], next } as const;
        const found = { kind: "hole-in-log", severity: "violation", server: server.name } as const;
        findings.push({ ...found, zxid, to, count: to - zxid + 1, details });
        zxid = to;
      }
    }
  }
  return findings;
}

/** The newest transaction that each pair of servers shares. */
type SharedUpTo = ReadonlyMap<ServerLog, ReadonlyMap<ServerLog, Zxid>>;

function sharedUpTo({ servers }: LoggedEnsemble): SharedUpTo {
  const newest = (one: ServerLog, other: ServerLog): Zxid =>
    one.zxids.findLast((zxid) => other.byZxid.has(zxid)) ?? 0;
  return new Map(servers.map((one) => [one, new Map(servers.map((other) => [other, newest(one, other)]))]));
}

/** Two servers' logs are equal from their newest snapshots up to the newest transaction that both have. */
function checkPrefixes(
  { zxid, holders }: ZxidHolders,
  lost: readonly ServerLog[],
  ensemble: LoggedEnsemble,
  shared: SharedUpTo,
  ranges: TransactionRanges,
): void {
  for (const without of lost) {
    for (const having of holders) {
      const from = Math.max(...[having, without].map(({ snapshots }) => snapshots.at(-1)?.zxid ?? 0));
      const last = shared.get(having)?.get(without) ?? 0;
      if (zxid <= from || zxid > last || !isRetained(having, zxid, ensemble)) continue;
      ranges.add({
        report: {
          kind: "prefixes-differ",
          details: { having: having.name, without: without.name, shared: last },
        },
        severity: "violation",
        server: without.name,
        otherServer: having.name,
        zxid,
      });
    }
  }
}
