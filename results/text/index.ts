export { markup, type Html } from "./html.ts";
export { faultIntervals, lettersIn, withServerNames, type FaultInterval } from "./fault-intervals.ts";
export { cut, formatEvent } from "./event-text.ts";
export {
  duration,
  describeScope,
  describeSearch,
  describeTrials,
  describeUnchecked,
  workSentence,
} from "./run-words.ts";
export { describeMachineLimits } from "./machine-limits.ts";
export { describeNotChecked } from "./not-checked.ts";
export { headlineOf } from "./first-sentence.ts";
