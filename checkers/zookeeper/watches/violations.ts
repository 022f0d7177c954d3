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

/** Describes violations of the guarantees of watches. */
export class WatchViolations {
  readonly #guarantee: GuaranteeCheck;
  readonly #events: RecordedEvents;
  readonly #suspects: SuspectServers;

  readonly #doubt: Doubt | undefined;
  /** True if a session may have watches from before the history. */
  readonly #mayHaveOlder: (session: string) => boolean;

  /** `doubt` is set if it is not certain which connection has which watches. */
  constructor(
    guarantee: GuaranteeCheck,
    events: RecordedEvents,
    suspects: SuspectServers,
    mayHaveOlder: (session: string) => boolean,
    doubt?: Doubt,
  ) {
    this.#guarantee = guarantee;
    this.#events = events;
    this.#suspects = suspects;
    this.#doubt = doubt;
    this.#mayHaveOlder = mayHaveOlder;
  }

  /** An event of the history proves that a watch should have reported a change before it. */
  missedEvent(change: ZnodeChange, { kind, path, step, zxid }: Registration, seenAt: number): void {
    const others = [step.invocation, step.completion];
    this.#guarantee.broken({
      kind: "missed-watch-event",
      details: {
        watch: { kind, path, zxid },
        setBy: referTo(step),
        event: { type: eventByChange[change.type], path: change.path, zxid: change.zxid },
        shownBy: this.#event(seenAt).place,
      },
      at: this.#event(seenAt),
      with: others,
      blame: this.#blame(seenAt, change.path),
      path: change.path,
      zxid: change.zxid,
      doubt: this.#doubt,
    });
  }

  afterReply(watch: WatchStep, reply: Step): void {
    this.#guarantee.broken({
      kind: "late-watch-event",
      details: { event: noticeOf(watch), reply: referTo(reply) },
      at: this.#event(watch.index),
      with: [reply.completion],
      path: watch.path,
      doubt: this.#doubt,
    });
  }

  outOfOrder(watch: WatchStep, before: DeliveredEvent): void {
    const { session, index } = watch;
    this.#guarantee.broken({
      kind: "reordered-watch-events",
      details: {
        session,
        earlier: before.zxid,
        toldAt: this.#event(before.index).place,
        event: noticeOf(watch),
      },
      at: this.#event(index),
      path: watch.path,
      doubt: this.#doubt,
    });
  }

  responseAfterEvent(step: Step, delivered: DeliveredEvent): void {
    this.#guarantee.broken({
      kind: "response-behind-watch-event",
      details: { operation: referTo(step), told: delivered.zxid, toldAt: this.#event(delivered.index).place },
      at: step.reply,
      doubt: this.#doubt,
    });
  }

  noWatch(watch: WatchStep): void {
    if (this.#mayHaveOlder(watch.session)) return;
    this.#report("unexpected-watch-event", watch);
  }

  withoutChange(watch: WatchStep): void {
    this.#report("watch-event-without-change", watch);
  }

  reportRepeated(watch: WatchStep): void {
    this.#report("repeated-watch-event", watch);
  }

  withoutZxid(watch: WatchStep): void {
    this.#report("watch-event-without-zxid", watch);
  }

  missedOnReconnect(step: Step, list: WatchList, path: string, seenAt: number): void {
    const others = [step.invocation, step.completion];
    this.#guarantee.broken({
      kind: "missed-change-on-reconnect",
      details: { setBy: referTo(step), list, path, since: relativeZxidOf(step) },
      at: this.#event(seenAt),
      with: others,
      blame: this.#blame(seenAt, path),
      path,
      doubt: this.#doubt,
    });
  }

  #event(index: number): EventReference {
    return new EventReference(this.#events, index);
  }

  #blame(index: number, path: string): Blame {
    return blameOneOf([this.#events.at(index).server, ...this.#suspects.forPath(path)]);
  }

  #report(kind: KindWith<WrongNotice>, watch: WatchStep): void {
    this.#guarantee.broken({
      kind,
      details: { session: watch.session, event: noticeOf(watch) },
      at: this.#event(watch.index),
      blame: this.#blame(watch.index, watch.path),
      path: watch.path,
      doubt: this.#doubt,
    });
  }
}
