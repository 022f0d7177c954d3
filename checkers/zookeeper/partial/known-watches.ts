import type { Zxid } from "../../../model/zxid.ts";
import { firstThat } from "../../ascending.ts";
import { groupBy } from "../../group-by.ts";
import { GuaranteeCheck } from "../../guarantee-check.ts";
import { EventReference } from "../../recorded-events.ts";
import { inOrderOfEvents } from "../history/moments.ts";
import type { Step } from "../history/steps.ts";
import type { OtherResponse, WatchStep, ZookeeperHistory } from "../history/zookeeper-history.ts";
import { referTo } from "../guarantees/describe.ts";
import { eventByChange, confirmsWatches, pathsUpwards, watchesOf } from "../watches/watch-kinds.ts";
import { referToChange } from "./contradictions.ts";
import { type HistoryFacts, type KnownChange, type Lifetime, PathFacts, changeAfter } from "./facts.ts";
import { placeOfEvent } from "../../event-names.ts";

/** A known change that a watch has to report. */
interface ExpectedEvent {
  readonly step: Step;
  readonly path: string;
  readonly change: KnownChange;
}

/** The changes that a persistent watch has to report, in order, and how many of them are past. */
interface PersistentWatch {
  readonly expected: readonly ExpectedEvent[];
  next: number;
}

/** What is known of the watches of one connection. Its keys are "data PATH" and "children PATH". */
class ConnectionWatches {
  /** True if the history includes the handshake, and therefore all watches of the connection. */
  readonly hasHandshake: boolean;
  readonly expected = new Map<string, ExpectedEvent>();
  /** The least zxid in `expected`, or a smaller one. */
  firstExpected: Zxid = Infinity;
  /** By path. */
  readonly persistentWatches = new Map<string, PersistentWatch>();
  /** The one-shot watches that may be set. */
  readonly armed = new Set<string>();
  /** The paths that may have a persistent watch. */
  readonly persistentPaths = new Set<string>();
  /** The zxids of the events since the last response, by "type path"; -1 if the server sends none. */
  readonly received = new Map<string, Zxid[]>();
  /** By "type path": the zxid of the last such event; Infinity if the server sends none. */
  readonly lastEvent = new Map<string, Zxid>();
  /** The watches of requests without a response yet, with the number of these requests. */
  readonly requested = new Map<string, number>();
  /** The path of the last event, if it was a deletion that ended both a data watch and a child watch. */
  endedBoth: string | undefined;

  constructor(isWhole: boolean) {
    this.hasHandshake = isWhole;
  }

  /** Stops expecting events for the path, because its watches may be gone. */
  forget(path: string): void {
    for (const kind of ["data", "children"]) this.expected.delete(`${kind} ${path}`);
    this.persistentWatches.delete(path);
  }
}

/**
 * Finds watches that stayed silent although their connection got a response from after a known change, and
 * events without a watch. It checks only watches whose request is in the history. O(n log n) for one-shot
 * watches.
 */
export function checkKnownWatches(history: ZookeeperHistory, facts: HistoryFacts): GuaranteeCheck {
  return new KnownWatches(history, facts).check();
}

class KnownWatches {
  readonly #guarantee = new GuaranteeCheck(
    "watches",
    "A watch reports a change once, and before its client can read the change.",
  );
  readonly #history: ZookeeperHistory;
  readonly #facts: HistoryFacts;
  /** By session and server. */
  readonly #connections = new Map<string, ConnectionWatches>();
  /** Before 3.9, a watch replaces one of another mode on its path. Only from 3.9 on do events have zxids. */
  readonly #modesCoexist: boolean;

  constructor(history: ZookeeperHistory, facts: HistoryFacts) {
    this.#history = history;
    this.#facts = facts;
    this.#modesCoexist = history.watches.some(({ zxid }) => zxid > 0);
  }

  check(): GuaranteeCheck {
    const { watching } = this.#history;
    if (watching.length === 0) return this.#guarantee;
    for (const moment of inOrderOfEvents(this.#history, watching)) {
      if ("sessionEvent" in moment) {
        const { sessionEvent } = moment;
        if ("server" in sessionEvent)
          this.#restart(sessionEvent.session, sessionEvent.server, sessionEvent.f === "connect");
      } else if ("watch" in moment)
        this.#onEvent(this.#connectionFor(moment.watch.session, moment.watch.server), moment.watch);
      else if ("invoked" in moment) this.#countRequest(moment.invoked, 1);
      else if ("answered" in moment) this.#onReply(moment.answered);
      else {
        const connection = this.#connectionFor(moment.other.session, moment.other.server);
        this.#reportMissedEvents(connection, moment.other);
        connection.received.clear();
      }
    }
    return this.#guarantee;
  }

  #restart(session: string, server: string, isConnect: boolean): void {
    const before = this.#connectionFor(session, server);
    const connection = new ConnectionWatches(isConnect);
    this.#connections.set(`${session} ${server}`, connection);
    if (!isConnect || before.hasHandshake) return;
    // A client may send requests before its handshake is answered.
    for (const [key, count] of before.requested) connection.requested.set(key, count);
    for (const path of before.persistentPaths) connection.persistentPaths.add(path);
  }

  #connectionFor(session: string, server: string): ConnectionWatches {
    let connection = this.#connections.get(`${session} ${server}`);
    if (connection === undefined)
      this.#connections.set(`${session} ${server}`, (connection = new ConnectionWatches(false)));
    return connection;
  }

  /** An event may overtake the response to the request that set its watch. */
  #countRequest(step: Step, by: 1 | -1): void {
    const connection = this.#connectionFor(step.session, step.server);
    for (const { kinds, path } of watchesOf(step)) {
      const [kind] = kinds;
      const key = `${kind} ${path}`;
      if (kind === "data" || kind === "children")
        connection.requested.set(key, (connection.requested.get(key) ?? 0) + by);
      else connection.persistentPaths.add(path);
      if (connection.requested.get(key) === 0) connection.requested.delete(key);
    }
  }

  #onEvent(connection: ConnectionWatches, { type, path, index, zxid }: WatchStep): void {
    const keys = kindsEndedBy(type).map((kind) => `${kind} ${path}`);
    const isExplained =
      keys.some((key) => connection.armed.has(key) || connection.requested.has(key)) ||
      pathsUpwards(path).some((above) => connection.persistentPaths.has(above));
    if (connection.hasHandshake && keys.length > 0 && !isExplained)
      this.#guarantee.broken({
        kind:
          type === "NodeDeleted" && connection.endedBoth === path
            ? "wrong-child-watch"
            : "unexpected-watch-event",
        details: { case: "unwatched-event", event: placeOfEvent(this.#history.events.at(index)), type, path },
        at: new EventReference(this.#history.events, index),
        path,
      });
    if (connection.hasHandshake || keys.some((key) => connection.expected.has(key)))
      this.#guarantee.checked();

    connection.endedBoth = keys.filter((key) => connection.armed.has(key)).length === 2 ? path : undefined;
    for (const key of keys) connection.expected.delete(key);
    for (const key of keys) connection.armed.delete(key);
    const key = `${type} ${path}`;
    const zxids = connection.received.get(key);
    if (zxids === undefined) connection.received.set(key, [zxid]);
    else zxids.push(zxid);
    connection.lastEvent.set(key, zxid > 0 ? zxid : Infinity);
  }

  #onReply(step: Step): void {
    const connection = this.#connectionFor(step.session, step.server);
    const { op, path, zxid } = step;
    // A server removes the watches of a session before it deletes its znodes.
    if (zxid > 0 && op !== "closeSession")
      this.#reportMissedEvents(connection, { index: step.completedAt, f: op, zxid });
    const confirmed = confirmsWatches(step) ? watchesOf(step) : [];
    if (op === "removeWatches") connection.forget(path);
    for (const { kinds, path: watched, list } of confirmed) {
      const [kind] = kinds;
      const isOneShot = kind === "data" || kind === "children";
      if (isOneShot) connection.armed.add(`${kind} ${watched}`);
      if (!this.#modesCoexist) {
        // Within setWatches too, where the persistent watches come last.
        if (isOneShot) connection.persistentWatches.delete(watched);
        else connection.forget(watched);
      }
      if (zxid <= 0) continue;
      // An old server reports the changes that setWatches finds with the mode that the path had last.
      if (!isOneShot && (this.#modesCoexist || list === undefined))
        connection.persistentWatches.set(
          watched,
          this.#createPersistentWatch(step, watched, kind === "recursive"),
        );
      else if (isOneShot) this.#expectOneShotEvent(connection, step, kind, watched);
    }
    this.#countRequest(step, -1);
    if (zxid > 0) connection.received.clear();
  }

  /** A reply must follow the events of all changes up to its zxid. */
  #reportMissedEvents(
    connection: ConnectionWatches,
    response: Pick<OtherResponse, "index" | "f" | "zxid">,
  ): void {
    const { index, f, zxid } = response;
    const report = ({ step: setting, path, change }: ExpectedEvent): void =>
      this.#guarantee.broken({
        kind: "missed-watch-event",
        details: {
          case: "unreported-change",
          setBy: referTo(setting),
          path,
          change: referToChange(change),
          response: { f, zxid, ...placeOfEvent(this.#history.events.at(index)) },
        },
        at: new EventReference(this.#history.events, index),
        with: [setting.reply, change.shownBy],
        path,
        zxid: change.zxid,
      });

    if (connection.firstExpected <= zxid) {
      connection.firstExpected = Infinity;
      for (const [key, expected] of connection.expected) {
        if (expected.change.zxid > zxid)
          connection.firstExpected = Math.min(connection.firstExpected, expected.change.zxid);
        else if (connection.expected.delete(key)) report(expected);
      }
    }

    for (const watch of connection.persistentWatches.values()) {
      // One event serves all watches of a connection.
      const unmatched = new Map<string, Zxid[]>();
      while ((watch.expected[watch.next]?.change.zxid ?? Infinity) <= zxid) {
        const expected = watch.expected[watch.next++]!;
        if (!consumeEvent(connection, expected, unmatched)) report(expected);
      }
    }
  }

  /** A one-shot watch must report the first known change after the reply that set it. */
  #expectOneShotEvent(
    connection: ConnectionWatches,
    step: Step,
    kind: "data" | "children",
    path: string,
  ): void {
    const facts = this.#facts.byPath.get(path);
    const key = `${kind} ${path}`;
    if (facts === undefined || connection.expected.has(key)) return;
    // setWatches reports a missed change at once, instead of setting the watch.
    const hasFiredAtOnce =
      step.op === "setWatches" && [...connection.received.keys()].some((event) => event.endsWith(` ${path}`));
    if (hasFiredAtOnce) return;

    const undated = facts.undated(kind);
    const changes = [
      undated[firstThat(undated.length, (at) => undated[at]!.after! >= step.zxid)],
      changeAfter(kind === "children" ? facts.childChanges : facts.changes, step.zxid),
      kind === "data" ? this.#facts.endOfOwner(step.stat) : undefined,
    ];
    const [change] = changes.filter((change) => change !== undefined).sort((a, b) => a.zxid - b.zxid);
    if (change === undefined || change.zxid <= step.zxid) return;
    // The event may have overtaken this response.
    if (connection.received.get(`${eventByChange[change.type]} ${path}`)?.includes(change.zxid) === true)
      return;

    if (this.#mayBeHidden(step, path, facts.lifetimeAt(change)))
      return this.#guarantee.notChecked("an ACL may hide them");
    connection.expected.set(key, { step, path, change });
    connection.firstExpected = Math.min(connection.firstExpected, change.zxid);
  }

  /** A persistent watch must report every later known change that no ACL can hide. */
  #createPersistentWatch(step: Step, watched: string, isRecursive: boolean): PersistentWatch {
    const { byPath } = this.#facts;
    const paths = isRecursive
      ? [...byPath.keys()].filter(
          (path) => path === watched || path.startsWith(watched === "/" ? watched : `${watched}/`),
        )
      : [watched];
    const expected = paths.flatMap((path) => {
      const facts = byPath.get(path) ?? new PathFacts();
      const later = [
        ...facts.changes,
        ...facts.undated("data"),
        ...(isRecursive ? [] : [...facts.childChanges, ...facts.undated("children")]),
      ].filter(({ after, zxid }) => (after === undefined ? zxid > step.zxid : after >= step.zxid));
      const distinct = new Map(later.map((change) => [`${change.zxid} ${change.type}`, change]));
      const byZnode = groupBy([...distinct.values()], (change) => facts.lifetimeAt(change).from);
      const visible = [...byZnode.values()].flatMap((changes) => {
        if (!this.#mayBeHidden(step, path, facts.lifetimeAt(changes[0]!))) return changes;
        this.#guarantee.notChecked("an ACL may hide them", changes.length);
        return [];
      });
      return visible.flatMap((change) =>
        Array.from({ length: Math.max(1, change.times ?? 1) }, () => ({ step, path, change })),
      );
    });
    return { expected: expected.sort((a, b) => a.change.zxid - b.change.zxid), next: 0 };
  }

  /**
   * A server sends an event only to a client that may read the znode. Somebody outside the history may have
   * set its ACL. Another znode at the same path says nothing about it, and neither does a read with other
   * credentials or a later ACL.
   */
  #mayBeHidden(watch: Step, path: string, { from, to }: Lifetime): boolean {
    const { sightings } = this.#facts.byPath.get(path)!;
    const firstFrom = (zxid: Zxid): number =>
      firstThat(sightings.length, (at) => sightings[at]!.step.zxid >= zxid);
    const first = firstFrom(Math.max(from, watch.zxid + 1));
    if ((sightings[first]?.stat.aversion ?? 0) > 0 || this.#facts.hasNewAcl(path)) return true;
    if (watch.readsTree && watch.outcome === "ok") return false;
    if (this.#facts.isOpenlyCreated(path, from) && !this.#history.unreadable.has(path)) return false;
    return !sightings
      .slice(first, firstFrom(to))
      .some(({ step, stat }) => step.op === "getData" && stat.aversion === 0 && isSameReader(step, watch));
  }
}

/** True if the read comes from the session of the watch, with no credentials that the watch lacked. */
function isSameReader(read: Step, watch: Step): boolean {
  return (
    read.session === watch.session &&
    read.identities.every(({ scheme, id }) =>
      watch.identities.some((had) => had.scheme === scheme && had.id === id),
    )
  );
}

/** Removes the event of a change from `unmatched`. Returns false if the event was not received. */
function consumeEvent(
  { received, lastEvent }: ConnectionWatches,
  { path, change }: ExpectedEvent,
  unmatched: Map<string, Zxid[]>,
): boolean {
  const key = `${eventByChange[change.type]} ${path}`;
  if (change.after !== undefined) return (lastEvent.get(key) ?? 0) > change.after;
  if (!unmatched.has(key)) unmatched.set(key, [...(received.get(key) ?? [])]);
  const zxids = unmatched.get(key)!;
  const at = zxids.findIndex((zxid) => zxid === change.zxid || zxid <= 0);
  if (at === -1) return false;
  zxids.splice(at, 1);
  return true;
}

function kindsEndedBy(type: string): readonly string[] {
  if (type === "NodeChildrenChanged") return ["children"];
  if (type === "NodeDeleted") return ["data", "children"];
  return type === "NodeCreated" || type === "NodeDataChanged" ? ["data"] : [];
}
