import type { Json } from "../json.ts";
import type { Event, EventType, Evidence } from "./events.ts";
import { HistoryRules } from "./operations.ts";

/**
 * Builds a history event by event. It numbers and timestamps the events, by default one nanosecond apart.
 * Throws InputError for an event that breaks a rule of histories.
 *
 * @example
 * import { HistoryBuilder } from "zabcheck/model";
 *
 * const { events } = new HistoryBuilder().invoke(0, "write", 1).invoke(1, "read").ok(1, 1).info(0);
 */
export class HistoryBuilder {
  readonly #events: Event[] = [];
  readonly #rules = new HistoryRules();
  readonly #open = new Map<number | string, Event>();
  #time = 0;

  get events(): readonly Event[] {
    return this.#events;
  }

  /** Sets the time of the next event, in ns. Later events follow one nanosecond apart. */
  at(time: number): this {
    this.#time = time;
    return this;
  }

  invoke(process: number | string, f: string, value: Json = null, evidence: Evidence = {}): this {
    return this.add({ process, type: "invoke", f, value, ...evidence });
  }

  /** Completes the open operation of the process, by default with the value of its invocation. */
  ok(process: number | string, value?: Json, evidence: Evidence = {}): this {
    return this.#complete(process, "ok", value, evidence);
  }

  fail(process: number | string, value?: Json, evidence: Evidence = {}): this {
    return this.#complete(process, "fail", value, evidence);
  }

  info(process: number | string, value?: Json, evidence: Evidence = {}): this {
    return this.#complete(process, "info", value, evidence);
  }

  /** Appends an event of any kind; its index and time are set here. */
  add(event: Omit<Event, "index" | "time">): this {
    const { process, type, f, value, ...evidence } = event;
    const whole: Event = {
      index: this.#events.length,
      time: this.#time,
      process,
      type,
      f,
      value,
      ...evidence,
    };
    this.#rules.accept(whole);
    if (type === "invoke") this.#open.set(process, whole);
    else this.#open.delete(process);
    this.#events.push(whole);
    this.#time++;
    return this;
  }

  #complete(process: number | string, type: EventType, value: Json | undefined, evidence: Evidence): this {
    const openEvent = this.#open.get(process);
    return this.add({
      process,
      type,
      f: openEvent?.f ?? "unknown",
      value: value === undefined ? (openEvent?.value ?? null) : value,
      ...evidence,
    });
  }
}
