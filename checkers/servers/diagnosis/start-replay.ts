import {
  type LoadingSettings,
  type ServerDisk,
  type Zxid,
  epochOf,
  formatLoggedZxid,
  logsAfter,
  recordBytesUsualMax,
} from "../../../model/index.ts";
import { newestOf } from "../../support/zxids.ts";
import { type LogRuns, fileName, runsOf } from "../transaction-logs/index.ts";
import { type StartProblem, doubtStart, hasStartBehavior, refuseStart } from "./start-outlook.ts";

/** The release of a starting server, and its settings as far as they are known. */
export interface Loader extends LoadingSettings {
  readonly release: string;
  readonly isServing?: boolean | undefined;
}

/*
 * Three things can stop the replay after the snapshot (FileTxnIterator): a record that is longer than
 * jute.maxbuffer allows, a hole within an epoch, and a log that ends badly.
 */

/** All logs in their order. A malformed file with the name of a log counts as damaged at its first byte. */
export function allLogs(disk: ServerDisk): readonly LogRuns[] {
  const logs = [...runsOf(disk), ...(disk.copiedLogs ?? [])];
  for (const { path, reason } of disk.malformedFiles ?? []) {
    const hex = /^log\.([0-9a-fA-F]+)/.exec(fileName(path))?.[1];
    if (hex === undefined) continue;
    const firstZxid = Number.parseInt(hex, 16);
    logs.push({ path, firstZxid, runs: [], end: { kind: "damaged", offset: 0, reason } });
  }
  return logs.sort((a, b) => a.firstZxid - b.firstZxid);
}

/** The zxid that the server has after a replay without problems. */
export function lastReplayedZxid(logs: readonly LogRuns[], snapshotZxid: Zxid): Zxid {
  const runs = logsAfter(logs, snapshotZxid).flatMap((log) => log.runs);
  return newestOf([snapshotZxid, ...runs.map(({ to }) => to)]);
}

/** The first problem that the server meets in the logs after its snapshot. */
export function checkReplay(
  disk: ServerDisk,
  logs: readonly LogRuns[],
  snapshotZxid: Zxid,
  loader: Loader,
): StartProblem | undefined {
  const { release } = loader;
  const bytesMax = recordBytesMax(logs, loader);
  const refusesHole = hasStartBehavior(release, "refusesHole");
  // This does not start at the snapshot's zxid: only a hole between two replayed transactions stops a server.
  let lastZxid: Zxid | undefined;
  for (const log of logsAfter(logs, snapshotZxid)) {
    if (isCompressedOnServer(log, logs, loader))
      return refuseStart("compressed-log", {
        file: log.path,
        reason: "it takes this compressed file for a log",
      });
    const lengthProblem = checkRecordLengths(log, disk, bytesMax);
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

/** People compress all logs to share them. A server's newest log is never compressed, so a mix is the server's. */
function isCompressedOnServer({ path }: LogRuns, logs: readonly LogRuns[], { isServing }: Loader): boolean {
  return path.endsWith(".gz") && isServing !== true && logs.some((log) => !log.path.endsWith(".gz"));
}

const usualMaxBufferBytes = recordBytesUsualMax / 2;
const marginBytesMin = 1024;

/** The longest record or string that a server decodes: jute.maxbuffer and a margin (BinaryInputArchive). */
export function recordBytesMax(logs: readonly LogRuns[], loader: Loader): number {
  const { release, maxBufferBytes, extraBufferBytes } = loader;
  const withMargin = (bytes: number): number =>
    bytes +
    Math.max(marginBytesMin, hasStartBehavior(release, "hasWideMargin") ? (extraBufferBytes ?? bytes) : 0);
  if (maxBufferBytes !== undefined) return withMargin(maxBufferBytes);

  // We do not know the setting, so we infer it. With the default, a server refuses any request that would
  // make an oversized record. If a log has such a record, the limit must have been raised. A record that ends
  // a session proves nothing, because its size does not depend on the size of a request.
  const isRaised = logs.some(({ oversized = [] }) => oversized.some(({ isSessionEnd }) => !isSessionEnd));
  return isRaised ? Infinity : withMargin(usualMaxBufferBytes);
}

/** A record's checksum, length and end mark. */
const frameBytes = 8 + 4 + 1;

function checkRecordLengths(
  { path, oversized = [] }: LogRuns,
  disk: ServerDisk,
  bytesMax: number,
): StartProblem | undefined {
  // Below the usual limit, only the positions of decoded records show their lengths.
  const { records = [], end } =
    (bytesMax < recordBytesUsualMax && disk.logs.find((log) => log.path === path)) || {};
  const lengths = records.map(({ offset }, at) => ({
    offset,
    bytes: (records[at + 1] ?? end!).offset - offset - frameBytes,
  }));
  const record = [...lengths, ...oversized].find(({ bytes }) => bytes > bytesMax);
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
export function checkUnknownLimit(
  logs: readonly LogRuns[],
  snapshotZxid: Zxid,
  { maxBufferBytes, isServing }: Loader,
): StartProblem | undefined {
  if (maxBufferBytes !== undefined || isServing === true) return undefined;
  const record = logsAfter(logs, snapshotZxid)
    .flatMap(({ oversized = [] }) => oversized)
    .find(({ bytes }) => bytes > recordBytesUsualMax);
  if (record === undefined) return undefined;
  return doubtStart(`a record has ${record.bytes} bytes, which is too long for the default jute.maxbuffer`);
}
