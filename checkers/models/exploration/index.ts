export { type EncodedValue, decodeValue, encodeValue } from "./states/value-codec.ts";
export { describeLoop } from "./findings/liveness-violation.ts";
export { evaluate } from "./conditions/evaluate.ts";
export { parseExpression } from "./conditions/syntax.ts";
export { changedParts } from "./findings/changes.ts";
export * from "./findings/counterexample.ts";
export {
  loopLines,
  pathLines,
  pathRows,
  rowHead,
  type PathRow,
  stepLines,
  type ShownExpressions,
  type StepDetails,
} from "./findings/path-text.ts";
export * from "./input/definitions.ts";
export * from "./findings/dot.ts";
export * from "./findings/described-path.ts";
export { findingOf } from "./findings/finding.ts";
export * from "./findings/path-details.ts";
export * from "./explore.ts";
export { withDefects } from "./defects-behind.ts";
export { exploreEach } from "./explore-each.ts";
export { exploreEachDefect } from "./explore-each-defect.ts";
export { propertiesOf } from "./input/select-properties.ts";
export { checkDefinition } from "./input/check-model.ts";
export { noProperty } from "./findings/verdicts.ts";
export * from "./findings/walks.ts";
export { inPhase, withDeadline, type ExplorationOptions, type ExplorationProgress } from "./options.ts";
export * from "./input/parameters.ts";
export * from "./findings/result.ts";
export * from "./states/show-value.ts";
export * from "./findings/space-time.ts";
export * from "./findings/trace.ts";
export { enterCall, leaveCall } from "../running-calls.ts";
export { blameModel } from "./steps/attempt.ts";
export { placeOfError, placeOfFunction, shownPath } from "./steps/source-place.ts";
export { whyFalse } from "./conditions/why-false.ts";
export { decodePath, departureOf, type Departure } from "./findings/departures.ts";
export { seekDeparture } from "./seek-departure.ts";
export { itfOf } from "./findings/itf.ts";
export { OutdatedCheckpoint } from "./storage/exploration-identity.ts";
export { decide, undecided } from "./findings/decide.ts";
export { graphStatesMax } from "./whole-graph.ts";
export * from "./findings/next-steps.ts";
export { describeGrowth, findGrowth } from "./growth.ts";
export { discardOutdated } from "./storage/checkpoint.ts";
