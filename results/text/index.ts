export { markup, type Html } from "./html.ts";
export { faultIntervals, faultLabel, type FaultInterval } from "./fault-intervals.ts";
export { headlineOf } from "./headline.ts";

export { formatEvent } from "./event-text.ts";
