import { readFileSync, statSync } from "node:fs";
import { basename } from "node:path";
import { gunzipSync } from "node:zlib";
import {
  type EpochFile,
  InputError,
  type LogFile,
  type LoggedTransaction,
  type ServerDisk,
  type SnapshotFile,
  type MalformedFile,
  type Zxid,
  messageOf,
  type OversizedRecord,
  type SkimmedLog,
} from "../../../model/index.ts";
import { ProtocolError } from "../errors.ts";
import { bufferSource, type ByteSource, FileSource } from "./byte-source.ts";
import {
  type KnownRecords,
  type LogReaderOptions,
  forEachRecord,
  readLog,
  isEpochLimit,
  epochLimitReason,
  skimLog,
} from "./log-reader.ts";
import { readConfig } from "./read-config.ts";
import {
  type ServerFolder,
  logName,
  serverFolders,
  snapshotName,
  unrenamedSnapshotName,
} from "./server-folders.ts";
import { unpackSnappyStream } from "./snappy.ts";
import {
  InvalidSnapshotEnd,
  readSnapshot,
  readSnapshotAcls,
  readSnapshotSizes,
  readSnapshotTree,
} from "./snapshot-reader.ts";

export interface ServerDiskOptions extends LogReaderOptions {
  /** The size limit for an uncompressed file or snapshot. Larger ones count as unread. 1 GiB by default. */
  readonly unpackedBytesMax?: number;
  /** For each server, keep only this many of its newest records, and skim the others. By default, all. */
  readonly recordsMax?: number;
  /** Snapshots with more znodes get no `readTree`. */
  readonly nodesMax?: number;
  /** Called before each file is read. */
  readonly onFile?: (path: string, bytes: number) => void;
}

const unpackedBytesMaxDefault = 1024 * 1024 * 1024;

/**
 * Reads the disk of each server in these directories, however their folders are arranged (`serverFolders`).
 *
 * A file that cannot be read, or whose content does not fit its name, does not affect the others. The result
 * contains its name. Throws InputError if a directory has none of ZooKeeper's files or cannot be read.
 */
export function readServerDisks(
  directories: readonly string[],
  options: ServerDiskOptions = {},
): ServerDisk[] {
  const decodedRecords: KnownRecords = new Map();
  return serverFolders(directories).map((folder) => readServer(folder, { decodedRecords, ...options }));
}

function readServer(folder: ServerFolder, options: ServerDiskOptions): ServerDisk {
  const { name, place, files } = folder;
  // Each step below adds the files that it cannot use.
  const malformed: MalformedFile[] = [];
  const named = listByZxid(files, logName, malformed);
  // Of the logs with one zxid, the one without a suffix is the first.
  const copies = named.filter(({ zxid }, at) => named[at - 1]?.zxid === zxid);
  const { skimmed, tail, kept } = skimOlderLogs(
    named.filter((log) => !copies.includes(log)),
    options,
  );
  const logs: LogFile[] = tail === undefined ? [] : [tail];
  for (const { path, zxid } of kept) {
    const log = readLogFile(path, zxid, options);
    const isLog = "end" in log;
    if (isLog) logs.push(log);
    else malformed.push(log);
  }

  const epochs = readEpochs(files, malformed);
  const myid = readNumberFile(files, "myid", malformed);
  const snapshots = readSnapshots(files, malformed, options);
  return {
    name,
    place,
    ...(myid && { id: myid.value }),
    ...(skimmed.length > 0 && { skimmed }),
    ...readConfig(folder),
    logs,
    ...(copies.length > 0 && {
      copiedLogs: copies.map(({ path, zxid }) => skimLogFile(path, zxid, options)),
    }),
    snapshots,
    ...epochs,
    ...(malformed.length > 0 && { malformedFiles: malformed }),
  };
}

/**
 * A server also starts from a complete snapshot that a crash has left with its temporary name. So that one
 * takes the place of a missing or invalid one with its zxid.
 */
function readSnapshots(
  files: readonly string[],
  malformed: MalformedFile[],
  options: ServerDiskOptions,
): readonly SnapshotFile[] {
  const read = (pattern: RegExp): readonly SnapshotFile[] =>
    listByZxid(files, pattern, malformed).map(({ path, zxid }) => readSnapshotFile(path, zxid, options));
  const isValid = ({ invalid, unread }: SnapshotFile): boolean => (invalid ?? unread) === undefined;
  const named = read(snapshotName);
  const substitutes = read(unrenamedSnapshotName).filter(
    (snapshot) => isValid(snapshot) && !named.some((other) => other.zxid === snapshot.zxid && isValid(other)),
  );
  const kept = named.filter(({ zxid }) => !substitutes.some((snapshot) => snapshot.zxid === zxid));
  return [...kept, ...substitutes].sort((a, b) => a.zxid - b.zxid);
}

/**
 * The logs or the snapshots, ordered by the zxids in their names. Adds directories with such names to
 * `malformed`.
 */
function listByZxid(
  files: readonly string[],
  pattern: RegExp,
  malformed: MalformedFile[],
): readonly { readonly path: string; readonly zxid: Zxid }[] {
  const found: { path: string; zxid: Zxid }[] = [];
  for (const path of files) {
    const hex = pattern.exec(basename(path))?.[1];
    if (hex === undefined) continue;
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true)
      malformed.push({ path, reason: "expected a file, found a directory" });
    else found.push({ path, zxid: Number.parseInt(hex, 16) });
  }
  return found.sort((a, b) => a.zxid - b.zxid || a.path.length - b.path.length);
}

const epochFiles = [
  { field: "currentEpoch", name: "currentEpoch" },
  { field: "acceptedEpoch", name: "acceptedEpoch" },
  { field: "unfinishedEpoch", name: "currentEpoch.tmp" },
] as const;

type Epochs = { [field in (typeof epochFiles)[number]["field"]]?: EpochFile };

function readEpochs(files: readonly string[], malformed: MalformedFile[]): Epochs {
  const epochs: Epochs = {};
  for (const { field, name } of epochFiles) {
    const file = readNumberFile(files, name, malformed);
    if (file !== undefined) epochs[field] = { path: file.path, epoch: file.value };
  }
  return epochs;
}

/**
 * Splits logs into the newest ones, which fit `recordsMax`, and the others. To *skim* a log is to keep only
 * its runs of consecutive zxids. All logs are skimmed first, because that counts their records. Of the log in
 * which the limit falls, only the beginning is skimmed, and `tail` has the rest.
 */
function skimOlderLogs<Named extends { readonly path: string; readonly zxid: Zxid }>(
  logs: readonly Named[],
  options: ServerDiskOptions,
): { readonly skimmed: readonly SkimmedLog[]; readonly tail?: LogFile; readonly kept: readonly Named[] } {
  const { recordsMax } = options;
  if (recordsMax === undefined) return { skimmed: [], kept: logs };
  const allLogs = logs.map(({ path, zxid }) => skimLogFile(path, zxid, options));
  // Above 2^53, zxids are rounded, and their runs would seem to have holes. Such a disk is not skimmed at
  // all.
  if (!logs.every(({ zxid }) => Number.isSafeInteger(zxid))) return { skimmed: [], kept: logs };

  let room = recordsMax;
  for (const [at, log] of [...allLogs.entries()].toReversed()) {
    const count = log.runs.reduce((sum, { from, to }) => sum + to - from + 1, 0);
    if (count > room) {
      const { head, ...rest } = room === 0 ? { head: log } : splitLogFile(log, count - room, options);
      return { skimmed: [...allLogs.slice(0, at), head], ...rest, kept: logs.slice(at + 1) };
    }
    room -= count;
  }
  return { skimmed: [], kept: logs };
}

/** Skims the first `count` records of a log, and decodes the others, as if a new file began with them. */
function splitLogFile(
  log: SkimmedLog,
  count: number,
  options: ServerDiskOptions,
): { readonly head: SkimmedLog; readonly tail?: LogFile } {
  const { path, firstZxid, oversized = [] } = log;
  try {
    const { runs, records, end } = withLog(path, options, (source) => skimLog(source, options, count));
    const [first] = records;
    if (first === undefined) return { head: { ...log, runs, end } };
    return {
      head: { path, firstZxid, runs, end: { kind: "clean", offset: first.offset } },
      // A server that needs the tail reads the whole file, so it meets each oversized record.
      tail: { path, firstZxid: first.transaction.header.zxid, records, end, oversized },
    };
  } catch (error) {
    return { head: { ...log, end: { kind: "unread", offset: 0, reason: messageOf(error) } } };
  }
}

function skimLogFile(path: string, firstZxid: Zxid, options: ServerDiskOptions): SkimmedLog {
  try {
    const oversized: OversizedRecord[] = [];
    const { runs, end } = withLog(path, options, (source) =>
      skimLog(source, { onOversized: (record) => oversized.push(record) }),
    );
    return { path, firstZxid, oversized, runs, end };
  } catch (error) {
    const kind = error instanceof ProtocolError ? "damaged" : "unread";
    return { path, firstZxid, runs: [], end: { kind, offset: 0, reason: messageOf(error) } };
  }
}

function readLogFile(path: string, firstZxid: Zxid, options: ServerDiskOptions): LogFile | MalformedFile {
  const records: LoggedTransaction[] = [];
  try {
    const oversized: OversizedRecord[] = [];
    const end = withLog(path, options, (source) => {
      const reader = readLog(source, { ...options, onOversized: (record) => oversized.push(record) });
      return forEachRecord(reader, (record) => records.push(record));
    });
    const log = { path, firstZxid, records, end };
    return oversized.length === 0 ? log : { ...log, oversized };
  } catch (error) {
    // A ProtocolError means that the file is no log. Any other failure is ours, so the records so far are
    // kept.
    if (error instanceof ProtocolError) return { path, reason: error.message };
    const end = { kind: "unread", offset: records.at(-1)?.offset ?? 0, reason: messageOf(error) } as const;
    return { path, firstZxid, records, end };
  }
}

/** Decodes the records of a log file one by one. Throws InputError if the file cannot be read. */
export function* readLogRecords(path: string): Generator<LoggedTransaction> {
  let source: ByteSource | undefined;
  try {
    source = openLog(path, {});
    yield* readLog(source);
  } catch (error) {
    throw new InputError(
      `${path}: ${messageOf(error)}`,
      "give a copy of the log that no server changes",
      error,
    );
  } finally {
    if (source instanceof FileSource) source.close();
  }
}

/** Opens a log for the duration of `read`. */
function withLog<Result>(
  path: string,
  options: ServerDiskOptions,
  read: (source: ByteSource) => Result,
): Result {
  const source = openLog(path, options);
  try {
    options.onFile?.(path, source.size);
    return read(source);
  } finally {
    if (source instanceof FileSource) source.close();
  }
}

/** People often compress logs, which consist mostly of zeros, before they share them. */
function openLog(path: string, options: ServerDiskOptions): ByteSource {
  if (!path.endsWith(".gz")) return new FileSource(path);
  return bufferSource(unpack(path, readFileSync(path), options));
}

function readSnapshotFile(path: string, zxid: Zxid, options: ServerDiskOptions): SnapshotFile {
  const blank = blankSnapshot(path, zxid);
  const read = (): Buffer => unpack(path, readFileSync(path), options);
  try {
    const { size } = statSync(path);
    options.onFile?.(path, size);
    if (isSkippedSnapshot(path)) return skippedSnapshot(blank, read);

    const snapshot = { ...blank, ...readSnapshot(read()), readSizes: () => readSnapshotSizes(read()) };
    if (snapshot.nodes > (options.nodesMax ?? Infinity)) return snapshot;
    return {
      ...snapshot,
      // These read the file again on each call, so that no tree stays in memory.
      readTree: () => readSnapshotTree(read(), zxid),
      readAcls: () => readSnapshotAcls(read()),
    };
  } catch (error) {
    return failedSnapshot(blank, error);
  }
}

/** A snapshot that a server would not try to load. It is read anyway, because its first error says more. */
function skippedSnapshot(blank: SnapshotFile, read: () => Buffer): SnapshotFile {
  try {
    readSnapshot(read());
  } catch (error) {
    const failed = failedSnapshot(blank, error);
    return failed.unread === undefined ? { ...blank, invalid: failed.invalid, isSkipped: true } : failed;
  }
  // The content can be read, so only the last bytes of the file are wrong.
  return { ...blank, isSkipped: true, invalid: 'seal: expected "/" at the end of the file' };
}

/** A snapshot of which only the file's name is known. */
function blankSnapshot(path: string, zxid: Zxid): SnapshotFile {
  return { path, zxid, invalid: undefined, sessions: 0, nodes: 0, newestZxid: 0 };
}

/** A snapshot is `invalid` if its content is wrong, and `unread` if the failure is ours, such as a limit. */
function failedSnapshot(blank: SnapshotFile, error: unknown): SnapshotFile {
  // Damaged bytes can also look like a huge epoch. The epoch is real only if the file's name has it too.
  if (isEpochLimit(error) && !Number.isSafeInteger(blank.zxid)) return { ...blank, unread: epochLimitReason };
  const reason = messageOf(error);
  if (error instanceof InvalidSnapshotEnd)
    return { ...blank, invalid: reason, endProblems: error.endProblems };
  return error instanceof ProtocolError ? { ...blank, invalid: reason } : { ...blank, unread: reason };
}

const gzipMagic = Buffer.from([0x1f, 0x8b]);
const snappyMagic = Buffer.from("\x82SNAPPY\0", "latin1");
/** A complete snapshot ends with the string "/" in Jute's encoding: its length, then its byte. */
const snapshotSeal = Buffer.from("\0\0\0\x01/", "latin1");
const snapshotBytesMin = 10;

/**
 * True if a server would not try to load the file (SnapStream.isValidSnapshot). It looks only at the magic
 * number of a compressed file, and at the seal of an uncompressed one.
 */
function isSkippedSnapshot(path: string): boolean {
  const source = new FileSource(path);
  const startsWith = (bytes: Buffer): boolean => source.read(0, bytes.length).equals(bytes);
  const endsWith = (bytes: Buffer): boolean =>
    source.read(source.size - bytes.length, bytes.length).equals(bytes);
  try {
    if (path.endsWith(".gz")) return !startsWith(gzipMagic);
    if (path.endsWith(".snappy")) return !startsWith(snappyMagic);
    return source.size < snapshotBytesMin || !endsWith(snapshotSeal);
  } finally {
    source.close();
  }
}

/**
 * Throws ProtocolError if the file is incomplete or has another format, and RangeError if it is too large.
 */
export function unpack(path: string, bytes: Buffer, options: ServerDiskOptions): Buffer {
  const bytesMax = options.unpackedBytesMax ?? unpackedBytesMaxDefault;
  if (bytes.length > bytesMax) {
    throw new RangeError(`expected at most ${bytesMax} bytes, found ${bytes.length}`);
  }
  if (path.endsWith(".snappy")) return unpackSnappyStream(bytes, bytesMax);
  if (!path.endsWith(".gz")) return bytes;
  try {
    return gunzipSync(bytes, { maxOutputLength: bytesMax });
  } catch (error) {
    if (error instanceof RangeError) throw error;
    throw new ProtocolError(`expected a gzip stream: ${messageOf(error)}`);
  }
}

/**
 * Reads the decimal number in the first line of a file, as strictly as a server does. Undefined if the file
 * is absent or invalid; an invalid file is added to `malformed`.
 */
function readNumberFile(
  files: readonly string[],
  name: string,
  malformed: MalformedFile[],
): { readonly path: string; readonly value: number } | undefined {
  const path = files.find((file) => basename(file) === name);
  if (path === undefined) return undefined;
  try {
    const [line = ""] = readFileSync(path, "latin1").split(/[\r\n]/);
    if (/^[-+]?[0-9]{1,18}$/.test(line)) return { path, value: Number(line) };
    malformed.push({ path, reason: `expected a decimal number, found ${JSON.stringify(line.slice(0, 40))}` });
  } catch (error) {
    malformed.push({ path, reason: messageOf(error), isUnread: true });
  }
  return undefined;
}
