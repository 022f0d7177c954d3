import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { gunzipSync } from "node:zlib";
import {
  type EpochFile,
  InputError,
  type LogFile,
  type LoggedTransaction,
  type ServerDisk,
  type SnapshotFile,
  type StrangeFile,
  type Zxid,
  messageOf,
} from "../../../model/index.ts";
import { ProtocolError } from "../errors.ts";
import { bufferSource, type ByteSource, FileSource } from "./byte-source.ts";
import { type KnownRecords, type LogReaderOptions, readLog } from "./log-reader.ts";
import { unpackSnappyStream } from "./snappy.ts";
import { readSnapshot, readSnapshotTree } from "./snapshot-reader.ts";

export interface ServerDiskOptions extends LogReaderOptions {
  /** The size limit for an uncompressed file or snapshot. Larger ones count as unread. 1 GiB by default. */
  readonly unpackedBytesMax?: number;
  /** Called before each file is read. */
  readonly onFile?: (path: string, bytes: number) => void;
}

const unpackedBytesMaxDefault = 1024 * 1024 * 1024;
const depthMax = 6;

/** A server's directory: the files in its `version-2` folders, at any depth. */
interface ServerFolder {
  readonly path: string;
  readonly versionFolders: readonly string[];
}

/**
 * Reads the disk of each server. Each directory belongs to one server. A directory that contains only directories of
 * servers (`server-1`, `server-2`, ...) stands for all of them.
 *
 * A file that cannot be read, or whose content does not fit its name, does not affect the others. The result contains
 * its name. Throws InputError if a directory has no `version-2` folder or cannot be read.
 */
export function readServerDisks(
  directories: readonly string[],
  options: ServerDiskOptions = {},
): ServerDisk[] {
  const folders = directories.flatMap(serverFolders);
  const seen = new Map<string, string>();
  for (const folder of folders) {
    for (const path of folder.versionFolders) {
      const other = seen.get(path);
      if (other !== undefined) {
        throw new InputError(
          `${path}: is given twice, in ${other} and in ${folder.path}`,
          "give one directory for each server",
        );
      }
      seen.set(path, folder.path);
    }
  }
  const names = distinctNames(folders.map((folder) => folder.path));
  const known: KnownRecords = new Map();
  return folders.map((folder, index) =>
    readServer(folder, names[index] ?? folder.path, { known, ...options }),
  );
}

/**
 * The servers in a directory. A server may have separate folders for data and logs, so the directory is one server if no
 * file occurs twice. Otherwise each sub-folder is a server. A folder that contains only one other folder stands for that
 * one.
 */
function serverFolders(directory: string): ServerFolder[] {
  const root = resolve(directory);
  list(root, directory);
  const all = versionFolders(root, depthMax);
  if (all.length === 0) {
    throw new InputError(
      `${directory}: expected a server's data directory, found no version-2 folder in it`,
      "give one directory for each server: the one that holds its data, and its logs if they are stored separately",
    );
  }
  const children = list(root, directory)
    .sort()
    .map((entry) => join(root, entry))
    .filter((path) => basename(path) !== "version-2" && isDirectory(path))
    .map((path) => ({ path, versionFolders: versionFolders(path, depthMax - 1) }))
    .filter((child) => child.versionFolders.length > 0);
  const whole = { path: root, versionFolders: all };
  const twice = foundTwice(whole);
  const inChildren = children.reduce((count, child) => count + child.versionFolders.length, 0);
  if (inChildren < all.length || children.length === 0) {
    if (twice === undefined) return [whole];
    throw severalServers(directory, twice);
  }
  const [only] = children;
  if (children.length === 1 && only !== undefined) {
    return isPartOfOne(only.path) && twice === undefined ? [whole] : serverFolders(only.path);
  }
  if (twice === undefined && children.every((child) => isPartOfOne(child.path))) return [whole];
  for (const child of children) {
    const inside = foundTwice(child);
    if (inside !== undefined) throw severalServers(child.path, inside);
  }
  return children;
}

/** A file name that a server can have only once and that exists in two of the folders; undefined if there is none. */
function foundTwice(folder: ServerFolder): string | undefined {
  const seen = new Set<string>();
  for (const path of folder.versionFolders) {
    for (const entry of list(path, path)) {
      if (!/^(log|snapshot)\.|Epoch$/.test(entry)) continue;
      if (seen.has(entry)) return entry;
      seen.add(entry);
    }
  }
  return undefined;
}

function severalServers(directory: string, twice: string): InputError {
  return new InputError(
    `${directory}: holds the disks of several servers, as ${twice} is in it more than once`,
    "give one directory for each server of one ensemble",
  );
}

/** True for folders that contain a part of one server (dataDir, dataLogDir). */
function isPartOfOne(path: string): boolean {
  return /(data|log|snap|txn)/i.test(basename(path));
}

/** The `version-2` folders in a directory, including itself. The limited depth also stops at cycles of links. */
function versionFolders(directory: string, depth: number): string[] {
  if (basename(directory) === "version-2") return [directory];
  // People also copy the files without their folder.
  const found = list(directory, directory).some((name) => logName.test(name) || snapshotName.test(name))
    ? [directory]
    : [];
  for (const entry of list(directory, directory).sort()) {
    const path = join(directory, entry);
    if (!isDirectory(path)) continue;
    if (entry === "version-2") found.push(path);
    else if (depth > 1) found.push(...versionFolders(path, depth - 1));
  }
  return found;
}

function list(path: string, shown: string): string[] {
  try {
    return readdirSync(path);
  } catch (error) {
    throw new InputError(
      `${shown}: cannot be read: ${reasonOf(error)}`,
      "give an existing, readable directory",
      error,
    );
  }
}

function isDirectory(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

function reasonOf(error: unknown): string {
  return messageOf(error);
}

/** The shortest ending of each path that distinguishes it: "server-1", or "a/data" and "b/data". */
function distinctNames(paths: readonly string[]): string[] {
  const parts = paths.map((path) => path.split("/").filter((part) => part !== "" && part !== "version-2"));
  for (let count = 1; count < 32; count += 1) {
    const names = parts.map((path) => path.slice(-count).join("/"));
    if (new Set(names).size === names.length) return names;
  }
  return [...paths];
}

const snapshotName = /^snapshot\.([0-9a-f]{1,16})(\.gz|\.snappy)?$/;
const logName = /^log\.([0-9a-f]{1,16})(\.gz)?$/;

function readServer(folder: ServerFolder, name: string, options: ServerDiskOptions): ServerDisk {
  const files = folder.versionFolders.flatMap((path) => list(path, path).map((entry) => join(path, entry)));
  const strange: StrangeFile[] = [];
  const named = (pattern: RegExp): { path: string; zxid: Zxid }[] =>
    files
      .flatMap((path) => {
        const zxid = pattern.exec(basename(path))?.[1];
        if (zxid === undefined) return [];
        if (!isDirectory(path)) return [{ path, zxid: Number.parseInt(zxid, 16) }];
        strange.push({ path, reason: "expected a file, found a directory" });
        return [];
      })
      .sort((a, b) => a.zxid - b.zxid);
  const logs = named(logName).flatMap(({ path, zxid }) => {
    const log = readLogFile(path, zxid, options);
    if ("end" in log) return [log];
    strange.push(log);
    return [];
  });
  const epochs: { currentEpoch?: EpochFile; acceptedEpoch?: EpochFile } = {};
  for (const which of ["currentEpoch", "acceptedEpoch"] as const) {
    const found = readNumber(files.find((file) => basename(file) === which));
    if (found === undefined) continue;
    if ("reason" in found) strange.push(found);
    else epochs[which] = { path: found.path, epoch: found.value };
  }
  const id = readNumber(
    folder.versionFolders.map((path) => join(path, "..", "myid")).find((path) => existsSync(path)),
  );
  const configurations = configurationTexts(folder);
  const snapshots = named(snapshotName).map(({ path, zxid }) => readSnapshotFile(path, zxid, options));
  return {
    name,
    ...(id === undefined || "reason" in id ? {} : { id: id.value }),
    ...(configurations.length === 0 ? {} : { configurations }),
    logs,
    snapshots,
    ...epochs,
    ...(strange.length === 0 ? {} : { strange }),
  };
}

function readLogFile(path: string, firstZxid: Zxid, options: ServerDiskOptions): LogFile | StrangeFile {
  const records: LoggedTransaction[] = [];
  let source: ByteSource | undefined;
  try {
    source = openLog(path, options);
    options.onFile?.(path, source.size);
    const reader = readLog(source, options);
    for (;;) {
      const next = reader.next();
      if (next.done === true) return { path, firstZxid, records, end: next.value };
      records.push(next.value);
    }
  } catch (error) {
    if (error instanceof ProtocolError) return { path, reason: error.message };
    const end = { kind: "unread", offset: records.at(-1)?.offset ?? 0, reason: reasonOf(error) } as const;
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
  try {
    const { size } = statSync(path);
    options.onFile?.(path, size);
    const read = (): Buffer => unpack(path, readFileSync(path), options);
    return { ...nothing, ...readSnapshot(read()), readTree: () => readSnapshotTree(read(), zxid) };
  } catch (error) {
    const reason = reasonOf(error);
    return error instanceof ProtocolError ? { ...nothing, invalid: reason } : { ...nothing, unread: reason };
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
    throw new ProtocolError(`expected a gzip stream: ${reasonOf(error)}`);
  }
}

/** The decimal number in a file; undefined if the file does not exist. */
function readNumber(
  path: string | undefined,
): { readonly path: string; readonly value: number } | StrangeFile | undefined {
  if (path === undefined) return undefined;
  try {
    const text = readFileSync(path, "latin1").trim();
    if (/^-?[0-9]{1,15}$/.test(text)) return { path, value: Number(text) };
    return { path, reason: `expected a decimal number, found ${JSON.stringify(text.slice(0, 40))}` };
  } catch (error) {
    return { path, reason: reasonOf(error) };
  }
}

/** zoo.cfg and zoo.cfg.dynamic.*, in the server's directory or in its `conf`. */
function configurationTexts(folder: ServerFolder): string[] {
  return [folder.path, join(folder.path, "conf")]
    .filter(isDirectory)
    .flatMap((place) => list(place, place).map((entry) => join(place, entry)))
    .filter((path) => /^zoo.*\.cfg(\.dynamic.*)?$/.test(basename(path)) && !isDirectory(path))
    .sort()
    .flatMap((path) => {
      try {
        return [readFileSync(path, "utf8")];
      } catch {
        return [];
      }
    });
}
