import { epochOf, type Event, type ServerDisk } from "../../model/index.ts";
import type { Verdict } from "../verdict.ts";
import { checkAgreement } from "./agreement.ts";
import { type LoggedEnsemble, indexEnsemble } from "./ensemble.ts";
import { type DiskFinding, type LogCheck, checkOfKind, buildVerdict } from "./findings.ts";
import { analyzeHistory } from "./joined.ts";
import { indexServerLog, type ServerLog } from "./server-log.ts";
import { checkEpochFiles, checkZxidOrder, checkReadability } from "./single-server.ts";
import { checkSkimmedLogs, countOfRecords } from "./skimmed.ts";
import type { RebuiltTree } from "./rebuilt-tree.ts";
import { compareTrees } from "./trees.ts";

export interface TransactionLogOptions {
  /** The clients' history of the same run, in znode form; adds the checks that join it with the logs. */
  readonly history?: Iterable<Event>;
  /**
   * The names of the voting servers. By default, those in the newest configuration on the disks, or else
   * every server that ever took part.
   */
  readonly voters?: readonly string[];
  /**
   * The names of servers whose files were damaged on purpose. Their unreadable files cause only a warning.
   */
  readonly damaged?: readonly string[];
}

/**
 * Checks the disks of one ensemble. The logs must agree, each gap in a log must contain a snapshot, and logs
 * and snapshots must build the same znodes everywhere.
 *
 * Zab's properties as visible on disk (Junqueira, Reed, Serafini, DSN 2011, §III: agreement, total order,
 * local and global primary order, primary integrity). A single server can show a violation, but cannot show
 * that they hold. Time is O(records x servers).
 */
export function checkTransactionLogs(
  disks: readonly ServerDisk[],
  options: TransactionLogOptions = {},
): Verdict[] {
  const ensemble = indexEnsemble(disks.map(indexServerLog), options.voters);
  const { trees, findings } = compareTrees(ensemble);
  const history = options.history && [...options.history];
  const all: DiskFinding[] = [
    ...ensemble.servers.flatMap((server) => [
      ...checkReadability(server).map((finding) => excuseIfDamaged(finding, options.damaged ?? [])),
      ...checkEpochFiles(server),
      ...checkZxidOrder(server, ensemble.replaced.get(server) ?? 0),
    ]),
    ...checkAgreement(ensemble),
    ...checkSkimmedLogs(disks),
    ...findings,
  ];
  const ofHistory = history === undefined ? [] : analyzeHistory(history, ensemble, trees);
  const totals = countTotals(ensemble);
  // Each verdict picks its own findings from the list, by `checkOfKind`.
  return [
    readabilityVerdict(totals, all),
    ...orderVerdicts(totals, all),
    ...agreementVerdicts(totals, all),
    nothingMissingVerdict(totals, all, options),
    nothingKeptVerdict(totals, all),
    digestsVerdict(totals, all, trees),
    ...ofHistory,
  ];
}

/** The number of transactions that violate a property, counted once for each server. */
function countViolations(findings: readonly DiskFinding[], check: LogCheck): number {
  return findings
    .filter((finding) => checkOfKind[finding.kind] === check && finding.severity === "violation")
    .reduce((sum, { count = 1 }) => sum + count, 0);
}

function excuseIfDamaged(finding: DiskFinding, damaged: readonly string[]): DiskFinding {
  return damaged.includes(finding.server) ? { ...finding, severity: "warning" } : finding;
}

/** An ensemble, with the figures that several verdicts report. */
interface Totals extends LoggedEnsemble {
  /** A transaction that three servers have logged counts once here, and three times in `records`. */
  readonly transactions: number;
  readonly records: number;
  readonly withLogs: readonly ServerLog[];
  /** True if there are no two logs to compare. */
  readonly isAlone: boolean;
  /** For example "3 servers". */
  readonly serverCount: string;
}

function countTotals(ensemble: LoggedEnsemble): Totals {
  const { servers, logged } = ensemble;
  const withLogs = servers.filter((server) => server.entries.length > 0);
  return {
    ...ensemble,
    transactions: Math.max(logged.length, ...servers.map(({ disk }) => countOfRecords(disk))),
    records: servers.reduce((sum, server) => sum + server.entries.length, 0),
    withLogs,
    isAlone: withLogs.length < 2,
    serverCount: servers.length === 1 ? "1 server" : `${servers.length} servers`,
  };
}

function readabilityVerdict(
  { servers, records, serverCount }: Totals,
  findings: readonly DiskFinding[],
): Verdict {
  const files = servers.reduce((sum, { disk }) => sum + disk.logs.length + disk.snapshots.length, 0);
  const unread = findings.filter(({ kind }) => kind === "unread-log").length;
  const readable = buildVerdict("logs-readable", findings, {
    detailIfHolds: `${records} records of ${serverCount} were read to the ends of their logs`,
    coverage: { examined: files - unread, skipped: unread },
    counts: { records, files },
  });
  if (records > 0 || readable.verdict !== "holds") return readable;

  const detail = `no transaction was found in the logs of ${serverCount}: are they elsewhere (dataLogDir)?`;
  return { ...readable, verdict: "unknown", detail };
}

function orderVerdicts(
  { servers, records, serverCount }: Totals,
  findings: readonly DiskFinding[],
): Verdict[] {
  const withEpochs = servers.filter(
    ({ disk }) => disk.currentEpoch !== undefined || disk.acceptedEpoch !== undefined,
  );
  return [
    buildVerdict("epochs", findings, {
      detailIfHolds: `no epoch file of ${withEpochs.length} servers contradicts the logs`,
      coverage: { examined: withEpochs.length, skipped: servers.length - withEpochs.length },
      counts: { servers: withEpochs.length },
      isVacuous: withEpochs.length === 0,
    }),
    buildVerdict("zxid-order", findings, {
      detailIfHolds: `zxids increase within every log of ${serverCount}`,
      coverage: { examined: records, skipped: 0 },
      counts: { records },
      isVacuous: records < 2,
    }),
  ];
}

function agreementVerdicts(totals: Totals, findings: readonly DiskFinding[]): Verdict[] {
  const { servers, transactions, shared, isAlone, serverCount } = totals;
  const coverage = { examined: shared, skipped: transactions - shared };
  const isSkimmed = servers.some(({ disk }) => disk.skimmed !== undefined);
  const caveat = isSkimmed ? "; of the older logs, only the headers of the transactions were compared" : "";
  return [
    buildVerdict("same-transaction", findings, {
      detailIfHolds: `${shared} zxids that several servers logged name equal transactions${caveat}`,
      coverage,
      counts: { transactions, shared },
      isVacuous: isAlone,
    }),
    buildVerdict("prefixes-agree", findings, {
      detailIfHolds: `the logs of ${serverCount} agree up to what they share`,
      coverage,
      counts: { transactions, shared },
      isVacuous: isAlone,
    }),
  ];
}

function nothingMissingVerdict(
  totals: Totals,
  findings: readonly DiskFinding[],
  options: TransactionLogOptions,
): Verdict {
  const { servers, voters, quorum, logged, transactions, withLogs, isAlone } = totals;
  const missing = buildVerdict("nothing-missing", findings, {
    detailIfHolds: `no server lacks one of ${transactions} transactions that a quorum (${quorum} of ${voters.size}) logged`,
    coverage: { examined: transactions, skipped: 0 },
    counts: { transactions, missing: countViolations(findings, "nothing-missing") },
  });
  if (!isAlone || missing.verdict !== "holds") return missing;

  // One log cannot show that nothing is missing. The exception is a standalone server (epoch 0) with a
  // history: it has no peers to agree with, but it has answered clients.
  const isInEpochZero = logged.length > 0 && epochOf(logged.at(-1)!) <= 0;
  const isStandalone = servers.length === 1 && (options.voters?.length === 1 || isInEpochZero);
  if (isStandalone && options.history !== undefined) return missing;
  return { ...missing, verdict: "unknown", detail: whyUntested(servers.length, withLogs) };
}

function nothingKeptVerdict({ transactions, isAlone }: Totals, findings: readonly DiskFinding[]): Verdict {
  return buildVerdict("nothing-kept", findings, {
    detailIfHolds: `no server keeps one of ${transactions} transactions that a later epoch skipped`,
    coverage: isAlone ? { examined: 0, skipped: transactions } : { examined: transactions, skipped: 0 },
    counts: { transactions },
    isVacuous: isAlone,
  });
}

function digestsVerdict(
  { servers }: Totals,
  findings: readonly DiskFinding[],
  trees: readonly RebuiltTree[],
): Verdict {
  const replayed = trees.reduce((sum, { compared }) => sum + compared, 0);
  const rebuilt = trees.filter(({ tree }) => tree !== undefined).length;
  return buildVerdict("digests", findings, {
    detailIfHolds: `the logs and snapshots of ${rebuilt} servers build the same znodes, as do ${replayed} digests that leaders logged`,
    coverage: { examined: rebuilt, skipped: servers.length - rebuilt },
    counts: { trees: rebuilt, replayed },
    isVacuous: rebuilt < 2 && replayed === 0,
  });
}

function whyUntested(count: number, withLogs: readonly { readonly name: string }[]): string {
  const has = withLogs[0] === undefined ? "no server has" : `only ${withLogs[0].name} has`;
  if (count === 1) return "only one server was given, so there is nothing to compare";
  return `${has} transactions in its log, of ${count} servers: there is no other to compare it with`;
}
