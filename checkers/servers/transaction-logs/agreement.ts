import { type Zxid, epochOf, successorOf } from "../../../model/index.ts";
import { getOrCreate, groupBy } from "../../support/collections.ts";
import {
  type DetailsOf,
  type RangeExample,
  type ReportWithout,
  completeReport,
  withRemarks,
} from "../../verdicts/sentences/index.ts";
import { initialZxid } from "../../support/zxids.ts";
import {
  type LoggedEnsemble,
  type RecordCopy,
  type ZxidHolders,
  isRetained,
  loggedAnywhere,
} from "./ensemble.ts";
import { type DiskFinding, type LoggedRecord, recordLocation, referToRecord } from "./findings.ts";
import { type ServerLog, classifyAbsence, newestSnapshotZxid, reachedZxid } from "./server-log.ts";
import { names } from "../names-of.ts";
import { firstAtLeast } from "../../support/ascending.ts";

/*
 * Logs may differ legally: a server can be behind, or have received a snapshot in place of transactions. So
 * for each zxid, the servers are sorted into groups:
 *
 *     holders     have it in their log
 *     retaining   holders that logged it in order, and whose log no snapshot has replaced since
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

export function checkAgreement(ensemble: LoggedEnsemble): DiskFinding[] {
  const ranges = new TransactionRanges();
  const conflicts: DiskFinding[] = [];
  const newestShared = newestSharedZxids(ensemble);
  let position = 0;
  for (const loggedHolders of loggedAnywhere(ensemble.servers)) {
    position += 1;
    conflicts.push(...checkSameTransaction(loggedHolders, ensemble));
    if (loggedHolders.copies.length === ensemble.servers.length) continue;

    const groups = groupServers(loggedHolders, ensemble);
    for (const problem of checkMissingOrKept(groups, ensemble)) ranges.add(problem, position);
    for (const problem of checkPrefixes(groups, newestShared)) ranges.add(problem, position);
  }
  return [...conflicts, ...ranges.findings(), ...findSkippedByAll(ensemble)];
}

/** The groups of the file's header, for one transaction. */
interface ServerGroups {
  readonly zxid: Zxid;
  /** Its record on the first holder. */
  readonly example: LoggedRecord;
  readonly holders: readonly ServerLog[];
  readonly retaining: readonly ServerLog[];
  readonly lost: readonly ServerLog[];
  readonly undecided: readonly ServerLog[];
}

function groupServers({ zxid, copies }: ZxidHolders, ensemble: LoggedEnsemble): ServerGroups {
  const holders = copies.map(({ server }) => server);
  const byAbsence = groupBy(ensemble.servers, (server) => classifyAbsence(server, zxid));
  return {
    zxid,
    example: copies[0]!.entry,
    holders,
    retaining: holders.filter((server) => isRetained(server, zxid, ensemble)),
    lost: byAbsence.get("lost") ?? [],
    undecided: byAbsence.get("unknown") ?? [],
  };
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
function checkMissingOrKept(groups: ServerGroups, ensemble: LoggedEnsemble): TransactionProblem[] {
  const { zxid, retaining, lost, undecided } = groups;
  const isOnQuorum = isQuorum(retaining, ensemble);
  const mustHaveIt = (server: ServerLog): boolean => isOnQuorum || hasLaterInEpoch(server, zxid);

  const doubts = undecided.filter(mustHaveIt).map((server): TransactionProblem => {
    const why = server.hasDataFolder ? "unread-log" : "no-snapshots";
    return { ...missingOn(server, groups, why), severity: "undecided" };
  });
  const losses = lost
    .filter(mustHaveIt)
    .map((server) => missingOn(server, groups, isOnQuorum ? "quorum" : "skipped"));
  // A server that must have the transaction and lacks it is the wrong one. So the holders are not suspected.
  if (losses.length > 0) return [...doubts, ...losses];
  return [...doubts, ...checkEpochChange(groups, ensemble)];
}

/**
 * No quorum of logs retains the transaction. If some servers entered a later epoch with it and some without,
 * one side is wrong: those without it if it may have been committed, and otherwise those with it.
 */
function checkEpochChange(groups: ServerGroups, ensemble: LoggedEnsemble): TransactionProblem[] {
  const { zxid, example, holders, retaining, lost } = groups;
  const keepers = retaining.filter((server) => epochOf(server.last) > epochOf(zxid));
  if (keepers.length === 0 || lost.length === 0) return [];

  // The other servers that have passed the zxid may have it in a snapshot, and so complete a quorum.
  const otherLogs = ensemble.servers.filter(
    (server) => !retaining.includes(server) && !lost.includes(server),
  );
  const snapshotHolders = otherLogs.filter((server) => zxid <= reachedZxid(server));
  // Any two quorums overlap. So if a whole quorum lacks the transaction, no quorum can have it.
  const mayBeCommitted =
    isQuorum([...retaining, ...snapshotHolders], ensemble) && lost.length < ensemble.quorum;
  if (mayBeCommitted) {
    const withoutRecord = snapshotHolders.filter((server) => !holders.includes(server));
    return lost.map((server) => missingOn(server, groups, { hidden: names(withoutRecord) }));
  }

  return keepers.map((server) => ({
    report: { kind: "uncommitted-kept", details: { server: server.name, others: names(lost) } },
    severity: "violation",
    server: server.name,
    zxid,
    example: server.byZxid.get(zxid) ?? example,
    witnesses: names(lost),
  }));
}

function isQuorum(servers: readonly ServerLog[], { voters, quorum }: LoggedEnsemble): boolean {
  return servers.filter((server) => voters.has(server)).length >= quorum;
}

function hasLaterInEpoch(server: ServerLog, zxid: Zxid): boolean {
  return (server.lastOfEpoch.get(epochOf(zxid)) ?? initialZxid) > zxid;
}

type MissingReason = DetailsOf<"hole-in-log">["why"];

function missingOn(
  server: ServerLog,
  { zxid, holders, example }: ServerGroups,
  why: MissingReason,
): TransactionProblem {
  const loggers = names(holders);
  const kind = hasLaterInEpoch(server, zxid) ? "hole-in-log" : "epoch-end-missing";
  return {
    report: { kind, details: { server: server.name, loggers, why } },
    severity: "violation",
    server: server.name,
    witnesses: loggers,
    zxid,
    example,
    behindEnd: findBehindEnd(server, zxid),
  };
}

/** Finds the transaction behind the point at which the server stops reading a log, such as a torn record. */
function findBehindEnd(server: ServerLog, zxid: Zxid): RangeExample["behindEnd"] {
  for (const file of server.disk.logs) {
    const record = file.end.salvaged?.records.find(({ transaction }) => transaction.header.zxid === zxid);
    if (record !== undefined) return { file: file.path, offset: record.offset };
  }
  return undefined;
}

/** The newest transaction that two servers have both logged. */
type NewestSharedZxid = (one: ServerLog, other: ServerLog) => Zxid;

function newestSharedZxids({ servers }: LoggedEnsemble): NewestSharedZxid {
  const cache = new Map(servers.map((server) => [server, new Map<ServerLog, Zxid>()]));
  return (one, other) => {
    const search = (): Zxid => one.zxids.findLast((zxid) => other.byZxid.has(zxid)) ?? initialZxid;
    return getOrCreate(cache.get(one)!, other, search);
  };
}

/** Two servers' logs are equal from their newest snapshots up to the newest transaction that both have. */
function* checkPrefixes(
  { zxid, retaining, lost }: ServerGroups,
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

interface TransactionProblem extends Pick<DiskFinding, "severity" | "server" | "otherServer" | "witnesses"> {
  readonly zxid: Zxid;
  /** A record of the transaction, from any server. */
  readonly example?: LoggedRecord;
  /** What to report about the range that begins with it. */
  readonly report: ReportWithout<"range"> & Pick<DiskFinding, "kind">;
  /** Where the server has it behind the end of a log. */
  readonly behindEnd?: RangeExample["behindEnd"];
}

interface Range {
  readonly first: TransactionProblem;
  to: Zxid;
  /** The position of `to` among all transactions. */
  position: number;
  count: number;
}

/** Merges the problems of consecutive transactions: a hole is one finding, however long it is. */
class TransactionRanges {
  readonly #ranges: Range[] = [];
  /** The newest range of each kind of problem on each server. Only that one can still grow. */
  readonly #newest = new Map<string, Range>();

  /**
   * `position` is the rank of the transaction among all that any server logged. Zxids cannot show what is
   * consecutive, because they jump between epochs. Problems must be added in ascending order of position.
   */
  add(problem: TransactionProblem, position: number): void {
    const key = [
      problem.report.kind,
      problem.severity,
      problem.server,
      problem.otherServer,
      problem.witnesses,
    ].join(" ");
    const openRange = this.#newest.get(key);
    if (openRange !== undefined && openRange.position === position - 1) {
      openRange.to = problem.zxid;
      openRange.position = position;
      openRange.count += 1;
      return;
    }
    const range = { first: problem, to: problem.zxid, position, count: 1 };
    this.#ranges.push(range);
    this.#newest.set(key, range);
  }

  findings(): DiskFinding[] {
    return this.#ranges.map(({ first, to, count }): DiskFinding => {
      const { report, example, behindEnd, ...fields } = first;
      const found = { ...fields, ...completeReport("range", [first.zxid, to], report), to, count };
      if (example === undefined) return found;
      return {
        ...withRemarks(found, { example: { record: referToRecord(example), count, behindEnd } }),
        file: example.file.path,
        offset: example.record.offset,
      };
    });
  }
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
  const [one] = copies;
  if (one === undefined) return undefined;
  const other = copies.find(({ entry }) => entry.record.content !== one.entry.record.content);
  return other && { one, other };
}
