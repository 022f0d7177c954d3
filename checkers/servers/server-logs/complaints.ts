import { type Classification, type Complaint, ComplaintTable, RepeatedHole } from "./complaint-table.ts";
import { FollowUps } from "./follow-ups.ts";
import {
  type Cause,
  type ParsedEntry,
  type ParsedException,
  type Statement,
  isMisread,
  preventsStart,
  routineCauses,
  shortened,
  withoutNumbers,
} from "./lines/index.ts";
import { type KnownException, KnownExceptions } from "./known-exceptions.ts";
import { OvertakenCommit } from "./overtaken-commit.ts";
import { Repeats, faultLimit, productionLimit, quietLimit } from "./repeats.ts";
import { Rollovers } from "./rollovers.ts";
import { isJvmError } from "./setbacks.ts";
import { SnapshotWarnings } from "./snapshot-warnings.ts";
import { ToleranceTally } from "../../verdicts/tolerances/index.ts";

/** Whether a fault explains an error with this cause at that time, in ms on the log's clock. */
export type Explains = (cause: Cause, timeMs: number | undefined) => boolean;

/** Whether a run's workload ran undisturbed by faults at that time, in ms on the log's clock. */
export type IsQuiet = (timeMs: number) => boolean;

/** An exception follows its announcement within this time, even if its thread has to wait for a processor. */
const exceptionDelayMsMax = 1000;
/** A thread can meet a server that is half stopped only this close to a time at which it does not serve. */
const shutdownMsMax = 60_000;
/** A server may still apply its DIFF or SNAP this long after it begins to serve. */
const catchUpMsMax = 5000;

const severityOfVerdict = { violated: "violation", "known-defect": "anomaly", unknown: "undecided" } as const;

const commitFailed: Classification = { kind: "commit-failed", severity: "undecided" };

const unreadLayout: Classification = { kind: "unread-layout", severity: "undecided" };

const lateLogThread: Classification = { kind: "log-thread-outlives-term", severity: "anomaly" };

/**
 * At the end of a term, a server reads its newest log, and finds a file without a header. It could read its
 * logs at its start. So unless its disk has failed since, its log thread is still creating that file.
 */
function findsUnfinishedLog(exception: Statement, { says }: ParsedEntry): boolean {
  return says.cannotReplay !== undefined && exception.says.logWithoutHeader !== undefined;
}

/**
 * Sorts what one server has logged into ordinary errors and complaints. For the message of an entry, and for
 * each of its exceptions, the first match decides:
 *
 *     a user's pattern                         a complaint, unless the user declares it harmless
 *     the signature of a symptom               a complaint of that kind
 *     a java.lang.Error                        a complaint of the kind "jvm-error"
 *     a cause that is routine or explained     an ordinary error, which is only counted; or a known exception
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
  readonly #quietRepeats = new Repeats(quietLimit);
  readonly #otherRepeats: Repeats;
  readonly #complaints = new ComplaintTable();
  readonly #repeatedHole = new RepeatedHole(this.#complaints);
  readonly #ordinary = new Map<Cause, number>();
  readonly #knownExceptions = new KnownExceptions();
  readonly #followUps = new FollowUps();
  readonly #snapshotWarnings: SnapshotWarnings;
  readonly #rollovers: Rollovers;
  readonly #commit = new OvertakenCommit();
  /** The errors that have announced an exception which has not come yet, the oldest first. */
  readonly #announcements: ParsedEntry[] = [];
  /**
   * True if the server has reported a tree that differs from the leader's, and has received no snapshot
   * since.
   */
  #hasDiverged = false;
  /** True once the server has logged a disk error, whether or not a fault explains it. */
  #hasDiskFailed = false;
  /** The headline of the newest exception about a damaged file, if it came after a disk error. */
  #damageAfterDiskError: string | undefined;
  /**
   * How many elections the server has begun. It can only vote after it has loaded its database. So two
   * failures to load it are separate errors if an election lies between them.
   */
  #elections = 0;
  /** The entry with which the server began to serve, while it does. */
  #service: ParsedEntry | undefined;
  /** Errors in the middle of a term that are ordinary only if it ends soon. */
  readonly #races: { readonly error: Statement; readonly entry: ParsedEntry }[] = [];
  /** How often it has begun to serve since a disk error that a fault explains. */
  #termsSinceDiskError = Infinity;
  #hasLoggedAgain = false;
  /** True if the last entry of the server's main thread has such an error. */
  #isPeerAfterDiskError = false;

  constructor(explains: Explains, firstCounter: number, isQuiet?: IsQuiet) {
    this.#snapshotWarnings = new SnapshotWarnings(firstCounter);
    this.#rollovers = new Rollovers(firstCounter);
    this.#explains = explains;
    this.#isQuiet = isQuiet;
    this.#otherRepeats = new Repeats(isQuiet === undefined ? productionLimit : faultLimit);
  }

  get all(): readonly Complaint[] {
    return this.#complaints.all;
  }

  get ordinary(): ReadonlyMap<Cause, number> {
    return this.#ordinary;
  }

  get knownExceptions(): readonly KnownException[] {
    return this.#knownExceptions.all;
  }

  read(entry: ParsedEntry, isServing: boolean): void {
    const { says, exceptions } = entry;
    if (says.auditsRefusal && exceptions.length === 0) return;
    if (isMisread(entry))
      this.#complaints.add(
        unreadLayout.kind,
        { ...unreadLayout, quote: shortened(entry.quote) },
        entry.quote,
        entry,
      );
    this.#trackService(entry, isServing);
    this.#recordAnnouncementsBefore((entry.timeMs ?? -Infinity) - exceptionDelayMsMax);
    if (says.election) this.#elections++;
    this.#rollovers.read(entry);
    // A rollover causes an election, with all of its warnings.
    if (this.#rollovers.hasJustEndedEpoch) this.#quietRepeats.clear();
    this.#commit.read(entry);
    this.#snapshotWarnings.read(entry);
    if (this.#snapshotWarnings.isHarmless(entry)) return this.#countOrdinary("fuzzy snapshots");

    // Only a mismatch of digests that is no false alarm shows that the tree has diverged.
    if (says.snap) this.#hasDiverged = false;
    else this.#hasDiverged ||= says.digestMismatch !== undefined;

    if (!this.#tryRecordUserPattern(entry.message.userPattern, entry.quote, entry))
      this.#recordMessage(entry);
    if (entry.isOfPeerThread) this.#isPeerAfterDiskError = false;
    for (const exception of exceptions) {
      const isRecorded =
        this.#tryRecordUserPattern(exception.userPattern, exception.quote, entry) ||
        this.#tryRecordSymptom(exception, entry) ||
        this.#tryRecordLongRequest(exception, entry);
      if (!isRecorded) this.#recordError(exception, entry);
    }
    // The log does not say which entry an exception belongs to. We match it with an earlier announcement if
    // we can. That may hide an error, but it avoids false alarms.
    const ownExceptions = isError(entry) && says.errorAnnounces ? 1 : 0;
    const announced = this.#announcements.splice(0, exceptions.length - ownExceptions);
    this.tolerated.add("accompanying errors", announced.length);
    this.#followUps.endEntry(entry);
  }

  end(): void {
    this.#recordAnnouncementsBefore(Infinity);
    this.#forgiveRaces();
  }

  #trackService(entry: ParsedEntry, isServing: boolean): void {
    if (isServing && this.#service === undefined) this.#termsSinceDiskError++;
    this.#service = isServing ? (this.#service ?? entry) : undefined;
    if (!isServing) this.#forgiveRaces();
    while (isLongAfter(entry, this.#races[0]?.entry)) {
      const race = this.#races.shift()!;
      this.#recordUnknown(race.error, race.entry);
    }
  }

  #forgiveRaces(): void {
    for (const { error, entry } of this.#races.splice(0)) this.#forgive(error, "shutdown", entry);
  }

  /** No exception has followed these announcements, so each is an error by itself. */
  #recordAnnouncementsBefore(timeMs: number): void {
    while (this.#announcements.length > 0 && (this.#announcements[0]!.timeMs ?? 0) < timeMs) {
      const entry = this.#announcements.shift()!;
      this.#recordError(entry.message, entry);
    }
  }

  /** Skips the messages that only accompany another error, so that one error counts once. */
  #recordMessage(entry: ParsedEntry): void {
    const { message, says } = entry;
    if (this.#tryRecordSymptom(message, entry)) return;
    if (says.jvmDies || isJvmError(says, entry)) return this.#recordError(message, entry);
    if (entry.exceptions.length > 0) return;
    if (entry.level === "WARN") return this.#recordWarning(entry);
    if (!isError(entry)) return;

    // The messages with an ordinary cause are known to come without an exception.
    if (says.errorAnnounces && message.cause === undefined) this.#announcements.push(entry);
    else if (this.#followUps.tryAbsorb(entry)) this.tolerated.add("accompanying errors");
    else this.#recordError(message, entry);
  }

  #recordWarning(entry: ParsedEntry): void {
    const { message, says } = entry;
    const mayRecover = !this.#isInQuietTime(entry) || !isLongAfter(entry, this.#service, catchUpMsMax);
    const isExpected =
      message.occasions.some((occasion) => occasion !== "recovery" || mayRecover) ||
      this.#rollovers.isAboutFirstCounter(says);
    if (this.#isQuiet === undefined || isExpected) {
      if (!this.#tryRecordRepeat(message, entry)) this.tolerated.add("plain warnings");
    } else if (says.warningAnnounces) this.#announcements.push(entry);
    else this.#recordError(message, entry);
  }

  #isInQuietTime({ timeMs }: ParsedEntry): boolean {
    return timeMs !== undefined && this.#isQuiet?.(timeMs) === true;
  }

  #tryRecordRepeat(statement: Statement, entry: ParsedEntry): boolean {
    // In production, the check `serves` reports a server that does not serve, whatever it repeats.
    if (entry.timeMs === undefined || (this.#isQuiet === undefined && this.#service === undefined))
      return false;
    const repeats = this.#isInQuietTime(entry) ? this.#quietRepeats : this.#otherRepeats;
    if (repeats.allows(statement, entry.timeMs)) return false;
    // One loop repeats many lines, so the first stands for all.
    const kind = "repeated-error";
    const text = statement.quote;
    this.#complaints.add(kind, { kind, severity: "undecided", quote: shortened(text) }, text, entry);
    return true;
  }

  #tryRecordUserPattern(match: Statement["userPattern"], text: string, entry: ParsedEntry): boolean {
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

  #tryRecordSymptom({ signature: match, says, quote: text }: Statement, entry: ParsedEntry): boolean {
    if (match === undefined) return false;
    this.#followUps.noteError(entry);
    // The truncation has just failed with that error, which is counted.
    if (match.kind === "cannot-truncate" && entry.isOfPeerThread && this.#isPeerAfterDiskError) {
      this.tolerated.add("accompanying errors");
      return true;
    }
    const { severity, followsDiskErrors = false } = match;
    // After a disk error, the log may well have the hole.
    const isRace = match.kind === "refuses-hole" && this.#commit.isOvertaken && !this.#hasDiskFailed;
    const kind = isRace ? "replay-overtakes-commit" : match.kind;
    // The next leader sends again what the server failed to log. Every later replay meets those records, too.
    const isReplay = this.#hasLoggedAgain && says.replaysRepeat !== undefined;
    if (followsDiskErrors && (this.#termsSinceDiskError <= 1 || isReplay)) {
      this.#hasLoggedAgain = true;
      this.tolerated.add("warnings about repeated zxids");
      return true;
    }
    // Each failed start is a complaint of its own. Other symptoms are counted together, by kind.
    const key = preventsStart(kind) ? `${kind} ${this.#elections}` : kind;
    this.#complaints.add(key, { kind, severity }, text, entry);
    this.#complaints.noteZxid(key, says);
    if (kind === "refuses-hole") this.#repeatedHole.note(key, says);
    return true;
  }

  /**
   * Such a request can never succeed. In a run, the history shows what became of it. Elsewhere only the log
   * does. A port scanner causes the same exception, but has no session.
   */
  #tryRecordLongRequest({ says, quote }: Statement, entry: ParsedEntry): boolean {
    if (this.#isQuiet !== undefined || !says.longRequest || !entry.says.ofSession) return false;
    const kind = "request-too-long";
    this.#complaints.add(kind, { kind, severity: "undecided" }, quote, entry);
    return true;
  }

  #recordError(error: Statement | ParsedException, entry: ParsedEntry): void {
    const { says, quote: text } = error;
    if (isJvmError(says, entry)) {
      this.#followUps.noteError(entry);
      const kind = "jvm-error";
      return this.#complaints.add(kind, { kind, severity: "undecided", quote: shortened(text) }, text, entry);
    }
    const cause = this.#causeOf(error);
    this.#hasDiskFailed ||= cause === "disk";
    if ((cause === "damaged files" || cause === "corrupt files") && this.#hasDiskFailed)
      this.#damageAfterDiskError = "headline" in error ? error.headline : undefined;
    if (cause === "shutdown" && says.mayBeShutdownRace && isLongAfter(entry, this.#service)) {
      this.#races.push({ error, entry });
      return;
    }
    // A routine cause needs no fault to explain it, and is no reason for an exit.
    const isRoutine = cause !== undefined && routineCauses.has(cause);
    if (!isRoutine) this.#followUps.noteError(entry);
    // Outside of runs, no fault is known that a known exception could need.
    const needsNoFault = isRoutine || (error.knownException !== undefined && this.#isQuiet === undefined);
    if (cause !== undefined && (needsNoFault || this.#explains(cause, entry.timeMs))) {
      if (!this.#tryRecordRepeat(error, entry)) this.#forgive(error, cause, entry);
      this.#isPeerAfterDiskError ||= cause === "disk" && entry.isOfPeerThread;
      return;
    }
    if (this.#hasDiverged && says.responseWithoutStat)
      return this.#complaints.add(commitFailed.kind, commitFailed, text, entry);
    if (!this.#hasDiskFailed && findsUnfinishedLog(error, entry))
      return this.#complaints.add(lateLogThread.kind, lateLogThread, text, entry);
    this.#recordUnknown(error, entry);
  }

  #recordUnknown(error: Statement | ParsedException, entry: ParsedEntry): void {
    const { quote: text } = error;
    const isProgrammingError = "headline" in error && error.isProgrammingError;
    this.#complaints.add(
      withoutNumbers(text),
      { kind: "unknown-error", severity: "undecided", quote: shortened(text), isProgrammingError },
      text,
      entry,
    );
  }

  #forgive({ knownException, quote }: Statement, cause: Cause, entry: ParsedEntry): void {
    if (knownException === undefined) this.#countOrdinary(cause);
    else this.#knownExceptions.add(knownException, quote, entry);
  }

  /**
   * A failed start has the cause of the error that it wraps. That needs a disk error as evidence: a torn
   * record can have an "Unreasonable length", but so can an intact one that exceeds jute.maxbuffer.
   */
  #causeOf(error: Statement | ParsedException): Cause | undefined {
    if (this.#rollovers.isDueRollover(error.says)) return "rollovers";
    const wrapped = error.says.cannotRunPeer && "headline" in error ? error.wrappedHeadline : undefined;
    return wrapped !== undefined && wrapped === this.#damageAfterDiskError ? "damaged files" : error.cause;
  }

  #countOrdinary(cause: Cause): void {
    this.#ordinary.set(cause, (this.#ordinary.get(cause) ?? 0) + 1);
    if (cause === "disk") this.#termsSinceDiskError = 0;
    if (cause === "fuzzy snapshots") this.tolerated.add("warnings about fuzzy snapshots");
    else this.tolerated.add(routineCauses.has(cause) ? "routine errors" : "errors after faults");
  }
}

function isLongAfter(
  entry: ParsedEntry,
  earlier: ParsedEntry | undefined,
  ms: number = shutdownMsMax,
): boolean {
  return (entry.timeMs ?? NaN) - (earlier?.timeMs ?? NaN) > ms;
}

function isError({ level }: ParsedEntry): boolean {
  return level === "ERROR" || level === "FATAL";
}
