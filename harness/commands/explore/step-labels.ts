import {
  departureOf,
  findingOf,
  wordsOf,
  type Counterexample,
  type Departure,
  type ExplorationResult,
} from "../../../checkers/models/index.ts";
import { greatest, type Measure, type Model } from "../../../model/index.ts";

/** The model's own descriptions and measures for an exploration. */
export interface StepLabels {
  /** A description of each step of the counterexample; null if the step's name and parameters are enough. */
  readonly words: readonly (string | null)[];
  readonly measures: readonly MeasureRange[];
  /** The same for any other counterexample. */
  readonly wordsOf: (counterexample: Counterexample) => readonly (string | null)[];
  readonly departureOf: (counterexample: Counterexample) => Departure | undefined;
}

export interface MeasureRange {
  readonly name: string;
  readonly most: number;
  /** The greatest value over all explored states. */
  readonly greatest: number;
}

export function labelSteps(model: Model<unknown>, result: ExplorationResult): StepLabels {
  const { counterexample, witnesses } = result;
  return {
    words: counterexample === null ? [] : wordsOf(model, counterexample),
    measures: (model.measures ?? []).map((measure) => measured(measure, witnesses)),
    wordsOf: (other) => wordsOf(model, other),
    departureOf: (path) => departureOf(model, path),
  };
}

/** Puts the model's own sentence into each violation, for JSON, JUnit and the summary of a nightly run. */
export function withSentences(model: Model<unknown>, result: ExplorationResult): ExplorationResult {
  const paths = result.counterexamples ?? (result.counterexample === null ? [] : [result.counterexample]);
  const verdicts = result.verdicts.map((verdict) => {
    const path = paths.find(({ property }) => property === verdict.name);
    // The checker of a history has the more exact sentence.
    const isOfHistory = model.history?.guarantees.some(({ name }) => name === verdict.name) === true;
    const finding = isOfHistory ? undefined : path && verdict.violation && findingOf(model, path);
    if (finding === undefined || finding.isGeneric === true) return verdict;
    const { sentence } = finding;
    return { ...verdict, brief: sentence, violation: { ...verdict.violation!, summary: sentence } };
  });
  return { ...result, verdicts };
}

function measured(measure: Measure<unknown>, witnesses: ExplorationResult["witnesses"]): MeasureRange {
  const { name, most } = measure;
  return { name, most, greatest: greatest(measure, witnesses) };
}
