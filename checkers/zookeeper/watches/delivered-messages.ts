import type { Zxid } from "../../../model/index.ts";
import { initialZxid } from "../../zxids.ts";
import type { Step } from "../history/steps.ts";
import type { WatchStep } from "../history/zookeeper-history.ts";
import type { DeliveredEvent } from "./violations.ts";

/** What one connection has delivered to its client so far, as far as the zxids are known or inferred. */
export class DeliveredMessages {
  #newestReply: Step | undefined;
  readonly #events: DeliveredEvent[] = [];
  /** How often each event of the newest zxid was sent. */
  #eventCounts: Map<string, number> | undefined;

  /** The reply with the greatest zxid. */
  get newestReply(): Step | undefined {
    return this.#newestReply;
  }

  get lastEvent(): DeliveredEvent | undefined {
    return this.#events.at(-1);
  }

  /** All events of the transactions up to this zxid have been delivered. */
  get completeZxid(): Zxid {
    // A reply follows all events of its zxid. But an event may be followed by more of the same transaction.
    const replyZxid = this.#newestReply?.zxid ?? initialZxid;
    return this.lastEvent === undefined ? replyZxid : Math.max(replyZxid, this.lastEvent.zxid - 1);
  }

  /** The last event before an index of the history. */
  lastEventBefore(index: number): DeliveredEvent | undefined {
    return this.#events.findLast((event) => event.index <= index);
  }

  addReply(step: Step): void {
    if (this.#newestReply === undefined || this.#newestReply.zxid < step.zxid) this.#newestReply = step;
  }

  /** Adds an event that has no zxid itself, with that of the change which it was matched with. */
  addMatchedEvent({ index }: WatchStep, zxid: Zxid): void {
    this.#events.push({ zxid, index });
  }

  /** Adds an event with a zxid, and returns how often the same event has now come for that transaction. */
  addEvent({ type, path, zxid, index }: WatchStep): number {
    if (this.lastEvent?.zxid !== zxid) this.#eventCounts?.clear();
    this.#events.push({ zxid, index });

    const key = `${type} ${path}`;
    this.#eventCounts ??= new Map();
    const timesSent = (this.#eventCounts.get(key) ?? 0) + 1;
    this.#eventCounts.set(key, timesSent);
    return timesSent;
  }
}
