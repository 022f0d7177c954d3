import { inWords } from "../../../model/plural.ts";
import {
  equal,
  stateKey,
  successors,
  type Model,
  type Now,
  type Taken,
} from "../../../model/specification/index.ts";
import { decodeValue } from "../states/value-codec.ts";
import type { Counterexample } from "./counterexample.ts";

/** A path as plain values. `states` has the initial state, and the state after each step. */
export function decodePath({ initial, steps }: Counterexample): {
  readonly states: readonly Now<unknown>[];
  readonly taken: readonly Taken[];
} {
  return {
    states: [initial, ...steps.map(({ state }) => state)].map((state) => decodeValue(state) as Now<unknown>),
    taken: steps.map(({ action, parameters }) => ({ action, parameters: parameters.map(decodeValue) })),
  };
}

/** The first step at which a variant does something else than its model. */
export interface Departure {
  /** From 1. */
  readonly step: number;
  /** It names the later such steps, too, and what the model would have done. */
  readonly sentence: string;
}

/**
 * Takes each step of a path again, without the variant. Undefined if there is no variant, or no step differs.
 */
export function departureOf(model: Model<unknown>, path: Counterexample): Departure | undefined {
  if (model.original === undefined) return undefined;
  const { states, taken } = decodePath(path);
  const differences: Departure[] = [];
  try {
    const original = model.original();
    for (const [index, step] of taken.entries()) {
      const sentence = differenceIn(original, states[index]!, states[index + 1]!, step);
      if (sentence !== undefined) differences.push({ step: index + 1, sentence });
    }
  } catch {
    // A variant may reach states that the model cannot read. Its counterexample must not be lost.
  }
  const [first, ...laterDepartures] = differences;
  const again =
    laterDepartures.length === 0
      ? ""
      : `, and again at ${inWords(laterDepartures.map(({ step }) => String(step)))}`;
  return (
    first && { step: first.step, sentence: `The variant departs here${again}. ${first.sentence}`.trim() }
  );
}

/** What the model does instead; "" if it has no words for that, and undefined if it does the same. */
function differenceIn(
  original: Model<unknown>,
  before: Now<unknown>,
  after: Now<unknown>,
  taken: Taken,
): string | undefined {
  const expected = successors(original, before).find(
    ({ action, parameters }) => action === taken.action && equal(parameters, taken.parameters),
  )?.state as Now<unknown> | undefined;
  if (expected === undefined) return "Without it, this step is not possible.";
  if (stateKey(expected) === stateKey(after)) return undefined;
  const { explanation, step } = original.presentation ?? {};
  const [right, wrong] = [expected, after].map(
    (state) => explanation?.(before, state, taken) ?? step?.(before, state, taken),
  );
  return right === undefined || right === wrong ? "" : `Without it: ${right}`;
}
