import type { Event } from "../../model/history/index.ts";

/** How the page of a checked file numbers and places its events. */
export interface Numbering {
  /** What the index of each event counts, and so what the sentences call it. */
  readonly unit: "event" | "line";
  /** Only for a history without a clock: the index that is drawn at the time 0. */
  readonly firstDrawn?: number;
}

/** Without a clock, consecutive indexes are drawn this far apart. No reader sees that time. */
export const spacingNs = 1e6;

/** Times that never advance by more than this only count events. */
const counterStepMaxNs = 1000;

export function hasClock(events: readonly Event[]): boolean {
  return events.some(({ time }, at) => at > 0 && time - events[at - 1]!.time > counterStepMaxNs);
}

/** False if the time of this event may be no more than a count of the events before it. */
export function hasTime({ index, time }: Event): boolean {
  return time > (index + 1) * counterStepMaxNs;
}
