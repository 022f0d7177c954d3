import { existsSync } from "node:fs";
import { join } from "node:path";
import {
  type ZookeeperOptions,
  type CauseEvidence,
  type ReadServerLog,
  type ComparedDisks,
  type Evidence,
  Missing,
  failedCheck,
  historyInMemory,
  present,
} from "../../../checkers/index.ts";
import { type RecordedMessages, checkMessages } from "../../../checkers/servers/conformance/index.ts";
import { readRestoreResult, timingOf } from "../../../clusters/index.ts";
import {
  type Event,
  ensembleTraits,
  faultEvents,
  firstCounterOf,
  knownRelease,
  defectIdsIn,
  watchesProcess,
} from "../../../model/index.ts";
import { type RunManifest, clientsOf, runFiles } from "../../../results/index.ts";
import type { Schedule } from "../../schedules/schedule.ts";
import { application } from "../../workloads/application.ts";
import { evidenceOfClients } from "../../workloads/checks.ts";
import type { Workload } from "../../workloads/workload.ts";
import { compareDisks, commonLogOf } from "./analyze-disks.ts";
import { readCrashStates, readDiskStates } from "./loaded-states.ts";
import { compilePatterns, readLogPatterns } from "./log-patterns.ts";
import { readServerLogs } from "./server-logs.ts";
import { readMessages, readWatchLists } from "./server-records.ts";

/* Gathers the evidence in the directory of a run, for `checkEvidence`. */

/** What a kind of cluster lets a run collect. Flags are `true` or absent, like the evidence itself. */
interface ClusterEvidence {
  readonly disks?: true;
  readonly wire?: true;
  /** The servers are real ZooKeeper servers, and only we disturb them. */
  readonly isControlled?: true;
  /** Other clients use the ensemble too, and nobody records them. */
  readonly isShared?: true;
  /** The run has the evidence of one episode, whose faults are not in its history. */
  readonly hasEpisodes?: true;
  /** The format of the servers' text logs. */
  readonly logs?: "embedded" | "zookeeper";
}

const evidenceByCluster: Readonly<Record<RunManifest["cluster"]["kind"], ClusterEvidence>> = {
  embedded: { disks: true, logs: "embedded" },
  docker: { disks: true, wire: true, isControlled: true, logs: "zookeeper" },
  connected: { wire: true, isShared: true, logs: "zookeeper" },
  system: {},
  peers: { hasEpisodes: true, logs: "zookeeper" },
};

export function isShared({ cluster }: Pick<RunManifest, "cluster">): boolean {
  return evidenceByCluster[cluster.kind].isShared === true;
}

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
  const { logs: kind, hasEpisodes } = evidenceByCluster[cluster.kind];
  const patterns = compilePatterns(readLogPatterns(spec["logPatterns"] ?? []));
  if (kind === undefined) return undefined;
  const folder = join(directory, runFiles.servers);
  const firstCounter = firstCounterOf(manifest.build);
  const input = { folder, kind, events, zeroMs, stoppedNs, patterns, firstCounter };
  return await readServerLogs({ ...input, hasAllFaults: hasEpisodes === true });
}

/** Collects the evidence in a run's directory. Reads and compares the disks. */
export function evidenceInRun(
  run: StoredRun,
  workload: Workload | undefined,
  logs: readonly ReadServerLog[],
): Evidence {
  const { directory, manifest, events } = run;
  const { cluster, logsZeroMs: zeroMs = 0 } = manifest;
  const { disks: hasDisks, wire, isControlled, hasEpisodes } = evidenceByCluster[cluster.kind];
  if (hasEpisodes) return evidenceOfEpisode(run, logs);
  const folder = join(directory, runFiles.servers);
  const restores = join(directory, runFiles.restores);
  // The workload is unknown if it is a module that the user has not named again.
  const clients = clientsOf(manifest.spec).has("relay") ? application : workload;
  const history = withSharedEnsemble(evidenceOfClients(historyInMemory(events), clients), manifest);
  const isPartial = existsSync(join(directory, runFiles.serversMissing));
  const messages = messageVerdicts(run, logs);
  const disks = hasDisks ? compareDisks({ folder, isPartial, events, voters: cluster.voters }) : undefined;
  const hasWatches = events.some(({ process }) => process === watchesProcess);
  const unread = cluster.servers.filter((name) => !logs.some(({ server }) => server === name)).length;
  return {
    ...history,
    startedApplication: manifest.spec["app"] === undefined ? undefined : true,
    wire,
    allFaults: isControlled,
    recovery: manifest.recovery ?? neverEnded(manifest),
    hasDeparted: manifest.hasDeparted,
    // The manifest of an unfinished run lacks the repairs. Then only those in the history are known.
    repairs: manifest.repairs ?? faultEvents(events).flatMap(({ repair }) => repair ?? []),
    disks,
    restores: existsSync(restores)
      ? (plan) => readRestoreResult(restores, plan)
      : goneSince(manifest, "restores", runFiles.restores),
    crashStates: readCrashStates(directory) ?? goneSince(manifest, "crash-states", runFiles.crashStates),
    diskStates: readDiskStates(directory) ?? goneSince(manifest, "disk-states", runFiles.diskStates),
    requests: history.requests && {
      ...present(history.requests),
      ...(hasDisks && serversOf(manifest, present(disks))),
    },
    watchLists: isControlled && hasWatches ? readWatchLists(folder, cluster.servers) : undefined,
    messages,
    serverLogs: isControlled ? { logs, zeroMs, unread, disks: present(disks)?.disks } : undefined,
  };
}

/** An episode ends at its first deviation, so the other checks could only find that one again. Its log then names the cause. */
function evidenceOfEpisode(run: StoredRun, logs: readonly ReadServerLog[]): Evidence {
  const { episodes } = run.manifest;
  const history = historyInMemory(run.events);
  if (episodes === undefined) return { history, episodes: neverEnded(run.manifest) };
  const messages = recordedMessages(run, []);
  const evidence = {
    history,
    episodes: { ...episodes, logs, messages: messages instanceof Missing ? undefined : messages },
    purposes: [{ checks: ["answers-peers"] }],
  };
  if (episodes.failures.length > 0 || episodes.unsupported !== undefined) return evidence;
  // The model of ZAB has fixed members.
  const isFixed = episodes.episode.setup.reconfigEnabled !== true;
  return {
    ...evidence,
    requests: { isInWireOrder: true },
    ...(logs.length > 0 && { serverLogs: { logs, zeroMs: run.manifest.logsZeroMs ?? 0, unread: 0 } }),
    ...(isFixed && { messages: messageVerdicts(run, []) }),
  };
}

/** An application on the user's ensemble is checked like a capture: its faults and logs are unknown too. */
function withSharedEnsemble(history: Evidence, manifest: RunManifest): Evidence {
  if (history.application === undefined || !isShared(manifest)) return history;
  const partial = { hasOneClock: true, reportsSuspicions: true };
  return { ...history, requests: { partial, isInWireOrder: true } };
}

/** For a file that not every run has. This one had it, if it has a verdict of its check. */
function goneSince({ verdicts }: RunManifest, check: string, file: string): Missing | undefined {
  return verdicts.some(({ name }) => name === check) ? new Missing(`The run has lost ${file}.`) : undefined;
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

function messageVerdicts(run: StoredRun, logs: readonly ReadServerLog[]): Evidence["messages"] {
  const messages = recordedMessages(run, logs);
  if (messages === undefined || messages instanceof Missing) return messages;
  try {
    return checkMessages(messages, run.events);
  } catch (error) {
    return [failedCheck("follows-zab", error)];
  }
}

function recordedMessages(
  { directory, manifest }: StoredRun,
  logs: readonly ReadServerLog[],
): RecordedMessages | Missing | undefined {
  const { cluster, spec, messagesZeroMs: zeroMs } = manifest;
  if (zeroMs === undefined) return undefined;
  const path = join(directory, runFiles.messages);
  if (!existsSync(path))
    return new Missing(`The run recorded the servers' messages, but ${runFiles.messages} is gone.`);

  const read = readMessages(path, spec["diskEvents"] === true ? join(directory, runFiles.disks) : undefined);
  if (read instanceof Missing) return read;
  const emptyingRepairs = (manifest.repairs ?? []).filter(({ isEmptied }) => isEmptied);
  return {
    ...read,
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
}: RunManifest): Pick<
  CauseEvidence,
  "fixed" | "unpatchable" | "zeroMs" | "repairs" | "isEmbedded" | "release"
> {
  return {
    // Other clusters have logs, which name the release of each server.
    release: isShared({ cluster }) ? /\d+\.\d+\.\d+/.exec(cluster.version)?.[0] : undefined,
    zeroMs: logsZeroMs,
    repairs,
    fixed: [...defectIdsIn(String(fixed ?? "")), ...(build?.patches?.loaded ?? [])],
    unpatchable: build?.patches?.unfit?.map(({ name }) => name),
    isEmbedded: evidenceByCluster[cluster.kind].logs === "embedded",
  };
}
