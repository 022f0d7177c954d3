export { markup, type Html } from "./html.ts";
export { faultIntervals, faultLabel, type FaultInterval } from "./fault-intervals.ts";
export { gravest } from "./headline.ts";
export { cut, formatEvent } from "./event-text.ts";
