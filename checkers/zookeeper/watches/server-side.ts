import type { Zxid } from "../../../model/index.ts";
import { hasZxid } from "../../zxids.ts";
import type { Step } from "../history/steps.ts";
import type { WatchStep } from "../history/zookeeper-history.ts";
import type { MissedChange } from "./changes-while-disconnected.ts";
import { DeliveredMessages } from "./delivered-messages.ts";
import { type Certainty, HeldWatches } from "./held-watches.ts";
import { AnsweredSetWatches } from "./set-watches.ts";
import { WatchViolations } from "./violations.ts";
import { type WatchKind, confirmsWatches, watchesOf } from "./watch-kinds.ts";
import { covers, reports } from "./watch-table.ts";
import { WatchedChanges } from "./watched-changes.ts";

/** Shared by all connections of a history. */
export interface ConnectionContext {
  readonly changes: WatchedChanges;
  readonly missedChanges: ReadonlyMap<Step, readonly MissedChange[]>;
  /** True if an ACL may hide the events of this path. Then none can be demanded. */
  readonly mayHide: (path: string) => boolean;
  readonly violations: WatchViolations;
  /** True if the server of the session's connection at an event sends the zxids of watch events. */
  readonly sendsZxids: (session: string, index: number) => boolean;
}

/** A request that may not be answered yet. */
interface PendingRequest {
  readonly step: Step;
  /** Paths of events that may come from a watch that the request set. */
  doubtfulPaths: readonly string[];
}

const noPaths: readonly string[] = [];

/**
 * The server's side of one connection: it executes the requests that set or remove watches, in order.
 *
 * The history has a response when it was recorded, which may be after events that the server sent later. So
 * a request stays *pending* here until the caller knows that the server has answered it.
 *
 * After a reconnection, the client sends its watches again in a setWatches. The server first sends events for
 * the *missed changes*, which happened while the client was away, and then sets the other watches.
 *
 * A *certain* watch must send its events. A *possible* one may exist, because the history leaves that open.
 * In all methods, `seenAt` is the index of the event which shows that the server has come this far.
 */
export class ServerSide {
  readonly watches: HeldWatches;
  delivered: DeliveredMessages = new DeliveredMessages();
  readonly #context: ConnectionContext;
  #pending: PendingRequest[] = [];
  /** The setWatches whose missed changes the server is reporting. Its watches are set when that ends. */
  #setWatches: AnsweredSetWatches | undefined;

  constructor(context: ConnectionContext, modesCoexist: () => boolean) {
    this.#context = context;
    this.watches = new HeldWatches({ ...context, modesCoexist });
  }

  receive(step: Step): void {
    this.#pending.push({ step, doubtfulPaths: noPaths });
  }

  /** The client may have reconnected, so every watch that it has or has asked for is only possible. */
  assumeReconnect(): void {
    for (const { step } of this.#pending) this.watches.addPossible(watchesOf(step), step);
    const setWatches = this.#setWatches?.step;
    if (setWatches !== undefined) this.watches.addPossible(watchesOf(setWatches), setWatches);
    this.watches.demoteAll();

    this.#pending = [];
    this.#setWatches = undefined;
    // The new server may lag behind the old one, so earlier messages no longer bound the zxids of later ones.
    this.delivered = new DeliveredMessages();
  }

  get hasPendingSetWatches(): boolean {
    return this.#pending.some(({ step }) => step.op === "setWatches");
  }

  /** True if the next pending request was answered before this zxid, or at an unknown one. */
  hasRequestBefore(zxid: Zxid): boolean {
    const step = this.#pending[0]?.step;
    if (step === undefined) return false;
    return !hasReplyZxid(step) || step.zxid < zxid;
  }

  /** True if a watch of a pending request can have sent the event. */
  mayPendingRequestCause(event: WatchStep): boolean {
    return this.#pending.some(({ step }) => mayCauseEvent(step, event));
  }

  /**
   * Notes that the event may have used up the watch of an unfinished request. That watch will then be only
   * possible. Returns false if there is no such request.
   */
  markRequestsDoubtful(event: WatchStep): boolean {
    const requests = this.#pending.filter(({ step }) => mayCauseEvent(step, event));
    for (const request of requests) request.doubtfulPaths = [...request.doubtfulPaths, event.path];

    const setWatches = this.#setWatches;
    const mayBeMissedChange = setWatches !== undefined && mayCauseEvent(setWatches.step, event);
    if (mayBeMissedChange) setWatches.markDoubtful(event.path);
    return requests.length > 0 || mayBeMissedChange;
  }

  /** Takes the event as a missed change of the setWatches in progress. Returns false if it is none. */
  consumeMissedChange({ type, path }: WatchStep): boolean {
    return this.#setWatches?.consume(type, path) === true;
  }

  /** Executes the requests that were answered before this zxid, or may have been. */
  executeBefore(zxid: Zxid, seenAt: number): void {
    while (this.hasRequestBefore(zxid)) this.executeNext(seenAt);
    this.finishSetWatches(seenAt);
  }

  /** Requests are answered in order, so a response shows that all up to its own were executed. */
  executeUpTo(step: Step): void {
    const seenAt = step.completedAt;
    while (this.#pending[0] !== undefined && this.#pending[0].step.invokedAt <= step.invokedAt)
      this.executeNext(seenAt);
    const setWatches = this.#setWatches;
    if (setWatches !== undefined && setWatches.step.invokedAt <= step.invokedAt)
      this.finishSetWatches(seenAt);

    // A request without a zxid may have been executed here long before its response, and an event may since
    // have ended its possible watch. That event may really have come from an older watch, so this one may
    // still exist. It is therefore registered again.
    if (step.setsWatches && !hasReplyZxid(step)) this.#executeAtUnknownZxid(step);
  }

  /**
   * Executes the next request. All events up to its zxid must have been sent. A setWatches only begins here:
   * it stays open for the events of its missed changes, until `finishSetWatches`.
   */
  executeNext(seenAt: number): void {
    this.finishSetWatches(seenAt);
    const pendingRequest = this.#pending.shift()!;
    const { step } = pendingRequest;
    if (!hasReplyZxid(step)) return this.#executeAtUnknownZxid(step);

    this.advanceToReply(step, seenAt);
    if (step.op === "removeWatches") {
      if (step.outcome === "ok") this.watches.remove(step, "certain");
    } else if (step.op === "setWatches" && step.outcome === "ok") {
      this.#setWatches = new AnsweredSetWatches(step, this.#context);
      for (const path of pendingRequest.doubtfulPaths) this.#setWatches.markDoubtful(path);
    } else if (confirmsWatches(step)) {
      for (const { kind, path } of singleWatchesOf(step)) {
        this.watches.register(kind, path, step, certaintyAfter(pendingRequest.doubtfulPaths, kind, path));
      }
    }
  }

  /** The request was executed at an unknown zxid, or never. */
  #executeAtUnknownZxid(step: Step): void {
    if (hadNoEffect(step)) return;
    for (const { kind, path } of singleWatchesOf(step)) this.watches.register(kind, path, step, "possible");
    if (step.op === "removeWatches") this.watches.remove(step, "possible");
  }

  /** Answers the setWatches in progress, if there is one. The missed changes must have been reported. */
  finishSetWatches(seenAt: number): void {
    const setWatches = this.#setWatches;
    if (setWatches === undefined) return;
    this.#setWatches = undefined;
    for (const { list, path } of setWatches.undelivered())
      this.#context.violations.missedOnReconnect(setWatches.step, list, path, seenAt);

    for (const { kind, path, list } of singleWatchesOf(setWatches.step)) {
      const fate = list === undefined ? "set" : setWatches.fateOf(list, path);
      // The server has reported a missed change for this watch instead of setting it.
      if (fate === "fired") continue;
      const certainty =
        fate === "unknown" ? "possible" : certaintyAfter(setWatches.doubtfulPaths, kind, path);
      this.watches.register(kind, path, setWatches.step, certainty);
    }
  }

  /**
   * A reply with a zxid is delivered. Everything up to that zxid must have been delivered with it or before
   * it.
   */
  advanceToReply(step: Step, seenAt: number): void {
    this.watches.certain.advanceToReply(step.zxid, seenAt);
    this.delivered.addReply(step);
  }
}

/** The watches of a request, with one entry for each kind of watch that the server keeps for a path. */
function* singleWatchesOf(step: Step) {
  for (const { kinds, path, list } of watchesOf(step)) {
    for (const kind of kinds) yield { kind, path, list };
  }
}

/** A new watch is certain, unless an event at one of these paths may have used it up already. */
function certaintyAfter(paths: readonly string[], kind: WatchKind, watchedPath: string): Certainty {
  return paths.some((path) => covers(kind, watchedPath, path)) ? "possible" : "certain";
}

/** True if the request was never sent, or was refused. */
function hadNoEffect(step: Step): boolean {
  return step.outcome === "unsent" || (step.isAnswered && !confirmsWatches(step));
}

function hasReplyZxid(step: Step): boolean {
  return step.isAnswered && hasZxid(step);
}

/** True if a watch that the request sets, or may set, sends such an event. */
function mayCauseEvent(step: Step, event: WatchStep): boolean {
  if (hadNoEffect(step)) return false;
  return watchesOf(step).some(({ kinds, path }) =>
    kinds.some((kind) => reports(kind, path, event.type, event.path)),
  );
}
