import type { Model, Now } from "../../../../model/index.ts";
import { layoutOf } from "../states/layout.ts";
import { decodeValue } from "../states/value-codec.ts";
import { buildCounterexample, type Counterexample, type PathStep } from "./counterexample.ts";
import { firstViolationOn } from "./finding.ts";
import { isBrokenBy, loopOf } from "./liveness-violation.ts";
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

/** A violation that only a search can find, because no state shows it: a loop or a trap. */
export interface LivenessViolation {
  readonly property: string;
  /** How many steps lead into the trap, or to the end of the loop. */
  readonly steps: number;
  /** As `at` of a counterexample's loop. */
  readonly loopAt?: number | undefined;
}

/**
 * A path that somebody chose, in the form of a counterexample. If it begins with the steps of a search's
 * counterexample, `found` is what those have violated.
 */
export function pathOf(
  model: Model<unknown>,
  initial: unknown,
  steps: readonly PathStep[],
  found?: LivenessViolation,
): Counterexample {
  const path = buildCounterexample(layoutOf(model), "a path made by hand", "walk", initial, steps);
  const kept = found && keptViolation(model, initial, steps, found);
  return { ...path, ...(kept ?? { length: firstViolationOn(model, path)?.length ?? path.length }) };
}

/** Undefined if the path refutes it. A loop is checked again, but a trap would need another search. */
function keptViolation(
  model: Model<unknown>,
  initial: unknown,
  steps: readonly PathStep[],
  { property, steps: count, loopAt }: LivenessViolation,
): Partial<Counterexample> | undefined {
  if (!Number.isInteger(count) || count < 0 || count > steps.length) return undefined;
  const states = [initial, ...steps.map(({ state }) => state)] as Now<unknown>[];
  const length = count + 1;
  const goal = model.recoverable?.find(({ name }) => name === property);
  if (goal !== undefined)
    return states.slice(count).some((state) => goal.to(state))
      ? undefined
      : { kind: "recoverable", property, length };

  const temporal = model.temporalProperties?.find(({ name }) => name === property);
  if (temporal === undefined || loopAt === undefined) return undefined;
  const parameters = temporal.parameters.find((list) =>
    isBrokenBy(model, { ...temporal, parameters: [list] }, states.slice(0, length), loopAt),
  );
  const loop = parameters && loopOf(model, initial, steps.slice(0, count), { loopAt, parameters });
  return loop && { kind: "temporal", property, length, loop };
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
