import { type FaultKind, traitsOf } from "../../../../model/fault.ts";
import { type Event, faultEvents } from "../../../../model/history/index.ts";

type Period = { readonly kind: FaultKind; readonly beginNs: number; readonly endNs: number };

/** When the faults of a history were in force. */
export class FaultPeriods {
  readonly #periods: readonly Period[];

  constructor(events: readonly Event[]) {
    const all = faultEvents(events);
    this.#periods = all.flatMap(({ id, fault, time }) => {
      if (fault === undefined) return [];
      const end = all.find((event) => event.id === id && ["undone", "skipped"].includes(event.action));
      return [{ kind: fault.kind, beginNs: time, endNs: end?.time ?? Infinity }];
    });
  }

  get count(): number {
    return this.#periods.length;
  }

  /** When the last fault began; -Infinity if there was none. */
  get lastBeginNs(): number {
    return this.#periods.at(-1)?.beginNs ?? -Infinity;
  }

  overlap(fromNs: number, toNs: number): boolean {
    return this.#periods.some((period) => overlaps(period, fromNs, toNs));
  }

  /** The same for the faults that hit only some of a server's messages, threads or timers. */
  selectiveOverlap(fromNs: number, toNs: number): boolean {
    return this.#periods.some((each) => traitsOf(each.kind).isSelective && overlaps(each, fromNs, toNs));
  }

  /** When this much time without a fault has passed since `fromNs`; Infinity if a fault never ends. */
  after(fromNs: number, durationNs: number): number {
    let nowNs = fromNs;
    let leftNs = durationNs;
    // The periods are in the order of their beginnings, and may overlap.
    for (const { beginNs, endNs } of this.#periods) {
      if (endNs <= nowNs) continue;
      if (beginNs >= nowNs + leftNs) break;
      leftNs -= Math.max(0, beginNs - nowNs);
      nowNs = endNs;
    }
    return nowNs + leftNs;
  }
}

function overlaps({ beginNs, endNs }: Period, fromNs: number, toNs: number): boolean {
  return beginNs <= toNs && endNs >= fromNs;
}
