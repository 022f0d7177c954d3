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

  overlap(fromNs: number, toNs: number): boolean {
    return this.#periods.some(({ beginNs, endNs }) => beginNs <= toNs && endNs >= fromNs);
  }
}
