import type { Zxid } from "../../../model/zxid.ts";
import type { Step } from "../history/steps.ts";
import type { WatchStep } from "../history/zookeeper-history.ts";
import { eventByChange } from "../watches/watch-kinds.ts";
import type { KnownChange } from "./path-facts.ts";

/** A known change that a watch has to report. */
export interface ExpectedEvent {
  /** The request that set the watch. */
  readonly step: Step;
  readonly path: string;
  readonly change: KnownChange;
}

/** The changes that a persistent watch has to report, in order, and how many of them are past. */
export interface PersistentWatch {
  readonly expected: readonly ExpectedEvent[];
  next: number;
}

/**
 * What is known of the watches of one connection. A one-shot watch has a key such as "data /a" or
 * "children /a", and an event has one such as "NodeDeleted /a".
 *
 * A server sends a watch's event before any response that shows the change. So if /a is watched and changes
 * at 1:5, the event is due by the first response with a zxid of 1:5 or more. The caller passes each event to
 * `receive`, and the zxid of each response to `settleUpTo`, which reports what is overdue.
 *
 * The history may be partial. So the watches that surely exist are kept apart from those that may exist.
 */
export class ConnectionWatches {
  /** True if the history includes the handshake, and therefore all watches of the connection. */
  readonly hasHandshake: boolean;

  // The watches that surely exist. They must fire.

  /** By one-shot watch. */
  readonly expected: Map<string, ExpectedEvent> = new Map();
  /** No change in `expected` is older. This saves a scan for most responses. */
  #firstExpected: Zxid = Infinity;
  /** By path. */
  readonly persistentWatches: Map<string, PersistentWatch> = new Map();

  // The watches that may exist. They excuse an event.

  /** The one-shot watches that a response has confirmed. */
  readonly armed: Set<string> = new Set();
  /** The one-shot watches of requests without a response yet, with the number of these requests. */
  readonly requested: Map<string, number> = new Map();
  readonly persistentPaths: Set<string> = new Set();

  // The events that have arrived.

  /** By event: its zxids since the last response; -1 if the server sends none. */
  readonly received: Map<string, Zxid[]> = new Map();
  /** By event: its last zxid; Infinity if the server sends none. */
  readonly #lastZxids = new Map<string, Zxid>();
  /** The path of the last event, if it was a deletion that ended both a data watch and a child watch. */
  endedBoth: string | undefined;

  constructor({ hasHandshake }: { readonly hasHandshake: boolean }) {
    this.hasHandshake = hasHandshake;
  }

  expectOneShot(key: string, event: ExpectedEvent): void {
    this.expected.set(key, event);
    this.#firstExpected = Math.min(this.#firstExpected, event.change.zxid);
  }

  /** Stops expecting events for the path, because its watches may be gone. */
  forget(path: string): void {
    for (const kind of ["data", "children"]) this.expected.delete(`${kind} ${path}`);
    this.persistentWatches.delete(path);
  }

  /** Records an event, and removes the one-shot watches that it ends. */
  receive({ type, path, zxid }: WatchStep, endedKeys: readonly string[]): void {
    this.endedBoth = endedKeys.filter((key) => this.armed.has(key)).length === 2 ? path : undefined;
    for (const key of endedKeys) {
      this.expected.delete(key);
      this.armed.delete(key);
    }

    const eventKey = `${type} ${path}`;
    const zxids = this.received.get(eventKey);
    if (zxids === undefined) this.received.set(eventKey, [zxid]);
    else zxids.push(zxid);
    // An event without a zxid may be about any change, so it counts as late enough for all of them.
    this.#lastZxids.set(eventKey, zxid > 0 ? zxid : Infinity);
  }

  /** Drops all expectations up to this zxid, and calls `report` for those whose event has not arrived. */
  settleUpTo(zxid: Zxid, report: (missed: ExpectedEvent) => void): void {
    if (this.#firstExpected <= zxid) this.#settleOneShots(zxid, report);
    for (const watch of this.persistentWatches.values()) this.#settlePersistent(watch, zxid, report);
  }

  #settlePersistent(watch: PersistentWatch, zxid: Zxid, report: (missed: ExpectedEvent) => void): void {
    // One event serves all watches of a connection, so each watch consumes its own copy of `received`.
    const unmatched = new Map<string, Zxid[]>();
    for (; watch.next < watch.expected.length; watch.next++) {
      const expected = watch.expected[watch.next]!;
      if (expected.change.zxid > zxid) return;
      const hasArrived = this.#consumeEvent(expected, unmatched);
      if (!hasArrived) report(expected);
    }
  }

  /**
   * `receive` removes the expectation of a watch that fires. So each one that is due and still here was
   * missed.
   */
  #settleOneShots(zxid: Zxid, report: (missed: ExpectedEvent) => void): void {
    this.#firstExpected = Infinity;
    for (const [key, expected] of this.expected) {
      if (expected.change.zxid <= zxid) {
        this.expected.delete(key);
        report(expected);
      } else this.#firstExpected = Math.min(this.#firstExpected, expected.change.zxid);
    }
  }

  /** Removes the event of a change from `unmatched`. Returns false if the event was not received. */
  #consumeEvent({ path, change }: ExpectedEvent, unmatched: Map<string, Zxid[]>): boolean {
    const key = `${eventByChange[change.type]} ${path}`;
    // This change is only known to lie after the zxid `after`. Any later event of its type may be its report.
    if (change.after !== undefined) return (this.#lastZxids.get(key) ?? 0) > change.after;
    if (!unmatched.has(key)) unmatched.set(key, [...(this.received.get(key) ?? [])]);
    const zxids = unmatched.get(key)!;
    // An event without a zxid matches any change.
    const index = zxids.findIndex((zxid) => zxid === change.zxid || zxid <= 0);
    if (index === -1) return false;
    zxids.splice(index, 1);
    return true;
  }
}

/** The kinds of one-shot watches that an event of this type ends. */
export function kindsEndedBy(type: string): readonly string[] {
  if (type === "NodeChildrenChanged") return ["children"];
  if (type === "NodeDeleted") return ["data", "children"];
  return type === "NodeCreated" || type === "NodeDataChanged" ? ["data"] : [];
}
