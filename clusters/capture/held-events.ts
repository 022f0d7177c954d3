import type { EventDraft } from "../../model/sequential/znodes/index.ts";
import type { EventSource } from "./recording.ts";

/** An event with the time of its packet, in µs since 1970. */
export interface CapturedEvent {
  readonly timeUs: number;
  readonly event: EventDraft;
  /** See `Recording`. */
  readonly messageBytes: number;
}

interface HeldEvent extends CapturedEvent {
  /** The connection that the event belongs to. */
  readonly source: EventSource;
}

const holdUs = 2_000_000;
const eventsMax = 20_000;

/**
 * Delays events on their way into the history. A connection may turn out to be a proxy's *second leg*, which
 * repeats the requests of another connection. The delay gives time to notice that, and to drop its events.
 */
export class HeldEvents {
  /** Oldest first. */
  readonly #events: HeldEvent[] = [];
  readonly #sourcesInHistory = new WeakSet<EventSource>();

  add(event: HeldEvent): void {
    this.#events.push(event);
  }

  /** Releases the events that have waited long enough, and more if too many are held. */
  releaseDue(nowUs: number): readonly CapturedEvent[] {
    const firstRecent = this.#events.findIndex(({ timeUs }) => timeUs > nowUs - holdUs);
    if (firstRecent === -1) return this.releaseAll();
    const surplus = this.#events.length - eventsMax;
    return this.#releaseOldest(Math.max(firstRecent, surplus));
  }

  releaseAll(): readonly CapturedEvent[] {
    return this.#releaseOldest(this.#events.length);
  }

  #releaseOldest(count: number): readonly CapturedEvent[] {
    const released: CapturedEvent[] = [];
    for (const event of this.#events.splice(0, count)) {
      const { source } = event;
      // A second leg is dropped, unless some of its events are out already: those need their completions.
      if (source.isSecondLeg && !this.#sourcesInHistory.has(source)) continue;
      this.#sourcesInHistory.add(source);
      released.push(event);
    }
    return released;
  }
}
