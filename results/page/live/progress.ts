import { type Event, faultsProcess } from "../../../model/index.ts";
import { describeFault, faultIntervals } from "../../text/fault-intervals.ts";

/** Answers within one second of the run. */
export interface Second {
  /** Seconds since the run's first event. */
  readonly at: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
}

/** What a run has done so far. Times are in seconds since its first event. */
export interface RunSoFar {
  readonly seconds: number;
  readonly answered: number;
  readonly inFlight: number;
  readonly perSecond: readonly Second[];
  readonly faults: readonly { readonly label: string; readonly from: number; readonly isOver: boolean }[];
}

/** Adds up a history while it grows. Only the events of faults are kept. */
export class ProgressCounter {
  #firstNs: number | undefined;
  #lastNs = 0;
  #begun = 0;
  readonly #perSecond: Second[] = [];
  readonly #faultEvents: Event[] = [];

  add(events: readonly Event[]): this {
    for (const event of events) {
      this.#firstNs ??= event.time;
      this.#lastNs = event.time;
      if (event.process === faultsProcess) this.#faultEvents.push(event);
      if (typeof event.process !== "number") continue;
      if (event.type === "invoke") this.#begun++;
      else this.#count(Math.floor(this.#secondsAt(event.time)), event.type);
    }
    return this;
  }

  get progress(): RunSoFar {
    const answered = this.#perSecond.reduce((sum, { ok, fail, info }) => sum + ok + fail + info, 0);
    return {
      seconds: this.#secondsAt(this.#lastNs),
      answered,
      inFlight: this.#begun - answered,
      perSecond: this.#perSecond,
      faults: faultIntervals(this.#faultEvents, Infinity).map((fault) => ({
        label: describeFault(fault),
        from: this.#secondsAt(fault.startNs),
        isOver: fault.endNs !== Infinity,
      })),
    };
  }

  #secondsAt(ns: number): number {
    return (ns - (this.#firstNs ?? ns)) / 1e9;
  }

  #count(second: number, type: "ok" | "fail" | "info"): void {
    while (this.#perSecond.length <= second) {
      this.#perSecond.push({ at: this.#perSecond.length, ok: 0, fail: 0, info: 0 });
    }
    const before = this.#perSecond[second]!;
    this.#perSecond[second] = { ...before, [type]: before[type] + 1 };
  }
}
