import type { WatchEventType, Zxid } from "../../../model/index.ts";
import { type Certainty, HeldWatches } from "./held-watches.ts";
import type { MissedChange } from "./changes-while-disconnected.ts";
import { AnsweredSetWatches } from "./set-watches.ts";
import type { Step } from "../history/steps.ts";
import type { WatchStep } from "../history/zookeeper-history.ts";
import { firstAfter, type WatchedChanges } from "./watched-changes.ts";
import type { DeliveredEvent, WatchViolations } from "./violations.ts";
import { eventByChange, confirmsWatches, watchesOf, type WatchKind } from "./watch-kinds.ts";
import { covers, type Registration, reports } from "./watch-table.ts";

/** Shared by all connections of a history. */
export interface ConnectionContext {
  readonly changes: WatchedChanges;
  readonly missed: ReadonlyMap<Step, readonly MissedChange[]>;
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
  doubtful: readonly string[];
}

const noPaths: readonly string[] = [];

/**
 * One connection of a session, and what its server does on it. The server applies transactions and executes
 * requests in one order. It sends an event for each change on which there is a watch, and a response for each
 * request, in that same order. A read is answered at the zxid of the last applied transaction, a write at its
 * own. So the changes, and the requests with the zxids of their responses, determine everything that the
 * server sends. Each event that was delivered is compared with the next expected one.
 *
 *     getData /a with a watch, answered at 1:4     the server holds a *certain* watch
 *     somebody sets /a at 1:6                      the watch fires, and its event is due
 *     any response at 1:6 or later                 a violation, unless that event came first
 *
 * After a reconnection, the client sends its watches again in a setWatches. The server first sends events for
 * the *missed changes*, which happened while the client was away, and then sets the other watches.
 *
 * The history has an event when it was delivered, and a response when it was recorded, which may be later. So
 * a request that sets or removes watches waits until something shows that it was answered: its own
 * completion, that of a later request, an event of a later change, or an event that nothing else explains.
 *
 * Sometimes the history does not determine what the server did: if a request has no response, if a write may
 * have happened at any time, or if events have no zxid. Then a watch is only *possible*. It can explain an
 * event that nothing else explains, but no event is demanded from it.
 *
 * In all methods, `seenAt` is the index of the event which shows that the server has come this far.
 */
export class Connection {
  readonly #context: ConnectionContext;
  readonly #session: string;
  /** The index of its first event, if known. */
  #since: number;
  /** The cached value of `#sendsZxids`. */
  #zxidsSeen: boolean | undefined;
  readonly #held: HeldWatches;
  /** True after a request got no response. The next one may be on another connection. */
  #isLost = false;
  /** The requests that set or remove watches, and that the server has not executed yet. In order. */
  #pending: PendingRequest[] = [];
  /** The setWatches whose missed changes the server is reporting. Its watches are set when that ends. */
  #setWatches: AnsweredSetWatches | undefined;
  /** The newest reply that was certainly delivered. */
  #newestReply: Step | undefined;
  /** The events whose zxids are known or inferred. */
  #events: DeliveredEvent[] = [];
  /** How often each event of the newest zxid was sent. */
  #eventCounts: Map<string, number> | undefined;

  constructor(context: ConnectionContext, session: string, since: number) {
    this.#context = context;
    this.#session = session;
    this.#since = since;
    this.#held = new HeldWatches({ ...context, modesCoexist: () => this.#sendsZxids });
  }

  /** Servers send the zxids of events since 3.9. Since then, watches of several modes also coexist. */
  get #sendsZxids(): boolean {
    return (this.#zxidsSeen ??= this.#context.sendsZxids(this.#session, this.#since));
  }

  /** Notes a request that sets or removes watches. */
  invoked(step: Step): void {
    // A client sets its watches again only after it has reconnected.
    if (this.#isLost || step.op === "setWatches") this.#assumeReconnect(step.invokedAt);
    this.#pending.push({ step, doubtful: noPaths });
  }

  /** Advances the server up to a response, and checks that no newer event came before its request. */
  answered(step: Step): void {
    const seenAt = step.completedAt;
    if (this.#isLost) this.#assumeReconnect(step.invokedAt);
    // Requests are answered in order.
    while (this.#pending[0] !== undefined && this.#pending[0].step.invokedAt <= step.invokedAt)
      this.#executeNext(seenAt);
    const setWatches = this.#setWatches;
    if (setWatches !== undefined && setWatches.step.invokedAt <= step.invokedAt)
      this.#finishSetWatches(seenAt);
    // If the request was executed earlier, an event may since have used up its possible watch. But that event
    // may have come from an older watch, so this one is registered again.
    if (step.setsWatches && !hasZxid(step)) this.#executeAtUnknownZxid(step);
    // A server answers addAuth outside the order of the other requests.
    if (step.zxid <= 0 || step.op === "addAuth") return;
    this.#advanceToReply(step, seenAt);
    const lastEvent = this.#lastEventBefore(step.invokedAt);
    if (lastEvent !== undefined && lastEvent.zxid > step.zxid)
      this.#context.violations.responseAfterEvent(step, lastEvent);
  }

  /** The last event before an index of the history. */
  #lastEventBefore(index: number): DeliveredEvent | undefined {
    let at = this.#events.length - 1;
    while (at >= 0 && (this.#events[at] as DeliveredEvent).index > index) at--;
    return this.#events[at];
  }

  /** A request has no response. Requests that follow may be on another connection. */
  lost(): void {
    this.#isLost = true;
  }

  /** From this index on, it is unknown whether the watches still exist, and on which server. */
  #assumeReconnect(since: number): void {
    this.#isLost = false;
    for (const { step } of this.#pending) this.#held.addPossible(watchesOf(step), step);
    const setWatches = this.#setWatches?.step;
    if (setWatches !== undefined) this.#held.addPossible(watchesOf(setWatches), setWatches);
    this.#held.demoteAll();
    this.#pending = [];
    this.#setWatches = undefined;
    this.#newestReply = undefined;
    this.#events = [];
    this.#since = since;
    this.#zxidsSeen = undefined;
  }

  /** Matches a watch event with a watch that can have sent it, or reports a violation. */
  delivered(watch: WatchStep): void {
    if (watch.zxid > 0) this.#matchByZxid(watch, watch.zxid);
    else if (this.#sendsZxids) this.#matchMissedChange(watch);
    else if (this.#context.mayHide(watch.path) || this.#context.changes.isUncertain(watch.path))
      this.#matchUncertain(watch);
    else this.#matchNextExpected(watch);
  }

  // ---- events with a zxid

  /** Advances the server to the event's zxid, checks the event's order, and looks for its watch. */
  #matchByZxid(watch: WatchStep, zxid: Zxid): void {
    const { violations } = this.#context;
    const { index } = watch;
    while (this.#hasRequestBefore(zxid)) this.#executeNext(index);
    this.#finishSetWatches(index);

    const before = this.#events.at(-1);
    const reply = this.#newestReply;
    if (reply !== undefined && reply.zxid >= zxid) return violations.afterReply(watch, reply);
    if (before !== undefined && before.zxid > zxid) return violations.outOfOrder(watch, before);

    if (before === undefined || before.zxid < zxid) this.#eventCounts?.clear();
    this.#held.certain.advanceTo(zxid, index);
    this.#events.push({ zxid, index });
    const timesSent = this.#countEvent(watch);
    const change = this.#held.certain.consume(watch);
    if (change === undefined) this.#matchUnexpected(watch, zxid, timesSent);
  }

  /** Counts an event, and returns how often it has now been sent at the newest zxid. */
  #countEvent({ type, path }: WatchStep): number {
    const key = `${type} ${path}`;
    this.#eventCounts ??= new Map();
    const timesSent = (this.#eventCounts.get(key) ?? 0) + 1;
    this.#eventCounts.set(key, timesSent);
    return timesSent;
  }

  /** An event at this zxid that no known watch explains. `timesSent` is how often it has been sent. */
  #matchUnexpected(watch: WatchStep, zxid: Zxid, timesSent: number): void {
    const { changes, violations, mayHide } = this.#context;
    const { type, path } = watch;
    const timesMade = changes.timesMade(type, path, zxid);
    if (timesMade === 0) return violations.withoutChange(watch);
    for (const possible of this.#held.matchingPossible(type, path)) {
      const isConfirmed = this.#held.confirmIfSource(possible, watch, zxid);
      if (isConfirmed && this.#held.certain.consume(watch) !== undefined) return;
    }

    // The events of a watch are known, unless ACLs may hide something or the transaction is unknown.
    const isUnknown = timesMade === undefined;
    const sources = mayHide(path) || isUnknown ? this.#held.sourcesOf(watch) : [];
    if (sources.length === 0) return violations.noWatch(watch);
    // The end of a session can delete several children, and a multi can repeat any change.
    const mayRepeat = isUnknown && (type === "NodeChildrenChanged" || changes.unanswered.mayRepeat);
    if (timesSent > (timesMade ?? 1) && !mayRepeat) return violations.repeated(watch);
    for (const source of sources) if (source.isOneShot) this.#held.end(source);
  }

  // ---- events without a zxid

  /** A server that sends zxids reports missed changes without one when watches are set again. */
  #matchMissedChange(watch: WatchStep): void {
    const { index, type, path } = watch;
    for (;;) {
      if (this.#setWatches?.consume(type, path) === true) return;
      this.#finishSetWatches(index);
      if (!this.#pending.some(({ step }) => step.op === "setWatches")) break;
      this.#executeNext(index);
    }
    // Only a setWatches whose outcome is unknown can still explain it.
    const isExplained = this.#held.matchingPossible(type, path).some(({ step }) => step.op === "setWatches");
    if (!isExplained) this.#context.violations.withoutZxid(watch);
  }

  /** Advances the server until it has to send an event, and compares that event with the delivered one. */
  #matchNextExpected(watch: WatchStep): void {
    const { index, type, path } = watch;
    for (;;) {
      if (this.#held.certain.hasFired) return this.#matchFired(watch);
      if (this.#setWatches?.consume(type, path) === true) return;
      this.#finishSetWatches(index);

      const possible = this.#held.hasPossible ? this.#held.findPossibleSource(watch) : undefined;
      if (possible !== undefined) {
        const mayBeOfPendingRequest = this.#pending.some(({ step }) => mayCauseEvent(step, watch));
        return mayBeOfPendingRequest
          ? this.#matchUncertain(watch)
          : this.#matchPossibleWatch(possible, watch);
      }

      // The server takes its next step: a request, or else the next transaction that triggers a watch.
      const due = this.#held.certain.nextDue;
      if (this.#hasRequestBefore(due)) this.#executeNext(index);
      else if (due < Infinity) this.#held.certain.advanceTo(due, index);
      else return this.#context.violations.noWatch(watch);
    }
  }

  /** Certain watches have fired. The event must be one of theirs, unless a possible watch explains it. */
  #matchFired(watch: WatchStep): void {
    const change = this.#held.certain.consume(watch);
    if (change !== undefined) this.#events.push({ zxid: change.zxid, index: watch.index });
    else if (this.#held.findPossibleSource(watch) === undefined) this.#context.violations.noWatch(watch);
  }

  /** An event that only a possible watch explains. It still needs a change that was not delivered yet. */
  #matchPossibleWatch(possible: Registration, watch: WatchStep): void {
    const { changes, violations } = this.#context;
    const { type, path, index } = watch;
    // It may report a missed change.
    if (possible.step.op === "setWatches") return;
    const reportable = changes.reportable(possible.kind, possible.path);
    // A reply follows all events of its zxid. But an event may be followed by more of the same transaction.
    const deliveredUpTo = Math.max(this.#newestReply?.zxid ?? 0, (this.#events.at(-1)?.zxid ?? 0) - 1);
    const rest = reportable.slice(firstAfter(reportable, deliveredUpTo));
    // The earliest such change. Everything before it has been sent.
    const change = rest.find(
      (candidate) => candidate.path === path && eventByChange[candidate.type] === type,
    );
    if (change === undefined) return violations.noWatch(watch);
    this.#held.certain.advanceTo(change.zxid - 1, index);
    if (possible.isOneShot) this.#held.end(possible);
  }

  /** An event of a path that may have unknown changes. */
  #matchUncertain(watch: WatchStep): void {
    if (this.#held.certain.hasFired && this.#held.certain.consume(watch) !== undefined) return;
    const { path } = watch;
    const sources = this.#held.sourcesOf(watch);
    const pending = this.#pending.filter(({ step }) => mayCauseEvent(step, watch));
    const setWatches = this.#setWatches;
    const mayBeMissedChange = setWatches !== undefined && mayCauseEvent(setWatches.step, watch);
    if (sources.length + pending.length === 0 && !mayBeMissedChange)
      return this.#context.violations.noWatch(watch);

    // If several watches can have sent the event, it is no longer known which of them still exist.
    if (mayBeMissedChange) setWatches.markDoubtful(path);
    for (const request of pending) request.doubtful = [...request.doubtful, path];
    for (const source of sources) {
      if (pending.length > 0 || mayBeMissedChange) this.#held.demote(source);
      else if (source.isOneShot) this.#held.end(source);
      else if (source.expects(watch.type, path) !== undefined) this.#held.skip(source);
    }
  }

  // ---- the server's actions

  /** True if the next pending request was answered before this zxid, or at an unknown one. */
  #hasRequestBefore(zxid: Zxid): boolean {
    const step = this.#pending[0]?.step;
    return step !== undefined && (!hasZxid(step) || step.zxid < zxid);
  }

  /**
   * Executes the next request, and answers it unless it sets watches again. All events before its zxid must
   * have been sent.
   */
  #executeNext(seenAt: number): void {
    this.#finishSetWatches(seenAt);
    const pending = this.#pending.shift()!;
    const { step } = pending;
    if (!hasZxid(step)) return this.#executeAtUnknownZxid(step);
    this.#advanceToReply(step, seenAt);
    if (step.op === "removeWatches") {
      if (step.outcome === "ok") this.#held.remove(step, "certain");
    } else if (step.op === "setWatches" && step.outcome === "ok") {
      const { missed, changes, mayHide } = this.#context;
      this.#setWatches = new AnsweredSetWatches(step, missed.get(step), changes, mayHide);
      for (const path of pending.doubtful) this.#setWatches.markDoubtful(path);
    } else if (confirmsWatches(step)) {
      for (const { kinds: watchKinds, path } of watchesOf(step))
        for (const kind of watchKinds)
          this.#held.register(kind, path, step, certaintyAfter(pending.doubtful, kind, path));
    }
  }

  /** The request was executed at an unknown zxid, or never. */
  #executeAtUnknownZxid(step: Step): void {
    if (hadNoEffect(step)) return;
    for (const { kinds: watchKinds, path } of watchesOf(step))
      for (const kind of watchKinds) this.#held.register(kind, path, step, "possible");
    if (step.op === "removeWatches") this.#held.remove(step, "possible");
  }

  /** Answers the setWatches in progress, if there is one. The missed changes must have been reported. */
  #finishSetWatches(seenAt: number): void {
    const setWatches = this.#setWatches;
    if (setWatches === undefined) return;
    this.#setWatches = undefined;
    for (const { list, path } of setWatches.undelivered())
      this.#context.violations.missedOnReconnect(setWatches.step, list, path, seenAt);
    for (const { kinds: watchKinds, path, list } of watchesOf(setWatches.step)) {
      // A watch that has reported a missed change is used up. `isSet` is undefined if it may have.
      const isSet = list === undefined ? true : setWatches.sets(list, path);
      if (isSet === false) continue;
      for (const kind of watchKinds) {
        const certainty = isSet === undefined ? "possible" : certaintyAfter(setWatches.doubtful, kind, path);
        this.#held.register(kind, path, setWatches.step, certainty);
      }
    }
  }

  /**
   * A reply with a zxid is delivered. Everything up to that zxid must have been delivered with it or before
   * it.
   */
  #advanceToReply(step: Step, seenAt: number): void {
    this.#held.certain.advanceToReply(step.zxid, seenAt);
    if (this.#newestReply === undefined || this.#newestReply.zxid < step.zxid) this.#newestReply = step;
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

/** True if the history contains the zxid of the response. */
function hasZxid(step: Step): boolean {
  return step.isAnswered && step.zxid > 0;
}

/** True if a watch that the request sets, or may set, sends such an event. */
function mayCauseEvent(
  step: Step,
  { type, path }: { readonly type: WatchEventType; readonly path: string },
): boolean {
  if (hadNoEffect(step)) return false;
  return watchesOf(step).some(({ kinds: watchKinds, path: watchedPath }) =>
    watchKinds.some((kind) => reports(kind, watchedPath, type, path)),
  );
}
