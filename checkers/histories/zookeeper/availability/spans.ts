import { sumBy } from "../../../support/collections.ts";
import { nsPerMs } from "../../../support/time-units.ts";

/** A part of the history's time. */
export interface Span {
  readonly fromNs: number;
  readonly untilNs: number;
}

export function lengthMs(spans: readonly Span[]): number {
  return sumBy(spans, ({ fromNs, untilNs }) => untilNs - fromNs) / nsPerMs;
}

/** The parts of ascending spans that lie within another one. O(log n + result). */
export function partsWithin<Item extends Span>(items: readonly Item[], { fromNs, untilNs }: Span): Item[] {
  let low = 0;
  for (let high = items.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (items[middle]!.untilNs <= fromNs) low = middle + 1;
    else high = middle;
  }
  const parts: Item[] = [];
  for (let at = low; at < items.length && items[at]!.fromNs < untilNs; at++) {
    const item = items[at]!;
    parts.push({ ...item, fromNs: Math.max(fromNs, item.fromNs), untilNs: Math.min(untilNs, item.untilNs) });
  }
  return parts;
}
