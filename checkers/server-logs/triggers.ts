import { type TriggerKind, type Zxid, epochOf, makeZxid } from "../../model/index.ts";
import { afterAllZxids } from "../zxids.ts";
import { responseWithoutStat } from "./complaints.ts";
import { hexIn } from "./hex-in.ts";
import { type LogEntry, textOfException } from "./log-entries.ts";
import type { ServerEvent, ZxidRange } from "./server-events.ts";
import { TermDiskErrors } from "./term-disk-errors.ts";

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

const hasJoined = /^Learner received UPTODATE|^Peer state changed: \w+ - broadcast/;

/**
 * Finds the triggers in a server's terms: crashes, disk errors, and synchronizations that did not end well.
 * `triggerKinds` in model/defects says what each kind means. A crash leaves no line, so it is recognized at
 * the next start, by what was still in progress.
 *
 * A *term* lasts from one election to the next. A follower's term logs these steps:
 *
 *     looks for a leader --> DIFF, TRUNC or SNAP --> "Set the current epoch" --> UPTODATE
 *
 * For example, a start between the second and the third step is the trigger `crash-before-epoch`.
 */
export class TermTriggers {
  #triggers: LoggedTrigger[] = [];
  #previousEvent: ServerEvent["kind"] | undefined;
  /** The synchronization in progress. */
  #sync: ServerEvent | undefined;
  /** True from the start of a synchronization until the server has written the new epoch. */
  #isEpochUnwritten = false;
  /** The DIFFs since it last started or led. */
  #diffs: ZxidRange[] = [];
  /** Its last synchronization, if that was a DIFF, and it has not started or led since. */
  #lastDiff: ZxidRange | undefined;
  readonly #diskErrors = new TermDiskErrors();

  get triggers(): readonly LoggedTrigger[] {
    return this.#triggers;
  }

  /** `events` are those that this entry reports. */
  read(entry: LogEntry, events: readonly ServerEvent[]): void {
    const { message, exceptions, timeMs } = entry;
    for (const event of events) this.#takeEvent(event);
    this.#takeLogFile(message, timeMs);

    for (const text of exceptions.map(textOfException)) {
      const diskErrors = this.#diskErrors.read(text, entry, { isSynchronizing: this.#sync !== undefined });
      for (const kind of diskErrors) this.#triggers.push({ kind, timeMs });
      if (text.includes("Learner.syncWithLeader")) this.#takeInterruption(timeMs);
      if (/Leaders epoch, \d+ is less than accepted epoch/.test(text)) this.#refusedLeader(timeMs);
      if (responseWithoutStat.test(text)) this.#triggers.push({ kind: "commit-failed", timeMs });
    }

    if (/^Using \S+\.WatchManagerOptimized as watch manager/.test(message))
      this.#triggers.push({ kind: "optimized-watch-manager", timeMs });
    if (hasJoined.test(message)) this.#sync = undefined;
    if (hasJoined.test(message) || message.startsWith("Set the current epoch to ")) this.#wroteEpoch(timeMs);
  }

  /** If the open log is deleted, all transactions from its first zxid on are lost, until a new log begins. */
  #takeLogFile(message: string, timeMs: number | undefined): void {
    const createdZxid = hexIn(message, /^Creating new log file.* log\.([0-9a-f]+)/);
    if (createdZxid !== undefined) {
      this.#diskErrors.noteNewLog(timeMs);
      this.#endDeletedRange(createdZxid - 1);
    }

    const deletedZxid = hexIn(message, /^Delete empty tail log file.* log\.([0-9a-f]+)/);
    // A disk error in a new log leaves that file empty while the server still holds it open. A server that
    // has just started has no open log, so it may safely delete an empty one.
    const isLogOpen = this.#previousEvent !== "starts" && this.#diskErrors.hasFailedInNewLog;
    if (deletedZxid !== undefined && isLogOpen) {
      // The end of the range is not known yet. `#endDeletedRange` sets it when the next log begins.
      const zxids = { after: deletedZxid - 1, to: afterAllZxids };
      this.#triggers.push({ kind: "open-log-deleted", timeMs, zxids });
    }
  }

  /** Ends the range of the last deleted log, if it is still open and the server has not restarted since. */
  #endDeletedRange(to: Zxid): void {
    const index = this.#triggers.findLastIndex(
      ({ kind }) => kind === "open-log-deleted" || kind === "restart",
    );
    const last = this.#triggers[index];
    // A restart has no `zxids`. So if it is the later of the two, this test fails and the range stays open.
    if (last?.zxids?.to === afterAllZxids) this.#triggers[index] = { ...last, zxids: { ...last.zxids, to } };
  }

  #takeEvent(event: ServerEvent): void {
    const { kind, timeMs } = event;
    switch (kind) {
      case "starts":
        this.#takeStart(timeMs);
        break;
      case "looks for a leader":
        // The first election of a process ends no term.
        if (this.#previousEvent !== undefined && this.#previousEvent !== "starts")
          this.#triggers.push({ kind: "term-ended", timeMs });
        this.#sync = undefined;
        this.#diskErrors.endTerm();
        break;
      case "leads":
        this.#endTriggers("newer-epoch-accepted", timeMs);
        for (const diff of this.#diffs.splice(0))
          this.#triggers.push({ kind: "leads-after-diff", timeMs, zxids: toEndOfEpoch(diff) });
        this.#lastDiff = undefined;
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
    if (this.#previousEvent !== undefined) this.#triggers.push({ kind: "restart", timeMs });
    if (this.#isEpochUnwritten) this.#triggers.push({ kind: "crash-before-epoch", timeMs });
    if (this.#lastDiff !== undefined)
      this.#triggers.push({ kind: "crash-after-diff", timeMs, zxids: this.#lastDiff });

    this.#diffs = [];
    this.#lastDiff = undefined;
    this.#sync = undefined;
  }

  #takeSyncStart(event: ServerEvent): void {
    const { kind, timeMs, zxids } = event;
    // The server has accepted a leader, so its refusals are over.
    this.#endTriggers("newer-epoch-accepted", timeMs);
    this.#sync = event;
    this.#isEpochUnwritten = true;
    this.#lastDiff = kind === "DIFF" ? zxids : undefined;
    if (this.#lastDiff !== undefined) this.#diffs.push(this.#lastDiff);
    if (kind === "SNAP") this.#triggers.push({ kind: "snap", timeMs });
  }

  /**
   * Called for an exception during a synchronization. A missing end would prove nothing, because 3.4 logs
   * none.
   */
  #takeInterruption(timeMs: number | undefined): void {
    if (this.#sync === undefined) return;
    if (this.#sync.kind === "SNAP")
      this.#triggers.push({ kind: "snap-interrupted", timeMs, zxids: this.#sync.zxids });
    this.#triggers.push({ kind: "sync-interrupted", timeMs });
  }

  #wroteEpoch(untilMs: number | undefined): void {
    this.#isEpochUnwritten = false;
    this.#endTriggers("crash-before-epoch", untilMs);
  }

  /** The server refuses its leader in every election. All these refusals are one trigger. */
  #refusedLeader(timeMs: number | undefined): void {
    const kind = "newer-epoch-accepted";
    if (!this.#triggers.some((trigger) => trigger.kind === kind && trigger.untilMs === undefined))
      this.#triggers.push({ kind, timeMs });
  }

  /** Sets the end of the triggers of this kind that have none yet. */
  #endTriggers(kind: TriggerKind, untilMs: number | undefined): void {
    // A trigger that ended at an unknown time has the key `untilMs` with the value undefined. It is not open.
    const isOpen = (trigger: LoggedTrigger): boolean => trigger.kind === kind && !("untilMs" in trigger);
    this.#triggers = this.#triggers.map((trigger) => (isOpen(trigger) ? { untilMs, ...trigger } : trigger));
  }
}

/**
 * A leader continues to commit while it synchronizes a learner, and the learner's log does not say how far.
 */
function toEndOfEpoch({ after, to }: ZxidRange): ZxidRange {
  return { after, to: makeZxid(epochOf(to) + 1, 0) };
}
