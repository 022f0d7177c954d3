import { type TriggerKind, type Zxid, epochOf, makeZxid } from "../../model/index.ts";
import { responseWithoutStat } from "./complaints.ts";
import { type LogEntry, textOfException } from "./log-entries.ts";
import { ordinaryCause } from "./ordinary.ts";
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

const writesEpoch = /\bQuorumPeer\.(writeLongToFile|set\w+Epoch)\b|\bAtomicFileWritingIdiom\b/;
const hasJoined = /^Learner received UPTODATE|^Peer state changed: \w+ - broadcast/;
/** A server writes the header of a log right after it has created the file. */
const headerMsMax = 5000;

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
  #all: LoggedTrigger[] = [];
  #previousEvent: ServerEvent["kind"] | undefined;
  /** The synchronization in progress. */
  #sync: ServerEvent | undefined;
  /** True from the start of a synchronization until the server has written the new epoch. */
  #isEpochUnwritten = false;
  /** The DIFFs since its start, and whether the last one began its current term. */
  #diffs: ZxidRange[] = [];
  #isAfterDiff = false;
  /** The disk errors of this term. A full disk fails many times, and each kind is reported once. */
  readonly #diskErrors = new Set<TriggerKind>();
  /** When it last created a transaction log. */
  #newLogMs = -Infinity;

  get all(): readonly LoggedTrigger[] {
    return this.#all;
  }

  /** `events` are those that this entry reports. */
  take({ message, text: line, exceptions, timeMs }: LogEntry, events: readonly ServerEvent[]): void {
    for (const event of events) this.#takeEvent(event);
    this.#takeLogFile(message, timeMs);
    for (const text of exceptions.map(textOfException)) {
      if (ordinaryCause(text) === "disk") this.#takeDiskError(text, line, timeMs);
      if (text.includes("Learner.syncWithLeader")) this.#takeInterruption(timeMs);
      if (/Leaders epoch, \d+ is less than accepted epoch/.test(text)) this.#refusedLeader(timeMs);
      if (responseWithoutStat.test(text)) this.#all.push({ kind: "commit-failed", timeMs });
    }
    if (/^Using \S+\.WatchManagerOptimized as watch manager/.test(message))
      this.#all.push({ kind: "optimized-watch-manager", timeMs });
    if (hasJoined.test(message)) this.#sync = undefined;
    if (hasJoined.test(message) || message.startsWith("Set the current epoch to ")) this.#wroteEpoch(timeMs);
  }

  /** If the open log is deleted, all transactions from its first zxid on are lost, until a new log begins. */
  #takeLogFile(message: string, timeMs: number | undefined): void {
    const [, verb, hex] = /^(Creating new|Delete empty tail) log file.* log\.([0-9a-f]+)/.exec(message) ?? [];
    if (hex === undefined) return;
    const before = Number.parseInt(hex, 16) - 1;
    if (verb === "Creating new") {
      this.#newLogMs = timeMs ?? -Infinity;
      this.#endDeletedRange(before);
    } else if (this.#previousEvent !== "starts" && this.#diskErrors.has("disk-error-in-new-log"))
      this.#all.push({ kind: "open-log-deleted", timeMs, zxids: { after: before, to: Infinity } });
  }

  /** Ends the range of the last deleted log, if it is still open and the server has not restarted since. */
  #endDeletedRange(to: Zxid): void {
    const at = this.#all.findLastIndex(({ kind }) => kind === "open-log-deleted" || kind === "restart");
    const last = this.#all[at];
    if (last?.zxids?.to === Infinity) this.#all[at] = { ...last, zxids: { ...last.zxids, to } };
  }

  #takeEvent(event: ServerEvent): void {
    const { kind, timeMs } = event;
    switch (kind) {
      case "starts":
        this.#takeStart(timeMs);
        break;
      case "looks for a leader":
        if (this.#previousEvent !== undefined && this.#previousEvent !== "starts")
          this.#all.push({ kind: "term-ended", timeMs });
        this.#sync = undefined;
        this.#diskErrors.clear();
        break;
      case "leads":
        this.#endTriggers("newer-epoch-accepted", timeMs);
        for (const diff of this.#diffs.splice(0))
          this.#all.push({ kind: "leads-after-diff", timeMs, zxids: toEndOfEpoch(diff) });
        this.#isAfterDiff = false;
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
    if (this.#previousEvent !== undefined) this.#all.push({ kind: "restart", timeMs });
    if (this.#isEpochUnwritten) this.#all.push({ kind: "crash-before-epoch", timeMs });
    if (this.#isAfterDiff) this.#all.push({ kind: "crash-after-diff", timeMs, zxids: this.#diffs.at(-1)! });
    this.#diffs = [];
    this.#isAfterDiff = false;
    this.#sync = undefined;
  }

  #takeSyncStart(event: ServerEvent): void {
    const { kind, timeMs, zxids } = event;
    // The server has accepted a leader, so its refusals are over.
    this.#endTriggers("newer-epoch-accepted", timeMs);
    this.#sync = event;
    this.#isEpochUnwritten = true;
    this.#isAfterDiff = kind === "DIFF" && zxids !== undefined;
    if (this.#isAfterDiff) this.#diffs.push(zxids!);
    if (kind === "SNAP") this.#all.push({ kind: "snap", timeMs });
  }

  /** Only the exception proves it, because 3.4 does not log the end of a synchronization. */
  #takeInterruption(timeMs: number | undefined): void {
    if (this.#sync === undefined) return;
    if (this.#sync.kind === "SNAP")
      this.#all.push({ kind: "snap-interrupted", timeMs, zxids: this.#sync.zxids });
    this.#all.push({ kind: "sync-interrupted", timeMs });
  }

  #takeDiskError(exception: string, line: string, timeMs: number | undefined): void {
    const isOfSync =
      this.#sync !== undefined &&
      exception.includes("FileTxnLog.") &&
      !exception.includes("SyncRequestProcessor.");
    const kinds: TriggerKind[] = [writesEpoch.test(exception) ? "disk-error-in-election" : "disk-error"];
    // A LearnerHandler writes an epoch only in `Leader.getEpochToPropose`, which can be too far down in the
    // stack to show.
    if (writesEpoch.test(exception) && line.includes("LearnerHandler")) kinds.push("disk-error-in-new-epoch");
    if (isOfSync) kinds.push("disk-error-in-sync");
    if (exception.includes("FileTxnLog.append") && (timeMs ?? Infinity) - this.#newLogMs <= headerMsMax)
      kinds.push("disk-error-in-new-log");
    for (const kind of kinds.filter((kind) => !this.#diskErrors.has(kind))) {
      this.#diskErrors.add(kind);
      this.#all.push({ kind, timeMs });
    }
  }

  #wroteEpoch(untilMs: number | undefined): void {
    this.#isEpochUnwritten = false;
    this.#endTriggers("crash-before-epoch", untilMs);
  }

  /** The server refuses its leader in every election. All these refusals are one trigger. */
  #refusedLeader(timeMs: number | undefined): void {
    const kind = "newer-epoch-accepted";
    if (!this.#all.some((trigger) => trigger.kind === kind && trigger.untilMs === undefined))
      this.#all.push({ kind, timeMs });
  }

  /** Sets the end of the triggers of this kind that have none yet. */
  #endTriggers(kind: TriggerKind, untilMs: number | undefined): void {
    const isOpen = (trigger: LoggedTrigger): boolean => trigger.kind === kind && !("untilMs" in trigger);
    this.#all = this.#all.map((trigger) => (isOpen(trigger) ? { untilMs, ...trigger } : trigger));
  }
}

/**
 * A leader continues to commit while it synchronizes a learner, and the learner's log does not say how far.
 */
function toEndOfEpoch({ after, to }: ZxidRange): ZxidRange {
  return { after, to: makeZxid(epochOf(to) + 1, 0) };
}
