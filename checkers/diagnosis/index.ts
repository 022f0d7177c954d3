import { type Finding, type ServerDisk, defaultRelease, hexZxid } from "../../model/index.ts";
import { type CauseEvidence, attribute } from "../attribution/index.ts";
import { reasonOf } from "../sentences/index.ts";
import { type RepairStep, describeRepairStep } from "../sentences/repairs.ts";
import {
  type ReadServerLog,
  type ServerEvent,
  describeDetails,
  analyzeServerLogs,
  preventsStart,
} from "../server-logs/index.ts";
import {
  checkTransactionLogs,
  configuredVoters,
  type TransactionLogOptions,
} from "../transaction-logs/index.ts";
import { type Verdict, storedVerdict } from "../verdict.ts";
import { checkNothingForgotten, differingZnodes, treeAtStart } from "./loss.ts";
import { checkOneEnsemble, checkStarts, remediesFor, roleOf } from "./members.ts";
import { type DiskDivergence, checkOneHistory, findDivergences } from "./one-history.ts";
import { planRepair } from "./repair.ts";
import { Replicas } from "./replicas.ts";
import { type ExaminedServer, type GivenServer, newestOnDisk } from "./server.ts";
import { checkServes, isServing } from "./service.ts";
import { predictStart } from "./start.ts";
import { summaryOf } from "./summary.ts";
import { type EnsembleWarning, checkWarnings, warningsOf } from "./warnings.ts";

export { type GivenServer, type SavedStatus, parseSavedStatus } from "./server.ts";

export interface DiagnosisOptions extends TransactionLogOptions {
  /** The release that the servers will run. By default each one's last, or else a guess from the disks. */
  readonly release?: string | undefined;
  /** For the servers of a run: what relates their logs to its history. */
  readonly run?: Pick<CauseEvidence, "events" | "zeroMs" | "relayed" | "isEmbedded"> | undefined;
  /** True if faults were injected, so that warnings are expected. */
  readonly hasFaults?: boolean;
  /** The verdict of `checkRestores`, if a real server was asked. */
  readonly restores?: Verdict | undefined;
  /** The files that could matter and were not read, each with the reason. */
  readonly unread?: readonly string[];
}

/** One row of the table of servers. What was not given is undefined. */
export interface ServerOverview {
  readonly name: string;
  readonly id: number | undefined;
  readonly currentEpoch: number | undefined;
  readonly acceptedEpoch: number | undefined;
  /** In hex. */
  readonly lastZxid: string | undefined;
  readonly znodes: number | undefined;
  readonly lastRole: string | undefined;
  readonly release: string;
  /** "yes" says only that it can load its data. */
  readonly starts: "yes" | "no" | "unknown" | undefined;
  /** Why it does not start, or why that is unknown. */
  readonly reason: string | undefined;
}

export interface TimelineEntry {
  /** In ms since 1970. */
  readonly timeMs: number;
  readonly server: string;
  readonly text: string;
}

/** The results of `zabcheck diagnose`, in the order in which it prints them. */
export interface Diagnosis {
  /** One sentence that says what is wrong. */
  readonly summary: string;
  readonly overview: readonly ServerOverview[];
  readonly remedies: readonly string[];
  /** How to repair the disks, in this order; empty if none is broken. */
  readonly steps: readonly (RepairStep & { readonly text: string })[];
  readonly checks: readonly Verdict[];
  /** The znodes that differ, if something is wrong. */
  readonly differences: readonly string[];
  /** The warnings and errors of the logs, the best explanation first. */
  readonly warnings: readonly EnsembleWarning[];
  readonly timeline: readonly TimelineEntry[];
}

/**
 * Says what is wrong with an ensemble, from its servers' disks, logs and saved statuses (README.md). It
 * predicts for each server alone whether it starts, compares the servers with each other, blames known
 * defects for the findings, and plans a repair.
 */
export function diagnose(given: readonly GivenServer[], options: DiagnosisOptions = {}): Diagnosis {
  const servers = given
    .map((server) => examineServer(server, given, options.release))
    .map((server) => withFailedRestore(server, options.restores?.findings ?? []));
  const disks = servers.flatMap(({ disk }) => disk ?? []);
  const logs = servers.flatMap(({ log }) => log ?? []);
  const { unread = [], run } = options;
  const warnings = warningsOf(servers);
  const replicas = new Replicas(servers, options.voters);
  const divergences = findDivergences(replicas);
  const found = runChecks({ servers, disks, logs, replicas, divergences, warnings }, options);

  // Disks that were lost look like several known defects, but are none of them.
  const hasLostDisks = divergences.some(({ kind }) => kind === "began-again" || kind === "stale-quorum");
  const evidence = { ...run, logs, disks, release: options.release };
  const checks = (hasLostDisks ? found : attribute(found, evidence)).map(storedVerdict);

  const steps = planRepair(replicas, {
    divergences,
    violations: found
      .flatMap(({ findings = [] }) => findings)
      .filter(({ severity }) => severity === "violation"),
    missing: unread.length === 0 ? replicas.missing : [...replicas.missing, { part: "unread" }],
  });
  // A server that starts again on its own disk can erase another history, or lose its own.
  const needsRemedies = divergences.length === 0 && !steps.some(({ kind }) => kind === "move-aside");
  const isWrong = checks.some(({ verdict }) => verdict === "violated");
  return {
    summary: summaryOf(checks, servers),
    overview: servers.map(overviewOf),
    remedies: needsRemedies ? remediesFor(servers) : [],
    steps: steps.map((step) => ({ ...step, text: describeRepairStep(step) })),
    checks,
    differences: isWrong ? differencesFromNewest(servers) : [],
    warnings,
    timeline: timelineOf(servers),
  };
}

/** Compares the znodes of the other servers with those of the newest server that can start. */
function differencesFromNewest(servers: readonly ExaminedServer[]): readonly string[] {
  const [reference] = servers
    .filter(({ start }) => start?.starts === "yes")
    .toSorted((a, b) => (b.newest ?? 0) - (a.newest ?? 0));
  return reference === undefined ? [] : differingZnodes(servers, reference);
}

/** The servers, and the results that both the checks and the rest of a diagnosis need. */
interface Examination {
  readonly servers: readonly ExaminedServer[];
  readonly disks: readonly ServerDisk[];
  readonly logs: readonly ReadServerLog[];
  readonly replicas: Replicas;
  readonly divergences: readonly DiskDivergence[];
  readonly warnings: readonly EnsembleWarning[];
}

/** Runs each check whose evidence was given. */
function runChecks(examination: Examination, options: DiagnosisOptions): readonly Verdict[] {
  const { servers, disks, logs, replicas, divergences, warnings } = examination;
  const { unread = [], run, restores } = options;
  const voters = options.voters?.length ?? configuredVoters(disks)?.size;
  const isOfRun = run !== undefined || options.hasFaults === true;

  const verdicts = [
    checkStarts(servers),
    checkServes(servers, isOfRun),
    checkOneEnsemble(servers),
    checkNothingForgotten(servers, voters),
  ];
  if (disks.length > 0) {
    verdicts.push(checkOneHistory(divergences, replicas, servers.length));
    verdicts.push(...checkTransactionLogs(disks, options));
  }
  if (restores !== undefined) verdicts.push(restores);
  if (logs.length > 0) {
    if (!isOfRun) verdicts.push(checkWarnings(warnings, logs.length));
    verdicts.push(analyzeServerLogs(run === undefined ? logs.map(withoutRefusals) : logs, run));
  }
  if (unread.length > 0) verdicts.push(unreadFiles(unread));
  return verdicts;
}

/** What the real server did counts more than our prediction. */
function withFailedRestore(server: ExaminedServer, findings: readonly Finding[]): ExaminedServer {
  const file = server.start?.starts === "yes" ? server.start.snapshot?.path : undefined;
  const failed = findings.find((finding) => finding.kind === "restore-failed" && finding.file === file);
  if (failed === undefined) return server;
  const reason = failed.details?.["exception"] as string;
  return { ...server, start: { starts: "no", kind: "replay", file, failsAt: failed.zxid!, reason } };
}

/**
 * The release that a server will run: the one that was asked for, its last one, that of another server, or a
 * guess.
 */
export function nextRelease(
  server: GivenServer,
  all: readonly GivenServer[],
  asked: string | undefined,
): string {
  const lastOf = (given: GivenServer): string | undefined =>
    given.status?.release ?? given.log?.releases.at(-1);
  return (
    asked ?? lastOf(server) ?? all.map(lastOf).find((release) => release !== undefined) ?? likelyRelease(all)
  );
}

/**
 * Drops the log's complaints that the server could not start, because an operator may have repaired it since.
 * If not, `checkStarts` and `checkServes` report it.
 */
function withoutRefusals(log: ReadServerLog): ReadServerLog {
  return { ...log, complaints: log.complaints.filter(({ kind }) => !preventsStart(kind)) };
}

function unreadFiles(reasons: readonly string[]): Verdict {
  return {
    name: "files-read",
    meaning: "Every file that could matter was read.",
    verdict: "unknown",
    detail: reasons.join("; "),
    coverage: { examined: 0, skipped: reasons.length },
  };
}

function examineServer(
  server: GivenServer,
  all: readonly GivenServer[],
  asked: string | undefined,
): ExaminedServer {
  const { disk, log, status } = server;
  const release = nextRelease(server, all, asked);
  const others = all.flatMap((other) => (other === server ? [] : (other.disk ?? [])));
  const conditions = {
    release,
    needsId: others.length > 0 && others.every(({ id }) => id !== undefined),
    isServing: isServing(server),
    maxBufferBytes: log?.facts?.maxBufferBytes,
  };
  return {
    ...server,
    id: disk?.id ?? status?.id ?? log?.facts?.id,
    release,
    start: disk && predictStart(disk, conditions),
    newest: disk && newestOnDisk(disk),
  };
}

/**
 * For disks without logs. Since 3.5.3 a server writes snapshot.0 when it first starts, since 3.6 it logs
 * digests, and its snapshots contain the configuration. Disks with none of these are most likely from 3.4,
 * which needs no snapshot.
 */
function likelyRelease(all: readonly GivenServer[]): string {
  const disks = all.flatMap(({ disk }) => disk ?? []);
  const snapshots = disks.flatMap((disk) => disk.snapshots);
  const hasOnlyOldSnapshots = snapshots.every(
    ({ zxid, invalid, digest, configuration }) =>
      zxid > 0 && [invalid, digest, configuration].every((sign) => sign === undefined),
  );
  const logsDigests = disks.some(({ logs }) => logs.some(({ records }) => records[0]?.digest !== undefined));
  const isOld = snapshots.length > 0 && hasOnlyOldSnapshots && !logsDigests;
  return isOld ? "3.4.14" : defaultRelease;
}

function lastZxidOnDisk({ start, newest }: ExaminedServer): number | undefined {
  if (start?.starts === "yes") return start.zxid;
  return start?.starts === "no" ? newest : undefined;
}

/** How many znodes the server would load. Its tree is needed only if transactions follow the snapshot. */
function znodesOnDisk(server: ExaminedServer): number | undefined {
  const { start } = server;
  const endsAtSnapshot = start?.starts === "yes" && start.zxid === start.snapshot?.zxid;
  return endsAtSnapshot ? start.snapshot?.nodes : treeAtStart(server)?.size;
}

function overviewOf(server: ExaminedServer): ServerOverview {
  const { name, id, release, disk, start, status, log } = server;
  const zxid = lastZxidOnDisk(server) ?? status?.zxid ?? log?.facts?.zxid;
  const state = log?.facts?.last.state;
  const hasFailed = start?.starts === "yes" && state === "has failed" && !isServing(server);
  const outlook = hasFailed
    ? ({ starts: "unknown", reason: "its data can be loaded, but it ended with an error" } as const)
    : start;
  return {
    name,
    id,
    release,
    currentEpoch: disk?.currentEpoch?.epoch,
    acceptedEpoch: disk?.acceptedEpoch?.epoch,
    lastZxid: zxid === undefined ? undefined : hexZxid(zxid),
    znodes: znodesOnDisk(server) ?? status?.nodes,
    lastRole: roleOf(server) ?? (state === "unknown" ? undefined : state),
    starts: outlook?.starts,
    reason: outlook === undefined || outlook.starts === "yes" ? undefined : reasonOf(outlook),
  };
}

function timelineOf(servers: readonly ExaminedServer[]): readonly TimelineEntry[] {
  const entries: TimelineEntry[] = [];
  for (const { name: server, log } of servers) {
    if (log === undefined) continue;
    const add = (timeMs: number | undefined, text: string): void => {
      if (timeMs !== undefined) entries.push({ timeMs, server, text });
    };
    for (const event of log.events) add(event.timeMs, describeEvent(event));
    for (const { timeMs, text, count } of log.complaints)
      add(timeMs, `logs ${count === 1 ? "" : `${count} times: `}${text}`);
    const last = log.facts?.last;
    if (last?.state === "has failed") add(last.sinceMs, "exits with an error");
    if (last?.state === "has stopped") add(last.sinceMs, "stops");
  }
  return entries.toSorted((a, b) => a.timeMs - b.timeMs);
}

function describeEvent(event: ServerEvent): string {
  const { kind } = event;
  const what = kind === "DIFF" || kind === "TRUNC" || kind === "SNAP" ? `is synchronized by ${kind}` : kind;
  const details = describeDetails(event);
  return details === undefined ? what : `${what} (${details})`;
}
