import { type EntryHead, HeadReader, type HeadedLine, type LogLevel, type Writer } from "../heads/index.ts";

/** An exception as Java prints it, reduced to the parts that show its origin. */
export interface LoggedException {
  /** Its first line: "java.io.IOException: No space left on device". */
  readonly firstLine: string;
  /** The innermost frames of ZooKeeper or of JaCoCo's agent, without line numbers: "Learner.syncWithLeader". */
  readonly frames: readonly string[];
  /** First lines of its causes, the outermost first. */
  readonly causes: readonly string[];
  /** True if it has a stack, and no frame of that is in the server's code. */
  readonly isForeign: boolean;
  /** True if it has ended the main thread, and Java has printed it. */
  readonly endsMainThread: boolean;
}

/** One log entry: its first line, and the lines below it up to the next entry. */
export interface LogEntry {
  /** Number of its first line, from 1. */
  readonly line: number;
  /** ms since 1970; undefined before the log's first timestamp. */
  readonly timeMs: number | undefined;
  readonly level: LogLevel | undefined;
  readonly isLevelGuessed?: true | undefined;
  readonly writer: Writer;
  /** The line as it appears in the file. */
  readonly text: string;
  /** The line without time, thread and class. Output that bypasses the logger is unchanged. */
  readonly message: string;
  /**
   * Exceptions below the line. A logger that prints a line and its exception separately lets lines of other
   * threads come between, so an exception may belong to an earlier entry.
   */
  readonly exceptions: readonly LoggedException[];
}

// These limits bound the memory of one entry. Further exceptions begin a new one; the rest is dropped.
const exceptionsMax = 8;
const framesMax = 4;
const causesMax = 4;

/** After this many unrelated lines, a stack trace is no longer expected to continue. */
const interruptionsMax = 100;

/** The number of lines that an exception's message may span before its frames. */
const messageLinesMax = 3;

/** "java.io.IOException: Broken pipe", perhaps after `Exception in thread "main" `. */
const exceptionLine =
  /^(?:Exception in thread "[^"]*" )?((?:[a-z][\w$]*\.)+[\w$]*(?:Exception|Error|Throwable)\b(?:: .*)?)$/;
/** "  at java.base/java.net.Socket.connect(...)". The groups are the package, the class and the method. */
const frameLine = /^\s*at (?:\S+\/)?([\w$.]+)\.([\w$]+)\.([\w$<>]+)\(/;
/**
 * Any line of a stack: a frame, "  ... 12 more", or "  ... 12 common frames omitted". Pasting can lose the
 * indentation.
 */
const stackLine = /^\s*(at |\.\.\. \d+ (more|common frames))/;

/**
 * Groups the lines of a server's log into entries. Emits them in their order, and the last ones at the end.
 *
 *     12:00:01 WARN Unexpected exception      has a time: ends all entries, and begins entry 1
 *     java.io.IOException: Broken pipe        an exception of entry 1
 *         at ...Learner.readPacket(...)       its first frame
 *     Using config: zoo.cfg                   has bypassed the logger: entry 2
 *         at ...Follower.followLeader(...)    still belongs to entry 1
 */
export class LogEntries {
  readonly #onEntry: (entry: LogEntry) => void;
  /** True once a line had a time or a level. */
  hasEntries = false;
  #line = 0;
  #timeMs: number | undefined;
  /** The entries that may still grow: the newest one, preceded by any stack trace that it has interrupted. */
  readonly #drafts: Draft[] = [];
  readonly #heads: HeadReader;

  /** `isPasted` is for an excerpt, whose lines may have lost their times and levels. */
  constructor(take: (entry: LogEntry) => void, isPasted: boolean = false) {
    this.#onEntry = take;
    this.#heads = new HeadReader((line) => this.#takeLine(line), isPasted);
  }

  write(text: string): void {
    this.#heads.write(text);
  }

  end(): void {
    this.#heads.end();
    this.#endEntries();
  }

  #takeLine({ number, text, head, writer }: HeadedLine): void {
    this.#line = number;
    this.hasEntries ||= head !== undefined;
    if (head !== undefined) this.#begin(text, head, writer);
    else this.#takeUntimedLine(text);
  }

  #endEntries(): void {
    for (const { entry } of this.#drafts.splice(0)) this.#onEntry(entry);
  }

  /**
   * A line without a time belongs to an exception, or has bypassed the logger. One of the latter can
   * interrupt a stack trace.
   */
  #takeUntimedLine(line: string): void {
    const last = this.#drafts.at(-1)?.entry;
    if (last?.exceptions.length === exceptionsMax && exceptionLine.test(line)) this.#endEntries();
    // Java prints an uncaught exception below any line. It must not be skipped with a DEBUG entry.
    if (last !== undefined && isBelowInfo(last) && line.startsWith("Exception in thread "))
      this.#endEntries();
    // An excerpt may begin with a stack trace, which needs an entry to belong to.
    if (this.#drafts.length === 0 && exceptionLine.test(line)) this.#takeUntimedLine("");
    if (this.#drafts.at(-1)?.tryAppend(line) === true) return;
    const interruptedTrace = this.#drafts.findLast(({ entry }) => entry.exceptions.length > 0);
    if (interruptedTrace?.tryAppend(line) === true) return;

    // The line begins an entry of its own. Earlier entries stay open only while a stack trace may continue.
    if (interruptedTrace === undefined || this.#drafts.length > interruptionsMax) this.#endEntries();
    this.#drafts.push(
      new Draft({
        line: this.#line,
        text: line,
        level: undefined,
        writer: "other",
        message: line,
        timeMs: this.#timeMs,
      }),
    );
  }

  /** Another program's line can have a time, and still interrupt a stack trace. */
  #begin(text: string, head: EntryHead, writer: Writer): void {
    const mayInterrupt = writer === "other" && this.#drafts.length <= interruptionsMax;
    if (!mayInterrupt || this.#drafts.every(({ entry }) => entry.exceptions.length === 0)) this.#endEntries();
    this.#timeMs = head.timeMs;
    this.#drafts.push(new Draft({ line: this.#line, text, writer, ...head }));
  }
}

/**
 * An exception in one line, as patterns see it and people read it:
 * "java.lang.NullPointerException: ... at Learner.syncWithLeader, Follower.followLeader; caused by ...".
 */
export function textOfException({ firstLine, frames, causes }: LoggedException): string {
  const where = frames.length === 0 ? "" : ` at ${frames.join(", ")}`;
  return [`${firstLine}${where}`, ...causes.map((cause) => `caused by ${cause}`)].join("; ");
}

export function rootCause({ firstLine, causes }: LoggedException): string {
  return causes.at(-1) ?? firstLine;
}

/** "ConnectException: Connection refused". */
export function briefRootCause(exception: LoggedException): string {
  return withoutPackages(rootCause(exception)).replaceAll(/\p{Cc}/gu, "?");
}

/** "java.io.EOFException: null" becomes "EOFException". */
export function withoutPackages(line: string): string {
  return line
    .replaceAll(/\b(?:[a-z]\w*\.)+(?:\w+\$)*(?=\w*(?:Exception|Error)\b)/g, "")
    .replace(/: null$/, "");
}

export function isBelowInfo({ level }: LogEntry): boolean {
  return level === "DEBUG" || level === "TRACE";
}

class Draft {
  readonly entry: LogEntry;
  readonly #exceptions: Exception[] = [];

  constructor({ line, timeMs, level, isLevelGuessed, writer, text, message }: Omit<LogEntry, "exceptions">) {
    // The entry shares this array, so it also gets the exceptions that are appended later.
    this.entry = { line, timeMs, level, isLevelGuessed, writer, text, message, exceptions: this.#exceptions };
  }

  tryAppend(line: string): boolean {
    const what = exceptionLine.exec(line)?.[1];
    if (what !== undefined) {
      this.#exceptions.push(new Exception(what, line.startsWith('Exception in thread "main" ')));
      return true;
    }
    return this.#exceptions.at(-1)?.tryAppend(line) ?? false;
  }
}

class Exception implements LoggedException {
  readonly firstLine: string;
  readonly frames: string[] = [];
  readonly causes: string[] = [];
  readonly endsMainThread: boolean;
  /** Lines below the first. */
  #lines = 0;
  #hasFrames = false;
  #hasServerFrame = false;

  constructor(what: string, endsMainThread: boolean) {
    this.endsMainThread = endsMainThread;
    this.firstLine = what;
  }

  get isForeign(): boolean {
    return this.#hasFrames && !this.#hasServerFrame;
  }

  tryAppend(line: string): boolean {
    this.#lines++;
    if (stackLine.test(line)) {
      this.#hasFrames = true;
      this.#addFrame(line);
      return true;
    }
    if (/^\s*(Caused by|Suppressed): /.test(line)) {
      if (this.causes.length < causesMax) this.causes.push(line.trim().replace(/^[^:]+: /, ""));
      return true;
    }
    // Its message may have several lines. Those with "#" are the JVM's own.
    return !this.#hasFrames && !line.startsWith("#") && this.#lines <= messageLinesMax;
  }

  #addFrame(line: string): void {
    const [, packageName = "", className = "", method = ""] = frameLine.exec(line) ?? [];
    this.#hasServerFrame ||= /\borg\.apache\.zookeeper\.(server|metrics|audit)\b/.test(packageName);
    if (!/^org\.(apache\.zookeeper|jacoco\.agent)/.test(packageName)) return;
    // This frame tells a failed start from a failed request, so it gets an extra place.
    const limit = line.includes("ZKDatabase.loadDataBase(") ? framesMax + 1 : framesMax;
    if (this.frames.length < limit) this.frames.push(`${className}.${method}`);
  }
}
