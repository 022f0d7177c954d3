import { membersIn, parseZooCfg } from "../../../model/zoo-cfg.ts";
import {
  type ServerDisk,
  type SnapshotFile,
  type Zxid,
  epochOf,
  formatLoggedZxid,
  recordBytesUsualMax,
} from "../../../model/index.ts";
import { AclReplay, changesOf } from "../restores/replay.ts";
import { type LogRuns, fileName, runsOf } from "../transaction-logs/index.ts";
import { initialZxid, newestOf } from "../../support/zxids.ts";
import { isDecodedAfter, membersNeededBy, transactionsAfter } from "./server.ts";
import {
  type StartConditions,
  type StartOutlook,
  type StartProblem,
  hasStartBehavior,
  refuseStart,
} from "./start-outlook.ts";

/**
 * Follows QuorumPeerConfig.setupMyId, FileTxnSnapLog.restore and QuorumPeer.start: the server reads its id,
 * loads a snapshot, replays the logs after it, and compares its epoch files with the result. The first step
 * that has a problem decides, because the server would exit there. O(records).
 */
export function predictStart(disk: ServerDisk, conditions: StartConditions): StartOutlook {
  const identityProblem = checkIdentity(disk, conditions) ?? checkFolders(disk, conditions);
  if (identityProblem !== undefined) return identityProblem;

  const logs = allLogs(disk);
  const snapshot = chooseSnapshot(disk, conditions.release);
  if (snapshot === undefined) {
    const snapshotProblem = checkStartWithoutSnapshot(disk, logs, conditions.release);
    if (snapshotProblem !== undefined) return snapshotProblem;
  } else if (snapshot.unread !== undefined) {
    return { starts: "unknown", reason: `${fileName(snapshot.path)}: ${snapshot.unread}` };
  }

  const snapshotZxid = snapshot?.zxid ?? initialZxid;
  const zxid = lastReplayedZxid(logs, snapshotZxid);
  const problem =
    checkReplay(logs, snapshotZxid, conditions) ??
    checkAcls(disk, snapshot, conditions.release) ??
    checkEpochs(disk, zxid, conditions.release) ??
    // This one only expresses a doubt, so it comes after all checks that can be certain.
    checkUnknownLimit(logs, snapshotZxid, conditions);
  return problem ?? { starts: "yes", zxid, snapshot };
}

/** A server needs its dataDir, a valid myid, and a place in the ensemble. */
function checkIdentity(disk: ServerDisk, { needsId }: StartConditions): StartProblem | undefined {
  const badId = checkNumberFile(disk, "myid");
  if (badId !== undefined) return badId;

  if (!hasDataFolder(disk)) return { starts: "unknown", reason: "only its transaction logs were given" };
  if (disk.id === undefined && needsId) return refuseStart("myid", { reason: "it has no file myid" });
  return checkMembership(disk);
}

/**
 * The constructor of FileTxnSnapLog. A copy has other paths than zoo.cfg, so we compare which files share a
 * folder, and the folders' last names. If the server serves, only the copy has mixed them.
 */
function checkFolders(disk: ServerDisk, { release, isServing }: StartConditions): StartProblem | undefined {
  const settings = parseZooCfg((disk.configurations ?? []).join("\n"));
  const setting = (key: string): string | undefined => settings.get(key)?.replace(/(?<=[^/])\/+$/, "");
  const dataDir = setting("dataDir");
  const dataLogDir = setting("dataLogDir") ?? dataDir;
  const snapshot = disk.snapshots.at(-1);
  if (dataDir === undefined || snapshot === undefined || isServing === true) return undefined;

  const folderOf = ({ path }: { readonly path: string }): string =>
    path.replace(/(\/version-2)?\/?[^/]*$/, "");
  const logs = allLogs(disk);
  const beside = logs.find((log) => disk.snapshots.some((each) => folderOf(each) === folderOf(log)));
  if (dataLogDir === dataDir) {
    if (beside !== undefined || logs.length === 0) return undefined;
    return refuseStart("unused-logs", {
      reason: `zoo.cfg names no dataLogDir, so it ignores the logs in ${fileName(folderOf(logs[0]!))}`,
    });
  }
  const isSwapped = (log: LogRuns): boolean =>
    fileName(dataDir) !== fileName(dataLogDir!) &&
    fileName(folderOf(log)) === fileName(dataDir) &&
    fileName(folderOf(snapshot)) === fileName(dataLogDir!);
  const misplaced = beside ?? logs.find(isSwapped);
  if (misplaced === undefined) return undefined;
  const reason = `zoo.cfg wants the logs in ${dataLogDir}, and the snapshots apart from them in ${dataDir}`;
  return refuseStart(hasStartBehavior(release, "checksFolders") ? "folders" : "unused-logs", {
    file: misplaced.path,
    reason,
  });
}

/** Any file of the dataDir shows that it was given, even a malformed currentEpoch. */
function hasDataFolder(disk: ServerDisk): boolean {
  const files = [disk.snapshots[0], disk.currentEpoch, disk.acceptedEpoch, disk.id];
  return files.some((file) => file !== undefined) || checkNumberFile(disk, "currentEpoch") !== undefined;
}

function checkNumberFile(
  disk: ServerDisk,
  name: "myid" | "currentEpoch" | "acceptedEpoch",
): StartProblem | undefined {
  const file = disk.malformedFiles?.find(({ path }) => fileName(path) === name);
  if (file === undefined) return undefined;
  if (file.isUnread === true) return { starts: "unknown", reason: file.reason };
  return refuseStart(name === "myid" ? "myid" : "epoch", { file: file.path, reason: file.reason });
}

/** QuorumPeerConfig.isDistributed and QuorumPeer.start. */
function checkMembership({
  id,
  configurations = [],
  dynamicConfiguration,
}: ServerDisk): StartProblem | undefined {
  const allSettings = configurations.join("\n");
  // After a reconfig, only the current dynamic file counts. The other files may still list former members.
  const members = membersIn(parseZooCfg(dynamicConfiguration ?? allSettings));
  if (id === undefined || members.has(id)) return undefined;

  // The id of a standalone server does not matter.
  if (members.size < membersNeededBy(parseZooCfg(allSettings))) return undefined;

  const wasMember = membersIn(parseZooCfg(allSettings)).has(id);
  if (wasMember) return refuseStart("removed", { reason: "reconfig has removed it from the ensemble" });
  return refuseStart("not-member", {
    reason: `its myid is ${id}, and its configuration has no server.${id}`,
  });
}

function chooseSnapshot({ snapshots }: ServerDisk, release: string): SnapshotFile | undefined {
  const readsLastPart = hasStartBehavior(release, "readsLastPartOfSnapshot");
  return snapshots.findLast(({ isSkipped, invalid, invalidLastPart }) => {
    if (isSkipped === true || invalid !== undefined) return false;
    // Damage in the last part of a snapshot stops only the releases that read so far.
    return invalidLastPart === undefined || !readsLastPart;
  });
}

/**
 * A server exits if it has tried snapshots and could load none. It does not even try a file whose beginning
 * or end is wrong (`isSkipped`). With nothing to try, it starts, unless it has logs and needs a snapshot.
 */
function checkStartWithoutSnapshot(
  { snapshots }: ServerDisk,
  logs: readonly LogRuns[],
  release: string,
): StartProblem | undefined {
  const newestTried = snapshots.findLast(({ isSkipped }) => isSkipped !== true);
  const newestFile = newestTried ?? snapshots.at(-1);
  const reason =
    newestFile === undefined
      ? "it has transaction logs and no snapshot"
      : `no snapshot is valid: ${newestFile.invalid ?? newestFile.invalidLastPart}`;
  if (newestTried !== undefined) return refuseStart("bad-snapshots", { file: newestTried.path, reason });

  const needsSnapshot = logs.length > 0 && hasStartBehavior(release, "requiresSnapshot");
  return needsSnapshot ? refuseStart("no-snapshot", { file: newestFile?.path, reason }) : undefined;
}

/** `AclReplay` imitates only some releases, and needs the table and every replayed transaction. */
export function canReplayAcls(disk: ServerDisk, { zxid, readAcls }: SnapshotFile, release: string): boolean {
  return (
    hasStartBehavior(release, "replaysLikeAclReplay") && readAcls !== undefined && isDecodedAfter(disk, zxid)
  );
}

/** The replay fails if a transaction needs an ACL that is missing from the snapshot's table of ACLs. */
function checkAcls(
  disk: ServerDisk,
  snapshot: SnapshotFile | undefined,
  release: string,
): StartProblem | undefined {
  if (snapshot === undefined || !canReplayAcls(disk, snapshot, release)) return undefined;
  const acls = snapshot.readAcls?.();
  if (acls === undefined) return undefined;

  const changes = transactionsAfter(disk, snapshot.zxid).flatMap((transaction) => changesOf(transaction));
  const { failure } = new AclReplay(acls, changes);
  if (failure === undefined) return undefined;
  const reason = `the replay of ${formatLoggedZxid(failure.zxid)} needs the ACL of ${failure.path}, which is missing`;
  return { starts: "no", kind: "replay", file: snapshot.path, failsAt: failure.zxid, reason };
}

/** QuorumPeer.loadDataBase: the epoch files must not be behind the last zxid, or behind each other. */
function checkEpochs(disk: ServerDisk, zxid: Zxid, release: string): StartProblem | undefined {
  const badCurrent = checkNumberFile(disk, "currentEpoch");
  if (badCurrent !== undefined) return badCurrent;
  // If an epoch file is missing, the server takes the epoch of its last zxid.
  const storedEpoch = disk.currentEpoch?.epoch ?? epochOf(zxid);
  // If that file is behind, newer releases fall back on the unfinished currentEpoch.tmp.
  const fallback = hasStartBehavior(release, "readsUnfinishedEpoch") ? disk.unfinishedEpoch : undefined;
  const current = storedEpoch < epochOf(zxid) ? fallback?.epoch : storedEpoch;
  if (current === undefined) {
    const reason = `its epoch ${storedEpoch} is older than its last zxid, ${formatLoggedZxid(zxid)}`;
    return refuseStart("epoch", { file: disk.currentEpoch?.path, reason });
  }

  const badAccepted = checkNumberFile(disk, "acceptedEpoch");
  if (badAccepted !== undefined) return badAccepted;
  const accepted = disk.acceptedEpoch?.epoch ?? epochOf(zxid);
  if (accepted >= current) return undefined;
  const reason = `its accepted epoch ${accepted} is below its current epoch ${current}`;
  return refuseStart("epoch", { file: disk.acceptedEpoch?.path, reason });
}

/*
 * Three things can stop the replay after the snapshot (FileTxnIterator): a record that is longer than
 * jute.maxbuffer allows, a hole within an epoch, and a log that ends badly.
 */

/** All logs in their order. A malformed file with the name of a log counts as damaged at its first byte. */
function allLogs(disk: ServerDisk): readonly LogRuns[] {
  const logs = [...runsOf(disk)];
  for (const { path, reason } of disk.malformedFiles ?? []) {
    // "log.100000001.bak" matches, too.
    const hex = /^log\.([0-9a-f]+)/.exec(fileName(path))?.[1];
    if (hex === undefined) continue;
    const firstZxid = Number.parseInt(hex, 16);
    logs.push({ path, firstZxid, runs: [], end: { kind: "damaged", offset: 0, reason } });
  }
  return logs.sort((a, b) => a.firstZxid - b.firstZxid);
}

/** The zxid that the server has after a replay without problems. */
function lastReplayedZxid(logs: readonly LogRuns[], snapshotZxid: Zxid): Zxid {
  const runs = logsAfter(logs, snapshotZxid).flatMap((log) => log.runs);
  return newestOf([snapshotZxid, ...runs.map(({ to }) => to)]);
}

/** A server begins with the last log that starts at or before its snapshot. Without one, it reads all. */
function logsAfter(logs: readonly LogRuns[], zxid: Zxid): readonly LogRuns[] {
  const first = logs.findLastIndex(({ firstZxid }) => firstZxid <= zxid);
  return first === -1 ? logs : logs.slice(first);
}

/** The first problem that the server meets in the logs after its snapshot. */
function checkReplay(
  logs: readonly LogRuns[],
  snapshotZxid: Zxid,
  { release, maxBufferBytes }: StartConditions,
): StartProblem | undefined {
  const bytesMax = recordBytesMax(logs, maxBufferBytes);
  const refusesHole = hasStartBehavior(release, "refusesHole");
  // This does not start at the snapshot's zxid: only a hole between two replayed transactions stops a server.
  let lastZxid: Zxid | undefined;
  for (const log of logsAfter(logs, snapshotZxid)) {
    const lengthProblem = checkRecordLengths(log, bytesMax);
    if (lengthProblem !== undefined) return lengthProblem;

    for (const { from, to } of log.runs.filter((run) => run.to > snapshotZxid)) {
      const hole = lastZxid === undefined ? undefined : checkNoHole(log, lastZxid, from);
      if (hole !== undefined && refusesHole) return hole;
      // Logs can overlap, so a later run may end before an earlier one.
      lastZxid = Math.max(lastZxid ?? to, to);
    }

    const deletesIfEmpty = log === logs.at(-1) && hasStartBehavior(release, "deletesEmptyLastLog");
    const problem = checkLogEnd(log, { bytesMax, deletesIfEmpty });
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function recordBytesMax(logs: readonly LogRuns[], maxBufferBytes: number | undefined): number {
  // ZooKeeper's decoder accepts jute.maxbuffer plus a margin, and by default the margin is as large again.
  if (maxBufferBytes !== undefined) return 2 * maxBufferBytes;

  // We do not know the setting, so we infer it. With the default, a server refuses any request that would
  // make an oversized record. If a log has such a record, the limit must have been raised. A record that ends
  // a session proves nothing, because its size does not depend on the size of a request.
  const isRaised = logs.some(({ oversized = [] }) => oversized.some(({ isSessionEnd }) => !isSessionEnd));
  return isRaised ? Infinity : recordBytesUsualMax;
}

function checkRecordLengths({ path, oversized = [] }: LogRuns, bytesMax: number): StartProblem | undefined {
  const record = oversized.find(({ bytes }) => bytes > bytesMax);
  if (record === undefined) return undefined;
  const reason = `a record has ${record.bytes} bytes, and it reads at most ${bytesMax}`;
  return { starts: "no", kind: "long-record", file: path, offset: record.offset, reason };
}

/** ZKDatabase.addCommittedProposal: within an epoch, each zxid must follow the previous one directly. */
function checkNoHole({ path }: LogRuns, previous: Zxid, next: Zxid): StartProblem | undefined {
  if (next <= previous + 1 || epochOf(next) !== epochOf(previous)) return undefined;
  const reason = `${formatLoggedZxid(next)} follows ${formatLoggedZxid(previous)}`;
  return refuseStart("hole", { file: path, reason });
}

/** A server tolerates a torn record, but not a torn file header, a damaged record or an impossible length. */
function checkLogEnd(
  { path: file, end }: LogRuns,
  { bytesMax, deletesIfEmpty }: { readonly bytesMax: number; readonly deletesIfEmpty: boolean },
): StartProblem | undefined {
  if (end.kind === "clean") return undefined;
  const { offset, reason } = end;
  if (end.kind === "unread") return { starts: "unknown", reason: `${fileName(file)}: ${reason}` };
  const badLog = { starts: "no", kind: "bad-log", file, offset, reason } as const;
  if (end.kind === "damaged") return badLog;

  // The log is torn. If that is in its file header, only a release that deletes an empty last log starts.
  const isHeaderTorn = offset === 0;
  if (isHeaderTorn) {
    if (deletesIfEmpty && end.isEmpty === true) return undefined;
    // `salvaged` are intact records after the torn header. With them, the log must not be reported as empty.
    const hasLaterRecords = end.salvaged !== undefined;
    return hasLaterRecords ? badLog : { ...badLog, kind: "empty-log" };
  }

  // A record is torn. The server takes that as the end of the log, unless the length field is impossible.
  if (end.length === undefined) return undefined;
  return end.length < 0 || end.length > bytesMax ? badLog : undefined;
}

/**
 * Reports the start as unknown if it depends on a jute.maxbuffer that we do not know. An oversized record
 * shows that the limit was higher when the record was written, but the operator may have lowered it since.
 * There is no such doubt if we were given the setting, or if the server is serving with these logs.
 */
function checkUnknownLimit(
  logs: readonly LogRuns[],
  snapshotZxid: Zxid,
  { maxBufferBytes, isServing }: StartConditions,
): StartProblem | undefined {
  if (maxBufferBytes !== undefined || isServing === true) return undefined;
  const record = logsAfter(logs, snapshotZxid)
    .flatMap(({ oversized = [] }) => oversized)
    .find(({ bytes }) => bytes > recordBytesUsualMax);
  if (record === undefined) return undefined;
  const reason = `a record has ${record.bytes} bytes, which is too long for the default jute.maxbuffer`;
  return { starts: "unknown", reason, needsSetting: true };
}
