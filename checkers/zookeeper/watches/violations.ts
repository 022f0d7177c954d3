import type { Blame, GuaranteeKind } from "../../../model/index.ts";
import { type Zxid, formatZxid } from "../../../model/zxid.ts";
import { blameOneOf } from "../../blame.ts";
import type { PromiseCheck } from "../../promise-check.ts";
import { EventReference, type RecordedEvents } from "../../recorded-events.ts";
import type { Step } from "../history/steps.ts";
import type { WatchStep } from "../history/zookeeper-history.ts";
import { nameOf } from "../promises/describe.ts";
import type { ZnodeChange } from "../replay/state.ts";
import type { SuspectServers } from "../replay/suspects.ts";
import { eventOf, type WatchList } from "./watch-kinds.ts";
import type { Registration } from "./watch-table.ts";

/** An event that was delivered. */
export interface DeliveredEvent {
  readonly zxid: Zxid;
  /** The index in the history. */
  readonly index: number;
}

/** Describes violations of the promises of watches. */
export class WatchViolations {
  readonly #promise: PromiseCheck;
  readonly #events: RecordedEvents;
  readonly #suspects: SuspectServers;

  readonly #doubt: string | undefined;
  /** True if a session may have watches from before the history. */
  readonly #mayHaveOlder: (session: string) => boolean;

  /** `doubt` is set if it is not certain which connection has which watches. */
  constructor(
    promise: PromiseCheck,
    events: RecordedEvents,
    suspects: SuspectServers,
    mayHaveOlder: (session: string) => boolean,
    doubt?: string,
  ) {
    this.#promise = promise;
    this.#events = events;
    this.#suspects = suspects;
    this.#doubt = doubt;
    this.#mayHaveOlder = mayHaveOlder;
  }

  /** An event of the history proves that a watch should have reported a change before it. */
  left(change: ZnodeChange, { kind, path, step, zxid }: Registration, seenAt: number): void {
    const what = `the ${kind} watch on ${path}, set by ${nameOf(step)} at zxid ${formatZxid(zxid)}`;
    const of = change.path === path ? "" : ` of ${change.path}`;
    const missing = `did not tell the change at zxid ${formatZxid(change.zxid)}${of} before ${this.#event(seenAt).name} showed it`;
    const which = `${eventOf[change.type]} is missing`;
    const others = [step.invocation, step.completion];
    this.#promise.broken({
      kind: "missed-watch-event",
      summary: `${what}, ${missing}: ${which}`,
      at: this.#event(seenAt),
      with: others,
      blame: this.#blame(seenAt, change.path),
      path: change.path,
      zxid: change.zxid,
      doubt: this.#doubt,
    });
  }

  afterReply(watch: WatchStep, reply: Step): void {
    const what = `the event ${nameOfEvent(watch)} came after the reply to ${nameOf(reply)}`;
    const shown = `${what}, which shows zxid ${formatZxid(reply.zxid)}`;
    this.#promise.broken({
      kind: "late-watch-event",
      summary: shown,
      at: this.#event(watch.index),
      with: [reply.completion],
      path: watch.path,
      doubt: this.#doubt,
    });
  }

  outOfOrder(watch: WatchStep, before: DeliveredEvent): void {
    const { session, index } = watch;
    const what = `session ${session} was told of zxid ${formatZxid(before.zxid)} at ${this.#event(before.index).name}`;
    this.#promise.broken({
      kind: "reordered-watch-events",
      summary: `${what}, then of ${nameOfEvent(watch)}`,
      at: this.#event(index),
      path: watch.path,
      doubt: this.#doubt,
    });
  }

  answerAfterEvent(step: Step, told: DeliveredEvent): void {
    const what = `${nameOf(step)} was answered at zxid ${formatZxid(step.zxid)}`;
    const after = `after an event of zxid ${formatZxid(told.zxid)} (${this.#event(told.index).name})`;
    this.#promise.broken({
      kind: "response-behind-watch-event",
      summary: `${what}, ${after}`,
      at: step.reply,
      doubt: this.#doubt,
    });
  }

  noWatch(watch: WatchStep): void {
    if (this.#mayHaveOlder(watch.session)) return;
    const why =
      "for which it had no watch: it was never set, or has fired before, or had something else to tell first";
    this.#broken("unexpected-watch-event", watch, why);
  }

  notMade(watch: WatchStep): void {
    this.#broken("watch-event-without-change", watch, "which is no change that this transaction made");
  }

  tooOften(watch: WatchStep): void {
    this.#broken("repeated-watch-event", watch, "once more than the change was made");
  }

  withoutZxid(watch: WatchStep): void {
    const why = "although its server tells zxids, and it was not setting watches again that had missed this";
    this.#broken("watch-event-without-zxid", watch, why);
  }

  missedUntold(step: Step, list: WatchList, path: string, seenAt: number): void {
    const what = `${nameOf(step)} set the ${list === "children" ? "children" : "data"} watch on ${path} again`;
    const since = `what had changed since zxid ${formatZxid(step.request["relativeZxid"] as number)} was not told`;
    const others = [step.invocation, step.completion];
    this.#promise.broken({
      kind: "missed-change-on-reconnect",
      summary: `${what}, and ${since}`,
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
    return blameOneOf([this.#events.at(index).server, ...this.#suspects.of(path)]);
  }

  #broken(kind: GuaranteeKind, watch: WatchStep, why: string): void {
    const what = `session ${watch.session} was told ${nameOfEvent(watch)}, ${why}`;
    this.#promise.broken({
      kind,
      summary: what,
      at: this.#event(watch.index),
      blame: this.#blame(watch.index, watch.path),
      path: watch.path,
      doubt: this.#doubt,
    });
  }
}

function nameOfEvent({ type, path, zxid }: WatchStep): string {
  return zxid > 0 ? `${type} ${path} of zxid ${formatZxid(zxid)}` : `${type} ${path} without a zxid`;
}
