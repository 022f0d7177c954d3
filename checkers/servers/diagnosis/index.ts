import { FaultPeriods } from "../../histories/zookeeper/history/fault-periods.ts";
import { type Finding, type ServerDisk, formatLoggedZxid } from "../../../model/index.ts";
import { type CauseEvidence, attribute } from "../attribution/index.ts";
import { describeWarning } from "../../verdicts/sentences/index.ts";
import { type ManualRepairStep, describeManualRepairStep } from "../../verdicts/sentences/repairs.ts";
import { type ReadServerLog, analyzeServerLogs } from "../server-logs/index.ts";
import { checkTransactionLogs, type TransactionLogOptions } from "../transaction-logs/index.ts";
import { type Verdict, storedVerdict } from "../../verdicts/verdict.ts";
import { type DiskDivergence, checkOneHistory, findDivergences } from "./divergences.ts";
import { describeCauses, describeExtent } from "./causes.ts";
import { checkCounters, observedCounters } from "./counters.ts";
import { type Stopping, whichCanStop } from "./stopping.ts";
import { checkNothingForgotten } from "./loss.ts";
import { checkOneEnsemble } from "./members.ts";
import {
  type ExaminedServer,
  type GivenServer,
  type TimedServer,
  isNewEnsemble,
  isServing,
  newestOnDisk,
  nextRelease,
} from "./server.ts";
import { type ServerOverview, differingZnodes, overviewOf } from "./overview.ts";
import { planManualRepair } from "./repair.ts";
import { Replicas } from "./replicas.ts";
import { checkServes } from "./service.ts";
import { checkStarts, remediesFor, remediesForRefusedWords } from "./start-check.ts";
import { asSeenBy, predictStart } from "./start.ts";
import { withMoments } from "./moments.ts";
import { summaryOf } from "./summary.ts";
import { type TimelineEntry, entriesOf, timelineOf } from "./timeline.ts";
import { type TreeSizes, blamesLargeTree, measureTree } from "./tree-sizes.ts";
import { type EnsembleWarning, warningsOf } from "./warnings.ts";
import { conclude, undecided } from "../../verdicts/conclude.ts";
import { checkErrorSignatures, harmlessExceptions, withoutRefusals } from "./error-signatures.ts";
import { declared } from "../../verdicts/checks/index.ts";

export { nextRelease } from "./server.ts";
export type { ServerOverview } from "./overview.ts";
export type { TimelineEntry } from "./timeline.ts";
export type { Subtree, TreeSizes } from "./tree-sizes.ts";
export type { GivenServer } from "./server.ts";
export { hostOf } from "./addresses.ts";
export {
  type SavedStatus,
  hasRole,
  loggingOf,
  mergeStatuses,
  newestCommitted,
  parseSavedStatus,
} from "./status.ts";
export type { CanStop, Stopping } from "./stopping.ts";

export interface DiagnosisOptions extends TransactionLogOptions {
  /** True if the user states that each voter has one vote. It counts where no response shows the weights. */
  readonly hasEqualVotes?: boolean | undefined;
  /** The release that the servers will run. By default each one's last, or else a guess from the disks. */
  readonly release?: string | undefined;
  /** For the servers of a run: what relates their logs to its history. */
  readonly run?: Pick<CauseEvidence, "events" | "zeroMs" | "repairs" | "isEmbedded"> | undefined;
  /** How many faults were injected; by default, those of `run`. They explain warnings and restarts. */
  readonly injectedFaults?: number;
  /** The verdict of `checkRestores`, if a real server was asked. */
  readonly restores?: Verdict | undefined;
  /** The logs of clients. Their unusual warnings are shown, and decide nothing. */
  readonly clients?: readonly ReadServerLog[];
  /** True to measure the tree even if nothing blames its size. That reads a snapshot once more. */
  readonly measuresTree?: boolean;
  /** The files that could matter and were not read, each with the reason. */
  readonly unread?: readonly string[];
}

/** The results of `zabcheck diagnose`, in the order in which it prints them. */
export interface Diagnosis {
  /** What is true now, and what is wrong. */
  readonly summary: string;
  readonly overview: readonly ServerOverview[];
  /** Which servers can be stopped now. Absent without a response to `srvr` or `mntr`. */
  readonly stopping?: Stopping | undefined;
  /** The known defects that explain the findings, with the releases that fix them. */
  readonly causes: readonly string[];
  /** Which transactions are missing, by their kinds. */
  readonly extent: readonly string[];
  readonly remedies: readonly string[];
  /** How to repair the disks, in this order; empty if none is broken. */
  readonly steps: readonly (ManualRepairStep & { readonly text: string })[];
  readonly checks: readonly Verdict[];
  /** The znodes that differ, if something is wrong. */
  readonly differences: readonly string[];
  /** The largest parts of the newest tree. Absent without a disk, and unless it was asked for or is blamed. */
  readonly tree?: TreeSizes | undefined;
  /** The warnings and errors of the logs, the best explanation first. */
  readonly warnings: readonly EnsembleWarning[];
  /** A sentence for each unusual warning, in the order of `warnings`, each counted failure and each harmless exception. Empty for a run. */
  readonly observed: readonly string[];
  readonly timeline: readonly TimelineEntry[];
}

/**
 * Says what is wrong with an ensemble, from its servers' disks, logs and saved statuses (README.md). It
 * predicts for each server alone whether it starts, compares the servers with each other, blames known
 * defects for the findings, and plans a repair.
 */
export function diagnose(givenServers: readonly GivenServer[], options: DiagnosisOptions = {}): Diagnosis {
  const servers = examineAll(givenServers, options);
  const disks = servers.flatMap(({ disk }) => disk ?? []);
  const logs = servers.flatMap(({ log }) => log ?? []);
  const { unread = [], run } = options;
  const warnings = warningsOf(servers);
  const replicas = new Replicas(servers, options);
  const divergences = findDivergences(replicas);
  const { injectedFaults = new FaultPeriods(run?.events ?? []).count } = options;
  // Injected faults cause warnings and outages, so those must not be reported as problems.
  const isOfRun = run !== undefined || injectedFaults > 0;
  const observed = isOfRun ? [] : observedIn(servers, warnings, options.clients ?? []);
  const verdicts = runChecks(
    { servers, disks, logs, replicas, divergences, injectedFaults, isOfRun },
    options,
  );

  // Lost disks have the same symptoms as several known defects, so no defect is blamed after such a loss.
  const hasLostDisks = divergences.some(({ kind }) => kind === "began-again" || kind === "stale-quorum");
  const evidence = { ...run, logs, disks, release: options.release };
  const attributed = hasLostDisks ? verdicts : attribute(verdicts, evidence);
  const checks = withMoments(attributed, servers, run?.zeroMs).map(storedVerdict);

  // The repair uses the findings from before the attribution: a broken disk needs it, whatever its cause.
  const findings = verdicts.flatMap((verdict) => verdict.findings ?? []);
  const violations = findings.filter(({ severity }) => severity === "violation");
  const missing = [...replicas.missing];
  if (unread.length > 0) missing.push({ part: "unread" });
  const steps = planManualRepair(replicas, { divergences, violations, missing });

  // A remedy makes a server start on its own disk. If the disks have diverged, that can erase a history. If
  // the repair moves a disk aside, that takes the remedy's place.
  const needsRemedies = divergences.length === 0 && !steps.some(({ kind }) => kind === "move-aside");
  const isWrong = checks.some(({ verdict }) => verdict === "violated");
  return {
    summary: summaryOf(checks, servers, observed[0]),
    overview: servers.map(overviewOf),
    stopping: whichCanStop(servers, options, replicas.unmodelled),
    causes: describeCauses(checks),
    extent: describeExtent(checks, servers),
    remedies: [...(needsRemedies ? remediesFor(servers) : []), ...remediesForRefusedWords(servers)],
    steps: steps.map((step) => ({ ...step, text: describeManualRepairStep(step) })),
    checks,
    differences: isWrong ? differingZnodes(servers) : [],
    tree: options.measuresTree === true || servers.some(blamesLargeTree) ? measureTree(servers) : undefined,
    warnings,
    observed: isOfRun ? observed : [...observed, ...harmlessExceptions(logs)],
    timeline: entriesOf(servers),
  };
}

function examineAll(given: readonly GivenServer[], options: DiagnosisOptions): readonly ExaminedServer[] {
  const timeline = timelineOf(
    given.map((server) => ({
      ...server,
      disk: server.disk && asSeenBy(server.disk, nextRelease(server, given, options.release)),
    })),
  );
  return timeline
    .map((server) => examineServer(server, timeline, options.release))
    .map((server) => withFailedRestore(server, options.restores?.findings ?? []));
}

function observedIn(
  servers: readonly ExaminedServer[],
  warnings: readonly EnsembleWarning[],
  clients: readonly ReadServerLog[],
): readonly string[] {
  const ofClients = warningsOf(clients.map((log) => ({ name: `the client in ${log.server}`, log })));
  return [
    ...[...warnings, ...ofClients].filter(({ isUnusual }) => isUnusual).map(describeWarning),
    ...observedCounters(servers),
    ...observedRoles(servers),
  ];
}

/** What the responses show that is rare, and need not be wrong. */
function observedRoles(servers: readonly ExaminedServer[]): readonly string[] {
  return servers.flatMap(({ name, status, now }) => {
    if (status?.role === "none" && now.state === "serves")
      return `${name} takes no clients. All other voters follow, so it must be their leader, with leaderServes=no`;
    if (status?.lacks === undefined) return [];
    return `${name} lags: it did not reach ${formatLoggedZxid(status.lacks)}, which another server had applied, within --timeout`;
  });
}

function examineServer(
  server: TimedServer,
  allServers: readonly TimedServer[],
  asked: string | undefined,
): ExaminedServer {
  const { disk, log } = server;
  const release = nextRelease(server, allServers, asked);
  const otherDisks = allServers.filter((other) => other !== server).flatMap((other) => other.disk ?? []);
  const conditions = {
    release,
    // A missing file myid may only have been left out. It counts as lost if every other disk came with one.
    needsId: otherDisks.length > 0 && otherDisks.every(({ id }) => id !== undefined),
    isServing: isServing(server),
    logged: log?.settings,
  };
  return {
    ...server,
    release,
    start: disk && predictStart(disk, conditions),
    newestZxid: disk && newestOnDisk(disk),
  };
}

/** If a real server has failed to restore the snapshot that we expect it to load, our prediction is wrong. */
function withFailedRestore(server: ExaminedServer, findings: readonly Finding[]): ExaminedServer {
  const file = server.start?.starts === "yes" ? server.start.snapshot?.path : undefined;
  const failedFinding = findings.find(
    (finding) => finding.kind === "restore-failed" && finding.file === file,
  );
  if (failedFinding === undefined) return server;
  const reason = failedFinding.details?.["exception"] as string;
  return { ...server, start: { starts: "no", kind: "replay", file, failsAt: failedFinding.zxid!, reason } };
}

interface Examination {
  readonly servers: readonly ExaminedServer[];
  readonly disks: readonly ServerDisk[];
  readonly logs: readonly ReadServerLog[];
  readonly replicas: Replicas;
  readonly divergences: readonly DiskDivergence[];
  readonly injectedFaults: number;
  readonly isOfRun: boolean;
}

/** Runs each check whose evidence was given. */
function runChecks(examination: Examination, options: DiagnosisOptions): readonly Verdict[] {
  const { servers, disks, logs, replicas, divergences, injectedFaults, isOfRun } = examination;
  const { unread = [], run, restores } = options;
  const verdicts = [
    checkStarts(servers),
    checkServes(servers, replicas.voting, isOfRun, injectedFaults),
    checkOneEnsemble(servers, replicas),
    checkNothingForgotten(servers, replicas.voting, isOfRun),
  ];
  if (disks.length > 0) {
    verdicts.push(checkOneHistory(divergences, replicas, servers.length));
    verdicts.push(...checkTransactionLogs(disks, { ...options, isNew: isNewEnsemble(servers) }));
  }
  if (restores !== undefined) verdicts.push(restores);
  if (logs.length > 0) {
    const checked = run === undefined ? logs.map(withoutRefusals) : logs;
    verdicts.push(
      isOfRun ? analyzeServerLogs(checked, { ...run, disks }) : checkErrorSignatures(checked, disks),
    );
  }
  const counters = checkCounters(servers);
  if (counters !== undefined) verdicts.push(counters);
  if (unread.length > 0) verdicts.push(unreadFiles(unread));
  return verdicts;
}

function unreadFiles(reasons: readonly string[]): Verdict {
  return conclude({
    ...declared("files-read"),
    failure: undecided(reasons.join("; ")),
    detail: "",
    covered: reasons.length,
    coverage: { examined: 0, skipped: reasons.length },
  });
}
