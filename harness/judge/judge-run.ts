import { join } from "node:path";
import {
  type Outcome,
  type Verdict,
  readHistory,
  withLikelyIssues,
  withSameCauses,
  worst,
  checkLiveSessions,
  checkReadOnlyMode,
  checkWireProtocol,
  checkAvailability,
  type Observation,
  observe,
  readEvents,
} from "../../checkers/index.ts";
import { timingOf } from "../../clusters/index.ts";
import {
  InputError,
  type ServerDisk,
  faultEvents,
  messageOf,
  type Event,
  ensembleTraits,
} from "../../model/index.ts";
import { programOf } from "../../model/recipes/index.ts";
import {
  RunDirectory,
  type RunEvidence,
  type RunManifest,
  readRunManifest,
  runFiles,
} from "../../results/index.ts";
import { scheduleOfRun, scriptedClientsIn } from "../faults/schedule.ts";
import { applicationProcess } from "../subjects/application.ts";
import { type Progress, noProgress } from "../terminal/progress.ts";
import { judgesOf, runCheck, zookeeperPromises } from "../workloads/checks.ts";
import { loadWorkload } from "../workloads/index.ts";
import type { Check, Workload } from "../workloads/workload.ts";
import { judgeDisks, withoutCommonLog } from "./judge-disks.ts";
import { judgeMessages } from "./judge-messages.ts";
import { judgeServers } from "./judge-servers.ts";
import { judgeWatchLists } from "./judge-watch-lists.ts";
import { withKnownCauses } from "./known-causes.ts";
import { compilePatterns, readLogPatterns } from "./log-patterns.ts";
import { runEvidence } from "./run-evidence.ts";
import { testedVerdict } from "./tested.ts";
import { longestWriteGap } from "./write-gap.ts";

/** What a busy machine may add to an election. */
const busyMachineMs = 10_000;

/** The result of judging a run. */
export interface RunJudgement {
  readonly outcome: Outcome;
  readonly verdicts: readonly Verdict[];
  readonly operations: number;
  /** What the run has exercised; absent for other systems, because it counts what happens to ZooKeeper. */
  readonly evidence?: RunEvidence;
  readonly observations?: readonly Observation[];
  /** What was not judged now, and why. */
  readonly warnings: readonly string[];
}

/** Shortcuts for a caller that already has some of what the directory holds, or wants some of it. */
export interface JudgingOptions {
  /** The events of its history. */
  readonly events?: readonly Event[];
  /** Its workload. A program may pass one that no file exports. */
  readonly workload?: Workload;
  readonly progress?: Progress;
  /** Receives the decoded disks with their verdicts. */
  readonly onDisks?: (disks: readonly ServerDisk[], verdicts: readonly Verdict[]) => void;
}

/**
 * Judges a run from its directory alone: history, disks, messages and logs. A run calls this at its end, and `zabcheck check`
 * at any later time, so both give the same verdicts. A run that was killed can be violated, but cannot hold. Writes nothing.
 * Throws InputError if the directory does not hold a run.
 */
export async function judgeRun(directory: string, options: JudgingOptions = {}): Promise<RunJudgement> {
  const { progress = noProgress, onDisks } = options;
  const manifest = readRunManifest(directory);
  const { cluster, clients, durationMs, requestedFaults, logsZeroMs = 0, messagesZeroMs } = manifest;
  const file = (name: keyof typeof runFiles): string => join(directory, runFiles[name]);
  const events = options.events ?? (await readHistory(file("history"), "zabcheck")).events;
  const schedule = scheduleOfRun(manifest, directory);
  const operations = countOperations(events);
  const stoppedNs = manifest.stoppedNs ?? events.at(-1)?.time ?? 0;
  const isSteady = cluster.kind === "docker" && scriptedClientsIn(schedule) === 0;

  progress.stage(`checking ${operations} operations`);
  const history = await judgeHistory(manifest, events, options);
  const hasDisks = cluster.kind === "embedded" || cluster.kind === "docker";
  if (hasDisks) progress.stage("comparing the servers' disks");
  // Embedded servers are made of the znode model, so a comparison with it tells little.
  const isCompared = (cluster.kind === "docker" && programOf(events) === undefined) || history.needsLogs;
  const traits = isCompared ? ensembleTraits(cluster.version, manifest.build) : undefined;
  const isApplication = manifest.spec["app"] !== undefined;
  const foreign = isApplication ? ({ isRelayed: true } as const) : undefined;
  const disks = hasDisks
    ? judgeDisks({
        folder: file("servers"),
        events,
        voters: cluster.voters,
        traits,
        foreign,
        onRead: onDisks,
      })
    : [];
  if (messagesZeroMs !== undefined) progress.stage("comparing the servers' messages with the model of Zab");
  const firstId = Number(manifest.spec["firstId"] ?? 1);
  const messages =
    messagesZeroMs === undefined
      ? []
      : judgeMessages({
          path: file("messages"),
          disks: file("disks"),
          events,
          voters: cluster.voters.length,
          firstId,
          zeroMs: messagesZeroMs,
        });
  const servers = await judgeServers({
    ...{ events, cluster: cluster.kind, logs: file("servers"), zeroMs: logsZeroMs, disks, firstId },
    seen: manifest.seenDefects ?? faultEvents(events).flatMap(({ finding }) => finding ?? []),
    patterns: compilePatterns(readLogPatterns(manifest.spec["logPatterns"] ?? [])),
  });
  const interrupted = manifest.status === "interrupted" || manifest.recovery === undefined;
  const tested = testedVerdict({
    events,
    clients,
    schedule,
    requestedFaults,
    durationMs,
    workedMs: stoppedNs / 1e6,
    interrupted,
    writeGap: isSteady && schedule.steps.length === 0 ? longestWriteGap(events, stoppedNs) : undefined,
    // Disks that disagree are a finding, so such a run was not idle.
    own: history.needsLogs
      ? disks.filter((each) => each.name === "answers" && each !== withoutCommonLog)
      : history.own,
  });

  const now = [
    tested,
    manifest.recovery ?? neverRecovered(manifest),
    ...(isApplication ? [applicationVerdict(events)] : []),
    ...history.verdicts,
    // It needs to know every fault, which only a run on our own servers does.
    ...(cluster.kind === "docker" ? [checkLiveSessions(events), ...checkReadOnlyMode(events)] : []),
    ...(cluster.kind === "docker" || cluster.kind === "connected" ? [checkWireProtocol(events)] : []),
    ...(isSteady && manifest.build !== undefined
      ? [
          checkAvailability(events, {
            voters: cluster.voters,
            boundMs: timingOf(manifest.build.settings).electionMs + busyMachineMs,
            untilNs: stoppedNs,
          }),
        ]
      : []),
    ...disks,
    ...(cluster.kind === "docker" ? judgeWatchLists(file("servers"), cluster.servers, events) : []),
    ...messages,
    ...servers.verdicts,
  ];
  const kept = history.problem === undefined ? [] : keptVerdicts(manifest, now, history.problem);
  const named = withLikelyIssues(withSameCauses([...now, ...kept]), servers.findings);
  const { seen, findings } = servers;
  const hasObserverMasters = manifest.build?.settings["observerMasterPort"] !== undefined;
  const relayed = hasObserverMasters ? cluster.servers.filter((each) => !cluster.voters.includes(each)) : [];
  const verdicts =
    cluster.kind === "docker"
      ? withKnownCauses(named, { ...findings, events, seen, relayed, zeroMs: logsZeroMs })
      : named;
  return {
    outcome: worst(verdicts.map(({ verdict }) => verdict)),
    verdicts,
    operations,
    ...(isApplication ? { observations: observe(readEvents(events)) } : {}),
    ...(cluster.kind === "system"
      ? {}
      : {
          evidence: runEvidence({
            events,
            schedule,
            verdicts,
            logs: servers.logs,
            zeroMs: logsZeroMs,
            stoppedNs,
          }),
        }),
    warnings:
      history.problem === undefined
        ? []
        : [
            `the workload's own checks did not run again, and keep the verdicts of the run: ${history.problem}`,
          ],
  };
}

/** Stores the verdicts in the run's manifest. A run that never reached its end counts as interrupted from now on. */
export function saveJudgement(directory: RunDirectory, judgement: RunJudgement): void {
  const { warnings: _, ...stored } = judgement;
  const { status, endedAt } = directory.manifest;
  directory.update({
    ...stored,
    status: status === "running" ? "interrupted" : status === "checking" ? "complete" : status,
    endedAt: endedAt ?? new Date().toISOString(),
  });
}

interface JudgedHistory {
  readonly verdicts: readonly Verdict[];
  /** The verdicts of the first check that is specific to the workload. */
  readonly own: readonly Verdict[];
  readonly needsLogs: boolean;
  /** Why the workload could not be loaded. Then only ZooKeeper's promises were checked. */
  readonly problem?: string;
}

async function judgeHistory(
  { spec }: RunManifest,
  events: readonly Event[],
  { workload: given, progress }: JudgingOptions,
): Promise<JudgedHistory> {
  let workload: Workload;
  try {
    workload = given ?? (await loadWorkload(spec.workload));
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return {
      verdicts: await attempt(zookeeperPromises, events),
      own: [],
      needsLogs: false,
      problem: error.message,
    };
  }
  const { checks } = judgesOf(workload, events);
  const found: (readonly Verdict[])[] = [];
  for (const [i, check] of checks.entries()) {
    progress?.update(i / checks.length, check.name);
    found.push(await attempt(check, events));
  }
  return {
    verdicts: found.flat(),
    needsLogs: workload.needsLogs === true,
    own: found[checks.findIndex((check) => check !== zookeeperPromises)] ?? [],
  };
}

/** A check that fails with an error gives `unknown`, with the reason. */
async function attempt(check: Check, events: readonly Event[]): Promise<readonly Verdict[]> {
  try {
    return await runCheck(check, events);
  } catch (error) {
    return [{ name: check.name, verdict: "unknown", detail: `The checker failed: ${messageOf(error)}` }];
  }
}

/** The verdicts of checks that cannot run again. Dropping them could turn a violated run into one that holds. */
function keptVerdicts(
  { verdicts, outcome }: RunManifest,
  now: readonly Verdict[],
  problem: string,
): readonly Verdict[] {
  if (outcome === null)
    return [{ name: "workload", verdict: "unknown", detail: `Its own checks never ran: ${problem}` }];
  return verdicts.filter(({ name }) => now.every((each) => each.name !== name));
}

/** An application that fails under faults has not shown a defect of the servers, but the rest of the run lacks it. */
function applicationVerdict(events: readonly Event[]): Verdict {
  const named = { name: "application", meaning: "The application does not fail during the run." };
  const end = events.find(({ process, value }) => process === applicationProcess && value !== "exit code 0");
  return end === undefined
    ? { ...named, verdict: "holds", detail: "It did not fail." }
    : {
        ...named,
        verdict: "unknown",
        detail: `It ended with ${String(end.value)} at ${(end.time / 1e9).toFixed(1)} s; see app.log.`,
      };
}

function neverRecovered({ error }: RunManifest): Verdict {
  const why = error === null ? "It was killed, or is still running" : `It failed: ${error}`;
  return { name: "recovery", verdict: "unknown", detail: `The run did not reach its end. ${why}.` };
}

/** The requests of programs are not visible, so their operations count instead. */
function countOperations(events: readonly Event[]): number {
  const hasPrograms = programOf(events) !== undefined;
  return events.filter(
    ({ type, process }) => type === "invoke" && (hasPrograms || typeof process === "number"),
  ).length;
}
