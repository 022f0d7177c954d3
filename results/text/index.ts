export {
  describeFault,
  faultIntervals,
  lettersIn,
  withServerNames,
  type FaultInterval,
} from "./fault-intervals.ts";
export { cut, formatEvent } from "./event-text.ts";
export {
  duration,
  describePassedSearch,
  describeRun,
  describeSearch,
  describeSkipped,
  describeTrials,
  describeUnchecked,
  workSentence,
  endedEarly,
} from "./run-words.ts";
export { describeMachineLimits } from "./machine-limits.ts";
export { describeNotChecked } from "./not-checked.ts";
export { describeNotExercised } from "./not-exercised.ts";
export { describeSmallerBounds, headlineOf, isWithinSmallerBounds } from "./first-sentence.ts";
export { describeOnset, exercisedCounts, namesOfFaults, outageOf, tallyFaults } from "./run-figures.ts";
export { hasClock, spacingNs } from "./numbering.ts";
export { failureLines } from "./ticket.ts";
export { type JunitCase, formatJunit } from "./junit.ts";
