import type { Zxid } from "../../../model/index.ts";
import { MinHeap } from "../../min-heap.ts";
import type { ZnodeChange } from "../replay/state.ts";
import type { WatchStep } from "../history/zookeeper-history.ts";
import type { WatchViolations } from "./violations.ts";
import { eventByChange } from "./watch-kinds.ts";
import { type Registration, WatchTable } from "./watch-table.ts";

/**
 * The watches that a server holds for a connection, and the events that they send while it applies
 * transactions. Watches with known changes are on a heap by their next change, so that each transaction
 * visits only those that it triggers. Ended watches stay on the heap, and are skipped when they come up.
 *
 * An event is *fired* when its transaction is applied, and *consumed* when the history delivers it. One that
 * is not consumed before a later transaction or reply is reported as missed, at the event `seenAt`.
 */
export class ServerWatches extends WatchTable {
  readonly #violations: WatchViolations;
  readonly #due = new MinHeap<Registration>(({ due }) => due);
  /**
   * Events that must be delivered before anything with a later zxid, each with a watch that sends it. In
   * order.
   */
  readonly #fired = new Map<ZnodeChange, Registration>();
  /**
   * All events of the transaction at `#firedAt`, the last one that triggered a watch, whether delivered or
   * not.
   */
  readonly #firedInTransaction = new Set<ZnodeChange>();
  #firedAt: Zxid = -1;

  constructor(violations: WatchViolations) {
    super();
    this.#violations = violations;
  }

  override set(watch: Registration): void {
    super.set(watch);
    if (watch.due < Infinity) this.#due.push(watch);
  }

  /** True if an event is due that was not delivered yet. */
  get hasFired(): boolean {
    return this.#fired.size > 0;
  }

  /** The zxid of the next transaction that triggers a watch; Infinity if none is known. */
  get nextDue(): Zxid {
    while (this.#due.least?.isOver === true) this.#due.popUntil(Infinity);
    return this.#due.least?.due ?? Infinity;
  }

  /** True if the transaction has already triggered the event. */
  isFired(change: ZnodeChange): boolean {
    return this.#firedInTransaction.has(change);
  }

  /** Forgets all events, whether due or delivered. Another server may lag behind, and send the same ones. */
  forget(): void {
    this.#fired.clear();
    this.#firedInTransaction.clear();
    this.#firedAt = -1;
  }

  /** Applies all transactions up to a zxid. The events of earlier ones must have been delivered. */
  advanceTo(zxid: Zxid, seenAt: number): void {
    if (this.#firedAt < zxid) this.#reportMissed(seenAt);
    for (;;) {
      const watch = this.#due.popUntil(zxid);
      if (watch === undefined) return;
      if (watch.isOver) continue;
      // Apply one transaction: it fires this watch, and all others with the same zxid.
      const { due } = watch;
      this.#reportMissed(seenAt);
      this.#fire(watch, due);
      for (let other = this.#due.popUntil(due); other !== undefined; other = this.#due.popUntil(due))
        if (!other.isOver) this.#fire(other, due);
      this.#sort();
      if (due < zxid) this.#reportMissed(seenAt);
    }
  }

  /** A reply with that zxid is delivered. All events up to it must have been delivered. */
  advanceToReply(zxid: Zxid, seenAt: number): void {
    this.advanceTo(zxid, seenAt);
    if (this.#firedAt <= zxid) this.#reportMissed(seenAt);
  }

  /** Sets a watch that the last applied transaction, at `zxid`, still triggers. */
  setLate(watch: Registration, zxid: Zxid): void {
    super.set(watch);
    this.#fire(watch, zxid);
    this.#sort();
  }

  /**
   * Takes an event as one of those that are due. Undefined if it is not, or if another event of its path must
   * come first.
   */
  consume({ type, path }: WatchStep): ZnodeChange | undefined {
    for (const change of this.#fired.keys()) {
      if (change.path !== path) continue;
      if (eventByChange[change.type] !== type) return undefined;
      this.#fired.delete(change);
      return change;
    }
    return undefined;
  }

  /** Sends the changes of the transaction: a one-shot watch the first one, other watches all of them. */
  #fire(watch: Registration, zxid: Zxid): void {
    const { changes } = watch;
    if (this.#firedAt !== zxid) this.#firedInTransaction.clear();
    this.#firedAt = zxid;
    while (watch.due === zxid) {
      const change = changes[watch.next++] as ZnodeChange;
      // Several watches on a change send one event.
      if (!this.#firedInTransaction.has(change)) this.#fired.set(change, watch);
      this.#firedInTransaction.add(change);
      if (watch.isOneShot) return this.end(watch);
    }
    if (watch.due < Infinity) this.#due.push(watch);
  }

  #sort(): void {
    if (this.#fired.size < 2) return;
    const sorted = [...this.#fired].sort(([a], [b]) => a.order - b.order);
    this.#fired.clear();
    for (const [change, watch] of sorted) this.#fired.set(change, watch);
  }

  /** An event of the history proves that all events that were due should have been delivered. */
  #reportMissed(seenAt: number): void {
    if (this.#fired.size === 0) return;
    for (const [change, watch] of this.#fired) this.#violations.missedEvent(change, watch, seenAt);
    this.#fired.clear();
  }
}
