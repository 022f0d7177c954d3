import { readFileSync, statSync } from "node:fs";
import { basename } from "node:path";
import { gunzipSync } from "node:zlib";
import {
  type EpochFile,
  type LogFile,
  type LoggedTransaction,
  type ServerDisk,
  type SnapshotFile,
  type StrangeFile,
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
  readLog,
  isOwnLimit,
  ownLimit,
  skimLog,
} from "./log-reader.ts";
import {
  type ServerFolder,
  configurationName,
  logName,
  serverFolders,
  snapshotName,
} from "./server-folders.ts";
import { unpackSnappyStream } from "./snappy.ts";
import { readSnapshot, readSnapshotAcls, readSnapshotTree } from "./snapshot-reader.ts";

export interface ServerDiskOptions extends LogReaderOptions {
  /** The size limit for an uncompressed file or snapshot. Larger ones count as unread. 1 GiB by default. */
  readonly unpackedBytesMax?: number;
  /** For each server, keep only its newest logs with at most this many records, and skim the others. By default, all are kept. */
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
 * A file that cannot be read, or whose content does not fit its name, does not affect the others. The result contains
 * its name. Throws InputError if a directory has none of ZooKeeper's files or cannot be read.
 */
export function readServerDisks(
  directories: readonly string[],
  options: ServerDiskOptions = {},
): ServerDisk[] {
  const known: KnownRecords = new Map();
  return serverFolders(directories).map((folder) => readServer(folder, { known, ...options }));
}

function readServer(folder: ServerFolder, options: ServerDiskOptions): ServerDisk {
  const files = folder.files;
  const strange: StrangeFile[] = [];
  const named = (pattern: RegExp): { path: string; zxid: Zxid }[] =>
    files
      .flatMap((path) => {
        const zxid = pattern.exec(basename(path))?.[1];
        if (zxid === undefined) return [];
        if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true)
          return [{ path, zxid: Number.parseInt(zxid, 16) }];
        strange.push({ path, reason: "expected a file, found a directory" });
        return [];
      })
      .sort((a, b) => a.zxid - b.zxid);
  const { skimmed, kept } = skimOlderLogs(named(logName), options);
  const logs = kept.flatMap(({ path, zxid }) => {
    const log = readLogFile(path, zxid, options);
    if ("end" in log) return [log];
    strange.push(log);
    return [];
  });
  const epochs: { [name in "currentEpoch" | "acceptedEpoch" | "unfinishedEpoch"]?: EpochFile } = {};
  const numberIn = (name: string): EpochFile | undefined => {
    const found = readNumber(files.find((file) => basename(file) === name));
    if (found === undefined || "epoch" in found) return found;
    strange.push(found);
    return undefined;
  };
  for (const [which, name] of [
    ["currentEpoch", "currentEpoch"],
    ["acceptedEpoch", "acceptedEpoch"],
    ["unfinishedEpoch", "currentEpoch.tmp"],
  ] as const) {
    const found = numberIn(name);
    if (found !== undefined) epochs[which] = found;
  }
  const id = numberIn("myid")?.epoch;
  const configurations = files.filter((path) => configurationName.test(basename(path))).flatMap(textOf);
  const [, dynamicPath = ""] = /^\s*dynamicConfigFile\s*=\s*(\S+)/m.exec(configurations.join("\n")) ?? [];
  const [dynamicConfiguration] = files
    .filter((path) => basename(path) === basename(dynamicPath))
    .flatMap(textOf);
  const snapshots = named(snapshotName).map(({ path, zxid }) => readSnapshotFile(path, zxid, options));
  return {
    name: folder.name,
    place: folder.place,
    ...(id === undefined ? {} : { id }),
    ...(skimmed.length === 0 ? {} : { skimmed }),
    ...(configurations.length === 0 ? {} : { configurations }),
    ...(dynamicConfiguration === undefined ? {} : { dynamicConfiguration }),
    logs,
    snapshots,
    ...epochs,
    ...(strange.length === 0 ? {} : { strange }),
  };
}

/** Splits logs into the newest ones, which fit `recordsMax`, and the others. */
function skimOlderLogs<Named extends { readonly path: string; readonly zxid: Zxid }>(
  logs: readonly Named[],
  options: ServerDiskOptions,
): { readonly skimmed: readonly SkimmedLog[]; readonly kept: readonly Named[] } {
  const { recordsMax } = options;
  if (recordsMax === undefined) return { skimmed: [], kept: logs };
  const all = logs.map(({ path, zxid: firstZxid }): SkimmedLog => {
    let source: ByteSource | undefined;
    try {
      source = openLog(path, options);
      options.onFile?.(path, source.size);
      const oversized: OversizedRecord[] = [];
      return {
        path,
        firstZxid,
        oversized,
        ...skimLog(source, { onOversized: (record) => oversized.push(record) }),
      };
    } catch (error) {
      return {
        path,
        firstZxid,
        runs: [],
        end: {
          kind: error instanceof ProtocolError ? "damaged" : "unread",
          offset: 0,
          reason: messageOf(error),
        },
      };
    } finally {
      if (source instanceof FileSource) source.close();
    }
  });
  let count = 0;
  const last = all.findLastIndex(
    ({ runs }) => (count += runs.reduce((sum, { from, to }) => sum + to - from + 1, 0)) > recordsMax,
  );
  // Zxids that a number cannot hold exactly would look like holes.
  return logs.every(({ zxid }) => Number.isSafeInteger(zxid))
    ? { skimmed: all.slice(0, last + 1), kept: logs.slice(last + 1) }
    : { skimmed: [], kept: logs };
}

function readLogFile(path: string, firstZxid: Zxid, options: ServerDiskOptions): LogFile | StrangeFile {
  const records: LoggedTransaction[] = [];
  let source: ByteSource | undefined;
  try {
    source = openLog(path, options);
    options.onFile?.(path, source.size);
    const oversized: OversizedRecord[] = [];
    const reader = readLog(source, { ...options, onOversized: (record) => oversized.push(record) });
    for (;;) {
      const next = reader.next();
      if (next.done === true)
        return {
          path,
          firstZxid,
          records,
          end: next.value,
          ...(oversized.length === 0 ? {} : { oversized }),
        };
      records.push(next.value);
    }
  } catch (error) {
    if (error instanceof ProtocolError) return { path, reason: error.message };
    const end = { kind: "unread", offset: records.at(-1)?.offset ?? 0, reason: messageOf(error) } as const;
    return { path, firstZxid, records, end };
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
  const nothing = { path, zxid, invalid: undefined, sessions: 0, nodes: 0, newestZxid: 0 };
  let skipped: Pick<SnapshotFile, "isSkipped"> | undefined;
  try {
    const { size } = statSync(path);
    options.onFile?.(path, size);
    const read = (): Buffer => unpack(path, readFileSync(path), options);
    if (isSkippedSnapshot(path)) skipped = { isSkipped: true };
    const content = readSnapshot(read());
    if (skipped !== undefined) throw new ProtocolError('seal: expected "/" at the end of the file');
    return content.nodes > (options.nodesMax ?? Infinity)
      ? { ...nothing, ...content }
      : {
          ...nothing,
          ...content,
          readTree: () => readSnapshotTree(read(), zxid),
          readAcls: () => readSnapshotAcls(read()),
        };
  } catch (error) {
    const reason = messageOf(error);
    // Damage can also make an epoch that large. Then the zxid in the name is a usual one.
    if (isOwnLimit(error) && !Number.isSafeInteger(zxid)) return { ...nothing, unread: ownLimit };
    return error instanceof ProtocolError
      ? { ...nothing, ...skipped, invalid: reason }
      : { ...nothing, unread: reason };
  }
}

/** SnapStream.isValidSnapshot, which looks only at the magic number of a compressed file, and at the end of another. */
function isSkippedSnapshot(path: string): boolean {
  const source = new FileSource(path);
  try {
    if (path.endsWith(".gz")) return source.at(0, 2).toString("hex") !== "1f8b";
    if (path.endsWith(".snappy")) return source.at(0, 8).toString("latin1") !== "\x82SNAPPY\0";
    return source.size < 10 || source.at(source.size - 5, 5).toString("hex") !== "000000012f";
  } finally {
    source.close();
  }
}

/** Throws ProtocolError if the file is incomplete or has another format, and RangeError if it is too large. */
function unpack(path: string, bytes: Buffer, options: ServerDiskOptions): Buffer {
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

/** The decimal number in the first line of a file, read as strictly as a server does; undefined if the file does not exist. */
function readNumber(path: string | undefined): EpochFile | StrangeFile | undefined {
  if (path === undefined) return undefined;
  try {
    const [line = ""] = readFileSync(path, "latin1").split(/[\r\n]/);
    if (/^[-+]?[0-9]{1,18}$/.test(line)) return { path, epoch: Number(line) };
    return { path, reason: `expected a decimal number, found ${JSON.stringify(line.slice(0, 40))}` };
  } catch (error) {
    return { path, reason: messageOf(error), isUnread: true };
  }
}

function textOf(path: string): readonly string[] {
  try {
    return [readFileSync(path, "utf8")];
  } catch {
    return [];
  }
}
