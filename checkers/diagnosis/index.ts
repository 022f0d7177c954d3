import { type Finding, defaultRelease, hexZxid } from "../../model/index.ts";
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
import { checkOneHistory, findDivergences } from "./one-history.ts";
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

/** The responses of `zabcheck diagnose`, in their order. */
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

/** Says what is wrong with an ensemble (README.md). */
export function diagnose(given: readonly GivenServer[], options: DiagnosisOptions = {}): Diagnosis {
  const servers = given
    .map((server) => examined(server, given, options.release))
    .map((server) => withFailedRestore(server, options.restores?.findings ?? []));
  const disks = servers.flatMap(({ disk }) => disk ?? []);
  const logs = servers.flatMap(({ log }) => log ?? []);
  const voters = options.voters?.length ?? configuredVoters(disks)?.size;
  const { unread = [], run } = options;
  const isOfRun = run !== undefined || options.hasFaults === true;
  const warnings = warningsOf(servers);
  const replicas = new Replicas(servers, options.voters);
  const divergences = findDivergences(replicas);
  const found = [
    checkStarts(servers),
    checkServes(servers, isOfRun),
    checkOneEnsemble(servers),
    checkNothingForgotten(servers, voters),
    ...(disks.length === 0 ? [] : [checkOneHistory(divergences, replicas, servers.length)]),
    ...(disks.length === 0 ? [] : checkTransactionLogs(disks, options)),
    ...(options.restores === undefined ? [] : [options.restores]),
    ...(logs.length === 0 || isOfRun ? [] : [checkWarnings(warnings, logs.length)]),
    ...(logs.length === 0
      ? []
      : [analyzeServerLogs(run === undefined ? logs.map(withoutRefusals) : logs, run)]),
    ...(unread.length === 0 ? [] : [unreadFiles(unread)]),
  ];
  // Disks that were lost look like several known defects, but are none of them.
  const hasLostDisks = divergences.some(({ kind }) => kind === "began-again" || kind === "stale-quorum");
  const evidence = { ...run, logs, disks, release: options.release };
  const checks = (hasLostDisks ? found : attribute(found, evidence)).map(storedVerdict);
  const [reference] = servers
    .filter(({ start }) => start?.starts === "yes")
    .toSorted((a, b) => (b.newest ?? 0) - (a.newest ?? 0));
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
    differences: isWrong && reference !== undefined ? differingZnodes(servers, reference) : [],
    warnings,
    timeline: timelineOf(servers),
  };
}

/** What the real server did counts more than our prediction. */
function withFailedRestore(server: ExaminedServer, findings: readonly Finding[]): ExaminedServer {
  const file = server.start?.starts === "yes" ? server.start.snapshot?.path : undefined;
  const failed = findings.find((each) => each.kind === "restore-failed" && each.file === file);
  if (failed === undefined) return server;
  const reason = failed.details?.["exception"] as string;
  return { ...server, start: { starts: "no", kind: "replay", file, failsAt: failed.zxid!, reason } };
}

/** The release that a server will run: the one that was asked for, its last one, that of another server, or a guess. */
export function nextRelease(
  server: GivenServer,
  all: readonly GivenServer[],
  asked: string | undefined,
): string {
  const lastOf = (each: GivenServer): string | undefined => each.status?.release ?? each.log?.releases.at(-1);
  return asked ?? lastOf(server) ?? all.map(lastOf).find((each) => each !== undefined) ?? likelyRelease(all);
}

/** An operator may have repaired the server since. If not, `starts` and `serves` report it. */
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

function examined(
  server: GivenServer,
  all: readonly GivenServer[],
  asked: string | undefined,
): ExaminedServer {
  const { disk, log, status } = server;
  const release = nextRelease(server, all, asked);
  const others = all.flatMap((each) => (each === server ? [] : (each.disk ?? [])));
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
 * For disks without logs. Since 3.5.3 a server writes snapshot.0 when it first starts, since 3.6 it logs digests, and its
 * snapshots contain the configuration. Disks with none of these are most likely from 3.4, which needs no snapshot.
 */
function likelyRelease(all: readonly GivenServer[]): string {
  const disks = all.flatMap(({ disk }) => disk ?? []);
  const snapshots = disks.flatMap((disk) => disk.snapshots);
  const isOld =
    snapshots.length > 0 &&
    snapshots.every(
      ({ zxid, invalid, digest, configuration }) =>
        zxid > 0 && (invalid ?? digest ?? configuration) === undefined,
    ) &&
    disks.every(({ logs }) => logs.every(({ records }) => records[0]?.digest === undefined));
  return isOld ? "3.4.14" : defaultRelease;
}

function overviewOf(server: ExaminedServer): ServerOverview {
  const { name, id, release, disk, start, status, log, newest } = server;
  const zxid =
    (start?.starts === "yes" ? start.zxid : start?.starts === "no" ? newest : undefined) ??
    status?.zxid ??
    log?.facts?.zxid;
  const state = log?.facts?.last.state;
  const hasFailed = start?.starts === "yes" && state === "has failed" && !isServing(server);
  const outlook = hasFailed
    ? ({ starts: "unknown", reason: "its data load, but it ended with an error" } as const)
    : start;
  const isUnchanged = start?.starts === "yes" && start.zxid === start.snapshot?.zxid;
  return {
    ...{
      name,
      id,
      release,
      currentEpoch: disk?.currentEpoch?.epoch,
      acceptedEpoch: disk?.acceptedEpoch?.epoch,
    },
    lastZxid: zxid === undefined ? undefined : hexZxid(zxid),
    znodes: (isUnchanged ? start.snapshot?.nodes : treeAtStart(server)?.size) ?? status?.nodes,
    lastRole: roleOf(server) ?? (state === "unknown" ? undefined : state),
    starts: outlook?.starts,
    reason: outlook === undefined || outlook.starts === "yes" ? undefined : reasonOf(outlook),
  };
}

function timelineOf(servers: readonly ExaminedServer[]): readonly TimelineEntry[] {
  const entries = servers.flatMap(({ name: server, log }) => {
    const { last } = log?.facts ?? {};
    return [
      ...(log?.events ?? []).map((event) => ({ timeMs: event.timeMs, text: describeEvent(event) })),
      ...(log?.complaints ?? []).map(({ timeMs, text, count }) => ({
        timeMs,
        text: `logs ${count === 1 ? "" : `${count} times: `}${text}`,
      })),
      ...(last?.state === "has failed" || last?.state === "has stopped"
        ? [{ timeMs: last.sinceMs, text: last.state === "has failed" ? "exits with an error" : "stops" }]
        : []),
    ].flatMap(({ timeMs, text }) => (timeMs === undefined ? [] : [{ timeMs, server, text }]));
  });
  return entries.toSorted((a, b) => a.timeMs - b.timeMs);
}

function describeEvent(event: ServerEvent): string {
  const { kind } = event;
  const what = kind === "DIFF" || kind === "TRUNC" || kind === "SNAP" ? `is synchronized by ${kind}` : kind;
  const details = describeDetails(event);
  return details === undefined ? what : `${what} (${details})`;
}
