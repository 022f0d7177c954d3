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
import {
  ConnectionWatches,
  type ExpectedEvent,
  type PersistentWatch,
  kindsEndedBy,
} from "./connection-watches.ts";
import type { HistoryFacts } from "./facts.ts";
import { type KnownChange, type Lifetime, PathFacts, changeAfter } from "./path-facts.ts";
import { placeOfEvent } from "../../event-names.ts";

/**
 * Finds watches that stayed silent although their connection got a response from after a known change, and
 * events without a watch. It checks only watches whose request is in the history. O(n log n) for one-shot
 * watches.
 */
export function checkKnownWatches(history: ZookeeperHistory, facts: HistoryFacts): GuaranteeCheck {
  return new KnownWatches(history, facts).check();
}

/**
 * Goes through the history in order. When a response confirms a watch, the facts say which later changes it
 * has to report. Each event meets such an expectation, and each response reports those that are overdue.
 *
 * For example, a getData sets a watch on /a at zxid 5, and any client's Stat shows that /a was written at 8.
 * The connection must then get an event before its first response with a zxid of 8 or more. Writes that the
 * history lacks can only make that event come sooner.
 *
 * A one-shot watch has a key such as "data /a". It is *requested* until its response, and then *armed*. It is
 * also *expected* if a change is known that must fire it. An *undated* change is only known to lie between
 * two zxids.
 */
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
      } else if ("watch" in moment) {
        this.#onEvent(this.#connectionFor(moment.watch.session, moment.watch.server), moment.watch);
      } else if ("invoked" in moment) {
        this.#countRequest(moment.invoked, 1);
      } else if ("answered" in moment) {
        this.#onReply(moment.answered);
      } else {
        // The response to an operation that is not checked still has a zxid.
        const connection = this.#connectionFor(moment.other.session, moment.other.server);
        this.#reportMissedEvents(connection, moment.other);
        connection.received.clear();
      }
    }
    return this.#guarantee;
  }

  #restart(session: string, server: string, isConnect: boolean): void {
    const before = this.#connectionFor(session, server);
    const connection = new ConnectionWatches({ hasHandshake: isConnect });
    this.#connections.set(`${session} ${server}`, connection);
    if (!isConnect || before.hasHandshake) return;
    // A client may send requests before its handshake is answered.
    for (const [key, count] of before.requested) connection.requested.set(key, count);
    for (const path of before.persistentPaths) connection.persistentPaths.add(path);
  }

  #connectionFor(session: string, server: string): ConnectionWatches {
    const key = `${session} ${server}`;
    let connection = this.#connections.get(key);
    if (connection === undefined) {
      connection = new ConnectionWatches({ hasHandshake: false });
      this.#connections.set(key, connection);
    }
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

  #onEvent(connection: ConnectionWatches, event: WatchStep): void {
    const { type, path, index } = event;
    const keys = kindsEndedBy(type).map((kind) => `${kind} ${path}`);
    const isExplained =
      keys.some((key) => connection.armed.has(key) || connection.requested.has(key)) ||
      pathsUpwards(path).some((above) => connection.persistentPaths.has(above));
    const repeatsDeletion = type === "NodeDeleted" && connection.endedBoth === path;
    // Without the handshake, the watch may have been set before the history began.
    if (connection.hasHandshake && keys.length > 0 && !isExplained)
      this.#guarantee.broken({
        kind: repeatsDeletion ? "wrong-child-watch" : "unexpected-watch-event",
        details: { case: "unwatched-event", event: placeOfEvent(this.#history.events.at(index)), type, path },
        at: new EventReference(this.#history.events, index),
        path,
      });
    if (connection.hasHandshake || keys.some((key) => connection.expected.has(key)))
      this.#guarantee.checked();
    connection.receive(event, keys);
  }

  #onReply(step: Step): void {
    const connection = this.#connectionFor(step.session, step.server);
    const { op, path, zxid } = step;
    // A server removes the watches of a session before it deletes its znodes.
    if (zxid > 0 && op !== "closeSession")
      this.#reportMissedEvents(connection, { index: step.completedAt, f: op, zxid });
    if (op === "removeWatches") connection.forget(path);
    if (confirmsWatches(step)) this.#setWatches(connection, step);
    this.#countRequest(step, -1);
    if (zxid > 0) connection.received.clear();
  }

  #setWatches(connection: ConnectionWatches, step: Step): void {
    for (const { kinds, path: watched, list } of watchesOf(step)) {
      const [kind] = kinds;
      const isOneShot = kind === "data" || kind === "children";
      if (isOneShot) connection.armed.add(`${kind} ${watched}`);
      if (!this.#modesCoexist) {
        // The new watch replaces one of the other mode. Within setWatches, the persistent ones come last.
        if (isOneShot) connection.persistentWatches.delete(watched);
        else connection.forget(watched);
      }
      if (step.zxid <= 0) continue;

      // An old server reports the changes that setWatches finds with the mode that the path had last.
      const isRestoredOnOldServer = !this.#modesCoexist && list !== undefined;
      if (isOneShot) this.#expectOneShotEvent(connection, step, kind, watched);
      else if (!isRestoredOnOldServer) {
        const watch = this.#createPersistentWatch(step, watched, kind === "recursive");
        connection.persistentWatches.set(watched, watch);
      }
    }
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
    connection.settleUpTo(zxid, report);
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

    const change = this.#firstChangeAfter(step, kind, facts);
    if (change === undefined || change.zxid <= step.zxid) return;
    // The event may have overtaken this response.
    if (connection.received.get(`${eventByChange[change.type]} ${path}`)?.includes(change.zxid) === true)
      return;

    if (this.#mayBeHidden(step, path, facts.lifetimeAt(change)))
      return this.#guarantee.notChecked("an ACL may hide them");
    connection.expectOneShot(key, { step, path, change });
  }

  /** The earliest of an undated change, a dated one, and the end of the session that owns the znode. */
  #firstChangeAfter(step: Step, kind: "data" | "children", facts: PathFacts): KnownChange | undefined {
    const undated = facts.undated(kind);
    const changes = [
      undated[firstThat(undated.length, (at) => undated[at]!.after! >= step.zxid)],
      changeAfter(kind === "children" ? facts.childChanges : facts.changes, step.zxid),
      kind === "data" ? this.#facts.endOfOwner(step.stat) : undefined,
    ];
    return changes.filter((change) => change !== undefined).sort((a, b) => a.zxid - b.zxid)[0];
  }

  /** A persistent watch must report every later known change that no ACL can hide. */
  #createPersistentWatch(step: Step, watched: string, isRecursive: boolean): PersistentWatch {
    const { byPath } = this.#facts;
    const paths = isRecursive
      ? [...byPath.keys()].filter(
          (path) => path === watched || path.startsWith(watched === "/" ? watched : `${watched}/`),
        )
      : [watched];
    const expected = paths.flatMap((path) => this.#expectedOfPath(step, path, isRecursive));
    return { expected: expected.sort((a, b) => a.change.zxid - b.change.zxid), next: 0 };
  }

  #expectedOfPath(step: Step, path: string, isRecursive: boolean): readonly ExpectedEvent[] {
    const facts = this.#facts.byPath.get(path) ?? new PathFacts();
    // A recursive watch gets no NodeChildrenChanged.
    const childChanges = isRecursive ? [] : [...facts.childChanges, ...facts.undated("children")];
    const later = [...facts.changes, ...facts.undated("data"), ...childChanges].filter(({ after, zxid }) =>
      after === undefined ? zxid > step.zxid : after >= step.zxid,
    );
    const distinct = new Map(later.map((change) => [`${change.zxid} ${change.type}`, change]));

    // Each znode that has held the path has its own ACL.
    const byZnode = groupBy(distinct.values(), (change) => facts.lifetimeAt(change).from);
    const visible = [...byZnode.values()].flatMap((changes) => {
      if (!this.#mayBeHidden(step, path, facts.lifetimeAt(changes[0]!))) return changes;
      this.#guarantee.notChecked("an ACL may hide them", changes.length);
      return [];
    });
    // A multi that repeats a change causes one event each time.
    return visible.flatMap((change) =>
      Array.from({ length: Math.max(1, change.times ?? 1) }, () => ({ step, path, change })),
    );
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
    const hasAclChanged = (sightings[first]?.stat.aversion ?? 0) > 0 || this.#facts.hasNewAcl(path);
    if (hasAclChanged) return true;
    // Three things show that the client may read: the watch's own read, an open ACL, or a later read.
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
