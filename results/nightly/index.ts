export { causesOf, type FailureCause, failuresOf, goneSince, nightlyRunBefore } from "./failures.ts";
export * from "./journal.ts";
export * from "./nightly-directory.ts";
export * from "./summary.ts";
export {
  countsOf,
  describeStatus,
  notCovered,
  headline,
  headlineSoFar,
  isChecked,
  isInconclusive,
  remarksOn,
  triageAdvice,
} from "./summary-words.ts";
