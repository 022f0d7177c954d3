import { eventName, eventNames } from "../../../../checkers/verdicts/event-names.ts";
import { type Numbering, spacingNs } from "../../../text/numbering.ts";

/** Names the events and the times of a history as its verdicts do. */
export class Scale {
  readonly #numbering: Numbering;

  constructor(numbering: Numbering = { unit: "event" }) {
    this.#numbering = numbering;
  }

  /** Without a clock, the times of the timeline only order the events. They give no latency and no rate. */
  get hasClock(): boolean {
    return this.#numbering.firstDrawn === undefined;
  }

  /** The shortest distance between two times that have different names. */
  get stepNs(): number {
    return this.hasClock ? 1 : spacingNs;
  }

  /** "event 3", "line 4". With the last event of an operation: "events 3-5". */
  nameOf(index: number, lastIndex: number = index): string {
    const placeOf = (at: number): { index: number; line?: number } =>
      this.#numbering.unit === "line" ? { index: at, line: at } : { index: at };
    return lastIndex === index ? eventName(placeOf(index)) : eventNames(placeOf(index), placeOf(lastIndex));
  }

  /** "12.345 s", with enough digits for times that are `precisionNs` apart. Without a clock: "line 62". */
  timeText(ns: number, precisionNs: number): string {
    const { firstDrawn } = this.#numbering;
    if (firstDrawn !== undefined) return this.nameOf(firstDrawn + Math.round(ns / spacingNs));
    // A second has 9 decimal places of ns. The tiny term keeps a rounding error from adding a digit.
    const digits = Math.max(0, Math.min(9, Math.ceil(9 - Math.log10(precisionNs) - 1e-9)));
    return `${(ns / 1e9).toFixed(digits)} s`;
  }

  /** "27.5 s", and "0.036 s" at the very start of a run. It is never broken across lines. */
  momentText(ns: number): string {
    return this.timeText(ns, ns < 1e8 ? 1e6 : 1e8).replace(" ", "\u00a0");
  }
}

/** "850 ns", "12.3 µs", "4.56 ms", "1.20 s". */
export function lengthText(ns: number): string {
  const format = (value: number, unit: string): string => `${Number(value.toPrecision(3))} ${unit}`;
  if (ns < 1e3) return format(ns, "ns");
  if (ns < 1e6) return format(ns / 1e3, "µs");
  if (ns < 1e9) return format(ns / 1e6, "ms");
  return format(ns / 1e9, "s");
}
