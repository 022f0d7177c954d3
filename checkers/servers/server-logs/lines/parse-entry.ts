import { programmingError } from "./cause-table.ts";
import type { Said } from "./events.ts";
import { eventsIn } from "./event-table.ts";
import { type LogLevel, type Writer, guessHead, unwrap } from "../heads/index.ts";
import {
  type LogEntry,
  type LoggedException,
  briefRootCause,
  isBelowInfo,
  rootCause,
  textOfException,
} from "./log-entries.ts";
import type { LogPattern } from "./signatures.ts";
import { type Statement, statementOf } from "./statement.ts";
import { type Warning, warningOf } from "./warnings.ts";

export interface ParsedException extends Statement {
  /** "ConnectException: Connection refused". */
  readonly briefQuote: string;
  /** Without its package: "ConnectException". */
  readonly className: string | undefined;
  /** Its first line, and that of the exception which it wraps. They are equal if one wraps the other. */
  readonly headline: string;
  readonly wrappedHeadline: string | undefined;
  /** True if nobody listens on the port that was called. */
  readonly isConnectionRefused: boolean;
  readonly endsMainThread: boolean;
  /** True if it shows a mistake in the server's code. The JVM leaves out the stack of a frequent one. */
  readonly isProgrammingError: boolean;
}

/** An entry of a log as typed events. Code outside this folder reads nothing else. */
export interface ParsedEntry {
  /** Number of its first line, from 1. */
  readonly line: number;
  /** ms since 1970; undefined before the log's first timestamp. */
  readonly timeMs: number | undefined;
  readonly level: LogLevel | undefined;
  /** True if the line has no level, so that its words have decided. */
  readonly isLevelGuessed: boolean;
  readonly writer: Writer;
  /** The first line as it appears in the file, only to show it and to tell it from others. */
  readonly quote: string;
  /** The myid, if the line names it. */
  readonly id: number | undefined;
  /** Set if a leader's thread for one learner has logged it. */
  readonly learnerThread: { readonly address: string | undefined } | undefined;
  /** The learner's address, if the leader's thread that writes to it has logged it. */
  readonly senderAddress: string | undefined;
  /** True if the server's main thread has logged it, which elects, leads and follows. */
  readonly isOfPeerThread: boolean;
  /** True if a server begins to wait for the end of its log thread. Other classes log the same words. */
  readonly stopsLogThread: boolean;
  readonly message: Statement;
  /** The events of `message`. */
  readonly says: Said;
  /** As in `LogEntry`, an exception may belong to an earlier entry. */
  readonly exceptions: readonly ParsedException[];
  /** One for each exception, or else one for a warning or an error. */
  readonly warnings: readonly Warning[];
}

/** A broken connection or a loop logs the same exception many times. This many are remembered. */
const exceptionsMax = 100;

/**
 * Parses the entries of one log. It gives undefined for an entry below the level INFO that matches none of
 * the user's patterns. At DEBUG, a server logs exceptions that it expects, such as the one at the end of each
 * transaction log.
 */
export function entryParser(patterns: readonly LogPattern[]): (entry: LogEntry) => ParsedEntry | undefined {
  const patternOf = (text: string): LogPattern | undefined =>
    patterns.find(({ pattern }) => pattern.test(text));
  const known = new Map<string, ParsedException>();
  const parseException = (exception: LoggedException): ParsedException => {
    const quote = textOfException(exception);
    if (known.size >= exceptionsMax) known.clear();
    return known.getOrInsertComputed(`${exception.endsMainThread} ${exception.isForeign} ${quote}`, () => ({
      ...statementOf(quote, patternOf(quote), true),
      briefQuote: briefRootCause(exception),
      endsMainThread: exception.endsMainThread,
      isProgrammingError: !exception.isForeign && programmingError.test(quote),
      className: /^(?:[\w$]+\.)*([\w$]{1,120})/.exec(exception.firstLine)?.[1],
      headline: exception.firstLine,
      wrappedHeadline: exception.causes[0],
      isConnectionRefused: rootCause(exception).includes("Connection refused"),
    }));
  };
  return (entry) => {
    const userPattern = patternOf(entry.text);
    if (isBelowInfo(entry) && userPattern === undefined) return undefined;
    return parseEntry(entry, userPattern, parseException);
  };
}

function parseEntry(
  entry: LogEntry,
  userPattern: LogPattern | undefined,
  parseException: (exception: LoggedException) => ParsedException,
): ParsedEntry {
  const { line, timeMs, level, text } = entry;
  const isWarning = level === "WARN" || level === "ERROR" || level === "FATAL";
  const message = statementOf(entry.message, userPattern, isWarning);
  const thrown = entry.exceptions.map((exception) => ({ exception, statement: parseException(exception) }));
  const warnings = thrown.map((each) => warningOf(text, message, isWarning, each));
  if (isWarning && thrown.length === 0) warnings.push(warningOf(text, message, true));
  return {
    line,
    timeMs,
    level,
    isLevelGuessed: entry.isLevelGuessed === true,
    writer: entry.writer,
    quote: text,
    id: myidIn(text),
    learnerThread: text.includes("LearnerHandler")
      ? { address: /LearnerHandler-(\S+?:\d+)[:\]]/.exec(text)?.[1] }
      : undefined,
    senderAddress: isWarning ? /\bSender-(\S+?:\d+)[:\]]/.exec(text)?.[1] : undefined,
    isOfPeerThread: text.includes("QuorumPeer[myid="),
    stopsLogThread: entry.message === "Shutting down" && text.includes("SyncRequestProcessor"),
    message,
    says: message.says,
    exceptions: thrown.map(({ statement }) => statement),
    warnings,
  };
}

/** The words of messages that always have fields, with the beginning of a value or a hole for it. */
const wordsWithFields =
  /(?<![\w/])(?:(?<vote>New election\. My id ?= *[\d{].*zxid=0x[\w{])|(?<release>Server environment:(?:zookeeper\.version=\d|\{\}))|(?<snapshotLoaded>Snapshot loaded in .* highest zxid is 0x[\w{])|(?<writesSnapshot>Snapshotting: 0x[\w{]))/;

/** True if the line has such a message, and it has yielded no fields. Other lines are then lost too. */
export function isMisread({ quote, says }: ParsedEntry): boolean {
  const groups = wordsWithFields.exec(quote)?.groups;
  if (groups === undefined) return false;
  const kind = Object.keys(groups).find((name) => groups[name] !== undefined) as keyof Said;
  return Object.keys(says[kind] ?? {}).length === 0;
}

/** What a single line shows, without the lines below it. */
export interface LineOutline extends Pick<ParsedEntry, "timeMs" | "level" | "id"> {
  readonly isStart: boolean;
}

/** For a caller that sorts the lines of a file by their servers, before they are read as a log. */
export function outlineOf(raw: string): LineOutline {
  const text = unwrap(raw).lines[0] ?? "";
  const { timeMs, level, message = "" } = guessHead(text) ?? {};
  return { timeMs, level, id: myidIn(text), isStart: isStart(eventsIn(message)) };
}

/** Each start logs several of these. */
export function isStart({ readsConfiguration, startsPeer, startsStandalone }: Said): boolean {
  return (readsConfiguration ?? startsPeer ?? startsStandalone) !== undefined;
}

/** The id in a line with "[myid:2]", "[myid=2]" or "My id = 2". A client has its server's address there. */
function myidIn(line: string): number | undefined {
  const [, digits] = /\b(?:myid[:=]|My id ?= *)(\d+)(?!\d|\.\d)/.exec(line) ?? [];
  return digits === undefined ? undefined : Number(digits);
}
