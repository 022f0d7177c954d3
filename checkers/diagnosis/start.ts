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

/** Follows QuorumPeerConfig.setupMyId, FileTxnSnapLog.restore and QuorumPeer.start. O(records). */
export function predictStart(disk: ServerDisk, conditions: StartConditions): StartOutlook {
  const { release, needsId } = conditions;
  const logs = allLogs(disk);
  const strange = (name: string) => disk.strange?.find(({ path }) => fileName(path) === name);
  const refusedFor = (name: string, kind: RefusalName): Problem | undefined => {
    const found = strange(name);
    return (
      found &&
      (found.isUnread === true
        ? { starts: "unknown", reason: found.reason }
        : { starts: "no", kind, file: found.path, reason: found.reason })
    );
  };
  const hasDataFolder =
    disk.snapshots.length > 0 ||
    (disk.currentEpoch ?? disk.acceptedEpoch ?? disk.id ?? strange("myid") ?? strange("currentEpoch")) !==
      undefined;
  if (!hasDataFolder) return { starts: "unknown", reason: "only its transaction logs were given" };
  const ofId = refusedFor("myid", "myid");
  if (ofId !== undefined) return ofId;
  if (disk.id === undefined && needsId)
    return { starts: "no", kind: "myid", file: undefined, reason: "it has no file myid" };
  const outside = outsideOfEnsemble(disk);
  if (outside !== undefined) return outside;

  const tried = disk.snapshots.filter(({ isSkipped }) => isSkipped !== true);
  const snapshot = tried.findLast(
    ({ invalid, invalidLastPart }) =>
      invalid === undefined && (invalidLastPart === undefined || !includesChange(release, ["3.9.0"])),
  );
  if (snapshot?.unread !== undefined)
    return { starts: "unknown", reason: `${fileName(snapshot.path)}: ${snapshot.unread}` };
  const newest = tried.at(-1) ?? disk.snapshots.at(-1);
  const reason =
    newest === undefined
      ? "it has transaction logs and no snapshot"
      : `no snapshot is valid: ${newest.invalid ?? newest.invalidLastPart}`;
  if (snapshot === undefined && tried.length > 0)
    return { starts: "no", kind: "bad-snapshots", file: newest?.path, reason };
  if (snapshot === undefined && logs.length > 0 && includesChange(release, ["3.5.3"]))
    return { starts: "no", kind: "no-snapshot", file: newest?.path, reason };

  const zxid = replayLogs(logs, snapshot?.zxid ?? 0, conditions);
  if (typeof zxid !== "number") return zxid;
  const missing = snapshot && missingAcl(disk, snapshot, release);
  if (missing !== undefined) return missing;
  const written = disk.currentEpoch?.epoch ?? epochOf(zxid);
  const current = written < epochOf(zxid) ? disk.unfinishedEpoch?.epoch : written;
  const accepted = disk.acceptedEpoch?.epoch ?? epochOf(zxid);
  return (
    refusedFor("currentEpoch", "epoch") ??
    (current === undefined
      ? {
          starts: "no",
          kind: "epoch",
          file: disk.currentEpoch?.path,
          reason: `its epoch ${written} is older than its last zxid, ${formatLoggedZxid(zxid)}`,
        }
      : undefined) ??
    refusedFor("acceptedEpoch", "epoch") ??
    (accepted < current!
      ? {
          starts: "no",
          kind: "epoch",
          file: disk.acceptedEpoch?.path,
          reason: `its accepted epoch ${accepted} is below its current epoch ${current}`,
        }
      : (unknownLimit(logsAfter(logs, snapshot?.zxid ?? 0), conditions) ?? { starts: "yes", zxid, snapshot }))
  );
}

/** QuorumPeerConfig.isDistributed and QuorumPeer.start. */
function outsideOfEnsemble({
  id,
  configurations = [],
  dynamicConfiguration,
}: ServerDisk): Problem | undefined {
  const membersIn = (text: string): ReadonlySet<number> =>
    new Set([...text.matchAll(/^\s*server\.(\d+)\s*[=:]/gm)].map(([, number]) => Number(number)));
  const all = configurations.join("\n");
  const members = membersIn(dynamicConfiguration ?? all);
  const membersMin = /^\s*standaloneEnabled\s*=\s*false/m.test(all) ? 1 : 2;
  if (id === undefined || members.size < membersMin || members.has(id)) return undefined;
  if (membersIn(all).has(id))
    return {
      starts: "no",
      kind: "removed",
      file: undefined,
      reason: "reconfig has removed it from the ensemble",
    };
  const reason = `its myid is ${id}, and its configuration has no server.${id}`;
  return { starts: "no", kind: "not-member", file: undefined, reason };
}

/** A long record shows that the limit was raised once, but not that it still is. */
function unknownLimit(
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
function missingAcl(
  { logs, skimmed = [] }: ServerDisk,
  snapshot: SnapshotFile,
  release: string,
): Problem | undefined {
  const isDecoded = skimmed.every(({ runs }) => runs.every(({ to }) => to <= snapshot.zxid));
  const acls = isDecoded && includesChange(release, ["3.8.5", "3.9.4"]) ? snapshot.readAcls?.() : undefined;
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
  const others = (disk.strange ?? []).flatMap(({ path, reason }): readonly LogRuns[] => {
    const hex = /^log\.([0-9a-f]+)/.exec(fileName(path))?.[1];
    return hex === undefined
      ? []
      : [
          {
            path,
            firstZxid: Number.parseInt(hex, 16),
            runs: [],
            end: { kind: "damaged", offset: 0, reason },
          },
        ];
  });
  return [...runsOf(disk), ...others].toSorted((a, b) => a.firstZxid - b.firstZxid);
}

/** FileTxnIterator and ZKDatabase.addCommittedProposal. Returns the last zxid. */
function replayLogs(
  logs: readonly LogRuns[],
  after: Zxid,
  { release, maxBufferBytes }: StartConditions,
): Zxid | Problem {
  // No request can be that long by default, so such a record shows that the limit was raised.
  const isRaised = logs.some(({ oversized = [] }) => oversized.some(({ isSessionEnd }) => !isSessionEnd));
  const bytesMax =
    maxBufferBytes === undefined ? (isRaised ? Infinity : recordBytesUsualMax) : 2 * maxBufferBytes;
  let last: Zxid | undefined;
  for (const log of logsAfter(logs, after)) {
    const { path: file, end, runs, oversized = [] } = log;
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
      if (
        last !== undefined &&
        from > last + 1 &&
        epochOf(from) === epochOf(last) &&
        includesChange(release, ["3.9.4"])
      )
        return {
          starts: "no",
          kind: "hole",
          file,
          reason: `${formatLoggedZxid(from)} follows ${formatLoggedZxid(last)}`,
        };
      last = Math.max(last ?? 0, to);
    }
    if (end.kind === "clean") continue;
    const { offset, reason } = end;
    if (end.kind === "unread") return { starts: "unknown", reason: `${fileName(file)}: ${reason}` };
    if (end.kind === "torn" && offset === 0) {
      const isDeleted = log === logs.at(-1) && end.isEmpty === true && includesChange(release, ["3.9.3"]);
      if (!isDeleted)
        return {
          starts: "no",
          kind: end.behind === undefined ? "empty-log" : "bad-log",
          file,
          offset,
          reason,
        };
    } else if (end.kind === "damaged" || (end.length ?? 0) < 0 || (end.length ?? 0) > bytesMax)
      return { starts: "no", kind: "bad-log", file, offset, reason };
  }
  return last ?? after;
}
