import type { LogFindingKind, Severity, Zxid } from "../../../model/index.ts";
import { complaintsMax } from "../../verdicts/sentences/index.ts";
import { textOfException, type LogEntry } from "./log-entries.ts";
import {
  type Cause,
  SnapshotWarnings,
  digestMismatch,
  mismatchedZxid,
  ordinaryCause,
  receivedSnapshot,
  routineCauses,
} from "./ordinary.ts";
import { growsWithLoad, isExpectedInRun } from "./plain-warnings.ts";
import { Rollovers } from "./rollovers.ts";
import { type LogPattern, OvertakenCommit, preventsStart, signatures } from "./signatures.ts";
import { ToleranceTally } from "../../verdicts/tolerances.ts";

/** Something in a server's log that is not an ordinary error. Equal ones are counted together. */
export interface Complaint {
  readonly kind: LogFindingKind;
  readonly severity: Severity;
  /** The defect that a user's pattern names. */
  readonly issue?: string | undefined;
  /** What to show if the kind says too little: the line, or the text of the user's pattern. */
  readonly quote?: string;
  /** The first occurrence as the server wrote it, on one line. `line` and `timeMs` are its place. */
  readonly text: string;
  readonly count: number;
  readonly line: number;
  readonly timeMs: number | undefined;
  /**
   * The zxid in each of the first lines, if they warn about a wrong digest, or about a transaction that was
   * logged twice in a row ("Current zxid 7 is <= 7").
   */
  readonly zxids?: readonly Zxid[];
}

/** Whether a fault explains an error with this cause at that time, in ms on the log's clock. */
export type Explains = (cause: Cause, timeMs: number | undefined) => boolean;

/** Whether a run's workload ran undisturbed by faults at that time, in ms on the log's clock. */
export type IsQuiet = (timeMs: number) => boolean;

const textCharactersMax = 300;
/** A process logs why it exits just before it logs that it exits. An exception may come in between. */
const reasonLinesMax = 60;
/** An exception follows its announcement within this time, even if its thread has to wait for a processor. */
const exceptionDelayMsMax = 1000;
/** A thread can meet a server that is half stopped only this close to a time at which it does not serve. */
const shutdownMsMax = 60_000;
/** A server may still apply its DIFF or SNAP this long after it begins to serve. */
const catchUpMsMax = 5000;
const shutdownRace = /^java\.[\w.]+\.(NullPointer|RejectedExecution)Exception\b/;

type Classification = Pick<Complaint, "kind" | "severity" | "issue" | "quote">;

const severityOfVerdict = { violated: "violation", "known-defect": "anomaly", unknown: "undecided" } as const;

/** Messages that usually announce an exception. Lines of other threads may come between the two. */
const announcement =
  /^(Unexpected|Exception|Error|Failed|Unable|Interrupted|Couldn't|Could not|Severe unrecoverable error)\b/;

/** Printed by Java itself, bypassing the logger. */
const endOfProcess =
  /^# A fatal error has been detected by the Java Runtime Environment|^Terminating due to java\.lang\./;

/** The audit log has the level ERROR for each refused write, such as one with a wrong version. */
const auditRecord = /^session=0x\w+\s+user=.*\soperation=\w+\s.*\bresult=failure$/;

/** A committed write failed on the server's own tree, so the response has no Stat to serialize. */
export const responseWithoutStat: RegExp =
  /^java\.lang\.NullPointerException\b.* at (Create2|SetData|SetACL)Response\.serialize\b/;
const commitFailed: Classification = { kind: "commit-failed", severity: "undecided" };

const lateLogThread: Classification = { kind: "log-thread-outlives-term", severity: "anomaly" };

/**
 * At the end of a term, a server reads its newest log, and finds a file without a header. It could read its
 * logs at its start. So unless its disk has failed since, its log thread is still creating that file.
 */
function findsUnfinishedLog(exception: string, { message }: LogEntry): boolean {
  return (
    message === "Error updating DB" && /^java\.io\.EOFException.* at FileHeader\.deserialize/.test(exception)
  );
}

/** Such a request can never succeed. A port scanner causes the same exception, but has no session. */
function refusesLongRequest(exception: string, { message }: LogEntry): boolean {
  return exception.startsWith("java.io.IOException: Len error") && /\bof session 0x0*[1-9a-f]/.test(message);
}

/** A server that cannot load its database logs the exception, and then again as the cause of this one. */
const failedStart = /^java\.lang\.RuntimeException: Unable to run quorum server\b.*?; caused by ([^;]+)/;

function wraps(exception: string, inner: string): boolean {
  const firstLineOfCause = failedStart.exec(exception)?.[1];
  return firstLineOfCause !== undefined && inner.startsWith(`${firstLineOfCause} at `);
}

/**
 * Sorts what one server has logged into ordinary errors and complaints. For the message of an entry, and for
 * each of its exceptions, the first match decides:
 *
 *     a user's pattern                         a complaint, unless the user declares it harmless
 *     the signature of a symptom               a complaint of that kind
 *     a cause that is routine or explained     an ordinary error, which is only counted
 *     a warning that is expected in a run      only counted; so is any warning outside of runs
 *     anything else                            a complaint of the kind "unknown-error"
 *
 * One error often fills several entries, such as an exception and then "Exiting JVM with code 1". It is
 * counted once, so `read` needs the entries in order. Call `end` after the last one.
 */
export class Complaints {
  readonly tolerated: ToleranceTally = new ToleranceTally();
  readonly #explains: Explains;
  readonly #isQuiet: IsQuiet | undefined;
  readonly #repeats = new Repeats();
  readonly #patterns: readonly LogPattern[];
  readonly #complaints = new ComplaintTable();
  readonly #repeatedHole = new RepeatedHole(this.#complaints);
  readonly #ordinary = new Map<Cause, number>();
  readonly #followUps = new FollowUps();
  readonly #snapshotWarnings: SnapshotWarnings;
  readonly #rollovers: Rollovers;
  readonly #commit = new OvertakenCommit();
  /** The errors that have announced an exception which has not come yet, the oldest first. */
  readonly #announcements: LogEntry[] = [];
  /**
   * True if the server has reported a tree that differs from the leader's, and has received no snapshot
   * since.
   */
  #hasDiverged = false;
  /** True once the server has logged a disk error, whether or not a fault explains it. */
  #hasDiskFailed = false;
  /** The newest error about a damaged file, if it came after a disk error. */
  #damageAfterDiskError: string | undefined;
  /**
   * How many elections the server has begun. It can only vote after it has loaded its database. So two
   * failures to load it are separate errors if an election lies between them.
   */
  #elections = 0;
  /** The entry with which the server began to serve, while it does. */
  #service: LogEntry | undefined;
  /** Errors in the middle of a term that are ordinary only if it ends soon. */
  readonly #races: { readonly text: string; readonly entry: LogEntry }[] = [];
  /** How often it has begun to serve since a disk error that a fault explains. */
  #termsSinceDiskError = Infinity;
  #hasLoggedAgain = false;

  constructor(explains: Explains, patterns: readonly LogPattern[], firstCounter: number, isQuiet?: IsQuiet) {
    this.#snapshotWarnings = new SnapshotWarnings(firstCounter);
    this.#rollovers = new Rollovers(firstCounter);
    this.#explains = explains;
    this.#isQuiet = isQuiet;
    this.#patterns = patterns;
  }

  get all(): readonly Complaint[] {
    return this.#complaints.all;
  }

  get ordinary(): ReadonlyMap<Cause, number> {
    return this.#ordinary;
  }

  read(entry: LogEntry, isServing: boolean): void {
    const { message, text, exceptions } = entry;
    if (auditRecord.test(message) && exceptions.length === 0) return;
    this.#trackService(entry, isServing);
    this.#recordAnnouncementsBefore((entry.timeMs ?? -Infinity) - exceptionDelayMsMax);
    if (message.startsWith("New election. ")) this.#elections++;
    this.#rollovers.read(entry);
    // A rollover causes an election, with all of its warnings.
    if (this.#rollovers.hasJustEndedEpoch) this.#repeats.clear();
    this.#commit.read(entry);
    this.#snapshotWarnings.read(entry);
    if (this.#snapshotWarnings.isHarmless(entry)) return this.#countOrdinary("fuzzy snapshots");

    // Only a mismatch of digests that is no false alarm shows that the tree has diverged.
    if (receivedSnapshot.test(message)) this.#hasDiverged = false;
    else this.#hasDiverged ||= digestMismatch.test(message);

    if (!this.#tryRecordUserPattern(text, entry)) this.#recordMessage(entry);
    for (const exception of exceptions) {
      const line = textOfException(exception);
      const isRecorded =
        this.#tryRecordUserPattern(line, entry) ||
        this.#tryRecordSymptom(line, entry) ||
        this.#tryRecordLongRequest(line, entry);
      if (!isRecorded) this.#recordError(line, entry);
    }
    // The log does not say which entry an exception belongs to. We match it with an earlier announcement if
    // we can. That may hide an error, but it avoids false alarms.
    const ownExceptions = isError(entry) && announcement.test(message) ? 1 : 0;
    const announced = this.#announcements.splice(0, exceptions.length - ownExceptions);
    this.tolerated.add("accompanying errors", announced.length);
    this.#followUps.endEntry(entry);
  }

  end(): void {
    this.#recordAnnouncementsBefore(Infinity);
    this.#forgiveRaces();
  }

  #trackService(entry: LogEntry, isServing: boolean): void {
    if (isServing && this.#service === undefined) this.#termsSinceDiskError++;
    this.#service = isServing ? (this.#service ?? entry) : undefined;
    if (!isServing) this.#forgiveRaces();
    while (isLongAfter(entry, this.#races[0]?.entry)) {
      const race = this.#races.shift()!;
      this.#recordUnknown(race.text, race.entry);
    }
  }

  #forgiveRaces(): void {
    while (this.#races.pop() !== undefined) this.#countOrdinary("shutdown");
  }

  /** No exception has followed these announcements, so each is an error by itself. */
  #recordAnnouncementsBefore(timeMs: number): void {
    while (this.#announcements.length > 0 && (this.#announcements[0]!.timeMs ?? 0) < timeMs) {
      const entry = this.#announcements.shift()!;
      this.#recordError(entry.message, entry);
    }
  }

  /** Skips the messages that only accompany another error, so that one error counts once. */
  #recordMessage(entry: LogEntry): void {
    const { message } = entry;
    if (this.#tryRecordSymptom(message, entry)) return;
    if (endOfProcess.test(message)) return this.#recordError(message, entry);
    if (entry.exceptions.length > 0) return;
    if (entry.level === "WARN") return this.#recordWarning(entry);
    if (!isError(entry)) return;

    // The messages with an ordinary cause are known to come without an exception.
    if (announcement.test(message) && ordinaryCause(message) === undefined) this.#announcements.push(entry);
    else if (this.#followUps.tryAbsorb(entry)) this.tolerated.add("accompanying errors");
    else this.#recordError(message, entry);
  }

  #recordWarning(entry: LogEntry): void {
    const { message } = entry;
    const mayRecover = !this.#isInQuietTime(entry) || !isLongAfter(entry, this.#service, catchUpMsMax);
    const isExpected = isExpectedInRun(message, mayRecover) || this.#rollovers.isAboutFirstCounter(message);
    if (this.#isQuiet === undefined || isExpected) {
      if (!this.#tryRecordRepeat(message, entry)) this.tolerated.add("plain warnings");
    } else if (/^(Exception|Error) wh(en|ile) /.test(message)) this.#announcements.push(entry);
    else this.#recordError(message, entry);
  }

  #isInQuietTime({ timeMs }: LogEntry): boolean {
    return timeMs !== undefined && this.#isQuiet?.(timeMs) === true;
  }

  #tryRecordRepeat(text: string, entry: LogEntry): boolean {
    if (!this.#isInQuietTime(entry) || this.#repeats.allows(text, entry.timeMs!)) return false;
    // One loop repeats many lines, so the first stands for all.
    const kind = "repeated-error";
    this.#complaints.add(kind, { kind, severity: "undecided", quote: shortened(text) }, text, entry);
    return true;
  }

  #tryRecordUserPattern(text: string, entry: LogEntry): boolean {
    const match = this.#patterns.find(({ pattern }) => pattern.test(text));
    if (match === undefined) return false;
    this.#followUps.noteError(entry);
    const { verdict, issue, summary = text } = match;
    if (verdict === "holds") {
      this.tolerated.add("lines that the user ignores");
      return true;
    }

    // With a summary, all matches are one complaint. Otherwise each different text is one.
    const key = `${match.pattern.source} ${match.summary === undefined ? withoutNumbers(text) : ""}`;
    const severity = severityOfVerdict[verdict];
    this.#complaints.add(key, { kind: "user-pattern", severity, issue, quote: summary }, text, entry);
    return true;
  }

  #tryRecordSymptom(text: string, entry: LogEntry): boolean {
    const match = signatures.find(({ pattern }) => pattern.test(text));
    if (match === undefined) return false;
    this.#followUps.noteError(entry);
    const { severity, followsDiskErrors = false } = match;
    // After a disk error, the log may well have the hole.
    const isRace = match.kind === "refuses-hole" && this.#commit.isOvertaken && !this.#hasDiskFailed;
    const kind = isRace ? "replay-overtakes-commit" : match.kind;
    // The next leader sends again what the server failed to log. Every later replay meets those records, too.
    const isReplay = this.#hasLoggedAgain && text.includes("(next log)");
    if (followsDiskErrors && (this.#termsSinceDiskError <= 1 || isReplay)) {
      this.#hasLoggedAgain = true;
      this.tolerated.add("warnings about repeated zxids");
      return true;
    }
    // Each failed start is a complaint of its own. Other symptoms are counted together, by kind.
    const key = preventsStart(kind) ? `${kind} ${this.#elections}` : kind;
    this.#complaints.add(key, { kind, severity }, text, entry);
    this.#complaints.noteZxid(key, text);
    if (kind === "refuses-hole") this.#repeatedHole.note(key, text);
    return true;
  }

  /** In a run, the history shows what became of such a request. Elsewhere only the log does. */
  #tryRecordLongRequest(exception: string, entry: LogEntry): boolean {
    if (this.#isQuiet !== undefined || !refusesLongRequest(exception, entry)) return false;
    const kind = "request-too-long";
    this.#complaints.add(kind, { kind, severity: "undecided" }, exception, entry);
    return true;
  }

  #recordError(text: string, entry: LogEntry): void {
    const cause = this.#causeOf(text);
    this.#hasDiskFailed ||= cause === "disk";
    if ((cause === "damaged files" || cause === "corrupt files") && this.#hasDiskFailed)
      this.#damageAfterDiskError = text;
    if (cause === "shutdown" && shutdownRace.test(text) && isLongAfter(entry, this.#service)) {
      this.#races.push({ text, entry });
      return;
    }
    // A routine cause needs no fault to explain it, and is no reason for an exit.
    const isRoutine = cause !== undefined && routineCauses.has(cause);
    if (!isRoutine) this.#followUps.noteError(entry);
    if (cause !== undefined && (isRoutine || this.#explains(cause, entry.timeMs))) {
      if (!this.#tryRecordRepeat(text, entry)) this.#countOrdinary(cause);
      return;
    }
    if (this.#hasDiverged && responseWithoutStat.test(text))
      return this.#complaints.add(commitFailed.kind, commitFailed, text, entry);
    if (!this.#hasDiskFailed && findsUnfinishedLog(text, entry))
      return this.#complaints.add(lateLogThread.kind, lateLogThread, text, entry);
    this.#recordUnknown(text, entry);
  }

  #recordUnknown(text: string, entry: LogEntry): void {
    const quote = shortened(text);
    this.#complaints.add(
      withoutNumbers(text),
      { kind: "unknown-error", severity: "undecided", quote },
      text,
      entry,
    );
  }

  /**
   * A failed start has the cause of the error that it wraps. That needs a disk error as evidence: a torn
   * record can have an "Unreasonable length", but so can an intact one that exceeds jute.maxbuffer.
   */
  #causeOf(text: string): Cause | undefined {
    if (this.#rollovers.isDueRollover(text)) return "rollovers";
    const damage = this.#damageAfterDiskError;
    return damage !== undefined && wraps(text, damage) ? "damaged files" : ordinaryCause(text);
  }

  #countOrdinary(cause: Cause): void {
    this.#ordinary.set(cause, (this.#ordinary.get(cause) ?? 0) + 1);
    if (cause === "disk") this.#termsSinceDiskError = 0;
    if (cause === "fuzzy snapshots") this.tolerated.add("warnings about fuzzy snapshots");
    else this.tolerated.add(routineCauses.has(cause) ? "routine errors" : "errors after faults");
  }
}

function isLongAfter(entry: LogEntry, earlier: LogEntry | undefined, ms: number = shutdownMsMax): boolean {
  return (entry.timeMs ?? NaN) - (earlier?.timeMs ?? NaN) > ms;
}

function isError({ level }: LogEntry): boolean {
  return level === "ERROR" || level === "FATAL";
}

/**
 * A busy machine can cause an election without a fault, and each logs some lines for every peer. Only a loop
 * logs more than this within one window.
 */
const repeats = { windowMs: 60_000, countMax: 30, countMaxOfLoad: 10_000 };

/** Counts equal lines in a sliding window. */
class Repeats {
  /** By line: the times of its last repetitions, as many as a window may have. */
  readonly #timesMs = new Map<string, number[]>();

  clear(): void {
    this.#timesMs.clear();
  }

  allows(text: string, timeMs: number): boolean {
    const key = withoutNumbers(text);
    const timesMs = this.#timesMs.get(key) ?? [];
    this.#timesMs.set(key, timesMs);
    timesMs.push(timeMs);
    const countMax = growsWithLoad(text) ? repeats.countMaxOfLoad : repeats.countMax;
    return timesMs.length <= countMax || timeMs - timesMs.shift()! >= repeats.windowMs;
  }
}

/** Once the table is full, all new complaints are counted as this one, under a key of its own. */
const overflow: Classification = { kind: "unknown-error", severity: "undecided" };
const overflowKey = "";

const repeatedZxid = /^Current zxid (?<zxid>\d+) is <= \k<zxid> for\b/;
const zxidsMax = 100;

/** Stores a bounded number of complaints. Those with the same key are counted together. */
class ComplaintTable {
  readonly #byKey = new Map<string, Complaint>();

  get all(): readonly Complaint[] {
    return [...this.#byKey.values()];
  }

  add(wantedKey: string, classification: Classification, text: string, { line, timeMs }: LogEntry): void {
    // Unknown errors may fill only half of the table, so that a flood of them leaves room for symptoms.
    const sizeMax = classification.kind === "unknown-error" ? complaintsMax : 2 * complaintsMax;
    const fits = this.#byKey.has(wantedKey) || this.#byKey.size < sizeMax;
    const key = fits ? wantedKey : overflowKey;
    const storedClassification = fits ? classification : overflow;

    const complaint = this.#byKey.get(key) ?? {
      ...storedClassification,
      text: shortened(text),
      count: 0,
      line,
      timeMs,
    };
    this.#byKey.set(key, { ...complaint, count: complaint.count + 1 });
  }

  /** Counts a complaint as further occurrences of another, and frees its place. */
  merge(key: string, intoKey: string): void {
    const complaint = this.#byKey.get(key);
    const into = this.#byKey.get(intoKey);
    if (complaint === undefined || into === undefined) return;
    this.#byKey.set(intoKey, { ...into, count: into.count + complaint.count });
    this.#byKey.delete(key);
  }

  noteZxid(key: string, text: string): void {
    const zxid = repeatedZxid.exec(text)?.groups?.["zxid"] ?? mismatchedZxid(text);
    const complaint = this.#byKey.get(key);
    if (zxid === undefined || complaint === undefined || complaint.count > zxidsMax) return;
    const { zxids = [] } = complaint;
    this.#byKey.set(key, { ...complaint, zxids: [...zxids, Number(zxid)] });
  }
}

const zxidsOfHole = /0x[0-9a-f]+ is not the next proposal of 0x[0-9a-f]+/;

/**
 * A running server can fail on the same hole after each of hundreds of elections, which would fill the table.
 * So these attempts count as the first one. Only the last stays apart, because its time tells whether the
 * server has come back since.
 */
class RepeatedHole {
  readonly #table: ComplaintTable;
  #attempts: { readonly hole: string; readonly firstKey: string; lastKey: string } | undefined;

  constructor(table: ComplaintTable) {
    this.#table = table;
  }

  /** Takes each refusal, after it was added to the table under this key. */
  note(key: string, text: string): void {
    const hole = zxidsOfHole.exec(text)?.[0];
    if (hole === undefined) return;
    if (this.#attempts?.hole !== hole) this.#attempts = { hole, firstKey: key, lastKey: key };

    const { firstKey, lastKey } = this.#attempts;
    if (lastKey !== firstKey && lastKey !== key) this.#table.merge(lastKey, firstKey);
    this.#attempts.lastKey = key;
  }
}

/** The audit log also records each failed start, just before the exit. */
const exitMessage = /^Exiting JVM with code \d+|^user=\S+\s+operation=serverStart\s+result=failure$/;

/**
 * Recognizes the two messages that only follow an error which was already counted: "Exiting JVM", and the
 * dump of a request that failed.
 *
 *     Failed to process sessionid:...    with an exception, which is counted
 *     Dumping request buffer ...         a follow-up
 *     Exiting JVM with code 1            a follow-up, if an error came at most `reasonLinesMax` lines before
 *
 * For each entry, call `noteError` for its errors, and then `endEntry`.
 */
class FollowUps {
  /** The line of the newest error that can end a process, if there was one. */
  #errorLine: number | undefined;
  /** Requests that failed with such an error. The server dumps each one's bytes in an entry of its own. */
  #dumpsExpected = 0;

  /** The entry has an error that is not routine. */
  noteError({ line }: LogEntry): void {
    this.#errorLine = Math.max(line, this.#errorLine ?? line);
  }

  endEntry({ line, message }: LogEntry): void {
    const hasError = this.#errorLine === line;
    if (hasError && message.startsWith("Failed to process ")) this.#dumpsExpected++;
  }

  /** Returns true if the entry is a follow-up. Each failed request accounts for only one dump. */
  tryAbsorb({ line, message }: LogEntry): boolean {
    if (exitMessage.test(message))
      return this.#errorLine !== undefined && line - this.#errorLine <= reasonLinesMax;
    if (!message.startsWith("Dumping request buffer") || this.#dumpsExpected === 0) return false;
    this.#dumpsExpected--;
    return true;
  }
}

/** The same error names different zxids, addresses and threads each time. */
export function withoutNumbers(text: string): string {
  return shortened(text).replaceAll(/(0x)?[0-9a-f]*\d[0-9a-f]*/g, "N");
}

export function shortened(text: string): string {
  const line = text.replaceAll(/\s+/g, " ").trim();
  return line.length <= textCharactersMax ? line : `${line.slice(0, textCharactersMax)}…`;
}
