/* The model checker's only entry (ARCHITECTURE.md). */
export { type EncodedValue, decodeValue, encodeValue } from "./exploration/states/value-codec.ts";
export { describeLoop } from "./exploration/findings/liveness-violation.ts";
export { evaluate } from "./exploration/conditions/evaluate.ts";
export { parseExpression } from "./exploration/conditions/syntax.ts";
export { changedParts } from "./exploration/findings/changes.ts";
export * from "./exploration/findings/counterexample.ts";
export {
  loopLines,
  pathLines,
  pathRows,
  rowHead,
  type PathRow,
  stepLines,
  type ShownExpressions,
  type StepDetails,
} from "./exploration/findings/path-text.ts";
export * from "./exploration/input/definitions.ts";
export * from "./exploration/findings/dot.ts";
export * from "./exploration/findings/described-path.ts";
export { findingOf } from "./exploration/findings/finding.ts";
export * from "./exploration/findings/path-details.ts";
export * from "./exploration/explore.ts";
export { defectsBehind, withDefects } from "./exploration/defects-behind.ts";
export { exploreEach } from "./exploration/explore-each.ts";
export { exploreEachDefect } from "./exploration/explore-each-defect.ts";
export { propertiesOf } from "./exploration/input/select-properties.ts";
export { checkDefinition } from "./exploration/input/check-model.ts";
export { noProperty } from "./exploration/findings/verdicts.ts";
export * from "./exploration/findings/walks.ts";
export { inPhase, type ExplorationOptions, type ExplorationProgress } from "./exploration/options.ts";
export * from "./exploration/input/parameters.ts";
export * from "./exploration/findings/result.ts";
export * from "./exploration/states/show-value.ts";
export * from "./exploration/findings/space-time.ts";
export * from "./exploration/findings/trace.ts";
export { blameModel } from "./exploration/steps/attempt.ts";
export { placeOfError, placeOfFunction, shownPath } from "./exploration/steps/source-place.ts";
export { whyFalse } from "./exploration/conditions/why-false.ts";
export { decodePath, departureOf, type Departure } from "./exploration/findings/departures.ts";
export { seekDeparture } from "./exploration/seek-departure.ts";
export { itfOf } from "./exploration/findings/itf.ts";
export { OutdatedCheckpoint } from "./exploration/storage/exploration-identity.ts";
export { decide, undecided } from "./exploration/findings/decide.ts";
export { graphStatesMax } from "./exploration/whole-graph.ts";
export * from "./exploration/findings/next-steps.ts";
export { describeGrowth, findGrowth } from "./exploration/growth.ts";
export { discardOutdated } from "./exploration/storage/checkpoint.ts";

export type { HistoryExample, HistoryExploration } from "./model-histories/explore-histories.ts";

/* The next two need all checkers of histories, and most models record no history. So they load them on demand. */

export const exploreHistories: typeof import("./model-histories/explore-histories.ts").exploreHistories =
  async (...given) => (await import("./model-histories/explore-histories.ts")).exploreHistories(...given);

export async function loadWithGuarantees(): Promise<
  typeof import("./model-histories/tally.ts").withGuarantees
> {
  return (await import("./model-histories/tally.ts")).withGuarantees;
}
