import { afterAllZxids, hasZxid } from "../../zxids.ts";
import { HeldWatches } from "./held-watches.ts";
import type { Step } from "../history/steps.ts";
import type { WatchStep } from "../history/zookeeper-history.ts";
import { type ConnectionContext, ServerSide } from "./server-side.ts";
import { firstAfter } from "./watched-changes.ts";
import { eventByChange } from "./watch-kinds.ts";
import type { Registration } from "./watch-table.ts";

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
 * Sometimes the history does not determine what the server did: if a request has no response, if a write may
 * have happened at any time, or if events have no zxid. Then a watch is only *possible*. It can explain an
 * event that nothing else explains, but no event is demanded from it.
 */
export class Connection {
  readonly #context: ConnectionContext;
  readonly #session: string;
  /** The index of its first event, if known. */
  #startIndex: number;
  /** The cached value of `#sendsZxids`. */
  #cachedSendsZxids: boolean | undefined;
  readonly #watches: HeldWatches;
  /** True after a request got no response. The next one may be on another connection. */
  #mayHaveReconnected = false;
  /** Executes the requests, when an event or a response shows that the server has come that far. */
  readonly #server: ServerSide;

  constructor(context: ConnectionContext, session: string, startIndex: number) {
    this.#context = context;
    this.#session = session;
    this.#startIndex = startIndex;
    this.#server = new ServerSide(context, () => this.#sendsZxids);
    this.#watches = this.#server.watches;
  }

  /** Servers send the zxids of events since 3.9. Since then, watches of several modes also coexist. */
  get #sendsZxids(): boolean {
    return (this.#cachedSendsZxids ??= this.#context.sendsZxids(this.#session, this.#startIndex));
  }

  /** Notes a request that sets or removes watches. */
  onInvocation(step: Step): void {
    // A client sets its watches again only after it has reconnected.
    if (this.#mayHaveReconnected || step.op === "setWatches") this.#assumeReconnect(step.invokedAt);
    this.#server.receive(step);
  }

  /** Advances the server up to a response, and checks that no newer event came before its request. */
  onResponse(step: Step): void {
    if (this.#mayHaveReconnected) this.#assumeReconnect(step.invokedAt);
    this.#server.executeUpTo(step);
    // A server answers addAuth outside the order of the other requests, so its zxid says nothing here.
    if (!hasZxid(step) || step.op === "addAuth") return;

    this.#server.advanceToReply(step, step.completedAt);
    // An event proves that the server had applied its zxid. A request sent after it cannot see an older
    // state.
    const lastEvent = this.#server.delivered.lastEventBefore(step.invokedAt);
    if (lastEvent !== undefined && lastEvent.zxid > step.zxid)
      this.#context.violations.responseAfterEvent(step, lastEvent);
  }

  /** A request has no response. Requests that follow may be on another connection. */
  onUnansweredRequest(): void {
    this.#mayHaveReconnected = true;
  }

  /** From this index on, it is unknown whether the watches still exist, and on which server. */
  #assumeReconnect(startIndex: number): void {
    this.#mayHaveReconnected = false;
    this.#server.assumeReconnect();
    this.#startIndex = startIndex;
    this.#cachedSendsZxids = undefined;
  }

  /**
   * Matches a watch event with a watch that can have sent it, or reports a violation.
   *
   *     event has a zxid   server sends zxids   all changes known   the event is identified by
   *     yes                                                         its zxid
   *     no                 yes                                      a missed change of a setWatches
   *     no                 no                   yes                 its place in the order of events
   *     no                 no                   no                  nothing; it only needs a watch
   */
  onWatchEvent(event: WatchStep): void {
    if (hasZxid(event)) return this.#matchByZxid(event);
    if (this.#sendsZxids) return this.#matchMissedChange(event);

    // An old server sends no zxids, so only the order identifies an event. That works only if all changes of
    // the path are known, and no ACL can hide their events.
    const { mayHide, changes } = this.#context;
    if (mayHide(event.path) || changes.isUncertain(event.path)) this.#matchUncertain(event);
    else this.#matchNextExpected(event);
  }

  // ---- events with a zxid

  /** Advances the server to the event's zxid, checks the event's order, and looks for its watch. */
  #matchByZxid(event: WatchStep): void {
    const { violations } = this.#context;
    const { index, zxid } = event;
    this.#server.executeBefore(zxid, index);

    const { newestReply, lastEvent } = this.#server.delivered;
    if (newestReply !== undefined && newestReply.zxid >= zxid)
      return violations.afterReply(event, newestReply);
    if (lastEvent !== undefined && lastEvent.zxid > zxid) return violations.outOfOrder(event, lastEvent);

    this.#watches.certain.advanceTo(zxid, index);
    const timesSent = this.#server.delivered.addEvent(event);
    const change = this.#watches.certain.consume(event);
    if (change === undefined) this.#matchUnexpected(event, timesSent);
  }

  /** An event that no certain watch had to send. `timesSent` is how often it has come for its transaction. */
  #matchUnexpected(event: WatchStep, timesSent: number): void {
    const { changes, violations, mayHide } = this.#context;
    const { type, path, zxid } = event;
    const timesMade = changes.timesMade(type, path, zxid);
    if (timesMade === 0) return violations.withoutChange(event);

    const timesMax = timesMade === "unknown" ? this.#timesMaxOfUnknownTransaction(event) : timesMade;
    // If several requests can have caused the event, it proves none of their watches, and ends none.
    if (this.#watches.hasRivalSources(event)) {
      if (timesSent > timesMax) violations.repeated(event);
      return;
    }

    // A possible watch that fits becomes certain and fires, so that the event can now be consumed.
    for (const possible of this.#watches.matchingPossible(type, path)) {
      const isConfirmed = this.#watches.confirmIfSource(possible, event, zxid);
      if (isConfirmed && this.#watches.certain.consume(event) !== undefined) return;
    }

    // No event is expected if an ACL may hide it, or if the transaction is unknown. So in these two cases,
    // any watch on the path explains it.
    const sources = mayHide(path) || timesMade === "unknown" ? this.#watches.sourcesOf(event) : [];
    if (sources.length === 0) return violations.noWatch(event);

    if (timesSent > timesMax) return violations.repeated(event);
    for (const source of sources) if (source.isOneShot) this.#watches.end(source);
  }

  /** The end of a session can delete several children, and an unanswered multi can repeat any change. */
  #timesMaxOfUnknownTransaction({ type }: WatchStep): number {
    const mayRepeat = type === "NodeChildrenChanged" || this.#context.changes.unanswered.mayRepeat;
    return mayRepeat ? Infinity : 1;
  }

  // ---- events without a zxid

  /** A server that sends zxids reports missed changes without one when watches are set again. */
  #matchMissedChange(event: WatchStep): void {
    const { index, type, path } = event;
    // The event may belong to a setWatches that is still queued. Requests are executed until one explains it.
    for (;;) {
      if (this.#server.consumeMissedChange(event)) return;
      this.#server.finishSetWatches(index);
      if (!this.#server.hasPendingSetWatches) break;
      this.#server.executeNext(index);
    }
    // Only a setWatches whose outcome is unknown can still explain it.
    const isExplained = this.#watches
      .matchingPossible(type, path)
      .some(({ step }) => step.op === "setWatches");
    if (!isExplained) this.#context.violations.withoutZxid(event);
  }

  /** Advances the server until it has to send an event, and compares that event with the delivered one. */
  #matchNextExpected(event: WatchStep): void {
    const { index } = event;
    for (;;) {
      if (this.#watches.certain.hasFired) return this.#matchFired(event);
      if (this.#server.consumeMissedChange(event)) return;
      this.#server.finishSetWatches(index);

      const possible = this.#watches.hasPossible ? this.#watches.findPossibleSource(event) : undefined;
      if (possible !== undefined) {
        if (this.#server.mayPendingRequestCause(event)) return this.#matchUncertain(event);
        return this.#matchPossibleWatch(possible, event);
      }

      // The server takes its next step: a request, or else the next transaction that triggers a watch.
      const dueZxid = this.#watches.certain.nextDue;
      if (this.#server.hasRequestBefore(dueZxid)) this.#server.executeNext(index);
      else if (dueZxid < afterAllZxids) this.#watches.certain.advanceTo(dueZxid, index);
      else return this.#context.violations.noWatch(event);
    }
  }

  /** Certain watches have fired. The event must be one of theirs, unless a possible watch explains it. */
  #matchFired(event: WatchStep): void {
    const change = this.#watches.certain.consume(event);
    if (change !== undefined) this.#server.delivered.addMatchedEvent(event, change.zxid);
    else if (this.#watches.findPossibleSource(event) === undefined) this.#context.violations.noWatch(event);
  }

  /** An event that only a possible watch explains. It still needs a change that was not delivered yet. */
  #matchPossibleWatch(possible: Registration, event: WatchStep): void {
    const { changes, violations } = this.#context;
    const { type, path, index } = event;
    // A setWatches may report a missed change, which can be older than all that was delivered.
    if (possible.step.op === "setWatches") return;

    const reportable = changes.reportable(possible.kind, possible.path);
    const rest = reportable.slice(firstAfter(reportable, this.#server.delivered.completeZxid));
    const change = rest.find(
      (candidate) => candidate.path === path && eventByChange[candidate.type] === type,
    );
    if (change === undefined) return violations.noWatch(event);

    // The event is about this change or a later one, so the server has sent everything before it.
    this.#server.executeBefore(change.zxid, index);
    this.#watches.certain.advanceTo(change.zxid - 1, index);
    if (possible.isOneShot && !this.#watches.hasRivalSources(event)) this.#watches.end(possible);
  }

  /** An event of a path that may have unknown changes. */
  #matchUncertain(event: WatchStep): void {
    if (this.#watches.certain.hasFired && this.#watches.certain.consume(event) !== undefined) return;
    const sources = this.#watches.sourcesOf(event);
    const mayBeOfRequest = this.#server.markRequestsDoubtful(event);
    if (mayBeOfRequest) {
      // Either a new watch or an existing one has sent the event, so it is unknown which of them still exist.
      for (const source of sources) this.#watches.demote(source);
      return;
    }

    if (sources.length === 0) return this.#context.violations.noWatch(event);
    // The event may be the one that these watches owe for a known change, so it must not be demanded again.
    for (const source of sources) {
      if (source.isOneShot) this.#watches.end(source);
      else if (source.expects(event.type, event.path) !== undefined) this.#watches.skip(source);
    }
  }
}
