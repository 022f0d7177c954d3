import { type Verdict, outcomeOf } from "../../../checkers/verdicts/verdict.ts";
import type { Counterexample } from "../../../checkers/models/index.ts";
import type { ShownExploration } from "./histories.ts";
import type { StepLabels } from "./step-labels.ts";
import type { ViolationReason } from "./why-broken.ts";

/** An exploration as `--json` prints it. `directory`: where it is kept. */
export function outputOf(
  { result, examples, departure }: ShownExploration,
  { words, measures }: StepLabels,
  whyOf: (counterexample: Counterexample) => ViolationReason | undefined,
  directory: string | null,
): { readonly checks: readonly Verdict[]; readonly [field: string]: unknown } {
  const { verdicts, counterexample, ...rest } = result;
  const verdict = outcomeOf(verdicts);
  const labelled = counterexample === null ? null : { ...counterexample, words, why: whyOf(counterexample) };
  const histories = examples.map(({ guarantee, kind, counterexample: { length }, events }) => ({
    property: guarantee.name,
    kind,
    as: guarantee.as,
    length,
    events,
  }));
  return {
    verdict,
    checks: verdicts,
    ...rest,
    counterexample: labelled,
    ...(departure && { departure: { parameters: departure.model.parameters, ...departure.path } }),
    measures,
    ...(histories.length === 0 ? {} : { histories }),
    ...(directory === null ? {} : { directory }),
  };
}
