import {
  type ServerDisk,
  type SnapshotFile,
  type Zxid,
  epochOf,
  formatLoggedZxid,
  includesChange,
  recordBytesUsualMax,
} from "../../model/index.ts";
import { AclReplay } from "../restores/acl-replay.ts";
import { changesOf } from "../restores/changes.ts";
import { type LogRuns, fileName, runsOf } from "../transaction-logs/index.ts";
import type { RefusalName } from "./refusals.ts";

/** Whether a server starts from its disk. */
export type StartOutlook =
  | { readonly starts: "yes"; readonly zxid: Zxid; readonly snapshot: SnapshotFile | undefined }
  | {
      readonly starts: "no";
      readonly kind: RefusalName;
      readonly file: string | undefined;
      readonly offset?: number;
      /** The transaction at which its replay fails. */
      readonly failsAt?: Zxid;
      readonly reason: string;
    }
  | { readonly starts: "unknown"; readonly reason: string; readonly needsSetting?: true };

export interface StartConditions {
  readonly release: string;
  /** True if other servers were given with their myid, so that this one lacks it on its disk. */
  readonly needsId: boolean;
  /** True if it served when it was last seen, with its present settings. */
  readonly isServing?: boolean;
  /** The setting jute.maxbuffer, if it is known. */
  readonly maxBufferBytes?: number | undefined;
}

type Problem = Exclude<StartOutlook, { starts: "yes" }>;

/** The releases, one for each branch, from which a starting server behaves in this way. */
const since = {
  requiresSnapshot: ["3.5.3"],
  readsLastPartOfSnapshot: ["3.9.0"],
  deletesEmptyLastLog: ["3.9.3"],
  refusesHole: ["3.9.4"],
  replaysLikeAclReplay: ["3.8.5", "3.9.4"],
};

/**
 * Follows QuorumPeerConfig.setupMyId, FileTxnSnapLog.restore and QuorumPeer.start: the server reads its id,
 * loads a snapshot, replays the logs after it, and compares its epoch files with the result. The first step
 * that has a `Problem` decides, because the server would exit there. O(records).
 *
 * The logs are read as *runs*, which are ranges of consecutive zxids. A disk's `strange` files are malformed
 * or unreadable, and its `skimmed` logs were read without decoding the transactions.
 */
export function predictStart(disk: ServerDisk, conditions: StartConditions): StartOutlook {
  const refusal = checkIdentity(disk, conditions);
  if (refusal !== undefined) return refusal;

  const logs = allLogs(disk);
  const choice = chooseSnapshot(disk, logs, conditions.release);
  if ("starts" in choice) return choice;
  const { snapshot } = choice;

  const snapshotZxid = snapshot?.zxid ?? 0;
  const zxid = replayLogs(logs, snapshotZxid, conditions);
  if (typeof zxid !== "number") return zxid;

  const problem =
    (snapshot && checkAcls(disk, snapshot, conditions.release)) ??
    checkEpochs(disk, zxid) ??
    checkUnknownLimit(logsAfter(logs, snapshotZxid), conditions);
  return problem ?? { starts: "yes", zxid, snapshot };
}

function refuse(kind: RefusalName, file: string | undefined, reason: string): Problem {
  return { starts: "no", kind, file, reason };
}

/** The problem with the file of this name, if it is malformed or could not be read. */
function checkFile(disk: ServerDisk, name: string, kind: RefusalName): Problem | undefined {
  const file = disk.strange?.find(({ path }) => fileName(path) === name);
  if (file === undefined) return undefined;
  return file.isUnread === true
    ? { starts: "unknown", reason: file.reason }
    : refuse(kind, file.path, file.reason);
}

/** A server needs its dataDir, a valid myid, and a place in the ensemble. */
function checkIdentity(disk: ServerDisk, { needsId }: StartConditions): Problem | undefined {
  const badId = checkFile(disk, "myid", "myid");
  if (badId !== undefined) return badId;

  const dataFile = disk.snapshots[0] ?? disk.currentEpoch ?? disk.acceptedEpoch ?? disk.id;
  const hasDataFolder = dataFile !== undefined || checkFile(disk, "currentEpoch", "epoch") !== undefined;
  if (!hasDataFolder) return { starts: "unknown", reason: "only its transaction logs were given" };
  if (disk.id === undefined && needsId) return refuse("myid", undefined, "it has no file myid");
  return checkMembership(disk);
}

/** The newest snapshot that the release can load. The server may also start without one. */
function chooseSnapshot(
  { snapshots }: ServerDisk,
  logs: readonly LogRuns[],
  release: string,
): { readonly snapshot: SnapshotFile | undefined } | Problem {
  const tried = snapshots.filter(({ isSkipped }) => isSkipped !== true);
  const readsLastPart = includesChange(release, since.readsLastPartOfSnapshot);
  const snapshot = tried.findLast(
    ({ invalid, invalidLastPart }) =>
      invalid === undefined && (invalidLastPart === undefined || !readsLastPart),
  );
  if (snapshot?.unread !== undefined)
    return { starts: "unknown", reason: `${fileName(snapshot.path)}: ${snapshot.unread}` };
  if (snapshot !== undefined) return { snapshot };

  const newest = tried.at(-1) ?? snapshots.at(-1);
  const reason =
    newest === undefined
      ? "it has transaction logs and no snapshot"
      : `no snapshot is valid: ${newest.invalid ?? newest.invalidLastPart}`;
  if (tried.length > 0) return refuse("bad-snapshots", newest?.path, reason);
  if (logs.length > 0 && includesChange(release, since.requiresSnapshot))
    return refuse("no-snapshot", newest?.path, reason);
  return { snapshot: undefined };
}

/** QuorumPeer.loadDataBase: the epoch files must not be behind the last zxid, or behind each other. */
function checkEpochs(disk: ServerDisk, zxid: Zxid): Problem | undefined {
  const badCurrent = checkFile(disk, "currentEpoch", "epoch");
  if (badCurrent !== undefined) return badCurrent;
  const written = disk.currentEpoch?.epoch ?? epochOf(zxid);
  // If the file is behind, the server falls back on the epoch that it had begun to write.
  const current = written < epochOf(zxid) ? disk.unfinishedEpoch?.epoch : written;
  if (current === undefined) {
    const reason = `its epoch ${written} is older than its last zxid, ${formatLoggedZxid(zxid)}`;
    return refuse("epoch", disk.currentEpoch?.path, reason);
  }

  const badAccepted = checkFile(disk, "acceptedEpoch", "epoch");
  if (badAccepted !== undefined) return badAccepted;
  const accepted = disk.acceptedEpoch?.epoch ?? epochOf(zxid);
  if (accepted >= current) return undefined;
  const reason = `its accepted epoch ${accepted} is below its current epoch ${current}`;
  return refuse("epoch", disk.acceptedEpoch?.path, reason);
}

/** QuorumPeerConfig.isDistributed and QuorumPeer.start. */
function checkMembership({ id, configurations = [], dynamicConfiguration }: ServerDisk): Problem | undefined {
  // The ids in lines such as "server.1=zk1:2888:3888".
  const membersIn = (text: string): ReadonlySet<number> =>
    new Set([...text.matchAll(/^\s*server\.(\d+)\s*[=:]/gm)].map(([, number]) => Number(number)));
  const all = configurations.join("\n");
  const members = membersIn(dynamicConfiguration ?? all);
  // With fewer members the server runs standalone, and its id does not matter.
  const membersMin = /^\s*standaloneEnabled\s*=\s*false/m.test(all) ? 1 : 2;
  if (id === undefined || members.size < membersMin || members.has(id)) return undefined;
  if (membersIn(all).has(id))
    return refuse("removed", undefined, "reconfig has removed it from the ensemble");
  const reason = `its myid is ${id}, and its configuration has no server.${id}`;
  return refuse("not-member", undefined, reason);
}

/** A long record shows that the limit was raised once, but not that it still is. */
function checkUnknownLimit(
  logs: readonly LogRuns[],
  { maxBufferBytes, isServing }: StartConditions,
): Problem | undefined {
  const long = logs
    .flatMap(({ oversized = [] }) => oversized)
    .find(({ bytes }) => bytes > recordBytesUsualMax);
  if (long === undefined || maxBufferBytes !== undefined || isServing === true) return undefined;
  const reason = `a record has ${long.bytes} bytes, which is too long for the default jute.maxbuffer`;
  return { starts: "unknown", reason, needsSetting: true };
}

/** The logs that a server reads after a snapshot. */
function logsAfter(logs: readonly LogRuns[], zxid: Zxid): readonly LogRuns[] {
  const first = logs.findLastIndex(({ firstZxid }) => firstZxid <= zxid);
  return logs.slice(Math.max(0, first));
}

/** Only for the releases that `AclReplay` follows, and if every record after the snapshot was decoded. */
function checkAcls(
  { logs, skimmed = [] }: ServerDisk,
  snapshot: SnapshotFile,
  release: string,
): Problem | undefined {
  const isDecoded = skimmed.every(({ runs }) => runs.every(({ to }) => to <= snapshot.zxid));
  if (!isDecoded || !includesChange(release, since.replaysLikeAclReplay)) return undefined;
  const acls = snapshot.readAcls?.();
  if (acls === undefined) return undefined;
  const changes = logs
    .flatMap(({ records }) => records)
    .flatMap(({ transaction }) => (transaction.header.zxid > snapshot.zxid ? changesOf(transaction) : []));
  const { failure } = new AclReplay(acls, changes);
  if (failure === undefined) return undefined;
  const reason = `the replay of ${formatLoggedZxid(failure.zxid)} needs the ACL of ${failure.path}, which is missing`;
  return { starts: "no", kind: "replay", file: snapshot.path, failsAt: failure.zxid, reason };
}

/** Including the files that only have the name of a log. */
function allLogs(disk: ServerDisk): readonly LogRuns[] {
  const others = (disk.strange ?? []).flatMap(({ path, reason, isUnread }): readonly LogRuns[] => {
    // "log.100000001.bak" matches, too.
    const hex = /^log\.([0-9a-f]+)/.exec(fileName(path))?.[1];
    if (hex === undefined) return [];
    const end: LogRuns["end"] = { kind: isUnread === true ? "unread" : "damaged", offset: 0, reason };
    return [{ path, firstZxid: Number.parseInt(hex, 16), runs: [], end }];
  });
  return [...runsOf(disk), ...others].toSorted((a, b) => a.firstZxid - b.firstZxid);
}

/** FileTxnIterator and ZKDatabase.addCommittedProposal. Returns the last zxid. */
function replayLogs(
  logs: readonly LogRuns[],
  after: Zxid,
  { release, maxBufferBytes }: StartConditions,
): Zxid | Problem {
  const bytesMax = recordBytesMax(logs, maxBufferBytes);
  let last: Zxid | undefined;
  for (const log of logsAfter(logs, after)) {
    const { path: file, runs, oversized = [] } = log;
    const long = oversized.find(({ bytes }) => bytes > bytesMax);
    if (long !== undefined)
      return {
        starts: "no",
        kind: "long-record",
        file,
        offset: long.offset,
        reason: `a record has ${long.bytes} bytes, and it reads at most ${bytesMax}`,
      };

    for (const { from, to } of runs.filter((run) => run.to > after)) {
      const followsHole = last !== undefined && from > last + 1 && epochOf(from) === epochOf(last);
      if (followsHole && includesChange(release, since.refusesHole))
        return refuse("hole", file, `${formatLoggedZxid(from)} follows ${formatLoggedZxid(last!)}`);
      last = Math.max(last ?? 0, to);
    }

    const deletesIfEmpty = log === logs.at(-1) && includesChange(release, since.deletesEmptyLastLog);
    const problem = checkLogEnd(log, { bytesMax, deletesIfEmpty });
    if (problem !== undefined) return problem;
  }
  return last ?? after;
}

/** The longest record that the server reads. */
function recordBytesMax(logs: readonly LogRuns[], maxBufferBytes: number | undefined): number {
  // Jute allows an extra size, which equals jute.maxbuffer by default.
  if (maxBufferBytes !== undefined) return 2 * maxBufferBytes;
  // No request can be that long by default, so such a record shows that the limit was raised.
  const isRaised = logs.some(({ oversized = [] }) => oversized.some(({ isSessionEnd }) => !isSessionEnd));
  return isRaised ? Infinity : recordBytesUsualMax;
}

/** A server tolerates a torn record, but not a torn file header, a damaged record or an impossible length. */
function checkLogEnd(
  { path: file, end }: LogRuns,
  { bytesMax, deletesIfEmpty }: { readonly bytesMax: number; readonly deletesIfEmpty: boolean },
): Problem | undefined {
  if (end.kind === "clean") return undefined;
  const { offset, reason } = end;
  if (end.kind === "unread") return { starts: "unknown", reason: `${fileName(file)}: ${reason}` };
  if (end.kind === "torn" && offset === 0) {
    if (deletesIfEmpty && end.isEmpty === true) return undefined;
    return { starts: "no", kind: end.behind === undefined ? "empty-log" : "bad-log", file, offset, reason };
  }
  const length = end.kind === "torn" ? (end.length ?? 0) : 0;
  const isBad = end.kind === "damaged" || length < 0 || length > bytesMax;
  return isBad ? { starts: "no", kind: "bad-log", file, offset, reason } : undefined;
}
