import { type Event, faultEvents } from "../../../../model/history/index.ts";

/** When the faults of a history were in force. */
export class FaultPeriods {
  readonly #periods: readonly { readonly beginNs: number; readonly endNs: number }[];

  constructor(events: readonly Event[]) {
    const all = faultEvents(events);
    this.#periods = all.flatMap(({ id, fault, time }) => {
      if (fault === undefined) return [];
      const end = all.find((event) => event.id === id && ["undone", "skipped"].includes(event.action));
      return [{ beginNs: time, endNs: end?.time ?? Infinity }];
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
    return this.#periods.some(({ beginNs, endNs }) => beginNs <= toNs && endNs >= fromNs);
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
