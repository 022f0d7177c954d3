import {
  type ServerDisk,
  type SnapshotFile,
  type Transaction,
  type Zxid,
  counterOf,
  defaultRelease,
  makeZxid,
} from "../../../model/index.ts";
import {
  type Incarnation,
  type LoggedState,
  type ReadServerLog,
  type Setback,
  type Term,
  refusalsByChanceMax,
} from "../server-logs/index.ts";
import { runsOf } from "../transaction-logs/index.ts";
import { initialZxid, newestOf } from "../../support/zxids.ts";
import type { SavedStatus } from "./status.ts";
import type { StartOutlook } from "./start-outlook.ts";
import type { MissingFiles } from "../../verdicts/sentences/repairs.ts";

/** All that was given of one server. */
export interface GivenServer {
  readonly name: string;
  readonly disk?: ServerDisk | undefined;
  /** True if an empty dataLogDir was given, which shows that its logs were not just left out. */
  readonly hasEmptyFolder?: boolean | undefined;
  readonly log?: ReadServerLog | undefined;
  readonly status?: SavedStatus | undefined;
}

/** A server on the timeline (timeline.ts). */
export interface TimedServer extends GivenServer {
  readonly id: number | undefined;
  readonly incarnations: readonly Incarnation[];
  /** Those of all incarnations. */
  readonly terms: readonly Term[];
  readonly now: Presence;
}

/** What a server does at the end of the timeline. */
export interface Presence {
  /**
   * It "is silent" to srvr, "is left behind" by a newer epoch, "has left" its leader, or "is unreachable" in
   * an election.
   */
  readonly state: LoggedState | "is silent" | "is left behind" | "has left" | "is unreachable";
  /** Set if it counts as serving only because 3.4 logs nothing at the end of a synchronization or a start. */
  readonly assumedAfter?: "synchronization" | "start";
  /** What speaks against its service, and is later than all that speaks for it. */
  readonly setbacks: readonly Setback[];
  readonly sinceMs: number | undefined;
  /** Those of its last term, which may have ended. */
  readonly role: string | undefined;
  readonly epoch: number | undefined;
  /** Why it has failed, or why it last could not join. */
  readonly reason: string | undefined;
  /** The attempts to join a leader that have failed since it last served. */
  readonly failedJoins: number;
}

export function isServing({ now }: TimedServer): boolean {
  return now.state === "serves";
}

/** Why a server that has a role may still be of no use to its clients. */
export function doubtAbout({ now }: TimedServer): Setback | undefined {
  return now.setbacks.find(
    ({ kind, count }) => kind === "jvm-error" || kind === "other-output" || count > refusalsByChanceMax,
  );
}

/** A log without INFO may have left out that the server has lost its leader since. */
export function isSeenToServe(server: TimedServer): boolean {
  return isServing(server) && (server.status?.role !== undefined || server.log?.lacksInfo !== true);
}

/** It has a role, and no later evidence speaks against its service. */
export function isServingClients(server: TimedServer): boolean {
  return isSeenToServe(server) && doubtAbout(server) === undefined;
}

/** The last zxid that its log names as its own. */
export function lastLoggedZxid({ incarnations }: TimedServer): Zxid | undefined {
  const ofTerm = ({ ownZxid, baseZxid, snapshotZxid, refusal }: Term): Zxid | undefined => {
    const later = [baseZxid, snapshotZxid, refusal?.own].filter((zxid) => zxid !== undefined);
    return later.length === 0 ? ownZxid : newestOf(later);
  };
  return incarnations
    .flatMap(({ loaded, terms }) => [loaded, ...terms.map(ofTerm)])
    .findLast((zxid) => zxid !== undefined);
}

/** A server with what follows from its disk. */
export interface ExaminedServer extends TimedServer {
  /** The release for which `start` holds. */
  readonly release: string;
  /** Undefined without a disk. */
  readonly start: StartOutlook | undefined;
  /** The newest zxid anywhere on its disk, even where the server would not read it. */
  readonly newestZxid: Zxid | undefined;
}

/** The newest zxid in a valid snapshot or a log. It includes intact records behind damage (`salvaged`). */
export function newestOnDisk(disk: ServerDisk): Zxid {
  const inLogs = runsOf(disk).flatMap(({ runs, end }) => [
    ...runs.map(({ to }) => to),
    ...(end.salvaged?.records ?? []).map(({ transaction }) => transaction.header.zxid),
  ]);
  const validSnapshots = disk.snapshots.filter(({ invalid }) => invalid === undefined);
  return newestOf([...inLogs, ...validSnapshots.map(({ zxid }) => zxid)]);
}

/** The transactions that a server reads from its logs, as far as they were decoded, in the logs' order. */
export function transactionsAfter({ logs }: ServerDisk, zxid: Zxid): readonly Transaction[] {
  return logs
    .flatMap(({ records }) => records)
    .map(({ transaction }) => transaction)
    .filter(({ header }) => header.zxid > zxid);
}

/** False if later transactions are in the older logs of a large disk, of which only the zxids were read. */
export function isDecodedAfter({ skimmed = [] }: ServerDisk, zxid: Zxid): boolean {
  return skimmed.every(({ runs }) => runs.every(({ to }) => to <= zxid));
}

export function nextRelease(
  server: GivenServer,
  allServers: readonly GivenServer[],
  asked: string | undefined,
): string {
  const releaseOfAnyServer = allServers.map(lastReleaseOf).find((release) => release !== undefined);
  return asked ?? lastReleaseOf(server) ?? releaseOfAnyServer ?? likelyRelease(allServers);
}

function lastReleaseOf({ status, log }: GivenServer): string | undefined {
  return status?.release ?? log?.releases.at(-1);
}

/** Guesses from the disks alone. It matters whether they are from 3.4, which starts without a snapshot. */
function likelyRelease(allServers: readonly GivenServer[]): string {
  const disks = allServers.flatMap(({ disk }) => disk ?? []);
  const snapshots = disks.flatMap((disk) => disk.snapshots);
  const hasOnlyOldSnapshots = snapshots.length > 0 && snapshots.every(hasOldFormat);
  return hasOnlyOldSnapshots && !disks.some(logsDigests) ? "3.4.14" : defaultRelease;
}

/** Releases after 3.4 write snapshot.0 at their first start, and add the configuration or a digest. */
function hasOldFormat({ zxid, invalid, digest, configuration }: SnapshotFile): boolean {
  if (invalid !== undefined || zxid === initialZxid) return false;
  return digest === undefined && configuration === undefined;
}

/** Servers log digests since 3.6. */
function logsDigests({ logs }: ServerDisk): boolean {
  return logs.some(({ records }) => records[0]?.digest !== undefined);
}

/*
 * A file that the operator forgot to collect looks like one that the server has lost. These functions tell
 * the two apart. A server's `status` is its saved response to `srvr` or `mntr`.
 */

/** The folder of a server that seems to have been left out; undefined if its whole disk was given. */
export function missingFilesOf(server: ExaminedServer): MissingFiles | undefined {
  const { name, disk, start } = server;
  // A prediction is also unknown if it depends on a setting of the server. More files would not help then.
  const lacksFilesToPredictStart = start?.starts === "unknown" && start.needsSetting !== true;
  if (disk === undefined || lacksFilesToPredictStart) return { part: "dataDir", server: name };

  const hasLogs = disk.logs.length > 0 || disk.skimmed !== undefined;
  return hasLogs || seemsToHaveNoLog(server, disk) ? undefined : { part: "dataLogDir", server: name };
}

/**
 * No transaction log was given. Either the server has none, or they are in a separate `dataLogDir` that the
 * operator forgot. We assume the second, unless there is a sign of the first.
 */
function seemsToHaveNoLog(
  { status, newestZxid = initialZxid, hasEmptyFolder }: ExaminedServer,
  disk: ServerDisk,
): boolean {
  if (status?.zxid !== undefined) {
    // The given files have all that the server reported, so it needs no log.
    if (status.zxid === newestZxid) return true;
    // A leader that began empty, and has written nothing.
    if (newestZxid === initialZxid && status.zxid === makeZxid(1, 0)) return true;
    // A later transaction must be in a log. A zxid with the counter 0 only begins an epoch, and is in none.
    if (status.zxid > newestZxid && counterOf(status.zxid) > 0) return false;
  }

  // Without a `dataLogDir`, the logs would be beside the snapshots, so they cannot have been left out. And an
  // empty folder among the given ones is taken to be the `dataLogDir`.
  const folders = disk.config?.folders;
  const configuresOneFolder = folders !== undefined && folders.dataLogDir === folders.dataDir;
  return hasEmptyFolder === true || configuresOneFolder;
}

/**
 * True if the file myid is all that the server has, so that it starts empty. A repair can rely on that: if
 * there are logs that were only left out, the server refuses to start, and loses nothing.
 */
export function hasOnlyMyid({ disk, status }: ExaminedServer): boolean {
  // A server that has reported a zxid has data, even if none were given.
  if (disk?.id === undefined || status?.zxid !== undefined) return false;
  const hasData = runsOf(disk).length > 0 || disk.snapshots.length > 0;
  return !hasData && disk.currentEpoch === undefined && disk.acceptedEpoch === undefined;
}

/**
 * True if the disks have no transaction because there never was one. Disks alone cannot show that, since
 * the wrong folders look the same. A single disk shows it only for a standalone server.
 */
export function isNewEnsemble(servers: readonly ExaminedServer[]): boolean {
  const withDisks = servers.filter(({ disk }) => disk !== undefined);
  const isWhole = withDisks.length > 1 || withDisks[0]?.now.role === "standalone";
  const isWitnessed = (server: ExaminedServer): boolean =>
    missingFilesOf(server) === undefined &&
    (server.status?.zxid !== undefined ||
      server.incarnations.at(-1)?.loaded !== undefined ||
      server.now.assumedAfter === "start");
  return isWhole && withDisks.every(isWitnessed) && !servers.some(showsTransaction);
}

/** A zxid with the counter 0 only begins an epoch. */
function showsTransaction({ disk, status, newestZxid, incarnations, terms }: ExaminedServer): boolean {
  return [
    status?.zxid,
    newestZxid,
    ...(disk?.snapshots ?? []).flatMap((snapshot) => [snapshot.zxid, snapshot.newestZxid]),
    ...incarnations.flatMap(({ loaded, stored }) => [loaded, stored]),
    ...terms.flatMap(({ ownZxid, baseZxid, refusal }) => [ownZxid, baseZxid, refusal?.seen]),
  ].some((zxid) => zxid !== undefined && counterOf(zxid) > 0);
}
