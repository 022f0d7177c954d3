import { existsSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import {
  type ZookeeperOptions,
  type CauseEvidence,
  type ElectionOptions,
  type ReadServerLog,
  type Verdict,
  timeoutsIn,
} from "../../../checkers/index.ts";
import { timingOf } from "../../../clusters/index.ts";
import {
  type CrashState,
  type EnsembleTimeouts,
  type Event,
  type AutomaticRepair,
  type ServerName,
  ensembleTraits,
  faultEvents,
  firstCounterOf,
  knownRelease,
  defectIdsIn,
} from "../../../model/index.ts";
import { programOf } from "../../../model/recipes/index.ts";
import { type RunManifest, runFiles } from "../../../results/index.ts";
import type { Schedule } from "../../schedules/schedule.ts";
import { firstIssue, readJsonFile } from "../../io/files/json-file.ts";
import { findCheckers } from "../../workloads/checks.ts";
import type { Check, Workload } from "../../workloads/workload.ts";
import { type ComparedDisks, compareDisks, commonLogOf } from "./analyze-disks.ts";
import type { MessageInput } from "./analyze-messages.ts";
import { compilePatterns, readLogPatterns } from "./log-patterns.ts";
import { Missing, present } from "./missing.ts";
import { readServerLogs } from "./server-logs.ts";

/*
 * Evidence is whatever a check needs besides the history's events. This file finds out which evidence a run
 * or a history has, and check-table.ts chooses the checks by it. Each kind of evidence has three states:
 *
 *     a value     the checks that need it run
 *     `Missing`   this run should have had it: those checks say `unknown`, or use their fallback
 *     undefined   such a run never has it: those checks are left out
 */

/** The kinds of evidence. Those of the type `true` are properties of the history, and carry no data. */
export interface EvidenceKinds {
  /** The workload's own checks. */
  readonly workload: readonly Check[];
  /**
   * The history has the requests that clients sent to ZooKeeper, and this is known besides. Programs do not
   * reveal their requests.
   */
  readonly requests: ZookeeperOptions;
  /** The workload has no checks of its own, and exists to test ZooKeeper's responses. */
  readonly testsResponses: true;
  /** The history records every fault that the servers suffered. */
  readonly allFaults: true;
  /** The clients are programs. The history has their traffic, but may lack some of it. */
  readonly programs: true;
  /** The clients used ZooKeeper's wire protocol. */
  readonly wire: true;
  /** The history is the recorded traffic of an application. */
  readonly application: true;
  /** The run has started that application, and so has seen how it ended. */
  readonly startedApplication: true;
  /** The user has named the application's election. */
  readonly election: ElectionOptions;
  /** How long the servers may wait. A history says so only if a client has written through each server. */
  readonly timeouts: EnsembleTimeouts;
  /** Whether the servers recovered at the end of the run. */
  readonly recovery: Verdict;
  readonly repairs: readonly AutomaticRepair[];
  readonly disks: ComparedDisks;
  /** The folder with the trees that the build has restored from the servers' snapshots. */
  readonly restores: string;
  readonly crashStates: readonly CrashState[];
  readonly watchLists: { readonly folder: string; readonly servers: readonly ServerName[] };
  readonly messages: MessageInput;
  /** The text logs of ZooKeeper's own servers, and the number of those that could not be read. */
  readonly serverLogs: {
    readonly logs: readonly ReadServerLog[];
    readonly zeroMs: number;
    readonly unread: number;
    readonly disks?: ComparedDisks["disks"] | undefined;
  };
}

/** The events, and each kind of evidence in one of its three states. */
export type AvailableEvidence = { readonly events: readonly Event[] } & {
  readonly [kind in keyof EvidenceKinds]?: EvidenceKinds[kind] | Missing | undefined;
};

/** The evidence in a history without a run directory. */
export function evidenceInHistory(
  events: readonly Event[],
  workload: Workload | undefined,
): AvailableEvidence {
  const checks = workload && findCheckers(workload, events).checks;
  const base = { events, workload: checks, timeouts: timeoutsIn(events) };
  const isOfPrograms = programOf(events) !== undefined;
  if (isOfPrograms) return { ...base, programs: true };
  if (workload?.isForeign !== true)
    return { ...base, requests: {}, testsResponses: workload?.testsResponses };
  // An application that learns the servers' own addresses can bypass the recording.
  return { ...base, requests: { partial: { hasOneClock: true } }, testsResponses: true, application: true };
}

/** What a kind of cluster lets a run collect. Flags are `true` or absent, like the evidence itself. */
interface ClusterEvidence {
  readonly disks?: true;
  readonly wire?: true;
  /** The servers are real ZooKeeper servers, and only we disturb them. */
  readonly isControlled?: true;
  /** The format of the servers' text logs. */
  readonly logs?: "embedded" | "zookeeper";
}

const evidenceByCluster: Readonly<Record<RunManifest["cluster"]["kind"], ClusterEvidence>> = {
  embedded: { disks: true, logs: "embedded" },
  docker: { disks: true, wire: true, isControlled: true, logs: "zookeeper" },
  connected: { wire: true, logs: "zookeeper" },
  system: {},
};

/** A run's directory, and what has been read from it. */
export interface StoredRun {
  readonly directory: string;
  readonly manifest: RunManifest;
  readonly events: readonly Event[];
  readonly schedule: Schedule;
  /** The end of the workload. */
  readonly stoppedNs: number;
}

/** The text logs of a run's servers; undefined for other systems than ZooKeeper. */
export async function readLogsOfRun({
  directory,
  manifest,
  events,
  stoppedNs,
}: StoredRun): Promise<readonly ReadServerLog[] | undefined> {
  const { cluster, spec, logsZeroMs: zeroMs = 0 } = manifest;
  const kind = evidenceByCluster[cluster.kind].logs;
  const patterns = compilePatterns(readLogPatterns(spec["logPatterns"] ?? []));
  if (kind === undefined) return undefined;
  const folder = join(directory, runFiles.servers);
  const firstCounter = firstCounterOf(manifest.build);
  return await readServerLogs({ folder, kind, events, zeroMs, stoppedNs, patterns, firstCounter });
}

/** Collects the evidence in a run's directory. Reads and compares the disks. */
export function evidenceInRun(
  run: StoredRun,
  workload: Workload | undefined,
  logs: readonly ReadServerLog[],
): AvailableEvidence {
  const { directory, manifest, events } = run;
  const { cluster, logsZeroMs: zeroMs = 0 } = manifest;
  const { disks: hasDisks, wire, isControlled } = evidenceByCluster[cluster.kind];
  const folder = join(directory, runFiles.servers);
  const restores = join(directory, runFiles.restores);
  const history = withSharedEnsemble(evidenceInHistory(events, workload), manifest);
  const disks = hasDisks ? compareDisks({ folder, events, voters: cluster.voters }) : undefined;
  const unread = cluster.servers.filter((name) => !logs.some(({ server }) => server === name)).length;
  return {
    ...history,
    startedApplication: manifest.spec["app"] === undefined ? undefined : true,
    wire,
    allFaults: isControlled,
    recovery: manifest.recovery ?? neverEnded(manifest),
    // The manifest of an unfinished run lacks the repairs. Then only those in the history are known.
    repairs: manifest.repairs ?? faultEvents(events).flatMap(({ repair }) => repair ?? []),
    disks,
    restores: existsSync(restores) ? restores : goneSince(manifest, "restores", runFiles.restores),
    crashStates:
      readCrashStates(join(directory, runFiles.crashStates)) ??
      goneSince(manifest, "crash-states", runFiles.crashStates),
    requests: history.requests && {
      ...present(history.requests),
      ...(hasDisks && serversOf(manifest, present(disks))),
    },
    watchLists: isControlled ? { folder, servers: cluster.servers } : undefined,
    messages: recordedMessages(run, logs),
    serverLogs: isControlled ? { logs, zeroMs, unread, disks: present(disks)?.disks } : undefined,
  };
}

/** An application on the user's ensemble is checked like a capture: its faults and logs are unknown too. */
function withSharedEnsemble(history: AvailableEvidence, { cluster }: RunManifest): AvailableEvidence {
  if (history.application === undefined || cluster.kind !== "connected") return history;
  const partial = { hasOneClock: true, reportsSuspicions: true };
  return { ...history, requests: { partial, isInWireOrder: true } };
}

/** For a file that not every run has. This one had it, if it has a verdict of its check. */
function goneSince({ verdicts }: RunManifest, check: string, file: string): Missing | undefined {
  return verdicts.some(({ name }) => name === check) ? new Missing(`The run has lost ${file}.`) : undefined;
}

const crashStateSchema = z.object({
  server: z.string(),
  timeMs: z.number(),
  place: z.string(),
  acknowledged: z.number(),
  loaded: z.union([z.number(), z.string()]).optional(),
});

function readCrashStates(path: string): AvailableEvidence["crashStates"] {
  if (!existsSync(path)) return undefined;
  const parsed = z.array(crashStateSchema).safeParse(readJsonFile(path, "only a run writes this file"));
  return parsed.success ? parsed.data : new Missing(`${runFiles.crashStates}: ${firstIssue(parsed.error)}`);
}

/** How long a server on a busy machine may take to apply what it has received. */
const catchUpMs = 30_000;

/** What a run knows about servers that it has started itself. */
function serversOf({ cluster, build }: RunManifest, disks: ComparedDisks | undefined): ZookeeperOptions {
  const log = commonLogOf(disks);
  return {
    isInWireOrder: true,
    hasAllFaults: true,
    timelinessMs: timingOf(build?.settings ?? {}).electionMs + catchUpMs,
    traits: ensembleTraits(cluster.version, build),
    log: log && { ...log, isFinal: true, hasRequestOrder: true },
  };
}

function neverEnded({ error }: RunManifest): Missing {
  const why = error === null ? "It was killed, or is still running" : `It failed: ${error}`;
  return new Missing(`The run did not reach its end. ${why}.`);
}

function recordedMessages(
  { directory, manifest, events }: StoredRun,
  logs: readonly ReadServerLog[],
): AvailableEvidence["messages"] {
  const { cluster, spec, messagesZeroMs: zeroMs } = manifest;
  if (zeroMs === undefined) return undefined;
  const path = join(directory, runFiles.messages);
  if (!existsSync(path))
    return new Missing(`The run recorded the servers' messages, but ${runFiles.messages} is gone.`);

  const emptyingRepairs = (manifest.repairs ?? []).filter(({ isEmptied }) => isEmptied);
  return {
    path,
    disks: spec["diskEvents"] === true ? join(directory, runFiles.disks) : undefined,
    events,
    emptied: emptyingRepairs.map(({ server }) => server),
    releases: modeledReleases(manifest, logs),
    voters: cluster.voters.length,
    firstCounter: firstCounterOf(manifest.build),
    firstId: Number(spec["firstId"] ?? 1),
    zeroMs,
  };
}

/** The releases that the servers have logged, as far as the model of ZooKeeper describes them. */
function modeledReleases({ build }: RunManifest, logs: readonly ReadServerLog[]): readonly string[] {
  // With forceSnapshotSync, a leader sends SNAP where the model expects DIFF or TRUNC, so no release applies.
  // The switch can be a setting or a flag of the JVM, so the whole build is searched.
  const forcesSnap = JSON.stringify(build ?? {}).includes("forceSnapshotSync");
  if (forcesSnap) return [];

  const versions = logs.flatMap((log) => log.releases);
  return [...new Set(versions.flatMap((version) => knownRelease(version) ?? []))];
}

/** The facts in a run's manifest that `attribute` needs. */
export function causeEvidenceIn({
  cluster,
  build,
  logsZeroMs,
  repairs,
  spec: { fixed },
}: RunManifest): Pick<CauseEvidence, "fixed" | "zeroMs" | "repairs" | "isEmbedded" | "release"> {
  return {
    // Other clusters have logs, which name the release of each server.
    release: cluster.kind === "connected" ? /\d+\.\d+\.\d+/.exec(cluster.version)?.[0] : undefined,
    zeroMs: logsZeroMs,
    repairs,
    fixed: [...defectIdsIn(String(fixed ?? "")), ...(build?.patches?.loaded ?? [])],
    isEmbedded: cluster.kind === "embedded",
  };
}
