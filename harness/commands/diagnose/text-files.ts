import { statSync } from "node:fs";
import { basename, dirname } from "node:path";
import { appendTo } from "../../../checkers/support/collections.ts";
import {
  type ReadServerLog,
  type SavedStatus,
  type ServerLogOptions,
  guessHead,
  hasLandmark,
  mergeStatuses,
  namesClientClass,
  namesServerClass,
  parseSavedStatus,
  readServerLines,
  unpackedChunksOf,
  unwrap,
} from "../../../checkers/index.ts";
import { placeOfServer } from "../../../clusters/index.ts";
import { messageOf } from "../../../model/index.ts";
import { LineSplitter } from "../../../model/history/index.ts";
import { inUtf8 } from "../../../model/text.ts";
import type { Progress } from "../../io/terminal/progress.ts";
import { type CollectedServer, type CollectedServers, placeOfText } from "./collected-servers.ts";
import { type Block, blocksIn, linesOfServer } from "./pasted-servers.ts";
import { type FiledLog, groupRotated } from "./rotated-logs.ts";

export interface TextOptions extends Pick<
  ServerLogOptions,
  "patterns" | "explains" | "isQuiet" | "firstCounter"
> {
  readonly progress: Progress;
}

/** A file that the diagnosis does not use. */
export interface UnreadFile {
  readonly file: string;
  readonly reason: string;
  /** True if its name suggests a server's log or a part of its disk. */
  readonly couldMatter: boolean;
}

/** The reason for not reading a link, a pipe or a device. */
export const notRegular = "it is not a regular file";

/** A file without a log entry in this many characters is not a log. */
const beginningCharacters = 256 * 1024;

const signsOfExcerpt =
  /\b(WARN|ERROR|INFO|FATAL|zxid|myid)\b|Exception|Error|[Zz]oo[Kk]eeper|[Qq]uorum|election|ZOO_/;

/** One file of a server's rotated log. */
interface LogPart {
  readonly path: string;
  /** Identifies the server by where its files lie. The parts with the same place form one log. */
  readonly place: string;
  /** The container whose lines to take, if the file mixes several. */
  readonly source: string | undefined;
  /** The myid whose lines to take, if the file mixes several. */
  readonly pasted?: { readonly id: number; readonly blocks: readonly Block[] };
  /** The time of its first entry; undefined for an excerpt without times. */
  readonly timeMs: number | undefined;
}

interface PlacedLog extends FiledLog {
  readonly place: string;
  readonly parts: readonly LogPart[];
}

/** The text files that belong to no server. */
export interface OtherTexts {
  readonly unread: readonly UnreadFile[];
  /** Each has the path of its first file in the place of a server's name. */
  readonly clients: readonly ReadServerLog[];
}

/**
 * Reads logs and saved responses into `servers`, and returns the other files. Those in `namedPaths` may be
 * excerpts without times, or have the lines of several servers.
 */
export async function readTexts(
  paths: readonly string[],
  namedPaths: readonly string[],
  servers: CollectedServers,
  options: TextOptions,
): Promise<OtherTexts> {
  const clients: ReadServerLog[] = [];
  const unreadFiles: UnreadFile[] = [];
  const partsByPlace = new Map<string, LogPart[]>();
  // First pass: classify each file. A log is read only in the second pass, once all its parts are known.
  for (const path of paths) {
    const couldMatter = isNamedLikeServerLog(path);
    try {
      if (!statSync(path).isFile()) throw new Error(notRegular);
      const { sources, beginning } = await sourcesIn(path);
      let parts: readonly LogPart[] = [];
      if (sources.size > 0) {
        parts = logPartsIn(path, sources);
      } else if (tryAddStatus(servers, path, beginning)) {
        continue;
      } else if (beginning === "") {
        unreadFiles.push({ file: path, reason: "it is empty", couldMatter: false });
      } else if (isOfZookeeper(beginning) || (namedPaths.includes(path) && signsOfExcerpt.test(beginning))) {
        parts = [{ path, place: placeOfText(path), source: undefined, timeMs: undefined }];
      } else {
        const reason = "no line in it has a time and a level, or a message of ZooKeeper";
        unreadFiles.push({ file: path, reason, couldMatter });
      }
      if (parts.length === 1 && namedPaths.includes(path)) parts = await splitByMyid(parts[0]!);
      for (const part of parts) appendTo(partsByPlace, part.place, part);
    } catch (error) {
      unreadFiles.push({ file: path, reason: messageOf(error), couldMatter });
    }
  }

  options.progress.phase("reading the logs");
  for await (const { place, log, parts: inOrder } of wholeLogs(partsByPlace, servers, options)) {
    if (log.isOfClient) {
      clients.push({ ...log, server: inOrder[0]!.path });
      continue;
    }
    const isNamed = inOrder.some(({ path }) => namedPaths.includes(path));
    if (log.isOfServer !== true && !isNamed && inOrder.every(({ path }) => isNamedLikeOtherLog(path))) {
      unreadFiles.push(
        ...inOrder.map(({ path }) => ({
          file: path,
          reason: "no line in it is a server's",
          couldMatter: false,
        })),
      );
      continue;
    }
    // A server has one log, so this one may join only a server that has none yet.
    const server = servers.findOrAdd(place, log.id, (server) => server.log === undefined);
    server.log = log;
    server.files.push(...inOrder.map(({ path }) => path));
  }
  return { unread: unreadFiles, clients };
}

/** The logs of all places, of which the rotated ones are joined. */
async function* wholeLogs(
  partsByPlace: ReadonlyMap<string, readonly LogPart[]>,
  servers: CollectedServers,
  options: TextOptions,
): AsyncIterable<PlacedLog> {
  const logs: PlacedLog[] = [];
  for (const [place, parts] of partsByPlace) logs.push(await readLog(place, parts, options));
  const idsOfDisks = servers.all.map(({ disk }) => disk?.id);
  for (const group of groupRotated(logs, idsOfDisks)) {
    const newest = group.at(-1)!;
    const allParts = group.flatMap(({ parts }) => parts);
    yield group.length === 1 ? newest : await readLog(newest.place, allParts, options);
  }
}

function isOfZookeeper(text: string): boolean {
  return hasLandmark(text) || namesServerClass(text) || namesClientClass(text);
}

async function readLog(place: string, parts: readonly LogPart[], options: TextOptions): Promise<PlacedLog> {
  const inOrder = parts.toSorted((a, b) => (a.timeMs ?? 0) - (b.timeMs ?? 0));
  const isUntimed = parts.every(({ timeMs }) => timeMs === undefined);
  const log = (await readServerLines(concatenateParts(inOrder), { ...options, server: place, isUntimed }))!;
  return { place, log, parts: inOrder };
}

/** One part for each container whose lines the file mixes, or else one for the whole file. */
function logPartsIn(path: string, sources: ScannedText["sources"]): readonly LogPart[] {
  return [...sources].map(([container, timeMs]) => {
    const source = sources.size === 1 ? undefined : container;
    const place = source === undefined ? placeOfText(path) : `${placeOfServer(dirname(path))}/${source}`;
    return { path, place, source, timeMs };
  });
}

async function splitByMyid(part: LogPart): Promise<readonly LogPart[]> {
  const blocks = await blocksIn(readLines(part.path));
  if (blocks === undefined) return [part];
  const folder = placeOfServer(dirname(part.path));
  const ids = new Set(blocks.map(({ id }) => id));
  return [...ids].map((id) => ({ ...part, place: `${folder}/server ${id}`, pasted: { id, blocks } }));
}

/** Adds a saved response to srvr, mntr or conf to its server. Returns false if the text is none. */
function tryAddStatus(servers: CollectedServers, path: string, text: string): boolean {
  // Such a file is empty, or has the error of nc or curl, if the server has not answered.
  const isSilent = /(?<![a-z])(srvr|stat|mntr)(?![a-z])/.test(basename(path)) && !/\n./.test(text);
  const status: SavedStatus | undefined = parseSavedStatus(text) ?? (isSilent ? { isSilent } : undefined);
  if (status === undefined) return false;

  const place = placeOfText(path);
  const isFree = (server: CollectedServer): boolean =>
    (server.statusPlace ?? place) === place || place.startsWith(`${server.place}/`);
  const server = servers.findOrAdd(place, status.id, isFree);
  server.statusPlace = place;
  server.status = mergeStatuses([server.status ?? {}, status]);
  server.files.push(path);
  return true;
}

/** True for `zk1.out`; false for `gc.log` and `zookeeper_audit.log`. */
function isNamedLikeServerLog(path: string): boolean {
  return /\.(log|out)\b/.test(basename(path)) && !isNamedLikeOtherLog(path);
}

function isNamedLikeOtherLog(path: string): boolean {
  // An underscore is no word boundary for `\b`, so it is replaced first.
  return /\b(gc|audit|messages|disks|app)\b|\.jsonl$/.test(basename(path).replaceAll("_", "-"));
}

async function* concatenateParts(parts: readonly LogPart[]): AsyncGenerator<string> {
  for (const { path, source, pasted } of parts) {
    const lines = readLines(path);
    for await (const line of pasted ? linesOfServer(lines, pasted.blocks, pasted.id) : lines) {
      if (source === undefined || unwrap(line).source === source) yield line;
    }
  }
}

interface ScannedText {
  /** By container: the time of its first log entry. Entries that name no container have the key undefined. */
  readonly sources: ReadonlyMap<string | undefined, number>;
  /** The text before the first log entry. */
  readonly beginning: string;
}

/** Finds out whose log a file is. Only a file that names containers is read to its end. */
async function sourcesIn(path: string): Promise<ScannedText> {
  const sources = new Map<string | undefined, number>();
  let beginning = "";
  for await (const line of readLines(path)) {
    // `unwrap` removes what a tool such as Docker Compose has put around the line. `source` is the container.
    const { source, lines } = unwrap(line);
    const head = sources.has(source) ? undefined : guessHead(lines[0] ?? "");
    if (head?.level !== undefined) sources.set(source, head.timeMs ?? statSync(path).mtimeMs);
    if (sources.size === 0) beginning += `${line}\n`;

    const isPlainLog = sources.has(undefined);
    if (isPlainLog || beginning.length > beginningCharacters) break;
  }
  return { sources, beginning: beginning.trim() };
}

async function* readLines(path: string): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  const blocks: string[] = [];
  // A long line is cut short, so that a file without newlines cannot fill the memory.
  const splitter = new LineSplitter(beginningCharacters, {
    lines: (bytes) => blocks.push(decoder.decode(bytes)),
    tooLong() {},
  });
  for await (const chunk of inUtf8(unpackedChunksOf(path))) {
    splitter.write(chunk);
    for (const block of blocks.splice(0)) yield* block.replace(/\r$/, "").split(/\r?\n/);
  }
  const rest = decoder.decode(splitter.takeRest());
  if (rest !== "") yield rest;
}
