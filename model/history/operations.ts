import { InputError } from "../errors.ts";
import type { Event, Operation } from "./events.ts";

/** How messages name an event. File readers give the file and line. */
export type LocateEvent = (event: Event) => string;

export function byIndex(event: Event): string {
  return `event ${event.index}`;
}

/** A process's last invocation. All operations of the process reuse one slot, which saves allocations. */
interface Slot<Item> {
  /** False after the completion. The other fields are read only while this is true. */
  isOpen: boolean;
  f: string;
  index: number;
  item: Item | undefined;
}

/**
 * The rules of a history, checked event by event: indexes rise, times never decrease, each completion has an
 * invocation, and a process has one open operation at a time.
 *
 * Processes with a name ("faults", "watches") may report something by an `info` that nobody invoked. After an
 * `info` completion the process may continue, but its operation may still take effect at any time.
 */
export class HistoryRules<Item = Event> {
  readonly #slots = new Map<number | string, Slot<Item>>();
  readonly #locate: (event: Event) => string;
  readonly #createItem: (invocation: Event) => Item;
  #lastIndex = -1;
  #lastTime = -Infinity;

  /**
   * An item is what the caller wants to remember about an open operation. `createItem` makes it from the
   * invocation, and `accept` returns it for the completion. By default it is the invocation itself.
   */
  constructor(
    locate: (event: Event) => string = byIndex,
    createItem: (invocation: Event) => Item = (event) => event as unknown as Item,
  ) {
    this.#locate = locate;
    this.#createItem = createItem;
  }

  /**
   * Checks the next event of the history, and records it. Call this once for each event, in order. Returns
   * the item of the invocation that the event completes, if any. Throws InputError for a broken rule.
   */
  accept(event: Event): Item | undefined {
    if (event.index <= this.#lastIndex) {
      throw this.#errorAt(
        event,
        `index ${event.index} follows index ${this.#lastIndex}; expected a greater one`,
      );
    }
    if (event.time < this.#lastTime) {
      throw this.#errorAt(
        event,
        `time goes backwards from ${this.#lastTime} to ${event.time}; expected non-decreasing times`,
      );
    }
    this.#lastIndex = event.index;
    this.#lastTime = event.time;

    if (event.type !== "invoke") return this.#complete(event);
    this.#invoke(event);
    return undefined;
  }

  #invoke(event: Event): void {
    let slot = this.#slots.get(event.process);
    if (slot === undefined) {
      slot = { isOpen: false, f: event.f, index: event.index, item: undefined };
      this.#slots.set(event.process, slot);
    }
    if (slot.isOpen) {
      const found = `process ${event.process} invokes ${event.f} while its ${slot.f} of event ${slot.index} is open`;
      throw this.#errorAt(event, `${found}; expected its completion first`);
    }
    slot.isOpen = true;
    slot.f = event.f;
    slot.index = event.index;
    slot.item = this.#createItem(event);
  }

  #complete(event: Event): Item | undefined {
    const slot = this.#slots.get(event.process);
    if (slot === undefined || !slot.isOpen) {
      if (event.type === "info" && typeof event.process === "string") return undefined;
      const found = `${event.type} ${event.f} of process ${event.process} completes nothing`;
      throw this.#errorAt(event, `${found}; expected an invocation before it`);
    }
    if (slot.f !== event.f) {
      const found = `${event.type} ${event.f} of process ${event.process} follows its invocation of ${slot.f}`;
      throw this.#errorAt(event, `${found}; expected a completion of ${slot.f}`);
    }
    const { item } = slot;
    slot.isOpen = false;
    slot.item = undefined;
    return item;
  }

  #errorAt(event: Event, what: string): InputError {
    return new InputError(`${this.#locate(event)}: ${what}`, "correct the history, or record it again");
  }
}

/**
 * The operations of a history in the order of their invocations, each with its completion. Other events
 * (watch events, sessions that begin and end) are left out. Throws InputError for a history that breaks a
 * rule.
 */
export function pairOperations(events: Iterable<Event>, locate: LocateEvent = byIndex): Operation[] {
  const operations: Operation[] = [];
  const rules = new HistoryRules(locate, (invocation) => {
    const { process, f } = invocation;
    const operation = { process, f, invocation, completion: undefined as Event | undefined };
    operations.push(operation);
    return operation;
  });
  for (const event of events) {
    const operation = rules.accept(event);
    if (operation !== undefined) operation.completion = event;
  }
  return operations;
}
