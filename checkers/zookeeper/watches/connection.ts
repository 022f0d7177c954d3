import type { WatchEventType, Zxid } from "../../../model/index.ts";
import { HeldWatches } from "./held-watches.ts";
import type { MissedChange } from "./changes-while-disconnected.ts";
import { AnsweredSetWatches } from "./set-watches.ts";
import type { Step } from "../history/steps.ts";
import type { WatchStep } from "../history/zookeeper-history.ts";
import { firstAfter, type WatchedChanges } from "./watched-changes.ts";
import type { DeliveredEvent, WatchViolations } from "./violations.ts";
import { eventOf, isSet, watchesOf, type WatchKind } from "./watch-kinds.ts";
import { covers, type Registration, reports } from "./watch-table.ts";

/** Shared by all connections of a history. */
export interface ConnectionContext {
  readonly changes: WatchedChanges;
  readonly missed: ReadonlyMap<Step, readonly MissedChange[]>;
  /** True if an ACL may hide the events of this path. Then none can be demanded. */
  readonly mayHide: (path: string) => boolean;
  readonly found: WatchViolations;
  /** True if the server of the session's connection at an event sends the zxids of watch events. */
  readonly sendsZxids: (session: string, index: number) => boolean;
}

/** A request that may not be answered yet. */
interface Open {
  readonly step: Step;
  /** Paths of events that may come from a watch that the request set. */
  doubtful: readonly string[];
}

const noPaths: readonly string[] = [];

/**
 * One connection of a session, and what its server does on it. The server applies transactions and executes requests
 * in one order. It sends an event for each change on which there is a watch, and a response for each request, in that
 * same order. A read is answered at the zxid of the last applied transaction, a write at its own. So the changes, and
 * the requests with the zxids of their responses, determine everything that the server sends. Each event that was
 * delivered is compared with the next expected one.
 *
 * The history has an event when it was delivered, and a response when it was noted, which may be later. So a request
 * that sets or removes watches waits until something shows that it was answered: its own note, the note of a later
 * request, an event of a later change, or an event that nothing else explains.
 *
 * Sometimes the history does not determine what the server did: if a request has no response, if a write may have
 * happened at any time, or if events have no zxid. Then a watch may be a `maybe`. It can explain an event that
 * nothing else explains, but no event is demanded from it.
 */
export class Connection {
  readonly #facts: ConnectionContext;
  readonly #session: string;
  /** The index of its first event, if known. */
  #since: number;
  #zxidsSeen: boolean | undefined;
  readonly #held: HeldWatches;
  #isLost = false;
  #open: Open[] = [];
  #settingAgain: AnsweredSetWatches | undefined;
  /** The newest reply that was certainly delivered. */
  #newestReply: Step | undefined;
  /** The events whose zxids are known or inferred. */
  #events: DeliveredEvent[] = [];
  /** How often each event of the newest zxid was sent. */
  #told: Map<string, number> | undefined;

  constructor(facts: ConnectionContext, session: string, since: number) {
    this.#facts = facts;
    this.#session = session;
    this.#since = since;
    this.#held = new HeldWatches({ ...facts, modesCoexist: () => this.#sendsZxids });
  }

  /** Servers do so since 3.9. Since then, watches of several modes also coexist. */
  get #sendsZxids(): boolean {
    return (this.#zxidsSeen ??= this.#facts.sendsZxids(this.#session, this.#since));
  }

  /** Notes a request that sets or removes watches. */
  invoked(step: Step): void {
    // A client sets its watches again only after it has reconnected.
    if (this.#isLost || step.op === "setWatches") this.#goesOn(step.invokedAt);
    this.#open.push({ step, doubtful: noPaths });
  }

  answered(step: Step): void {
    const seenAt = step.completedAt;
    if (this.#isLost) this.#goesOn(step.invokedAt);
    // Requests are answered in order.
    for (;;) {
      const first = this.#open[0];
      if (first === undefined || first.step.invokedAt > step.invokedAt) break;
      this.#takeUp(first, seenAt);
    }
    const again = this.#settingAgain;
    if (again !== undefined && again.step.invokedAt <= step.invokedAt) this.#setAgain(again, seenAt);
    // An earlier event may have come from an older watch. Then this watch still exists.
    if (step.setsWatches && !isPlaced(step)) this.#takeUpSometime(step);
    if (step.zxid <= 0 || step.op === "addAuth") return;
    this.#passed(step, seenAt);
    const told = this.#toldBefore(step.invokedAt);
    if (told !== undefined && told.zxid > step.zxid) this.#facts.found.responseAfterEvent(step, told);
  }

  /** The last event before an index of the history. */
  #toldBefore(index: number): DeliveredEvent | undefined {
    let at = this.#events.length - 1;
    while (at >= 0 && (this.#events[at] as DeliveredEvent).index > index) at--;
    return this.#events[at];
  }

  /** A request has no response. Requests that follow may be on another connection. */
  lost(): void {
    this.#isLost = true;
  }

  /** From this index on, it is unknown whether the watches still exist, and on which server. */
  #goesOn(since: number): void {
    this.#isLost = false;
    for (const { step } of this.#open) this.#held.setMaybe(watchesOf(step), step);
    const again = this.#settingAgain?.step;
    if (again !== undefined) this.#held.setMaybe(watchesOf(again), again);
    this.#held.demoteAll();
    this.#open = [];
    this.#settingAgain = this.#newestReply = undefined;
    this.#events = [];
    this.#since = since;
    this.#zxidsSeen = undefined;
  }

  delivered(watch: WatchStep): void {
    if (watch.zxid > 0) this.#deliveredAt(watch, watch.zxid);
    else if (this.#sendsZxids) this.#deliveredMissed(watch);
    else if (this.#facts.mayHide(watch.path) || this.#facts.changes.isUncertain(watch.path))
      this.#deliveredSometime(watch);
    else this.#deliveredNext(watch);
  }

  // ---- events with a zxid

  #deliveredAt(watch: WatchStep, zxid: Zxid): void {
    const { found } = this.#facts;
    const { index } = watch;
    for (;;) {
      const first = this.#open[0];
      if (first === undefined || (isPlaced(first.step) && first.step.zxid >= zxid)) break;
      this.#takeUp(first, index);
    }
    if (this.#settingAgain !== undefined) this.#setAgain(this.#settingAgain, index);
    const [before, reply] = [this.#events.at(-1), this.#newestReply];
    if (reply !== undefined && reply.zxid >= zxid) return found.afterReply(watch, reply);
    if (before !== undefined && before.zxid > zxid) return found.outOfOrder(watch, before);
    if (before === undefined || before.zxid < zxid) this.#told?.clear();
    this.#held.certain.goTo(zxid, index);
    this.#events.push({ zxid, index });
    const key = `${watch.type} ${watch.path}`;
    this.#told ??= new Map();
    const times = (this.#told.get(key) ?? 0) + 1;
    this.#told.set(key, times);
    if (this.#held.certain.take(watch) === undefined) this.#unforeseen(watch, zxid, times);
  }

  /** An event at this zxid that no known watch explains. `times` is how often it has been sent. */
  #unforeseen(watch: WatchStep, zxid: Zxid, times: number): void {
    const { changes, found, mayHide } = this.#facts;
    const { type, path } = watch;
    const made = changes.timesMade(type, path, zxid);
    if (made === 0) return found.notMade(watch);
    for (const maybe of this.#held.maybes(type, path))
      if (this.#held.isFrom(maybe, watch, zxid) && this.#held.certain.take(watch) !== undefined) return;
    // The events of a watch are known, unless ACLs may hide something or the transaction is unknown.
    const sources = mayHide(path) || made === undefined ? this.#held.sourcesOf(watch) : [];
    if (sources.length === 0) return found.noWatch(watch);
    const mayRepeat = made === undefined && (type === "NodeChildrenChanged" || changes.unanswered.mayRepeat);
    if (times > (made ?? 1) && !mayRepeat) return found.tooOften(watch);
    for (const source of sources) if (source.isOneShot) this.#held.end(source);
  }

  // ---- events without a zxid

  /** A server that sends zxids reports missed changes without one when watches are set again. */
  #deliveredMissed(watch: WatchStep): void {
    const { index, type, path } = watch;
    for (;;) {
      if (this.#settingAgain !== undefined) {
        if (this.#settingAgain.tell(type, path)) return;
        this.#setAgain(this.#settingAgain, index);
      }
      const first = this.#open[0];
      if (first === undefined || !this.#open.some(({ step }) => step.op === "setWatches")) {
        const isLost = this.#held.maybes(type, path).some(({ step }) => step.op === "setWatches");
        return isLost ? undefined : this.#facts.found.withoutZxid(watch);
      }
      this.#takeUp(first, index);
    }
  }

  /** True if it is the next event that the server has to send. */
  #deliveredNext(watch: WatchStep): void {
    const { index, type, path } = watch;
    for (;;) {
      if (this.#held.certain.hasFired) {
        const change = this.#held.certain.take(watch);
        if (change !== undefined) this.#events.push({ zxid: change.zxid, index });
        else if (this.#held.unlessExpected(watch) === undefined) this.#facts.found.noWatch(watch);
        return;
      }
      if (this.#settingAgain !== undefined) {
        if (this.#settingAgain.tell(type, path)) return;
        this.#setAgain(this.#settingAgain, index);
      }
      const maybe = this.#held.hasMaybes ? this.#held.unlessExpected(watch) : undefined;
      if (maybe !== undefined) {
        const isOpen = this.#open.some(({ step }) => mayTell(step, watch));
        return isOpen ? this.#deliveredSometime(watch) : this.#fromMaybe(maybe, watch);
      }
      const due = this.#held.certain.nextDue;
      const first = this.#open[0];
      if (first !== undefined && (!isPlaced(first.step) || first.step.zxid < due)) {
        this.#takeUp(first, index);
        continue;
      }
      if (due === Infinity) return this.#facts.found.noWatch(watch);
      this.#held.certain.goTo(due, index);
    }
  }

  #fromMaybe(maybe: Registration, watch: WatchStep): void {
    const { changes, found } = this.#facts;
    const { type, path, index } = watch;
    // It may report a missed change.
    if (maybe.step.op === "setWatches") return;
    const told = changes.of(maybe.kind, maybe.path);
    const at = Math.max(this.#newestReply?.zxid ?? 0, (this.#events.at(-1)?.zxid ?? 0) - 1);
    const rest = told.slice(firstAfter(told, at));
    // The earliest such change. Everything before it has been sent.
    const change = rest.find((each) => each.path === path && eventOf[each.type] === type);
    if (change === undefined) return found.noWatch(watch);
    this.#held.certain.goTo(change.zxid - 1, index);
    if (maybe.isOneShot) this.#held.end(maybe);
  }

  /** An event of a path that may have unknown changes. */
  #deliveredSometime(watch: WatchStep): void {
    if (this.#held.certain.hasFired && this.#held.certain.take(watch) !== undefined) return;
    const { path } = watch;
    const sources = this.#held.sourcesOf(watch);
    const open = this.#open.filter(({ step }) => mayTell(step, watch));
    const again = this.#settingAgain;
    const isAgain = again !== undefined && mayTell(again.step, watch);
    if (sources.length + open.length === 0 && !isAgain) return this.#facts.found.noWatch(watch);
    if (isAgain) again.doubt(path);
    for (const each of open) each.doubtful = [...each.doubtful, path];
    for (const source of sources) {
      if (open.length > 0 || isAgain) this.#held.demote(source);
      else if (source.isOneShot) this.#held.end(source);
      else if (source.expects(watch.type, path) !== undefined) this.#held.skip(source);
    }
  }

  // ---- the server's actions

  /**
   * Executes the next request, and answers it unless it sets watches again. All events before its zxid must have been
   * sent.
   */
  #takeUp(open: Open, seenAt: number): void {
    const { step } = open;
    if (this.#settingAgain !== undefined) this.#setAgain(this.#settingAgain, seenAt);
    this.#open.shift();
    if (!isPlaced(step)) return this.#takeUpSometime(step);
    this.#passed(step, seenAt);
    if (step.op === "removeWatches") {
      if (step.outcome === "ok") this.#held.remove(step, false);
    } else if (step.op === "setWatches" && step.outcome === "ok") {
      const { missed, changes, mayHide } = this.#facts;
      this.#settingAgain = new AnsweredSetWatches(step, missed.get(step), changes, mayHide);
      for (const path of open.doubtful) this.#settingAgain.doubt(path);
    } else if (isSet(step)) {
      for (const { kinds: of, path } of watchesOf(step))
        for (const kind of of) this.#held.register(kind, path, step, isDoubtful(open.doubtful, kind, path));
    }
  }

  /** The request was executed at an unknown zxid, or never. */
  #takeUpSometime(step: Step): void {
    if (step.outcome === "unsent" || (step.isAnswered && !isSet(step))) return;
    for (const { kinds: of, path } of watchesOf(step))
      for (const kind of of) this.#held.register(kind, path, step, true);
    if (step.op === "removeWatches") this.#held.remove(step, true);
  }

  /** A setWatches is answered. The missed changes must have been reported. */
  #setAgain(again: AnsweredSetWatches, seenAt: number): void {
    this.#settingAgain = undefined;
    for (const { list, path } of again.owed()) this.#facts.found.missedUntold(again.step, list, path, seenAt);
    for (const { kinds: of, path, list } of watchesOf(again.step)) {
      const isSet = list === undefined ? true : again.sets(list, path);
      if (isSet === false) continue;
      for (const kind of of) {
        const isOpen = isSet === undefined || isDoubtful(again.doubtful, kind, path);
        this.#held.register(kind, path, again.step, isOpen);
      }
    }
  }

  /** A reply with a zxid is delivered. Everything up to that zxid must have been delivered with it or before it. */
  #passed(step: Step, seenAt: number): void {
    this.#held.certain.passed(step.zxid, seenAt);
    if (this.#newestReply === undefined || this.#newestReply.zxid < step.zxid) this.#newestReply = step;
  }
}

/** True if one of these events may come from the watch. */
function isDoubtful(paths: readonly string[], kind: WatchKind, at: string): boolean {
  return paths.some((path) => covers(kind, at, path));
}

/** True if the history contains the zxid of the response. */
function isPlaced(step: Step): boolean {
  return step.isAnswered && step.zxid > 0;
}

/** True if a watch that the request sets, or may set, sends such an event. */
function mayTell(
  step: Step,
  { type, path }: { readonly type: WatchEventType; readonly path: string },
): boolean {
  if (step.outcome === "unsent" || (step.isAnswered && !isSet(step))) return false;
  return watchesOf(step).some(({ kinds: of, path: at }) => of.some((kind) => reports(kind, at, type, path)));
}
