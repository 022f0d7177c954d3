import type { Event } from "../../model/index.ts";
import { firstThat } from "../../model/ascending.ts";
import { eventName, type EventPlace, placeOfEvent } from "./event-names.ts";

/** A history's events by index. They may be in memory or in a file. */
export interface RecordedEvents {
  /** The event with this index, which must exist. */
  at(index: number): Event;
  /** The time of an event, in ns. */
  timeAt(index: number): number;
  /** All of them, in memory. */
  all(): readonly Event[];
}

/** A reference to an event of a history. The event is read when it is shown. */
export class EventReference {
  readonly index: number;
  readonly #events: RecordedEvents;

  constructor(events: RecordedEvents, index: number) {
    this.#events = events;
    this.index = index;
  }

  /** "event 3" or "line 4". */
  get name(): string {
    return eventName(this.read());
  }

  get place(): EventPlace {
    return placeOfEvent(this.read());
  }

  read(): Event {
    return this.#events.at(this.index);
  }
}

/** Events in memory, in the order of their indexes. */
export class ListedEvents implements RecordedEvents {
  readonly #events: readonly Event[];

  constructor(events: readonly Event[]) {
    this.#events = events;
  }

  at(index: number): Event {
    const events = this.#events;
    // In a complete history, an event's index is its position. Otherwise we must search for it.
    const atSamePosition = events[index];
    if (atSamePosition?.index === index) return atSamePosition;
    return events[firstThat(events.length, (position) => events[position]!.index >= index)]!;
  }

  timeAt(index: number): number {
    return this.at(index).time;
  }

  all(): readonly Event[] {
    return this.#events;
  }
}
