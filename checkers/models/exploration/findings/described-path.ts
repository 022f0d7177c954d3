import type { Model, Now } from "../../../../model/index.ts";
import { layoutOf } from "../states/layout.ts";
import { decodeValue } from "../states/value-codec.ts";
import { buildCounterexample, type Counterexample, type PathStep } from "./counterexample.ts";
import { firstViolationOn } from "./finding.ts";
import { detailsOf, type PathDetails } from "./path-details.ts";
import { spaceTimeOf, type SpaceTime } from "./space-time.ts";

/**
 * A path with all that is needed to show it: a counterexample, a witness, a random walk, or one made by hand.
 */
export interface DescribedPath {
  readonly path: Counterexample;
  readonly spaceTime: SpaceTime;
  /** For each step: its description, if the model has one. */
  readonly words: readonly (string | null)[];
  readonly details: PathDetails;
}

/**
 * Temporal properties about recorded histories are checked only if `model` has them as properties (see
 * `withGuarantees`).
 */
export function describePath(model: Model<unknown>, path: Counterexample): DescribedPath {
  return {
    path,
    spaceTime: spaceTimeOf(model, path),
    words: wordsOf(model, path),
    details: detailsOf(model, path),
  };
}

/** A path that somebody chose, in the form of a counterexample. */
export function pathOf(model: Model<unknown>, initial: unknown, steps: readonly PathStep[]): Counterexample {
  const path = buildCounterexample(layoutOf(model), "a path made by hand", "walk", initial, steps);
  return { ...path, length: firstViolationOn(model, path)?.length ?? path.length };
}

/**
 * The steps of a path in the words of the model's users. Null where a step's name and parameters are enough.
 */
export function wordsOf(
  { presentation }: Model<unknown>,
  { initial, steps }: Counterexample,
): readonly (string | null)[] {
  let before = decodeValue(initial) as Now<unknown>;
  return steps.map(({ action, parameters, state }) => {
    const after = decodeValue(state) as Now<unknown>;
    const words = presentation?.step?.(before, after, { action, parameters: parameters.map(decodeValue) });
    before = after;
    return words ?? null;
  });
}
