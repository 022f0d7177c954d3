import { existsSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import {
  type GivenServer,
  type ReadServerLog,
  type SavedStatus,
  type ServerLogOptions,
  parseEntryHead,
  parseSavedStatus,
  readServerLines,
  unpackedChunksOf,
  unwrap,
} from "../../../checkers/index.ts";
import {
  configurationName,
  distinctNames,
  extractTarball,
  filesBelow,
  isDiskFile,
  placeOfServer,
  readServerDisks,
  unpackingBudget,
} from "../../../clusters/index.ts";
import { InputError, messageOf } from "../../../model/index.ts";
import type { Progress } from "../../terminal/progress.ts";
import { shortPath } from "../../terminal/summary.ts";

/** The files of an ensemble, sorted by server. */
export interface GivenFiles {
  readonly servers: readonly GivenServer[];
  /** By server. */
  readonly files: ReadonlyMap<string, readonly string[]>;
  readonly unread: readonly {
    readonly file: string;
    readonly reason: string;
    readonly couldMatter: boolean;
  }[];
}

export interface GatheringOptions extends Pick<ServerLogOptions, "patterns" | "explains"> {
  /** An empty folder into which archives are unpacked. */
  readonly scratch: string;
  readonly progress: Progress;
}

/** What is kept in memory of each disk. Older logs are only skimmed. */
const limits = { recordsMax: 150_000, nodesMax: 300_000 };

/**
 * Reads disks, message logs and saved responses from files, folders and tar archives. Throws InputError for a
 * named file that is none of them.
 */
export async function gather(paths: readonly string[], options: GatheringOptions): Promise<GivenFiles> {
  const { scratch, progress } = options;
  const named = paths
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile() === true)
    .map((path) => resolve(path));
  const roots = paths.filter((path) => !named.includes(resolve(path)));
  const found = [...new Set([...named, ...roots.flatMap((root) => filesBelow(root))])];
  const { folders, skipped } = await unpack(found.filter(isArchive), scratch);
  roots.push(...folders);
  const all = [...new Set([...found.filter((path) => !isArchive(path)), ...filesBelow(scratch)])];
  const loose = named.find(isOfDisk);
  if (loose !== undefined)
    throw new InputError(`${loose}: is a part of a disk`, "give the folder that holds it");

  const servers = readDisks(roots, all, progress);
  const shown = (path: string): string =>
    path.startsWith(scratch) ? relative(scratch, path) : shortPath(path);
  const unread = await readTexts(
    all.filter((path) => !isOfDisk(path) && !configurationName.test(basename(path))),
    servers,
    options,
  );
  const refused = unread.find(({ file }) => named.includes(file));
  if (refused !== undefined)
    throw new InputError(
      `${shown(refused.file)}: expected the log of a ZooKeeper server, but ${refused.reason}`,
      "use the server's console output or its zookeeper.log, or a saved response to srvr, mntr or conf",
    );
  if (servers.all.length === 0)
    throw new InputError(
      `${paths.join(", ")}: expected a server's data directory or log, found no version-2 folder and no log in it`,
      "see docs/diagnose.md for how to collect them",
    );

  const emptyPlaces = roots.flatMap(emptyLogFolders).map(placeOfServer);
  const names = distinctNames(servers.all.map(({ place }) => place));
  return {
    servers: servers.all.map(({ place, disk, log, status }, at) => ({
      name: names[at]!,
      status,
      hasEmptyFolder: emptyPlaces.includes(place),
      disk: disk && { ...disk, name: names[at]! },
      log: log && { ...log, server: names[at]! },
    })),
    files: new Map(servers.all.map(({ files }, at) => [names[at]!, files.map(shown)])),
    unread: [
      ...unread.map((each) => ({ ...each, file: shown(each.file) })),
      ...skipped.map((file) => ({ file, reason: notRegular, couldMatter: isDiskFile(file) })),
    ],
  };
}

function isOfDisk(path: string): boolean {
  return isDiskFile(path) || basename(path) === "myid";
}

/** One server for each disk below `roots`. `all` are the files that were found. */
function readDisks(roots: readonly string[], all: readonly string[], progress: Progress): Servers {
  progress.stage("reading the disks");
  const withDisks = roots.filter((root) => filesBelow(root).some(isOfDisk));
  const bytes = all
    .filter(isDiskFile)
    .reduce((sum, path) => sum + (statSync(path, { throwIfNoEntry: false })?.size ?? 0), 0);
  let read = 0;
  const disks = readServerDisks(withDisks, {
    ...limits,
    onFile: (path, size) => progress.update(Math.min(1, (read += size) / bytes), basename(path)),
  });
  return new Servers(
    disks.map((disk) => ({
      place: disk.place!,
      disk,
      files: all.filter(
        (path) =>
          (isOfDisk(path) || configurationName.test(basename(path))) &&
          placeOfServer(dirname(path)) === disk.place,
      ),
    })),
  );
}

/** A folder beside myid is in dataDir, and says nothing about dataLogDir. */
function emptyLogFolders(root: string): readonly string[] {
  return readdirSync(root, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isDirectory() && ["version-2", "datalog"].includes(entry.name))
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((folder) => readdirSync(folder).length === 0 && !existsSync(join(folder, "..", "myid")));
}

interface Collected extends Pick<GivenServer, "disk"> {
  readonly place: string;
  readonly files: string[];
  log?: ReadServerLog;
  status?: SavedStatus;
}

/** Finds the server to which a file belongs. */
class Servers {
  readonly all: Collected[];

  constructor(withDisks: Collected[]) {
    this.all = withDisks;
  }

  /**
   * The server at that place, or the one with that number or name, if it has no such file yet; otherwise a
   * new one.
   */
  find(place: string, id: number | undefined, isFree: (server: Collected) => boolean): Collected {
    const word = (text: string): string => basename(text).replace(/^zookeeper-(?=\D)/, "");
    const number = (text: string): string | undefined => /(\d+)\D*$/.exec(basename(text))?.[1];
    // From the most reliable match to the least. The first that selects exactly one server decides.
    const matchers: readonly ((server: Collected) => boolean)[] = [
      (server) => server.place === place,
      (server) => place.startsWith(`${server.place}/`) && server.disk !== undefined,
      (server) => word(server.place) === word(place),
      (server) => id !== undefined && (server.disk?.id ?? server.log?.facts?.id) === id,
      (server) => number(place) !== undefined && number(server.place) === number(place),
    ];
    const only = matchers
      .map((matches) => this.all.filter((server) => matches(server) && isFree(server)))
      .find(({ length }) => length === 1)?.[0];
    if (only !== undefined) return only;

    const added: Collected = { place, files: [] };
    this.all.push(added);
    return added;
  }
}

/** The name of a file without endings, dates, numbers of rotation, and words that say what it is. */
function placeOfText(path: string): string {
  const stem = basename(path)
    .replace(/\.(log|out|txt|json|jsonl|srvr|stat|mntr|conf|gz)\b.*$/, "")
    .replaceAll(/[-_.]?\d{4}-\d\d-\d\d.*$|(^|[-_.])(srvr|stat|mntr|conf|previous|json)(?=$|[-_.])/g, "")
    .replace(/^[-_.]/, "");
  const folder = placeOfServer(dirname(path));
  return /^(|server|zookeeper|console|stdout|stderr|output|journal|syslog)$/.test(stem)
    ? folder
    : `${folder}/${stem}`;
}

const notRegular = "it is not a regular file";
const beginningCharacters = 1 << 18;

/** One file of a server's rotated log. */
interface LogPart {
  readonly path: string;
  /** The container whose lines to take, if the file mixes several. */
  readonly source: string | undefined;
  /** The time of its first entry. */
  readonly timeMs: number;
}

async function* concatenateParts(parts: readonly LogPart[]): AsyncGenerator<string> {
  for (const { path, source } of parts)
    for await (const line of readLines(path))
      if (source === undefined || unwrap(line).source === source) yield line;
}

/** Reads logs and saved responses into `servers`, and returns the other files. */
async function readTexts(
  paths: readonly string[],
  servers: Servers,
  options: GatheringOptions,
): Promise<GivenFiles["unread"]> {
  const unread: GivenFiles["unread"][number][] = [];
  const rotations = new Map<string, LogPart[]>();
  for (const path of paths) {
    const couldMatter =
      /\.(log|out)\b/.test(basename(path)) &&
      !/\b(gc|audit|messages|disks|app)\b|\.jsonl$/.test(basename(path).replaceAll("_", "-"));
    try {
      if (!statSync(path).isFile()) throw new Error(notRegular);
      const { sources, beginning } = await sourcesIn(path);
      const status = sources.size === 0 ? parseSavedStatus(beginning) : undefined;
      for (const [container, timeMs] of sources) {
        const source = sources.size === 1 ? undefined : container;
        const place = source === undefined ? placeOfText(path) : `${placeOfServer(dirname(path))}/${source}`;
        rotations.set(place, [...(rotations.get(place) ?? []), { path, source, timeMs }]);
      }
      if (status !== undefined) {
        const server = servers.find(placeOfText(path), status.id, () => true);
        server.status = { ...server.status, ...status };
        server.files.push(path);
      } else if (sources.size === 0)
        unread.push({
          file: path,
          reason: beginning === "" ? "it is empty" : "no line in it has a time and a level",
          couldMatter: couldMatter && beginning !== "",
        });
    } catch (error) {
      unread.push({ file: path, reason: messageOf(error), couldMatter });
    }
  }

  options.progress.stage("reading the logs");
  for (const [place, files] of rotations) {
    const inOrder = files.toSorted((a, b) => a.timeMs - b.timeMs);
    const log = (await readServerLines(concatenateParts(inOrder), { ...options, server: place }))!;
    const server = servers.find(place, log.facts?.id, (each) => each.log === undefined);
    server.log = log;
    server.files.push(...inOrder.map(({ path }) => path));
  }
  return unread;
}

/**
 * The first time of each container whose entries are in a file. Only a file that names containers is read to
 * its end.
 */
async function sourcesIn(
  path: string,
): Promise<{ readonly sources: ReadonlyMap<string | undefined, number>; readonly beginning: string }> {
  const sources = new Map<string | undefined, number>();
  let beginning = "";
  for await (const line of readLines(path)) {
    const { source, lines } = unwrap(line);
    const head = sources.has(source) ? undefined : parseEntryHead(lines[0] ?? "");
    if (head?.level !== undefined) sources.set(source, head.timeMs ?? statSync(path).mtimeMs);
    if (sources.size === 0) beginning += `${line}\n`;
    if (sources.has(undefined) || beginning.length > beginningCharacters) break;
  }
  return { sources, beginning: beginning.trim() };
}

async function* readLines(path: string): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = "";
  for await (const chunk of unpackedChunksOf(path)) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split(/\r?\n/);
    rest = lines.pop()!.slice(0, beginningCharacters);
    yield* lines;
  }
  if (rest !== "") yield rest;
}

const archiveName = /\.(tar|tar\.gz|tgz)$/;
const isArchive = (path: string): boolean =>
  archiveName.test(path) && statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/** Unpacks the regular files of each archive into a folder, and names the others. Throws InputError. */
async function unpack(
  archives: readonly string[],
  scratch: string,
): Promise<{ readonly folders: readonly string[]; readonly skipped: readonly string[] }> {
  const budget = unpackingBudget(scratch);
  const folders: string[] = [];
  for (const archive of archives) {
    // Without its ending, "...tar" would name the folder above.
    const name = basename(archive).replace(archiveName, "");
    const folder = join(scratch, /^\.*$/.test(name) ? "archive" : name);
    mkdirSync(folder, { recursive: true });
    folders.push(folder);
    await extractTarball(archive, folder, budget).catch((error: unknown) => {
      const hint = "copy it again, or unpack it yourself";
      throw new InputError(`${archive}: cannot be unpacked: ${messageOf(error)}`, hint, error);
    });
  }
  return { folders, skipped: budget.skipped };
}
