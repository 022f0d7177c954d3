export { count, markup, trusted, type Html, type Part } from "./html.ts";
export { faultIntervals, faultLabel, type FaultInterval } from "./fault-intervals.ts";
export { headlineOf } from "./headline.ts";

export { formatEvent } from "./event-text.ts";
