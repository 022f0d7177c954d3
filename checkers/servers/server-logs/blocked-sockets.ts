import type { TriggerKind } from "../../../model/index.ts";
import type { ParsedEntry, Said } from "./lines/index.ts";
import type { ServerEvent } from "./server-events.ts";
import type { LoggedTrigger } from "./triggers.ts";

/*
 * Finds the times in which a server may have waited for its socket to a silent peer. A waiting thread
 * logs nothing, so each is the gap between two lines. Attribution asks how long it was.
 */

type Gap = LoggedTrigger & { untilMs?: number | undefined };

/**
 * A learner's gaps:
 *
 *     Exception when following the leader   a timeout; without closeSocketAsync, the close follows
 *     Disconnected from leader              ends `learner-blocked-in-close`
 *     SyncRequestProcessor: Shutting down   with closeSocketAsync, the socket may still be blocked
 *     SyncRequestProcessor exited!          ends `learner-blocked-in-flush`
 *
 * Those need TLS. `learner-blocked-in-ping` does not, and only its end is logged: an exception in `Learner.ping`.
 * With asyncSending, a release writes nothing there, so that exception is no known defect.
 */
export class BlockedLearners {
  readonly triggers: LoggedTrigger[] = [];
  #hasTls = false;
  /** Undefined until the process has logged the setting. */
  #closesAsync: boolean | undefined;
  #sendsAsync = false;
  /** True from a timeout on the leader until the next election. */
  #hasTimedOut = false;
  /** True once the learner's sender has ended. The socket then blocks nobody. */
  #hasSenderEnded = false;
  #gap: Gap | undefined;
  #previousMs: number | undefined;

  read(entry: ParsedEntry, events: readonly ServerEvent[]): void {
    const { says, timeMs } = entry;
    for (const event of events) this.#takeEvent(event);
    this.#takeSettings(says);

    if (says.losesLeader && this.#hasTls && entry.exceptions.some((each) => each.says.readTimesOut)) {
      this.#hasTimedOut = true;
      if (this.#closesAsync === false) this.#begin("learner-blocked-in-close", timeMs);
    }
    if (says.losesLeader && !this.#sendsAsync && entry.exceptions.some((each) => each.says.pingAnswerFails))
      this.triggers.push({ kind: "learner-blocked-in-ping", timeMs, untilMs: timeMs });
    if (says.senderEnds) this.#hasSenderEnded = true;
    const mayBlockLogThread = this.#hasTimedOut && this.#closesAsync === true && !this.#hasSenderEnded;
    if (entry.stopsLogThread && mayBlockLogThread) this.#begin("learner-blocked-in-flush", timeMs);
    if (says.hasLeftLeader || says.logThreadEnds || says.senderEnds) this.#end(timeMs);
    this.#previousMs = timeMs;
  }

  #takeSettings({ quorumTls, learnerClose, sendsAsync, release }: Said): void {
    if (sendsAsync) this.#sendsAsync = true;
    if (quorumTls) this.#hasTls = true;
    if (learnerClose) this.#closesAsync = learnerClose.isAsync === "true";
    // Before 3.7, there is no such setting.
    if (release?.major === 3 && release.minor < 7) this.#closesAsync = false;
  }

  #takeEvent({ kind, timeMs }: ServerEvent): void {
    if (kind !== "starts" && kind !== "looks for a leader") return;
    // A process that was killed has waited at most until its last line.
    this.#end(kind === "starts" ? this.#previousMs : timeMs);
    this.#hasTimedOut = false;
    this.#hasSenderEnded = false;
    if (kind === "looks for a leader") return;
    this.#hasTls = false;
    this.#closesAsync = undefined;
    this.#sendsAsync = false;
  }

  #begin(kind: TriggerKind, timeMs: number | undefined): void {
    this.#end(timeMs);
    this.#gap = { kind, timeMs };
    this.triggers.push(this.#gap);
  }

  #end(timeMs: number | undefined): void {
    if (this.#gap !== undefined) this.#gap.untilMs = timeMs;
    this.#gap = undefined;
  }
}

/**
 * A leader's gaps:
 *
 *     Synchronously closing socket to learner 1   in the server's main thread, which also pings
 *     SocketTimeoutException: Read timed out      that learner's handler still reads, so the close is blocked
 *
 * The gap ends with the main thread's next line, or with the error of the thread that was writing.
 */
export class BlockedLeaders {
  readonly triggers: LoggedTrigger[] = [];
  #hasTls = false;
  /** By a learner's myid. */
  readonly #addresses = new Map<number, string | undefined>();
  #close: { readonly address: string; readonly gap: Gap } | undefined;
  #previousMs: number | undefined;

  read(entry: ParsedEntry, events: readonly ServerEvent[]): void {
    const { says, timeMs, learnerThread } = entry;
    if (events.some(({ kind }) => kind === "starts")) {
      this.#end(this.#previousMs);
      this.#hasTls = false;
    }
    this.#previousMs = timeMs;
    if (says.quorumTls) this.#hasTls = true;
    if (says.learnerJoins) this.#addresses.set(says.learnerJoins.id, learnerThread?.address);

    const close = this.#close;
    if (close !== undefined) {
      const timesOut = entry.exceptions.some((each) => each.says.readTimesOut);
      if (timesOut && learnerThread?.address === close.address) this.triggers.push(close.gap);
      if (entry.isOfPeerThread || entry.senderAddress === close.address) this.#end(timeMs);
    }

    const address = says.closesLearnerInLine && this.#addresses.get(says.closesLearnerInLine.id);
    if (address !== undefined && entry.isOfPeerThread && this.#hasTls)
      this.#close = { address, gap: { kind: "leader-blocked-in-close", timeMs } };
  }

  #end(timeMs: number | undefined): void {
    if (this.#close !== undefined) this.#close.gap.untilMs = timeMs;
    this.#close = undefined;
  }
}
