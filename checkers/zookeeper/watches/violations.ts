import type { Blame } from "../../../model/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { blameOneOf } from "../../blame.ts";
import type { GuaranteeCheck } from "../../guarantee-check.ts";
import { EventReference, type RecordedEvents } from "../../recorded-events.ts";
import { noticeOf, type WrongNotice, type Doubt, type KindWith } from "../../sentences/index.ts";
import type { Step } from "../history/steps.ts";
import type { WatchStep } from "../history/zookeeper-history.ts";
import { referTo } from "../guarantees/describe.ts";
import type { ZnodeChange } from "../replay/state.ts";
import type { SuspectServers } from "../replay/suspects.ts";
import { eventByChange, relativeZxidOf, type WatchList } from "./watch-kinds.ts";
import type { Registration } from "./watch-table.ts";

/** An event that was delivered. */
export interface DeliveredEvent {
  readonly zxid: Zxid;
  /** The index in the history. */
  readonly index: number;
}

interface WatchViolationsOptions {
  /** It receives the violations. */
  readonly guarantee: GuaranteeCheck;
  readonly events: RecordedEvents;
  readonly suspects: SuspectServers;
  /** True if a session may have watches whose requests came before the history. */
  readonly mayHaveUnseenWatches: (session: string) => boolean;
  /** Present if it is not certain which connection has which watches. All findings are then undecided. */
  readonly doubt: Doubt | undefined;
}

/**
 * Reports violations of the guarantees of watches, with one method for each kind. `seenAt` is the index of
 * the response or watch event that came while a due event was still missing.
 */
export class WatchViolations {
  readonly #guarantee: GuaranteeCheck;
  readonly #events: RecordedEvents;
  readonly #suspects: SuspectServers;
  readonly #mayHaveUnseenWatches: (session: string) => boolean;
  readonly #doubt: Doubt | undefined;

  constructor({ guarantee, events, suspects, mayHaveUnseenWatches, doubt }: WatchViolationsOptions) {
    this.#guarantee = guarantee;
    this.#events = events;
    this.#suspects = suspects;
    this.#mayHaveUnseenWatches = mayHaveUnseenWatches;
    this.#doubt = doubt;
  }

  /** A watch has not reported a change in time. */
  missedEvent(change: ZnodeChange, { kind, path, step, zxid }: Registration, seenAt: number): void {
    this.#guarantee.broken({
      kind: "missed-watch-event",
      details: {
        watch: { kind, path, zxid },
        setBy: referTo(step),
        event: { type: eventByChange[change.type], path: change.path, zxid: change.zxid },
        shownBy: this.#eventAt(seenAt).place,
      },
      at: this.#eventAt(seenAt),
      with: [step.invocation, step.completion],
      blame: this.#blame(seenAt, change.path),
      path: change.path,
      zxid: change.zxid,
      doubt: this.#doubt,
    });
  }

  /** An event came after a reply that could already show its change. */
  afterReply(event: WatchStep, reply: Step): void {
    this.#guarantee.broken({
      kind: "late-watch-event",
      details: { event: noticeOf(event), reply: referTo(reply) },
      at: this.#eventAt(event.index),
      with: [reply.completion],
      path: event.path,
      doubt: this.#doubt,
    });
  }

  /** An event came after one with a greater zxid. */
  outOfOrder(event: WatchStep, before: DeliveredEvent): void {
    const { session, index } = event;
    this.#guarantee.broken({
      kind: "reordered-watch-events",
      details: {
        session,
        earlier: before.zxid,
        toldAt: this.#eventAt(before.index).place,
        event: noticeOf(event),
      },
      at: this.#eventAt(index),
      path: event.path,
      doubt: this.#doubt,
    });
  }

  /** A request was sent after an event had come, but its response has a lower zxid than that event. */
  responseAfterEvent(step: Step, delivered: DeliveredEvent): void {
    this.#guarantee.broken({
      kind: "response-behind-watch-event",
      details: {
        operation: referTo(step),
        told: delivered.zxid,
        toldAt: this.#eventAt(delivered.index).place,
      },
      at: step.reply,
      doubt: this.#doubt,
    });
  }

  /** No watch can have sent the event. That is a violation only if all watches of the session are known. */
  noWatch(event: WatchStep): void {
    if (this.#mayHaveUnseenWatches(event.session)) return;
    this.#reportWrongEvent("unexpected-watch-event", event);
  }

  /** The transaction with the event's zxid did not make that change. */
  withoutChange(event: WatchStep): void {
    this.#reportWrongEvent("watch-event-without-change", event);
  }

  /** The event came more often than its transaction made the change. */
  repeated(event: WatchStep): void {
    this.#reportWrongEvent("repeated-watch-event", event);
  }

  /** The server sends zxids, but this event has none, and no setWatches explains that. */
  withoutZxid(event: WatchStep): void {
    this.#reportWrongEvent("watch-event-without-zxid", event);
  }

  /** A setWatches has not reported a change that happened while its client was disconnected. */
  missedOnReconnect(step: Step, list: WatchList, path: string, seenAt: number): void {
    this.#guarantee.broken({
      kind: "missed-change-on-reconnect",
      details: { setBy: referTo(step), list, path, since: relativeZxidOf(step) },
      at: this.#eventAt(seenAt),
      with: [step.invocation, step.completion],
      blame: this.#blame(seenAt, path),
      path,
      doubt: this.#doubt,
    });
  }

  #eventAt(index: number): EventReference {
    return new EventReference(this.#events, index);
  }

  /** Blames the server of the event, or one whose wrong response about the path the replay has adopted. */
  #blame(index: number, path: string): Blame {
    return blameOneOf([this.#events.at(index).server, ...this.#suspects.forPath(path)]);
  }

  #reportWrongEvent(kind: KindWith<WrongNotice>, event: WatchStep): void {
    this.#guarantee.broken({
      kind,
      details: { session: event.session, event: noticeOf(event) },
      at: this.#eventAt(event.index),
      blame: this.#blame(event.index, event.path),
      path: event.path,
      doubt: this.#doubt,
    });
  }
}
