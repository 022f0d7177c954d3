import { existsSync, readdirSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { InputError, type Zxid, messageOf } from "../../../model/index.ts";
import { flagFileNames } from "../../../model/configuration/index.ts";

/*
 * Finds out which files belong to which server. A server's files may lie in several folders, such as
 * "zk1/data" and "zk1/datalog". Both have the same "place", which is the path without its generic words. The
 * files of one place are one server's.
 */

// Since 3.6, a server ignores all that follows a second dot (Util.getZxidFromName). The group is the zxid.

/** "snapshot.1000000a2", "snapshot.1000000a2.gz" or "snapshot.1000000a2.bak". */
export const snapshotName: RegExp = /^snapshot\.([0-9a-fA-F]{1,16})(?!.*\.tmp$)(?:\.|$)/;
/** A server writes some snapshots under this name, and then renames them. */
export const unrenamedSnapshotName: RegExp = /^snapshot\.([0-9a-fA-F]{1,16})(?:\..+)?\.tmp$/;
/** "log.100000001" or "log.100000001.corrupt". */
export const logName: RegExp = /^log\.([0-9a-fA-F]{1,16})(?:\.|$)/;
/** "zoo.cfg", "zoo.cfg.dynamic.100000000" or "zookeeper.properties". */
export const configurationName: RegExp = /^(zoo.*\.cfg|zookeeper\.properties)(\.dynamic.*)?$/;
const epochName = /^(current|accepted)Epoch(\.tmp)?$/;

/** The zxid in the name of a snapshot, compressed or not; undefined for any other file. */
export function zxidOfSnapshot(path: string): Zxid | undefined {
  return zxidIn(path, snapshotName);
}

/** The same for a snapshot that still has its temporary name. */
export function zxidOfUnrenamedSnapshot(path: string): Zxid | undefined {
  return zxidIn(path, unrenamedSnapshotName);
}

/** The zxid in the name of a transaction log; undefined for any other file. */
export function zxidOfLog(path: string): Zxid | undefined {
  return zxidIn(path, logName);
}

function zxidIn(path: string, name: RegExp): Zxid | undefined {
  const hex = name.exec(basename(path))?.[1];
  return hex === undefined ? undefined : Number.parseInt(hex, 16);
}

/** True for the files of which a disk consists. Rotated message logs can be named log.1, too. */
export function isDiskFile(path: string): boolean {
  const name = basename(path);
  return [logName, snapshotName, unrenamedSnapshotName, epochName].some((pattern) => pattern.test(name));
}

/** True for such a file that lies beside a folder version-2. A server reads only what is in that. */
export function isMovedAside(path: string): boolean {
  return isDiskFile(path) && existsSync(resolve(path, "..", "version-2"));
}

/** True for the files that can have a server's settings. */
export function hasSettings(path: string): boolean {
  return configurationName.test(basename(path)) || flagFileNames.includes(basename(path));
}

/** The files of one server. */
export interface ServerFolder {
  /** The shortest ending of its place that distinguishes it. */
  readonly name: string;
  readonly place: string;
  /** The server's logs, snapshots, epoch files and myid. */
  readonly files: readonly string[];
  /** The other files at or above its place, the nearest first. Its settings are among them. */
  readonly nearbyFiles: readonly string[];
}

/**
 * Words in a folder's name that describe its content, and do not identify a server. Digits after such a word
 * are not matched, so "data1" and "log1" both become "1".
 */
const genericWords =
  /^(data|datadir|datalog|datalogdir|log|logs|txn|txnlog|txnlogs|txlog|snap|snapshot|snapshots|conf|config|etc|var|lib|opt|dir)(?=\d*$)/i;

/**
 * The path of a folder without such words. It is the same for "zk1/data/version-2" and "zk1/datalog", and for
 * "data/1" and "log/1".
 */
export function placeOfServer(folder: string): string {
  const parts = resolve(folder)
    .split("/")
    .filter((part) => !["version-2", "zookeeper"].includes(part));
  const stripGenericWords = (part: string): string =>
    part
      .split("-")
      .map((word) => word.replace(genericWords, ""))
      .filter((word) => word !== "")
      .join("-");
  return parts
    .map(stripGenericWords)
    .filter((part) => part !== "")
    .join("/");
}

/** The depth of the search for files. */
const depthMax = 10;

/**
 * The files below a directory, in order. A folder that is named like a disk's file is listed as a file.
 * `ancestors` has the real paths of the folders that the recursion is in. Throws InputError.
 */
export function filesBelow(directory: string, ancestors: readonly string[] = []): readonly string[] {
  let names: readonly string[];
  try {
    // An archive from macOS has a file "._NAME" with the attributes of each file NAME.
    names = readdirSync(directory)
      .filter((name) => !name.startsWith("._"))
      .sort();
  } catch (error) {
    throw new InputError(
      `${directory}: cannot be read: ${messageOf(error)}`,
      "give an existing, readable directory",
      error,
    );
  }
  const real = realpathSync(directory);
  // A symbolic link has led back to an ancestor, whose files are already being listed.
  if (ancestors.includes(real)) return [];
  return names.flatMap((name) => {
    const path = resolve(directory, name);
    const found = statSync(path, { throwIfNoEntry: false });
    const isRead = isDiskFile(path) || name === "myid" || hasSettings(path);
    // A pipe or a device may never end.
    if (isRead && found !== undefined && !found.isFile() && !found.isDirectory())
      throw new InputError(`${path}: is not a regular file`, "remove it, or copy the real file there");
    if (isDiskFile(path) || found?.isDirectory() !== true) return [path];
    return ancestors.length + 1 < depthMax ? filesBelow(path, [...ancestors, real]) : [];
  });
}

/**
 * Sorts the files in these directories by server. Throws InputError if one has no disk, or if a server would
 * have a file twice.
 */
export function serverFolders(directories: readonly string[]): readonly ServerFolder[] {
  return groupByServer(collectFiles(directories));
}

function collectFiles(directories: readonly string[]): ReadonlySet<string> {
  const all = new Set<string>();
  for (const directory of directories) {
    const files = filesBelow(directory);
    if (!files.some((path) => isDiskFile(path) || basename(path) === "myid"))
      throw new InputError(
        `${directory}: expected a server's data directory, found no version-2 folder in it`,
        "give the folders that hold each server's snapshot.* and log.* files",
      );
    const duplicate = files.find((path) => isDiskFile(path) && all.has(path));
    if (duplicate !== undefined)
      throw new InputError(`${dirname(duplicate)}: is given twice`, "give each server's directory once");
    for (const path of [...files.filter((each) => !isMovedAside(each)), ...myidBeside(directory)])
      all.add(path);
  }
  return all;
}

/** If a user gives the folder version-2 itself, the server's myid is next to it. */
function myidBeside(directory: string): readonly string[] {
  if (basename(resolve(directory)) !== "version-2") return [];
  const path = resolve(directory, "..", "myid");
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true ? [path] : [];
}

function groupByServer(all: ReadonlySet<string>): readonly ServerFolder[] {
  const byPlace = new Map<string, string[]>();
  for (const path of [...all].filter((each) => isDiskFile(each) || basename(each) === "myid")) {
    const place = placeOfServer(dirname(path));
    const files = byPlace.get(place) ?? [];
    if (files.some((other) => basename(other) === basename(path)))
      throw new InputError(
        `${dirname(path)}: holds the disks of several servers, as ${basename(path)} is in it more than once`,
        "put each server's files into a folder with its name",
      );
    byPlace.set(place, [...files, path]);
  }

  const names = distinctNames([...byPlace.keys()]);
  const others = [...all]
    .filter((path) => !isDiskFile(path))
    .map((path) => ({ path, place: placeOfServer(dirname(path)) }))
    .toSorted((a, b) => b.place.length - a.place.length);
  return [...byPlace].map(([place, files], index) => ({
    name: names[index]!,
    place,
    files,
    // A configuration belongs to every server at or below its place: "a/zoo.cfg" to "a/s1" and "a/s2".
    nearbyFiles: others.filter((file) => `${place}/`.startsWith(`${file.place}/`)).map(({ path }) => path),
  }));
}

/** Shortens all paths to the fewest last parts that tell them apart: "s1" and "s2", or "a/s1" and "b/s1". */
export function distinctNames(places: readonly string[]): readonly string[] {
  for (let count = 1; count < 32; count += 1) {
    const names = places.map((place) => place.split("/").slice(-count).join("/") || "server");
    if (new Set(names).size === names.length) return names;
  }
  return places;
}
