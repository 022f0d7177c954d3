import type { Event, Json } from "../model/index.ts";
import type { Verdict } from "./verdict.ts";
import { EventReference } from "./recorded-events.ts";

/** An event, or a reference to it. */
export type EventOrReference = Event | EventReference;

/** An observation that breaks a promise. */
export interface BrokenPromise {
  readonly summary: string;
  /** The events involved. `earliest` is the last event that still had to be explained. */
  readonly events: readonly EventOrReference[];
  readonly earliest: EventOrReference;
  /** The reason why there may be an explanation after all. */
  readonly doubt: string | undefined;
}

const findingsMax = 1000;

/** Collects the observations that break one promise, and makes the verdict. */
export class PromiseCheck {
  readonly name: string;
  /** What the promise says, in one sentence. */
  readonly meaning: string;
  #checked = 0;
  #broken = 0;
  #doubtful = 0;
  readonly #findings: BrokenPromise[] = [];
  readonly #counts: { [name: string]: number } = {};
  /** By reason. */
  readonly #notJudged = new Map<string, number>();

  constructor(name: string, meaning: string) {
    this.meaning = meaning;
    this.name = name;
  }

  /** Counts cases that exercised the promise. */
  checked(times = 1): void {
    this.#checked += times;
  }

  /** Notes a case that could not be judged because the history lacks information. */
  notJudged(why: string, times = 1): void {
    if (times > 0) this.#notJudged.set(why, (this.#notJudged.get(why) ?? 0) + times);
  }

  count(name: string, by = 1): void {
    this.#counts[name] = (this.#counts[name] ?? 0) + by;
  }

  /**
   * Adds an observation that breaks the promise. With a `doubt` it is not certain, because not every possible
   * explanation was tried.
   */
  broken(
    summary: string,
    earliest: EventOrReference,
    others: readonly (EventOrReference | undefined)[] = [],
    doubt?: string,
  ): void {
    if (doubt === undefined) this.#broken++;
    else this.#doubtful++;
    if (this.#findings.length >= findingsMax) return;
    this.#findings.push({ summary, earliest, events: involved(earliest, others), doubt });
  }

  /** True if every observation involves one of these events. */
  isAbout(events: ReadonlySet<number>): boolean {
    const found = this.#findings.filter(({ doubt }) => doubt === undefined);
    if (this.#broken === 0 || found.length < this.#broken) return false;
    return found.every((finding) => finding.events.some(({ index }) => events.has(index)));
  }

  /** The verdict. `what` names what was checked, for example "reads show the tree at their zxid". */
  verdict(what: string, unit: string, evidence?: Json): Verdict {
    const counts: { [name: string]: number } = {
      checked: this.#checked,
      violations: this.#broken,
      ...(this.#doubtful === 0 ? {} : { undecided: this.#doubtful }),
      ...this.#counts,
    };
    const { name, meaning } = this;
    const more = evidence === undefined ? {} : { evidence };
    const first = this.#first();
    if (first !== undefined) {
      const { summary, events, earliest, doubt } = first;
      const found = doubt === undefined ? this.#broken : this.#doubtful;
      const rest = found > 1 ? ` (and ${found - 1} more)` : "";
      if (doubt !== undefined) {
        const detail = `${summary}${rest}; ${doubt}`;
        return { name, meaning, verdict: "unknown", detail, counts, ...more };
      }
      const violation = { summary, events: events.map(eventOf), earliest: eventOf(earliest) };
      return {
        name,
        meaning,
        verdict: "violated",
        detail: `${summary}${rest}`,
        counts,
        violation,
        ...more,
      };
    }
    const left = [...this.#notJudged.values()].reduce((sum, count) => sum + count, 0);
    const why = [...this.#notJudged.keys()].join("; or ");
    const leftOut = `${left} ${unit} could not be judged: ${why}`;
    if (left > 0) counts["not judged"] = left;
    if (this.#checked === 0 && left > 0)
      return { name, meaning, verdict: "unknown", detail: leftOut, counts, ...more };
    if (this.#checked === 0) {
      const detail = `no case: the history holds nothing to which "${what}" applies`;
      return { name, meaning, verdict: "holds", vacuous: true, detail, counts, ...more };
    }
    return {
      name,
      meaning,
      verdict: "holds",
      detail: `${what}: ${this.#checked} ${unit}${left > 0 ? `; ${leftOut}` : ""}`,
      counts,
      ...more,
    };
  }

  /** The earliest observation without a doubt; if all have one, the earliest of them. */
  #first(): BrokenPromise | undefined {
    let first: BrokenPromise | undefined;
    for (const finding of this.#findings) {
      if (finding.doubt !== undefined && this.#broken > 0) continue;
      if (first === undefined || finding.earliest.index < first.earliest.index) first = finding;
    }
    return first;
  }
}

function eventOf(witness: EventOrReference): Event {
  return witness instanceof EventReference ? witness.read() : witness;
}

function involved(
  earliest: EventOrReference,
  others: readonly (EventOrReference | undefined)[],
): EventOrReference[] {
  const all = new Map<number, EventOrReference>();
  for (const event of [earliest, ...others]) if (event !== undefined) all.set(event.index, event);
  return [...all.values()].sort((a, b) => a.index - b.index);
}
