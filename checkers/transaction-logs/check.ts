import type { Event, ServerDisk } from "../../model/index.ts";
import type { Verdict } from "../verdict.ts";
import { agreement } from "./agreement.ts";
import { type LoggedEnsemble, ensembleOf } from "./ensemble.ts";
import { type DiskFinding, type LogCheck, checkOfKind, verdictOf } from "./findings.ts";
import { analyzeHistory } from "./joined.ts";
import { serverLog } from "./server-log.ts";
import { epochs, order, readability } from "./single-server.ts";
import { checkSkimmedLogs, countOfRecords } from "./skimmed.ts";
import { compareTrees, type RebuiltTree } from "./trees.ts";

export interface TransactionLogOptions {
  /** The clients' history of the same run, in znode form; adds the checks that join it with the logs. */
  readonly history?: Iterable<Event>;
  /**
   * The names of the voting servers. By default, those in the newest configuration on the disks, or else every server that
   * ever took part.
   */
  readonly voters?: readonly string[];
  /** The names of servers whose files were damaged on purpose. Their unreadable files cause only a warning. */
  readonly damaged?: readonly string[];
}

/**
 * Checks the disks of one ensemble. The logs must agree, each gap in a log must contain a snapshot, and logs and snapshots
 * must build the same znodes everywhere.
 *
 * Zab's properties as visible on disk (Junqueira, Reed, Serafini, DSN 2011, §III: agreement, total order, local and global
 * primary order, primary integrity). A single server can show a violation, but cannot show that they hold. Time is
 * O(records x servers).
 */
export function checkTransactionLogs(
  disks: readonly ServerDisk[],
  options: TransactionLogOptions = {},
): Verdict[] {
  const ensemble = ensembleOf(disks.map(serverLog), options.voters);
  const { trees, findings } = compareTrees(ensemble);
  const history = options.history && [...options.history];
  const all: DiskFinding[] = [
    ...ensemble.servers.flatMap((server) => [
      ...readability(server).map((finding) => excused(finding, options.damaged ?? [])),
      ...epochs(server),
      ...order(server, ensemble.replaced.get(server) ?? 0),
    ]),
    ...agreement(ensemble),
    ...checkSkimmedLogs(disks),
    ...findings,
  ];
  const ofHistory = history === undefined ? [] : analyzeHistory(history, ensemble, trees);
  return [...diskVerdicts(ensemble, all, trees, options), ...ofHistory];
}

/** The number of transactions that violate a property, counted once for each server. */
function countOf(findings: readonly DiskFinding[], check: LogCheck): number {
  return findings
    .filter((finding) => checkOfKind[finding.kind] === check && finding.severity === "violation")
    .reduce((sum, { count = 1 }) => sum + count, 0);
}

function excused(finding: DiskFinding, damaged: readonly string[]): DiskFinding {
  return damaged.includes(finding.server) ? { ...finding, severity: "warning" } : finding;
}

function diskVerdicts(
  { servers, voters, quorum, logged, shared }: LoggedEnsemble,
  findings: readonly DiskFinding[],
  trees: readonly RebuiltTree[],
  options: TransactionLogOptions,
): Verdict[] {
  const transactions = Math.max(logged.length, ...servers.map(({ disk }) => countOfRecords(disk)));
  const records = servers.reduce((sum, server) => sum + server.entries.length, 0);
  const files = servers.reduce((sum, { disk }) => sum + disk.logs.length + disk.snapshots.length, 0);
  const withLogs = servers.filter((server) => server.entries.length > 0);
  const withEpochs = servers.filter(
    ({ disk }) => disk.currentEpoch !== undefined || disk.acceptedEpoch !== undefined,
  );
  const many = servers.length === 1 ? "1 server" : `${servers.length} servers`;
  const alone = withLogs.length < 2;
  const replayed = trees.reduce((sum, { compared }) => sum + compared, 0);
  const rebuilt = trees.filter(({ tree }) => tree !== undefined).length;
  const unread = findings.filter(({ kind }) => kind === "unread-log").length;
  const ofPairs = { examined: shared, skipped: transactions - shared };
  const ofAll = alone ? { examined: 0, skipped: transactions } : { examined: transactions, skipped: 0 };
  const readable = verdictOf("logs-readable", findings, {
    held: `${records} records of ${many} were read to the ends of their logs`,
    coverage: { examined: files - unread, skipped: unread },
    counts: { records, files },
  });
  const missing = verdictOf("nothing-missing", findings, {
    held: `no server lacks one of ${transactions} transactions that a quorum (${quorum} of ${voters.size}) logged`,
    coverage: { examined: transactions, skipped: 0 },
    counts: { transactions, missing: countOf(findings, "nothing-missing") },
  });
  // A standalone server (epoch 0) has no peers to agree with, but it has answered clients.
  const isStandalone =
    servers.length === 1 && (options.voters?.length === 1 || (logged.at(-1) ?? Infinity) < 2 ** 32);
  const untested = alone && missing.verdict === "holds" && !(isStandalone && options.history !== undefined);
  const empty = records === 0 && readable.verdict === "holds";
  const detail = `no transaction was found in the logs of ${many}: are they elsewhere (dataLogDir)?`;
  return [
    empty ? { ...readable, verdict: "unknown", detail } : readable,
    verdictOf("epochs", findings, {
      held: `no epoch file of ${withEpochs.length} servers contradicts the logs`,
      coverage: { examined: withEpochs.length, skipped: servers.length - withEpochs.length },
      counts: { servers: withEpochs.length },
      isVacuous: withEpochs.length === 0,
    }),
    verdictOf("zxid-order", findings, {
      held: `zxids increase within every log of ${many}`,
      coverage: { examined: records, skipped: 0 },
      counts: { records },
      isVacuous: records < 2,
    }),
    verdictOf("same-transaction", findings, {
      held: `${shared} zxids that several servers logged name equal transactions${servers.some(({ disk }) => disk.skimmed !== undefined) ? "; of the older logs, only the headers of the transactions were compared" : ""}`,
      coverage: ofPairs,
      counts: { transactions, shared },
      isVacuous: alone,
    }),
    verdictOf("prefixes-agree", findings, {
      held: `the logs of ${many} agree up to what they share`,
      coverage: ofPairs,
      counts: { transactions, shared },
      isVacuous: alone,
    }),
    untested ? { ...missing, verdict: "unknown", detail: whyUntested(servers.length, withLogs) } : missing,
    verdictOf("nothing-kept", findings, {
      held: `no server keeps one of ${transactions} transactions that a later epoch skipped`,
      coverage: ofAll,
      counts: { transactions },
      isVacuous: alone,
    }),
    verdictOf("digests", findings, {
      held: `the logs and snapshots of ${rebuilt} servers build the same znodes, as do ${replayed} digests that leaders logged`,
      coverage: { examined: rebuilt, skipped: servers.length - rebuilt },
      counts: { trees: rebuilt, replayed },
      isVacuous: rebuilt < 2 && replayed === 0,
    }),
  ];
}

function whyUntested(count: number, withLogs: readonly { readonly name: string }[]): string {
  const has = withLogs[0] === undefined ? "no server has" : `only ${withLogs[0].name} has`;
  if (count === 1) return "only one server was given, so there is nothing to compare";
  return `${has} transactions in its log, of ${count} servers: there is no other to compare it with`;
}
