import { createReadStream, existsSync } from "node:fs";
import { createInterface } from "node:readline";
import type { LoadingSettings } from "../../../model/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import type { Complaint } from "./complaint-table.ts";
import { Complaints, type Explains, type IsQuiet } from "./complaints.ts";
import { ExceptionCounts } from "./exception-counts.ts";
import { EmbeddedEvents, type ServerEvent, ZookeeperEvents } from "./server-events.ts";
import { type Incarnation, IncarnationReader, stateOf } from "./incarnations.ts";
import { type Cause, LogEntries, type LogPattern, entryParser } from "./lines/index.ts";
import type { KnownException } from "./known-exceptions.ts";
import type { LoggedTrigger } from "./triggers.ts";
import { type WarningGroup, WarningGroups } from "./warning-groups.ts";
import type { Tolerated } from "../../verdicts/tolerances/index.ts";
import { createTriggerDetectors } from "./detectors.ts";
import { Writers } from "./writers.ts";

export interface ReadServerLog {
  readonly server: string;
  /** Releases that it ran, such as "3.9.5", as far as the log shows. */
  readonly releases: readonly string[];
  /** When an upgrade or a rollback replaced a release for good, in ms. */
  readonly replacedReleases?: ReadonlyMap<string, number | undefined>;
  readonly events: readonly ServerEvent[];
  /** Signs of defects, and errors that nothing explains. Empty for embedded servers, which log no errors. */
  readonly complaints: readonly Complaint[];
  /** The exceptions of known defects that runs tolerate. They are not among the complaints. */
  readonly knownExceptions?: readonly KnownException[];
  /** All warnings and errors, whatever their cause. Absent for embedded servers. */
  readonly warnings?: readonly WarningGroup[];
  /** How often it has logged each class of exceptions. Absent for embedded servers. */
  readonly exceptions?: ReadonlyMap<string, number>;
  /** The moments at which it met the trigger of a known defect. */
  readonly triggers?: readonly LoggedTrigger[];
  /** By a snapshot's zxid: when it first read that file, in ms. */
  readonly loadedSnapshots?: ReadonlyMap<Zxid, number | undefined>;
  /** Absent for embedded servers. */
  readonly incarnations?: readonly Incarnation[];
  /** The myid. */
  readonly id?: number | undefined;
  /** The settings that it has logged, as far as they change how it reads its files. */
  readonly settings?: LoadingSettings;
  /** True if a client has written it, and no server. */
  readonly isOfClient?: boolean;
  /** True if any line is a server's, by its message or its class. */
  readonly isOfServer?: boolean;
  /** True if it has only warnings and errors, at least since some start. */
  readonly lacksInfo?: boolean;
  /** True if it has an error that a large tree often causes. */
  readonly suggestsLargeTree?: boolean;
  readonly ordinary: ReadonlyMap<Cause, number>;
  readonly tolerated?: Tolerated;
}

export interface ServerLogOptions {
  readonly server: string;
  /** "zookeeper" by default: any release from 3.4 on, in any layout. */
  readonly kind?: "embedded" | "zookeeper";
  /** By default no fault is known, so only routine errors are ordinary. */
  readonly explains?: Explains;
  /**
   * Only for the log of a run. An unknown warning then counts as an error, and so does a routine line that
   * keeps recurring in a quiet time.
   */
  readonly isQuiet?: IsQuiet | undefined;
  readonly patterns?: readonly LogPattern[];
  /** The counter of each leader's first transaction; 1 by default. */
  readonly firstCounter?: number | undefined;
  /** True for pasted text in which no line begins with a time. */
  readonly isUntimed?: boolean;
}

/**
 * Reads a server's log, line by line. Undefined if there is no such file, or no line in it begins with a
 * time.
 */
export async function readServerLog(
  path: string,
  options: ServerLogOptions,
): Promise<ReadServerLog | undefined> {
  if (!existsSync(path)) return undefined;
  // A znode's path may have these separators. Only JavaScript would end a line at them.
  const input = createReadStream(path, "utf8").map((text: string) =>
    text.replaceAll("\u2028", "\\u2028").replaceAll("\u2029", "\\u2029"),
  );
  const lines = createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY });
  return readServerLines(lines, options);
}

/** Like `readServerLog`, for lines from any source. */
export async function readServerLines(
  lines: AsyncIterable<string> | Iterable<string>,
  options: ServerLogOptions,
): Promise<ReadServerLog | undefined> {
  return options.kind === "embedded"
    ? readEmbeddedLines(lines, options.server)
    : readZookeeperLines(lines, options);
}

async function readZookeeperLines(
  lines: AsyncIterable<string> | Iterable<string>,
  { server, explains = () => false, isQuiet, patterns = [], firstCounter = 1, isUntimed }: ServerLogOptions,
): Promise<ReadServerLog | undefined> {
  const events = new ZookeeperEvents();
  const lives = new IncarnationReader(firstCounter);
  const detectors = createTriggerDetectors(firstCounter);
  const complaints = new Complaints(explains, firstCounter, isQuiet);
  const warnings = new WarningGroups();
  const exceptions = new ExceptionCounts();
  const parseEntry = entryParser(patterns);
  const writers = new Writers();
  let suggestsLargeTree = false;
  const entries = new LogEntries((text) => {
    const entry = parseEntry(text);
    if (entry === undefined) return;
    writers.read(entry);
    suggestsLargeTree ||= [entry, ...entry.exceptions].some(({ says }) => says.suggestsLargeTree);
    const reported = events.read(entry);
    for (const detector of detectors) detector.read(entry, reported);
    lives.read(entry, reported);
    warnings.read(entry, stateOf(lives.current));
    exceptions.read(entry);
    complaints.read(entry, stateOf(lives.current) === "serves");
  }, isUntimed === true);

  for await (const line of lines) {
    writers.readLine(line);
    entries.write(line);
  }
  entries.end();
  complaints.end();
  if (!entries.hasEntries && isUntimed !== true) return undefined;
  return {
    server,
    releases: [...events.releases],
    replacedReleases: events.replacedReleases,
    events: events.events,
    triggers: detectors.flatMap(({ triggers }) => triggers),
    loadedSnapshots: events.loadedSnapshots,
    incarnations: lives.incarnations,
    id: lives.id,
    settings: lives.settings,
    complaints: complaints.all,
    knownExceptions: complaints.knownExceptions,
    warnings: warnings.all,
    exceptions: exceptions.all,
    isOfClient: writers.hasClient && !writers.hasServer,
    isOfServer: writers.hasServer,
    lacksInfo: writers.lacksInfo,
    suggestsLargeTree,
    ordinary: complaints.ordinary,
    ...complaints.tolerated.field,
  };
}

async function readEmbeddedLines(
  lines: AsyncIterable<string> | Iterable<string>,
  server: string,
): Promise<ReadServerLog | undefined> {
  const notes = new EmbeddedEvents();
  for await (const line of lines) notes.write(line);
  if (!notes.understood) return undefined;
  return { server, releases: [], events: notes.events, complaints: [], ordinary: new Map() };
}
