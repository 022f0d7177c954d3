export * from "./behaviour.ts";
export * from "./code-coverage.ts";
export { failuresOf, goneSince, nightlyRunBefore } from "./failures.ts";
export * from "./journal.ts";
export * from "./nightly-directory.ts";
export * from "./summary.ts";
export * from "./summary-schema.ts";
export {
  countsOf,
  describeFailure,
  describeStatus,
  describePatches,
  failsNightlyRun,
  notCovered,
  headline,
  headlineSoFar,
  isBrokenOff,
  isChecked,
  isGreen,
  isInconclusive,
  recoverySentences,
  recoveryTable,
  remarksOn,
  triageAdvice,
} from "./summary-words.ts";
