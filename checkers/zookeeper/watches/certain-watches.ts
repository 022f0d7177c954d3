import type { Zxid } from "../../../model/index.ts";
import { MinHeap } from "../../min-heap.ts";
import type { ZnodeChange } from "../replay/state.ts";
import type { WatchStep } from "../history/zookeeper-history.ts";
import type { WatchViolations } from "./violations.ts";
import { eventByChange } from "./watch-kinds.ts";
import { type Registration, WatchTable } from "./watch-table.ts";

/**
 * The watches that a server certainly holds for a connection, and the events that they send while it applies
 * transactions. Watches with known changes are on a heap by their next change, so that each transaction
 * visits only those that it triggers. Ended watches stay on the heap, and are skipped when they come up.
 *
 * An event is *fired* when its transaction is applied, and *consumed* when the history delivers it. A server
 * sends events and replies in the order of their zxids. So an event is *missed* if something later arrives
 * first. For example, /a is watched and changes at zxid 7, so the watch is `dueZxid` at 7:
 *
 *     the event for /a arrives     advanceTo(7) fires it, and consume() takes it
 *     a reply with zxid 6 arrives  advanceToReply(6) fires nothing
 *     a reply with zxid 7 arrives  advanceToReply(7) reports the event as missed, unless it was consumed
 *
 * `seenAt` is always the index in the history of what has arrived, which is the proof of a miss.
 */
export class CertainWatches extends WatchTable {
  readonly #watchesByDue = new MinHeap<Registration>(({ dueZxid }) => dueZxid);
  readonly #fired: FiredEvents;

  constructor(violations: WatchViolations) {
    super();
    this.#fired = new FiredEvents(violations);
  }

  override set(watch: Registration): void {
    super.set(watch);
    if (watch.dueZxid < Infinity) this.#watchesByDue.push(watch);
  }

  /** True if an event is due that was not delivered yet. */
  get hasFired(): boolean {
    return this.#fired.hasUndelivered;
  }

  /** The zxid of the next transaction that triggers a watch; Infinity if none is known. */
  get nextDue(): Zxid {
    // `popUntil(limit)` removes one watch, if that is due by the limit. Here it drops ended ones from the
    // top.
    while (this.#watchesByDue.peek?.isOver === true) this.#watchesByDue.popUntil(Infinity);
    return this.#watchesByDue.peek?.dueZxid ?? Infinity;
  }

  /** True if the transaction has already triggered the event. */
  isFired(change: ZnodeChange): boolean {
    return this.#fired.has(change);
  }

  /** Forgets all events, whether due or delivered. Another server may lag behind, and send the same ones. */
  forget(): void {
    this.#fired.clear();
  }

  /** Applies all transactions up to a zxid. The events of earlier ones must have been delivered. */
  advanceTo(zxid: Zxid, seenAt: number): void {
    // Something newer has arrived, so the undelivered events of the last transaction are overdue.
    if (this.#fired.zxid < zxid) this.#fired.reportMissed(seenAt);
    for (;;) {
      const watch = this.#watchesByDue.popUntil(zxid);
      if (watch === undefined) return;
      if (watch.isOver) continue;
      const { dueZxid } = watch;
      this.#fired.reportMissed(seenAt);
      this.#fire(watch, dueZxid);
      this.#fireRemaining(dueZxid);
      // The events of `zxid` itself may still arrive.
      if (dueZxid < zxid) this.#fired.reportMissed(seenAt);
    }
  }

  /** Completes a transaction: fires the other watches that are due at its zxid. */
  #fireRemaining(zxid: Zxid): void {
    for (;;) {
      const watch = this.#watchesByDue.popUntil(zxid);
      if (watch === undefined) break;
      if (!watch.isOver) this.#fire(watch, zxid);
    }
    this.#fired.sortUndelivered();
  }

  /** A reply with that zxid is delivered. All events up to it must have been delivered. */
  advanceToReply(zxid: Zxid, seenAt: number): void {
    this.advanceTo(zxid, seenAt);
    // Unlike an event, a reply must also follow the events of its own zxid, which `advanceTo` has left open.
    if (this.#fired.zxid <= zxid) this.#fired.reportMissed(seenAt);
  }

  /** Sets a watch that the last applied transaction, at `zxid`, still triggers. */
  setLate(watch: Registration, zxid: Zxid): void {
    // This bypasses the heap. `#fire` puts the watch there if it has further changes to report.
    super.set(watch);
    this.#fire(watch, zxid);
    this.#fired.sortUndelivered();
  }

  /**
   * Takes an event as one of those that are due. Undefined if it is not, or if another event of its path must
   * come first.
   */
  consume(event: WatchStep): ZnodeChange | undefined {
    return this.#fired.consume(event);
  }

  /** Sends the changes of the transaction: a one-shot watch the first one, other watches all of them. */
  #fire(watch: Registration, zxid: Zxid): void {
    const { changes } = watch;
    this.#fired.enterTransaction(zxid);
    while (watch.dueZxid === zxid) {
      // Advancing `next` also moves `watch.dueZxid` to the following change.
      const change = changes[watch.next++] as ZnodeChange;
      this.#fired.add(change, watch);
      if (watch.isOneShot) return this.end(watch);
    }
    if (watch.dueZxid < Infinity) this.#watchesByDue.push(watch);
  }
}

/** Below the zxid of every transaction. */
const nothingFired: Zxid = -1;

/** The events of the last transaction that has triggered a watch. */
class FiredEvents {
  /** The zxid of that transaction. */
  zxid: Zxid = nothingFired;
  readonly #violations: WatchViolations;
  /** Its events, whether delivered or not. */
  readonly #all = new Set<ZnodeChange>();
  /** The events that must be delivered before anything with a later zxid, each with a watch that sends it. */
  readonly #undelivered = new Map<ZnodeChange, Registration>();

  constructor(violations: WatchViolations) {
    this.#violations = violations;
  }

  get hasUndelivered(): boolean {
    return this.#undelivered.size > 0;
  }

  has(change: ZnodeChange): boolean {
    return this.#all.has(change);
  }

  clear(): void {
    this.#undelivered.clear();
    this.#all.clear();
    this.zxid = nothingFired;
  }

  /** The events that are added next belong to this transaction. It may be the current one. */
  enterTransaction(zxid: Zxid): void {
    if (this.zxid !== zxid) this.#all.clear();
    this.zxid = zxid;
  }

  /** Several watches on one change send one event. */
  add(change: ZnodeChange, watch: Registration): void {
    if (!this.#all.has(change)) this.#undelivered.set(change, watch);
    this.#all.add(change);
  }

  consume({ type, path }: WatchStep): ZnodeChange | undefined {
    for (const change of this.#undelivered.keys()) {
      if (change.path !== path) continue;
      if (eventByChange[change.type] !== type) return undefined;
      this.#undelivered.delete(change);
      return change;
    }
    return undefined;
  }

  /** Watches fire in the order of the heap, but `consume` needs the events in the order of their changes. */
  sortUndelivered(): void {
    if (this.#undelivered.size < 2) return;
    const sorted = [...this.#undelivered].sort(([a], [b]) => a.order - b.order);
    this.#undelivered.clear();
    for (const [change, watch] of sorted) this.#undelivered.set(change, watch);
  }

  /** Reports the undelivered events as missed, and drops them. */
  reportMissed(seenAt: number): void {
    if (this.#undelivered.size === 0) return;
    for (const [change, watch] of this.#undelivered) this.#violations.missedEvent(change, watch, seenAt);
    this.#undelivered.clear();
  }
}
