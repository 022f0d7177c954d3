import { getOrCreate } from "../../collections.ts";
import { GuaranteeCheck } from "../../guarantee-check.ts";
import { EventReference } from "../../recorded-events.ts";
import { hasZxid } from "../../zxids.ts";
import { inOrderOfEvents, responseOf } from "../history/moments.ts";
import type { Step } from "../history/steps.ts";
import type { OtherResponse, WatchStep, ZookeeperHistory } from "../history/zookeeper-history.ts";
import { referTo } from "../guarantees/describe.ts";
import { ConnectionsWithZxids } from "../watches/connections-with-zxids.ts";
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
 *
 * A client may record a response late: after an event, after a later response, or after the end of its
 * connection. A server answers in order, so a request counts as answered once a later one is.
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
  readonly #withZxids: ConnectionsWithZxids;

  constructor(history: ZookeeperHistory, facts: HistoryFacts) {
    this.#history = history;
    this.#facts = facts;
    this.#predictor = new EventPredictor(history, facts, this.#guarantee);
    this.#withZxids = new ConnectionsWithZxids(history);
  }

  check(): GuaranteeCheck {
    const { watching, open } = this.#history;
    if (watching.length === 0) return this.#guarantee;
    const requests = new Set([...watching, ...open.filter(({ outcome }) => outcome === "unknown")]);
    for (const moment of inOrderOfEvents(this.#history, [...requests])) {
      if ("sessionEvent" in moment) {
        // Only the beginning and the end of a connection name a server. An expiry does not.
        const { sessionEvent } = moment;
        if ("server" in sessionEvent) this.#resetConnection(sessionEvent, moment.index);
      } else if ("watch" in moment) {
        this.#onEvent(this.#connectionFor(moment.watch.session, moment.watch.server), moment.watch);
      } else if ("invoked" in moment) {
        this.#onRequest(this.#connectionFor(moment.invoked.session, moment.invoked.server), moment.invoked);
      } else if ("answered" in moment) {
        this.#onResponse(responseOf(moment.answered));
        this.#allowCarriedWatches(moment.answered);
      } else {
        // The response to an operation that is not checked still has a zxid.
        this.#onResponse(moment.other);
      }
    }
    return this.#guarantee;
  }

  /** A connection has begun or ended, so the server holds no watches for it. */
  #resetConnection(
    { session, server, f }: { session: string; server: string; f: string },
    startIndex: number,
  ): void {
    const isConnect = f === "connect";
    const before = this.#connectionFor(session, server);
    const connection = new ConnectionWatches({ hasHandshake: isConnect, startIndex });
    this.#connections.set(connectionKey(session, server), connection);
    // A client may send requests before its handshake is answered. Those belong to the new connection.
    if (isConnect && !before.hasHandshake) connection.copyRequestsFrom(before);
  }

  #connectionFor(session: string, server: string): ConnectionWatches {
    const key = connectionKey(session, server);
    return getOrCreate(
      this.#connections,
      key,
      () => new ConnectionWatches({ hasHandshake: false, startIndex: 0 }),
    );
  }

  /**
   * Notes the watches that a request asks for. They explain events from the moment that it is sent, because
   * an event may overtake the response. Requests for one-shot watches are counted until they are answered.
   */
  #onRequest(connection: ConnectionWatches, step: Step): void {
    if (step.outcome !== "unsent") connection.pending.push(step);
    this.#trackRequest(connection, step, "sent");
  }

  #trackRequest({ possible }: ConnectionWatches, step: Step, stage: "sent" | "answered"): void {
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

  /** Applies the requests up to this response's own, and reports the events that had to come before it. */
  #onResponse(response: OtherResponse): void {
    // A server answers addAuth outside the order of the other requests.
    if (response.f === "addAuth") return;
    const connection = this.#connectionFor(response.session, response.server);
    const { pending } = connection;
    while (pending[0] !== undefined && pending[0].invokedAt <= response.invokedAt)
      this.#applyRequest(connection, pending.shift()!);

    // A server removes the watches of a session before it deletes its znodes, so closing it causes no events.
    if (hasZxid(response) && response.f !== "closeSession") this.#reportMissedEvents(connection, response);
  }

  #applyRequest(connection: ConnectionWatches, step: Step): void {
    // Only a later request has a response. So the client may have reconnected, which ends its watches.
    if (!step.isAnswered) return connection.assumeReconnect();

    // This comes first, because the request may remove or replace a watch that still owes an event.
    if (hasZxid(step)) this.#reportMissedEvents(connection, responseOf(step));
    if (step.op === "removeWatches") connection.expected.forgetAll(step.path);
    if (confirmsWatches(step)) this.#addConfirmedWatches(connection, step);
    this.#trackRequest(connection, step, "answered");
  }

  /**
   * If a handshake lies between a request and its response, the client may have sent the request on either
   * connection. Its watches then excuse events on the new one.
   */
  #allowCarriedWatches(step: Step): void {
    if (!step.setsWatches || !confirmsWatches(step)) return;
    const { hasHandshake, startIndex, possible } = this.#connectionFor(step.session, step.server);
    if (!hasHandshake || step.invokedAt > startIndex) return;
    for (const { kinds, path } of watchesOf(step)) {
      const kind = oneShotKindIn(kinds);
      if (kind !== undefined) possible.arm(kind, path);
      else possible.addPersistent(path);
    }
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
    if (!this.#modesCoexist(connection, step)) connection.expected.forgetPersistent(path);
    // Without a zxid, it is unknown which changes came after the watch. It excuses events, but demands none.
    if (hasZxid(step)) this.#expectOneShotEvent(connection, step, kind, path);
  }

  #addPersistent(
    connection: ConnectionWatches,
    step: Step,
    path: string,
    mode: { readonly isRecursive: boolean },
  ): void {
    const { expected } = connection;
    // Within a setWatches, the persistent watches come last, so they replace its one-shot ones, too.
    if (!this.#modesCoexist(connection, step)) expected.forgetAll(path);
    if (!hasZxid(step)) return;
    expected.setPersistent(path, step, this.#predictor.eventsOfPersistentWatch(step, path, mode));
  }

  /**
   * Before 3.9, a watch replaces one of another mode on its path. The history does not name the release, but
   * only from 3.9 on do events have zxids. In a rolling upgrade, each connection may have another release.
   */
  #modesCoexist({ received }: ConnectionWatches, { session, invokedAt }: Step): boolean {
    return received.hasZxids || this.#withZxids.has(session, invokedAt);
  }

  /** A reply must follow the events of all changes up to its zxid. */
  #reportMissedEvents(connection: ConnectionWatches, response: OtherResponse): void {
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
    connection.expected.settleUpTo(response, report);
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
    if (received.mayHaveEnded(kind, path, step)) return;

    const change = this.#predictor.firstChangeAfter(step, kind, facts);
    if (change === undefined || change.zxid <= step.zxid) return;
    if (this.#predictor.mayBeHidden(step, path, facts.lifetimeAt(change)))
      return this.#guarantee.notChecked("an ACL may hide them");
    expected.setOneShot(kind, { step, path, change });
  }
}

function connectionKey(session: string, server: string): string {
  return `${session} ${server}`;
}

/** The kind of a one-shot watch, which has only one. Undefined for a persistent or recursive watch. */
function oneShotKindIn(kinds: readonly WatchKind[]): OneShotKind | undefined {
  return kinds.find((kind) => kind === "data" || kind === "children");
}
