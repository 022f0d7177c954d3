import { getOrCreate } from "../../collections.ts";
import { GuaranteeCheck } from "../../guarantee-check.ts";
import { EventReference } from "../../recorded-events.ts";
import { hasZxid } from "../../zxids.ts";
import { inOrderOfEvents } from "../history/moments.ts";
import type { Step } from "../history/steps.ts";
import type { OtherResponse, WatchStep, ZookeeperHistory } from "../history/zookeeper-history.ts";
import { referTo } from "../guarantees/describe.ts";
import { type WatchKind, confirmsWatches, watchesOf } from "../watches/watch-kinds.ts";
import { referToChange } from "./contradictions.ts";
import {
  ConnectionWatches,
  type ExpectedEvent,
  type OneShotKind,
  oneShotsEndedBy,
} from "./connection-watches.ts";
import { EventPredictor } from "./event-predictor.ts";
import type { HistoryFacts } from "./facts.ts";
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
 * Each connection has three records: `possible` has the watches that may exist and so excuse an event,
 * `expected` has the events that must come, and `received` has those that have come.
 */
class KnownWatches {
  readonly #guarantee = new GuaranteeCheck(
    "watches",
    "A watch reports a change once, and before its client can read the change.",
  );
  readonly #history: ZookeeperHistory;
  readonly #facts: HistoryFacts;
  readonly #predictor: EventPredictor;
  /** By session and server. */
  readonly #connections = new Map<string, ConnectionWatches>();
  /**
   * Before 3.9, a watch replaces one of another mode on its path. The history does not name the release, but
   * only from 3.9 on do events have zxids. So one such event shows that the modes coexist.
   */
  readonly #modesCoexist: boolean;

  constructor(history: ZookeeperHistory, facts: HistoryFacts) {
    this.#history = history;
    this.#facts = facts;
    this.#predictor = new EventPredictor(history, facts, this.#guarantee);
    this.#modesCoexist = history.watches.some(hasZxid);
  }

  check(): GuaranteeCheck {
    const { watching } = this.#history;
    if (watching.length === 0) return this.#guarantee;
    for (const moment of inOrderOfEvents(this.#history, watching)) {
      if ("sessionEvent" in moment) {
        // Only the beginning and the end of a connection name a server. An expiry does not.
        const { sessionEvent } = moment;
        if ("server" in sessionEvent) this.#resetConnection(sessionEvent);
      } else if ("watch" in moment) {
        this.#onEvent(this.#connectionFor(moment.watch.session, moment.watch.server), moment.watch);
      } else if ("invoked" in moment) {
        this.#trackRequest(moment.invoked, "sent");
      } else if ("answered" in moment) {
        this.#onReply(moment.answered);
      } else {
        // The response to an operation that is not checked still has a zxid.
        const connection = this.#connectionFor(moment.other.session, moment.other.server);
        this.#reportMissedEvents(connection, moment.other);
        connection.received.clearRecent();
      }
    }
    return this.#guarantee;
  }

  /** A connection has begun or ended, so the server holds no watches for it. */
  #resetConnection({ session, server, f }: { session: string; server: string; f: string }): void {
    const isConnect = f === "connect";
    const before = this.#connectionFor(session, server);
    const connection = new ConnectionWatches({ hasHandshake: isConnect });
    this.#connections.set(connectionKey(session, server), connection);
    // A client may send requests before its handshake is answered. Those belong to the new connection.
    if (isConnect && !before.hasHandshake) connection.possible.copyRequestsFrom(before.possible);
  }

  #connectionFor(session: string, server: string): ConnectionWatches {
    const key = connectionKey(session, server);
    return getOrCreate(this.#connections, key, () => new ConnectionWatches({ hasHandshake: false }));
  }

  /**
   * Notes the watches that a request asks for. They explain events from the moment that it is sent, because
   * an event may overtake the response. Requests for one-shot watches are counted until they are answered.
   */
  #trackRequest(step: Step, stage: "sent" | "answered"): void {
    const { possible } = this.#connectionFor(step.session, step.server);
    for (const { kinds, path } of watchesOf(step)) {
      const kind = oneShotKindIn(kinds);
      if (kind !== undefined) possible.countRequest(kind, path, stage);
      else possible.addPersistent(path);
    }
  }

  #onEvent(connection: ConnectionWatches, event: WatchStep): void {
    const { type, path, index } = event;
    const { hasHandshake, possible, expected } = connection;
    // Without the handshake, the watch may have been set before the history began.
    const needsKnownWatch = hasHandshake && oneShotsEndedBy(event).length > 0;
    if (needsKnownWatch && !possible.explains(event)) {
      // A deletion ends a data watch and a child watch with one event. A second event gets a kind of its own.
      this.#guarantee.broken({
        kind: possible.isSecondDeletion(event) ? "wrong-child-watch" : "unexpected-watch-event",
        details: { case: "unwatched-event", event: placeOfEvent(this.#history.events.at(index)), type, path },
        at: new EventReference(this.#history.events, index),
        path,
      });
    }

    if (hasHandshake || expected.awaits(event)) this.#guarantee.checked();
    connection.receive(event);
  }

  #onReply(step: Step): void {
    const connection = this.#connectionFor(step.session, step.server);
    const { op, path, zxid } = step;
    // A server removes the watches of a session before it deletes its znodes, so closing it causes no events.
    if (hasZxid(step) && op !== "closeSession")
      this.#reportMissedEvents(connection, { index: step.completedAt, f: op, zxid });

    if (op === "removeWatches") connection.expected.forgetAll(path);
    if (confirmsWatches(step)) this.#addConfirmedWatches(connection, step);
    this.#trackRequest(step, "answered");
    // This comes last, because `#expectOneShotEvent` looks for events that have overtaken this response.
    if (hasZxid(step)) connection.received.clearRecent();
  }

  #addConfirmedWatches(connection: ConnectionWatches, step: Step): void {
    for (const { kinds, path } of watchesOf(step)) {
      const kind = oneShotKindIn(kinds);
      if (kind !== undefined) this.#addOneShot(connection, step, kind, path);
      else this.#addPersistent(connection, step, path, { isRecursive: kinds.includes("recursive") });
    }
  }

  #addOneShot(connection: ConnectionWatches, step: Step, kind: OneShotKind, path: string): void {
    connection.possible.arm(kind, path);
    if (!this.#modesCoexist) connection.expected.forgetPersistent(path);
    // Without a zxid, it is unknown which changes came after the watch. It excuses events, but demands none.
    if (hasZxid(step)) this.#expectOneShotEvent(connection, step, kind, path);
  }

  #addPersistent(
    { expected }: ConnectionWatches,
    step: Step,
    path: string,
    mode: { readonly isRecursive: boolean },
  ): void {
    // Within a setWatches, the persistent watches come last, so they replace its one-shot ones, too.
    if (!this.#modesCoexist) expected.forgetAll(path);
    // An old server reports the changes that setWatches finds with the mode that the path had last. So
    // nothing is expected of a persistent watch that was restored there.
    const isRestoredOnOldServer = !this.#modesCoexist && step.op === "setWatches";
    if (!hasZxid(step) || isRestoredOnOldServer) return;
    expected.setPersistent(path, this.#predictor.eventsOfPersistentWatch(step, path, mode));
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
    connection.expected.settleUpTo(zxid, report);
  }

  /** A one-shot watch must report the first known change after the reply that set it. */
  #expectOneShotEvent(
    { expected, received }: ConnectionWatches,
    step: Step,
    kind: OneShotKind,
    path: string,
  ): void {
    const facts = this.#facts.byPath.get(path);
    // Setting a watch again does not add a second one, so an earlier expectation stays as it is.
    if (facts === undefined || expected.hasOneShot(kind, path)) return;
    // setWatches reports a missed change at once, instead of setting the watch.
    const hasFiredAtOnce = step.op === "setWatches" && received.hasRecentAt(path);
    if (hasFiredAtOnce) return;

    const change = this.#predictor.firstChangeAfter(step, kind, facts);
    if (change === undefined || change.zxid <= step.zxid) return;
    const event = { step, path, change };
    const hasOvertakenResponse = received.recentFor(event).some(({ zxid }) => zxid === change.zxid);
    if (hasOvertakenResponse) return;

    if (this.#predictor.mayBeHidden(step, path, facts.lifetimeAt(change)))
      return this.#guarantee.notChecked("an ACL may hide them");
    expected.setOneShot(kind, event);
  }
}

function connectionKey(session: string, server: string): string {
  return `${session} ${server}`;
}

/** The kind of a one-shot watch, which has only one. Undefined for a persistent or recursive watch. */
function oneShotKindIn(kinds: readonly WatchKind[]): OneShotKind | undefined {
  return kinds.find((kind) => kind === "data" || kind === "children");
}
