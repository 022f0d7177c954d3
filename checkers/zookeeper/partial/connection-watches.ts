import type { WatchEventType, Zxid } from "../../../model/index.ts";
import { searchIndex } from "../../ascending.ts";
import { appendTo } from "../../collections.ts";
import { afterAllZxids, hasZxid } from "../../zxids.ts";
import type { Step } from "../history/steps.ts";
import type { OtherResponse, WatchStep } from "../history/zookeeper-history.ts";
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
 * `receive`, and each response to `expected.settleUpTo`, which reports what is overdue.
 */
export class ConnectionWatches {
  /** True if the history includes the handshake, and therefore all watches of the connection. */
  readonly hasHandshake: boolean;
  /** The index of the event with which the connection began, or the previous one ended. */
  readonly startIndex: number;
  /** Requests that concern watches or are lost, in order. Each stays until it or a later one is answered. */
  readonly pending: Step[] = [];
  readonly possible: PossibleWatches = new PossibleWatches();
  readonly received: ReceivedEvents = new ReceivedEvents();
  readonly expected: ExpectedEvents = new ExpectedEvents(this.received);

  constructor({ hasHandshake, startIndex }: Pick<ConnectionWatches, "hasHandshake" | "startIndex">) {
    this.hasHandshake = hasHandshake;
    this.startIndex = startIndex;
  }

  copyRequestsFrom(other: ConnectionWatches): void {
    for (const step of other.pending) this.pending.push(step);
    this.possible.copyRequestsFrom(other.possible);
  }

  /** The watches may be gone, and the server may have restarted with another release. */
  assumeReconnect(): void {
    this.expected.clear();
    this.received.hasZxids = false;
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

/** The events that have arrived. */
class ReceivedEvents {
  /** True if one of them had a zxid. */
  hasZxids = false;
  readonly #byKey = new Map<EventKey, WatchStep[]>();
  /** The last event that would end each one-shot watch. */
  readonly #lastByWatch = new Map<WatchKey, WatchStep>();

  add(event: WatchStep): void {
    this.hasZxids ||= hasZxid(event);
    appendTo(this.#byKey, `${event.type} ${event.path}`, event);
    for (const key of oneShotsEndedBy(event)) this.#lastByWatch.set(key, event);
  }

  /**
   * True if the one-shot watch of this request may have fired already. Its event can overtake the response,
   * and a setWatches reports a missed change at once.
   */
  mayHaveEnded(kind: OneShotKind, path: string, { invokedAt, zxid }: Step): boolean {
    const event = this.#lastByWatch.get(`${kind} ${path}`);
    return event !== undefined && event.index > invokedAt && mayBeAfter(event, zxid);
  }

  /** True if such an event may have reported a change after this zxid. */
  hasAnyAfter(key: EventKey, zxid: Zxid): boolean {
    const event = this.#byKey.get(key)?.at(-1);
    return event !== undefined && mayBeAfter(event, zxid);
  }

  /** The first such event after an index of the history whose zxid is this one or unknown. */
  find(key: EventKey, zxid: Zxid, afterIndex: number): WatchStep | undefined {
    const events = this.#byKey.get(key) ?? [];
    const start = searchIndex(events, ({ index }) => index > afterIndex);
    for (let position = start; position < events.length; position++) {
      const event = events[position]!;
      if (event.zxid === zxid || !hasZxid(event)) return event;
    }
    return undefined;
  }
}

/** An event without a zxid may be about any change. */
function mayBeAfter(event: WatchStep, zxid: Zxid): boolean {
  return !hasZxid(event) || event.zxid > zxid;
}

/** The changes that a persistent watch has to report, in order, and how many of them are past. */
interface PersistentWatch {
  readonly expected: readonly ExpectedEvent[];
  next: number;
  /** The events of the remaining changes come after this index of the history. */
  afterIndex: number;
  /** The index of the last event that was matched. One event serves all watches, so each has its own. */
  readonly matchedIndexes: Map<EventKey, number>;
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

  setPersistent(path: string, { invokedAt }: Step, expected: readonly ExpectedEvent[]): void {
    this.#persistentByPath.set(path, { expected, next: 0, afterIndex: invokedAt, matchedIndexes: new Map() });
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

  clear(): void {
    this.#oneShots.clear();
    this.#persistentByPath.clear();
  }

  /** Drops all expectations up to the response's zxid, and calls `report` for each missing event. */
  settleUpTo({ zxid, invokedAt }: OtherResponse, report: (missed: ExpectedEvent) => void): void {
    if (this.#firstOneShotZxid <= zxid) this.#settleOneShots(zxid, report);
    for (const watch of this.#persistentByPath.values()) {
      this.#settlePersistent(watch, zxid, report);
      // The server had not made the remaining changes when it got this request.
      watch.afterIndex = Math.max(watch.afterIndex, invokedAt);
    }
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
    for (; watch.next < watch.expected.length; watch.next++) {
      const expected = watch.expected[watch.next]!;
      if (expected.change.zxid > zxid) return;
      const hasArrived = this.#consumeEvent(watch, expected);
      if (!hasArrived) report(expected);
    }
  }

  /** Matches a change with the next event that can report it. Returns false if there is none. */
  #consumeEvent({ afterIndex, matchedIndexes }: PersistentWatch, { path, change }: ExpectedEvent): boolean {
    const key: EventKey = `${eventByChange[change.type]} ${path}`;
    // Any event of its type after the zxid `after` may be the report of an undated change.
    if (!change.isDated) return this.#received.hasAnyAfter(key, change.after);

    const event = this.#received.find(key, change.zxid, Math.max(afterIndex, matchedIndexes.get(key) ?? 0));
    if (event === undefined) return false;
    matchedIndexes.set(key, event.index);
    return true;
  }
}

/** The one-shot watches that an event ends. There are none for the event that confirms a removeWatches. */
export function oneShotsEndedBy({ type, path }: WatchStep): readonly WatchKey[] {
  if (type === "NodeCreated" || type === "NodeDataChanged") return [`data ${path}`];
  if (type === "NodeChildrenChanged") return [`children ${path}`];
  if (type === "NodeDeleted") return [`data ${path}`, `children ${path}`];
  return [];
}
