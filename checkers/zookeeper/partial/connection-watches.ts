import type { WatchEventType, Zxid } from "../../../model/index.ts";
import { appendTo, getOrCreate } from "../../collections.ts";
import { afterAllZxids, hasZxid, initialZxid } from "../../zxids.ts";
import type { Step } from "../history/steps.ts";
import type { WatchStep } from "../history/zookeeper-history.ts";
import { eventByChange, pathsUpwards } from "../watches/watch-kinds.ts";
import type { KnownChange } from "./path-facts.ts";

/** A known change that a watch has to report. */
export interface ExpectedEvent {
  /** The request that set the watch. */
  readonly step: Step;
  readonly path: string;
  readonly change: KnownChange;
}

/** A data watch is set by exists or getData, and a child watch by getChildren. */
export type OneShotKind = "data" | "children";

/** A kind of one-shot watch with its path, such as "data /a". */
type WatchKey = `${OneShotKind} ${string}`;
/** A type of event with its path, such as "NodeDeleted /a". */
type EventKey = `${WatchEventType} ${string}`;

/**
 * What is known of the watches of one connection. The history may be partial. So the watches that surely
 * exist, and must fire, are kept apart from those that may exist, and only excuse an event.
 *
 * A server sends a watch's event before any response that shows the change. So if /a is watched and changes
 * at 1:5, the event is due by the first response with a zxid of 1:5 or more. The caller passes each event to
 * `receive`, and the zxid of each response to `expected.settleUpTo`, which reports what is overdue.
 */
export class ConnectionWatches {
  /** True if the history includes the handshake, and therefore all watches of the connection. */
  readonly hasHandshake: boolean;
  readonly possible: PossibleWatches = new PossibleWatches();
  readonly received: ReceivedEvents = new ReceivedEvents();
  readonly expected: ExpectedEvents = new ExpectedEvents(this.received);

  constructor({ hasHandshake }: { readonly hasHandshake: boolean }) {
    this.hasHandshake = hasHandshake;
  }

  /** Records an event, and removes the one-shot watches that it ends. */
  receive(event: WatchStep): void {
    this.possible.endOneShots(event);
    this.expected.endOneShots(event);
    this.received.add(event);
  }
}

/** The watches that may exist. A one-shot watch is *requested* until its response, and then *armed*. */
class PossibleWatches {
  /** With the number of requests that have no response yet. An event may overtake such a response. */
  readonly #requested = new Map<WatchKey, number>();
  readonly #armed = new Set<WatchKey>();
  readonly #persistentPaths = new Set<string>();
  /** The path of the last event, if it was a deletion that ended both a data watch and a child watch. */
  #pathOfEndedPair: string | undefined;

  /** Counts a request for a one-shot watch while it waits for its response. */
  countRequest(kind: OneShotKind, path: string, stage: "sent" | "answered"): void {
    const key: WatchKey = `${kind} ${path}`;
    const count = (this.#requested.get(key) ?? 0) + (stage === "sent" ? 1 : -1);
    if (count === 0) this.#requested.delete(key);
    else this.#requested.set(key, count);
  }

  arm(kind: OneShotKind, path: string): void {
    this.#armed.add(`${kind} ${path}`);
  }

  /** Once requested, a persistent watch excuses events for the rest of the connection. */
  addPersistent(path: string): void {
    this.#persistentPaths.add(path);
  }

  copyRequestsFrom(other: PossibleWatches): void {
    for (const [key, count] of other.#requested) this.#requested.set(key, count);
    for (const path of other.#persistentPaths) this.#persistentPaths.add(path);
  }

  /** True if one of these watches can have sent the event. */
  explains(event: WatchStep): boolean {
    if (oneShotsEndedBy(event).some((key) => this.#armed.has(key) || this.#requested.has(key))) return true;
    return pathsUpwards(event.path).some((ancestor) => this.#persistentPaths.has(ancestor));
  }

  /** True if the previous event has already reported this deletion, for a data watch and a child watch. */
  isSecondDeletion({ type, path }: WatchStep): boolean {
    return type === "NodeDeleted" && this.#pathOfEndedPair === path;
  }

  endOneShots(event: WatchStep): void {
    const ended = oneShotsEndedBy(event).filter((key) => this.#armed.has(key));
    for (const key of ended) this.#armed.delete(key);
    this.#pathOfEndedPair = ended.length === 2 ? event.path : undefined;
  }
}

/** The events that have arrived. A *recent* one came after the last response with a zxid. */
class ReceivedEvents {
  readonly #recent = new Map<EventKey, WatchStep[]>();
  readonly #lastZxids = new Map<EventKey, Zxid>();

  add(event: WatchStep): void {
    const key: EventKey = `${event.type} ${event.path}`;
    appendTo(this.#recent, key, event);
    // An event without a zxid may be about any change, so it counts as late enough for all of them.
    this.#lastZxids.set(key, hasZxid(event) ? event.zxid : afterAllZxids);
  }

  /** Call it when a response with a zxid has been handled. */
  clearRecent(): void {
    this.#recent.clear();
  }

  /** The recent events with the type and the path of this change, whatever their zxids. */
  recentFor(expected: ExpectedEvent): readonly WatchStep[] {
    return this.#recent.get(eventKeyOf(expected)) ?? [];
  }

  hasRecentAt(path: string): boolean {
    return [...this.#recent.keys()].some((key) => key.endsWith(` ${path}`));
  }

  /** The zxid of the last event with the type and the path of this change, whether recent or not. */
  lastZxidFor(expected: ExpectedEvent): Zxid {
    return this.#lastZxids.get(eventKeyOf(expected)) ?? initialZxid;
  }
}

/** The changes that a persistent watch has to report, in order, and how many of them are past. */
interface PersistentWatch {
  readonly expected: readonly ExpectedEvent[];
  next: number;
}

/** The events that the watches which surely exist have yet to send. */
class ExpectedEvents {
  readonly #received: ReceivedEvents;
  readonly #oneShots = new Map<WatchKey, ExpectedEvent>();
  /** No change in `#oneShots` is older. This saves a scan for most responses. */
  #firstOneShotZxid: Zxid = afterAllZxids;
  readonly #persistentByPath = new Map<string, PersistentWatch>();

  constructor(received: ReceivedEvents) {
    this.#received = received;
  }

  hasOneShot(kind: OneShotKind, path: string): boolean {
    return this.#oneShots.has(`${kind} ${path}`);
  }

  /** True if the event ends a one-shot watch that had to fire. */
  awaits(event: WatchStep): boolean {
    return oneShotsEndedBy(event).some((key) => this.#oneShots.has(key));
  }

  setOneShot(kind: OneShotKind, event: ExpectedEvent): void {
    this.#oneShots.set(`${kind} ${event.path}`, event);
    this.#firstOneShotZxid = Math.min(this.#firstOneShotZxid, event.change.zxid);
  }

  setPersistent(path: string, expected: readonly ExpectedEvent[]): void {
    this.#persistentByPath.set(path, { expected, next: 0 });
  }

  endOneShots(event: WatchStep): void {
    for (const key of oneShotsEndedBy(event)) this.#oneShots.delete(key);
  }

  forgetPersistent(path: string): void {
    this.#persistentByPath.delete(path);
  }

  /** Stops expecting events for the path, because its watches may be gone. */
  forgetAll(path: string): void {
    this.#oneShots.delete(`data ${path}`);
    this.#oneShots.delete(`children ${path}`);
    this.forgetPersistent(path);
  }

  /** Drops all expectations up to this zxid, and calls `report` for those whose event has not arrived. */
  settleUpTo(zxid: Zxid, report: (missed: ExpectedEvent) => void): void {
    if (this.#firstOneShotZxid <= zxid) this.#settleOneShots(zxid, report);
    for (const watch of this.#persistentByPath.values()) this.#settlePersistent(watch, zxid, report);
  }

  /** An event removes the expectation of its watch. So each one that is due and still here was missed. */
  #settleOneShots(zxid: Zxid, report: (missed: ExpectedEvent) => void): void {
    this.#firstOneShotZxid = afterAllZxids;
    for (const [key, expected] of this.#oneShots) {
      if (expected.change.zxid <= zxid) {
        this.#oneShots.delete(key);
        report(expected);
      } else this.#firstOneShotZxid = Math.min(this.#firstOneShotZxid, expected.change.zxid);
    }
  }

  #settlePersistent(watch: PersistentWatch, zxid: Zxid, report: (missed: ExpectedEvent) => void): void {
    // One event serves all watches of a connection, so each watch consumes its own copy of the recent events.
    const unmatched = new Map<EventKey, WatchStep[]>();
    for (; watch.next < watch.expected.length; watch.next++) {
      const expected = watch.expected[watch.next]!;
      if (expected.change.zxid > zxid) return;
      const hasArrived = this.#consumeEvent(expected, unmatched);
      if (!hasArrived) report(expected);
    }
  }

  /** Removes the event of a change from `unmatched`. Returns false if the event was not received. */
  #consumeEvent(expected: ExpectedEvent, unmatched: Map<EventKey, WatchStep[]>): boolean {
    const { change } = expected;
    // Any event of its type after the zxid `after` may be the report of an undated change.
    if (!change.isDated) return this.#received.lastZxidFor(expected) > change.after;

    const events = getOrCreate(unmatched, eventKeyOf(expected), () => [
      ...this.#received.recentFor(expected),
    ]);
    // An event without a zxid matches any change.
    const index = events.findIndex((event) => event.zxid === change.zxid || !hasZxid(event));
    if (index === -1) return false;
    events.splice(index, 1);
    return true;
  }
}

function eventKeyOf({ path, change }: ExpectedEvent): EventKey {
  return `${eventByChange[change.type]} ${path}`;
}

/** The one-shot watches that an event ends. There are none for the event that confirms a removeWatches. */
export function oneShotsEndedBy({ type, path }: WatchStep): readonly WatchKey[] {
  if (type === "NodeCreated" || type === "NodeDataChanged") return [`data ${path}`];
  if (type === "NodeChildrenChanged") return [`children ${path}`];
  if (type === "NodeDeleted") return [`data ${path}`, `children ${path}`];
  return [];
}
