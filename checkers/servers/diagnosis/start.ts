import {
  type ServerDisk,
  type SnapshotEnd,
  type SnapshotFile,
  type Zxid,
  epochOf,
  formatLoggedZxid,
} from "../../../model/index.ts";
import { AclReplay, changesOf } from "../restores/replay.ts";
import { type LogRuns, fileName } from "../transaction-logs/index.ts";
import { initialZxid } from "../../support/zxids.ts";
import { isDecodedAfter, transactionsAfter } from "./server.ts";
import {
  type StartConditions,
  type StartOutlook,
  type StartProblem,
  doubtStart,
  hasStartBehavior,
  refuseStart,
} from "./start-outlook.ts";
import {
  type Loader,
  allLogs,
  checkReplay,
  checkUnknownLimit,
  lastReplayedZxid,
  recordBytesMax,
} from "./start-replay.ts";

/** The disk without the files that this release does not take for its own. */
export function asSeenBy(disk: ServerDisk, release: string): ServerDisk {
  if (hasStartBehavior(release, "readsSuffixes")) return disk;
  // Logs that are all compressed were compressed for the copy.
  const isPacked = allLogs(disk).every(({ path }) => path.endsWith(".gz"));
  const isSeen = ({ path }: { readonly path: string }): boolean =>
    !/^(log|snapshot)\.\w+\./.test(fileName(path)) || (isPacked && /^log\.\w+\.gz$/.test(fileName(path)));
  const { logs, snapshots, skimmed, copiedLogs, malformedFiles } = disk;
  return {
    ...disk,
    logs: logs.filter(isSeen),
    snapshots: snapshots.filter(isSeen),
    ...(skimmed && { skimmed: skimmed.filter(isSeen) }),
    ...(copiedLogs && { copiedLogs: copiedLogs.filter(isSeen) }),
    ...(malformedFiles && { malformedFiles: malformedFiles.filter(isSeen) }),
  };
}

/**
 * Follows QuorumPeerConfig.parse, FileTxnSnapLog.restore and QuorumPeer.start: the server reads its settings
 * and its id, loads a snapshot, replays the logs after it, and compares its epoch files with the result. The
 * first step that has a problem decides, because the server would exit there. The disk must be `asSeenBy` the
 * release. O(records).
 */
export function predictStart(disk: ServerDisk, conditions: StartConditions): StartOutlook {
  const { release, isServing = false } = conditions;
  const problem = disk.config?.problemOn(release, disk.id);
  if (problem?.kind === "refused" && !isServing) return refuseStart("configuration", problem);

  const outlook = predictFromDisk(disk, conditions);
  if (outlook.starts === "no") return outlook;
  // A server that serves has found what its settings name. But they may have been edited since its start, or we
  // may have the wrong file, so what would prevent its next start is only a doubt.
  if (problem !== undefined && !(isServing && problem.kind === "external"))
    return { ...outlook, doubt: { reason: `${problem.file}: ${problem.reason}`, remedy: problem.remedy } };
  const misplaced = isServing ? checkFolders(disk, release) : undefined;
  return misplaced === undefined ? outlook : { ...outlook, doubt: { reason: misplaced.reason } };
}

function predictFromDisk(disk: ServerDisk, conditions: StartConditions): StartOutlook {
  const { release, isServing, logged } = conditions;
  const problem =
    isServing === true
      ? checkIdentity(disk, conditions)
      : (checkUnmodelled(disk) ?? checkIdentity(disk, conditions) ?? checkFolders(disk, release));
  if (problem !== undefined) return problem;

  const loader = { release, isServing, ...logged, ...disk.config?.loading };
  const logs = allLogs(disk);
  const outlook = predictLoad(disk, logs, loader);
  // A server reads files with one zxid in the order of the folder's listing, which no copy keeps.
  const twin = logs.find(({ firstZxid }, at) => logs[at - 1]?.firstZxid === firstZxid);
  if (twin === undefined) return outlook;
  const inOtherOrder = logs.toReversed().toSorted((a, b) => a.firstZxid - b.firstZxid);
  const resultOf = (each: StartOutlook): Zxid | string => (each.starts === "yes" ? each.zxid : each.starts);
  return resultOf(predictLoad(disk, inOtherOrder, loader)) === resultOf(outlook)
    ? outlook
    : doubtStart(
        `it takes ${fileName(twin.path)} for a log too, so the order of the folder's listing decides`,
      );
}

function predictLoad(disk: ServerDisk, logs: readonly LogRuns[], loader: Loader): StartOutlook {
  const { release } = loader;
  const choice = chooseSnapshot(disk, logs, loader);
  if ("starts" in choice) return choice;

  const { snapshot } = choice;
  const snapshotZxid = snapshot?.zxid ?? initialZxid;
  const zxid = lastReplayedZxid(logs, snapshotZxid);
  const problem =
    checkReplay(disk, logs, snapshotZxid, loader) ??
    checkAcls(disk, snapshot, release) ??
    checkEpochs(disk, zxid, release) ??
    // This one only expresses a doubt, so it comes after all checks that can be certain.
    checkUnknownLimit(logs, snapshotZxid, loader);
  return problem ?? { starts: "yes", zxid, snapshot };
}

function checkUnmodelled(disk: ServerDisk): StartProblem | undefined {
  const { unmodelled = {} } = disk.config ?? {};
  const setting = unmodelled.loading ?? (disk.snapshots.length === 0 ? unmodelled.emptyStart : undefined);
  return setting === undefined
    ? undefined
    : doubtStart(`that depends on ${setting}, which zabcheck does not model`);
}

/** A server needs its dataDir, a valid myid, and a place in the ensemble. */
function checkIdentity(disk: ServerDisk, { needsId }: StartConditions): StartProblem | undefined {
  const badId = checkNumberFile(disk, "myid");
  if (badId !== undefined) return badId;

  if (!hasDataFolder(disk)) return { starts: "unknown", reason: "only its transaction logs were given" };
  if (disk.config?.isStandalone === true) return undefined;
  if (disk.id === undefined && needsId) return refuseStart("myid", { reason: "it has no file myid" });
  return checkMembership(disk);
}

/**
 * The constructor of FileTxnSnapLog. A copy has other paths than zoo.cfg, so we compare which files share a
 * folder, and the folders' last names.
 */
function checkFolders(disk: ServerDisk, release: string): StartProblem | undefined {
  const { dataDir, dataLogDir } = disk.config?.folders ?? {};
  const snapshot = disk.snapshots.at(-1);
  if (dataDir === undefined || snapshot === undefined) return undefined;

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

/** QuorumPeer.start. */
function checkMembership({ id, config }: ServerDisk): StartProblem | undefined {
  if (id === undefined || config?.membership?.addresses.has(id) !== false) return undefined;
  if (config.formerMembers.includes(id))
    return refuseStart("removed", { reason: "reconfig has removed it from the ensemble" });
  return refuseStart("not-member", {
    reason: `its myid is ${id}, and its configuration has no server.${id}`,
  });
}

/**
 * FileSnap.deserialize. A server exits if it has tried snapshots and could load none. It does not even try a
 * file whose beginning or end is wrong (`isSkipped`). With nothing to try, it starts, unless it has logs and
 * needs a snapshot.
 */
function chooseSnapshot(
  disk: ServerDisk,
  logs: readonly LogRuns[],
  loader: Loader,
): StartProblem | { readonly snapshot: SnapshotFile | undefined } {
  const tried = disk.snapshots.filter(({ isSkipped }) => isSkipped !== true).toReversed();
  const bytesMax = recordBytesMax(logs, loader);
  let firstProblem: StartProblem | undefined;
  for (const snapshot of tried) {
    const { path: file, unread } = snapshot;
    if (unread !== undefined) return { starts: "unknown", reason: `${fileName(file)}: ${unread}` };
    const problem = checkSnapshot(snapshot, loader, bytesMax);
    if (problem === undefined) return { snapshot };
    const { kind, isFatal } = problem;
    const source = kind === "snapshot-settings" ? disk.config?.digestFile : undefined;
    const reason = source === undefined ? problem.reason : `${problem.reason} (see ${source})`;
    // Without its zoo.cfg, the settings with which it wrote the file are as likely as the defaults.
    if (kind === "snapshot-settings" && disk.config?.folders === undefined && loader.hasDigests === undefined)
      return doubtStart(`${fileName(file)} was written with digest.enabled=false, and no zoo.cfg was given`);
    firstProblem ??= refuseStart(kind, { file, reason: `no snapshot is valid: ${reason}` });
    if (isFatal === true) return refuseStart(kind, { file, reason });
  }
  if (firstProblem !== undefined) return firstProblem;

  const { release, trustsEmptySnapshot = false } = loader;
  const trustsLogs = trustsEmptySnapshot && hasStartBehavior(release, "canTrustEmptySnapshot");
  if (logs.length === 0 || trustsLogs || !hasStartBehavior(release, "requiresSnapshot"))
    return { snapshot: undefined };
  const newest = disk.snapshots.at(-1);
  const reason = newest
    ? `no snapshot is valid: ${newest.invalid}`
    : "it has transaction logs and no snapshot";
  return refuseStart("no-snapshot", { file: newest?.path, reason });
}

interface SnapshotProblem {
  readonly kind: "bad-snapshots" | "snapshot-settings" | "long-record";
  readonly reason: string;
  readonly isFatal?: boolean;
}

function checkSnapshot(
  snapshot: SnapshotFile,
  loader: Loader,
  bytesMax: number,
): SnapshotProblem | undefined {
  const { invalid, endProblems, dataBytesMax = 0 } = snapshot;
  if (invalid !== undefined && endProblems === undefined) return { kind: "bad-snapshots", reason: invalid };
  // Without the setting, such data show that the limit was raised.
  if (loader.maxBufferBytes !== undefined && dataBytesMax > bytesMax)
    return {
      kind: "long-record",
      reason: `a znode has ${dataBytesMax} bytes, and it reads at most ${bytesMax}`,
    };

  const end = expectedEnd(loader);
  const problem = end && endProblems?.[end];
  if (problem === undefined) return undefined;
  const hasDigest = endProblems!.digest === undefined;
  const isIntact = invalid === undefined && hasDigest !== (end !== "last zxid");
  if (!isIntact) return { kind: "bad-snapshots", ...problem };
  // A server that serves has the settings with which it wrote the file, unless it says otherwise.
  if (loader.isServing === true && loader.hasDigests === undefined) return undefined;
  const reason = hasDigest
    ? "it has a digest, which a server with digest.enabled=false cannot skip"
    : "it was written with digest.enabled=false, and the server now expects a digest";
  return { kind: "snapshot-settings", reason, isFatal: problem.isFatal };
}

function expectedEnd({ release, hasDigests = true, hasLastZxid = true }: Loader): SnapshotEnd | undefined {
  const readsDigest = hasDigests && hasStartBehavior(release, "readsDigest");
  const readsLastZxid = hasLastZxid && hasStartBehavior(release, "readsLastZxid");
  if (readsDigest) return readsLastZxid ? "digest and last zxid" : "digest";
  return readsLastZxid ? "last zxid" : undefined;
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
  if (disk.config?.isStandalone === true) return undefined;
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
