import { type TriggerKind, type Zxid, epochOf, makeZxid } from "../../../model/index.ts";
import { afterAllZxids } from "../../support/zxids.ts";
import type { ParsedEntry, ParsedException, Said } from "./lines/index.ts";
import type { ServerEvent, ZxidRange } from "./server-events.ts";

/**
 * A moment at which a server's log shows the trigger of a known defect. Only a symptom can tell whether it
 * did harm.
 */
export interface LoggedTrigger {
  readonly kind: TriggerKind;
  readonly timeMs: number | undefined;
  /** From then on, it can cause no new symptom. */
  readonly untilMs?: number | undefined;
  /** The transactions that it can affect, if the log names them. */
  readonly zxids?: ZxidRange | undefined;
  readonly session?: string;
  /** The myid of the server on which the symptom shows, such as the learner that got these transactions. */
  readonly learner?: number;
}

/** A handshake precedes its synchronization by milliseconds, but its time comes from another clock. */
const clockErrorMs = 1000;

/**
 * Finds the triggers in a server's terms: crashes, disk errors, and synchronizations that did not end well.
 * `triggerKinds` in model/defects says what each kind means. A crash leaves no line, so it is recognized at
 * the next start, by what was still in progress.
 *
 * A follower's term logs these steps:
 *
 *     looks for a leader --> DIFF, TRUNC or SNAP --> "Set the current epoch" --> UPTODATE
 */
export class TermTriggers {
  readonly triggers: LoggedTrigger[] = [];
  #previousEvent: ServerEvent["kind"] | "none" = "none";
  /** The DIFF, TRUNC or SNAP in progress. UPTODATE, an election or a start ends it. */
  #sync: ServerEvent | undefined;
  /** What the last SNAP has transferred. The log lacks these transactions for good, also after a restart. */
  #lastSnap: ZxidRange | undefined;
  /** Lasts while the server refuses leaders, because it has accepted a newer epoch than theirs. */
  readonly #refusals = new OpenTriggers();
  /** Lasts until the next synchronization, which sends these transactions again. */
  readonly #droppedDiffs = new OpenTriggers();
  /** True from the beginning of a synchronization until the server has written the new epoch. */
  #isEpochUnwritten = false;
  readonly #crashesBeforeEpoch = new OpenTriggers();
  readonly #diffs = new ReceivedDiffs();
  /** The first zxid of the last log that this process has created. */
  #createdZxid: Zxid | undefined;
  readonly #deletedLogs = new DeletedLogs();
  readonly #diskErrors = new TermDiskErrors();

  read(entry: ParsedEntry, events: readonly ServerEvent[]): void {
    const { says, exceptions, timeMs } = entry;
    for (const event of events) this.#takeEvent(event);
    this.#takeLogFile(says, timeMs);
    for (const exception of exceptions) this.#takeException(exception, entry);

    if (says.optimizesWatches) this.triggers.push({ kind: "optimized-watch-manager", timeMs });
    if (says.forcesSnap) this.triggers.push({ kind: "snap-forced", timeMs });
    const hasJoined = says.upToDate !== undefined || says.peerState?.phase === "broadcast";
    if (hasJoined) this.#sync = undefined;
    if (hasJoined || says.setsEpoch) {
      this.#isEpochUnwritten = false;
      this.#crashesBeforeEpoch.end(timeMs);
    }
  }

  #takeException(exception: ParsedException, entry: ParsedEntry): void {
    const { timeMs } = entry;
    const diskErrors = this.#diskErrors.read(exception, entry, { isSynchronizing: this.#sync !== undefined });
    for (const kind of diskErrors) this.triggers.push({ kind, timeMs });
    if (exception.says.inSyncWithLeader) this.#takeInterruption(timeMs);
    if (exception.says.refusesOlderLeader) this.#takeRefusal(timeMs);
    if (exception.says.responseWithoutStat) this.triggers.push({ kind: "commit-failed", timeMs });
  }

  #takeLogFile(says: Said, timeMs: number | undefined): void {
    const createdZxid = says.createsLog?.zxid;
    if (createdZxid !== undefined) {
      this.#createdZxid = createdZxid;
      this.#diskErrors.noteNewLog(timeMs);
      this.#deletedLogs.endRangeBefore(createdZxid);
    }

    const deletedZxid = says.deletesLog?.zxid;
    // A server that has just started has no open log, so it may safely delete an empty one.
    if (deletedZxid === undefined || this.#previousEvent === "starts") return;
    // A disk error in a new log leaves that file empty while the server still holds it open.
    if (this.#diskErrors.hasFailedInNewLog)
      this.triggers.push(this.#deletedLogs.begin("open-log-deleted", deletedZxid, timeMs));
    else if (deletedZxid === this.#createdZxid)
      this.triggers.push(this.#deletedLogs.begin("new-log-deleted", deletedZxid, timeMs));
  }

  #takeEvent(event: ServerEvent): void {
    const { kind, timeMs } = event;
    switch (kind) {
      case "starts":
        this.#takeStart(timeMs);
        break;
      case "looks for a leader":
        // The first election of a process ends no term.
        if (this.#previousEvent !== "none" && this.#previousEvent !== "starts")
          this.triggers.push({ kind: "term-ended", timeMs });
        this.#sync = undefined;
        this.#diskErrors.endTerm();
        break;
      case "leads":
        this.#refusals.end(timeMs);
        this.triggers.push(...this.#diffs.endByLeading(timeMs));
        break;
      case "DIFF":
      case "TRUNC":
      case "SNAP":
        this.#takeSyncStart(event);
        break;
      default:
    }
    this.#previousEvent = kind;
  }

  /** Reports what the previous process has left unfinished. */
  #takeStart(timeMs: number | undefined): void {
    this.#createdZxid = undefined;
    if (this.#previousEvent !== "none") {
      this.triggers.push({ kind: "restart", timeMs });
      this.#deletedLogs.leaveRangeOpen();
    }
    if (this.#isEpochUnwritten)
      this.triggers.push(this.#crashesBeforeEpoch.begin("crash-before-epoch", timeMs));
    this.triggers.push(...this.#diffs.endByStart(timeMs));
    this.#sync = undefined;
  }

  #takeSyncStart(event: ServerEvent): void {
    const { kind, timeMs, zxids } = event;
    // The server has accepted a leader, so its refusals are over.
    this.#refusals.end(timeMs);
    this.#droppedDiffs.end(timeMs === undefined ? undefined : timeMs + clockErrorMs);
    this.#sync = event;
    this.#isEpochUnwritten = true;
    this.#diffs.noteSync(event);
    if (kind === "SNAP") {
      this.#lastSnap = zxids;
      this.triggers.push({ kind: "snap", timeMs });
      if (zxids !== undefined && zxids.to < zxids.after)
        this.triggers.push({ kind: "snap-behind-log", timeMs, zxids: { after: zxids.to, to: zxids.after } });
    }
    // The range of a TRUNC runs backwards, from the end of the server's log to the leader's zxid.
    if (kind === "TRUNC" && zxids !== undefined && this.#lastSnap !== undefined) {
      const { after, to } = this.#lastSnap;
      if (after < zxids.to && zxids.to < to) this.triggers.push({ kind: "trunc-into-snap", timeMs });
    }
  }

  /**
   * Only an exception in `Learner.syncWithLeader` shows that a synchronization was interrupted. A missing
   * UPTODATE would prove nothing, because 3.4 never logs the end of a synchronization.
   */
  #takeInterruption(timeMs: number | undefined): void {
    if (this.#sync === undefined) return;
    const { kind, zxids } = this.#sync;
    if (kind === "SNAP") this.triggers.push({ kind: "snap-interrupted", timeMs, zxids });
    if (kind === "DIFF") this.triggers.push(this.#droppedDiffs.begin("diff-interrupted", timeMs, zxids));
    this.triggers.push({ kind: "sync-interrupted", timeMs });
  }

  /** The server refuses its leader in every election. All these refusals are one trigger. */
  #takeRefusal(timeMs: number | undefined): void {
    const kind = "newer-epoch-accepted";
    const isOngoing = this.triggers.some((other) => other.kind === kind && other.untilMs === undefined);
    if (!isOngoing) this.triggers.push(this.#refusals.begin(kind, timeMs));
  }
}

/** Triggers whose end a later entry shows. `end` writes it into the objects that `begin` has returned. */
class OpenTriggers {
  readonly #open: { untilMs?: number | undefined }[] = [];

  begin(kind: TriggerKind, timeMs: number | undefined, zxids?: ZxidRange): LoggedTrigger {
    const trigger: LoggedTrigger = zxids === undefined ? { kind, timeMs } : { kind, timeMs, zxids };
    this.#open.push(trigger);
    return trigger;
  }

  end(untilMs: number | undefined): void {
    for (const trigger of this.#open.splice(0)) trigger.untilMs = untilMs;
  }
}

/**
 * If the open log is deleted, all transactions from its first zxid on are lost, until a new log begins:
 *
 *     Delete empty tail log file ... log.5    a trigger for 5 and everything after it
 *     Creating new log file: log.9            shortens the range in that same trigger: 5 to 8
 */
class DeletedLogs {
  /** The range in the last trigger that `begin` has returned, while a new log can still end it. */
  #openRange: { readonly after: Zxid; to: Zxid } | undefined;

  begin(kind: TriggerKind, firstZxid: Zxid, timeMs: number | undefined): LoggedTrigger {
    this.#openRange = { after: firstZxid - 1, to: afterAllZxids };
    return { kind, timeMs, zxids: this.#openRange };
  }

  endRangeBefore(firstZxidOfNewLog: Zxid): void {
    if (this.#openRange !== undefined) this.#openRange.to = firstZxidOfNewLog - 1;
    this.#openRange = undefined;
  }

  /** A log that is created after a restart does not end the range. */
  leaveRangeOpen(): void {
    this.#openRange = undefined;
  }
}

/**
 * The DIFFs that a server has received since it last started or led. If it leads next, each of them is a
 * trigger. If it starts next, only the last synchronization is one.
 */
class ReceivedDiffs {
  #all: ZxidRange[] = [];
  /** The last synchronization, if that was a DIFF. */
  #last: ZxidRange | undefined;

  noteSync({ kind, zxids }: ServerEvent): void {
    this.#last = kind === "DIFF" ? zxids : undefined;
    if (this.#last !== undefined) this.#all.push(this.#last);
  }

  endByLeading(timeMs: number | undefined): readonly LoggedTrigger[] {
    const diffs = this.#all;
    this.#forget();
    return diffs.map((diff) => ({ kind: "leads-after-diff", timeMs, zxids: toEndOfEpoch(diff) }));
  }

  endByStart(timeMs: number | undefined): readonly LoggedTrigger[] {
    const zxids = this.#last;
    this.#forget();
    return zxids === undefined ? [] : [{ kind: "crash-after-diff", timeMs, zxids }];
  }

  #forget(): void {
    this.#all = [];
    this.#last = undefined;
  }
}

/**
 * Extends a DIFF's range to the end of its epoch. A leader continues to commit while it synchronizes a
 * learner, and the learner's log does not say how far.
 */
function toEndOfEpoch({ after, to }: ZxidRange): ZxidRange {
  return { after, to: makeZxid(epochOf(to) + 1, 0) };
}

/** A server writes the header of a log right after it has created the file. */
const headerMsMax = 5000;

/**
 * Classifies a server's disk errors by what it was writing, because each known defect needs its own kind. A
 * full disk fails many times, so each kind is reported once in a term.
 */
class TermDiskErrors {
  readonly #reportedKinds = new Set<TriggerKind>();
  #newLogMs: number | undefined;

  get hasFailedInNewLog(): boolean {
    return this.#reportedKinds.has("disk-error-in-new-log");
  }

  noteNewLog(timeMs: number | undefined): void {
    this.#newLogMs = timeMs;
  }

  endTerm(): void {
    this.#reportedKinds.clear();
  }

  /** The kinds that an exception shows, and that this term has not had yet. */
  read(
    { cause, says }: ParsedException,
    entry: ParsedEntry,
    { isSynchronizing }: { readonly isSynchronizing: boolean },
  ): readonly TriggerKind[] {
    if (cause !== "disk") return [];

    const isInEpochFile = says.inEpochFile !== undefined;
    const kinds: TriggerKind[] = [isInEpochFile ? "disk-error-in-election" : "disk-error"];
    // A LearnerHandler writes an epoch only in `Leader.getEpochToPropose`, which can be too far down in the
    // stack to show. So the name in the entry's own line decides.
    if (isInEpochFile && entry.learnerThread) kinds.push("disk-error-in-new-epoch");

    const isOutsideSyncThread = says.inTransactionLog && !says.inLogThread;
    if (isSynchronizing && isOutsideSyncThread) kinds.push("disk-error-in-sync");
    if (says.inAppend && this.#isLogNew(entry)) kinds.push("disk-error-in-new-log");

    const newKinds = kinds.filter((kind) => !this.#reportedKinds.has(kind));
    for (const kind of newKinds) this.#reportedKinds.add(kind);
    return newKinds;
  }

  #isLogNew({ timeMs }: ParsedEntry): boolean {
    if (timeMs === undefined || this.#newLogMs === undefined) return false;
    return timeMs - this.#newLogMs <= headerMsMax;
  }
}
