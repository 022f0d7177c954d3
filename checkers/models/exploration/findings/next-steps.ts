import {
  evaluateInvariant,
  evaluateStepProperty,
  successors,
  type Model,
  type Now,
} from "../../../../model/specification/index.ts";
import { showCall } from "../states/show-value.ts";
import { encodeValue } from "../states/value-codec.ts";
import type { Counterexample, PathStep } from "./counterexample.ts";
import { decodePath } from "./departures.ts";

/** A step that is possible in a state. */
export interface NextStep {
  readonly call: string;
  /** In the words of the model's users, if it has any. */
  readonly words: string | null;
  readonly fault: boolean;
  /** The properties that this step breaks. */
  readonly breaks: readonly string[];
}

/** A stored path has at most this many choices for each state. */
const choicesMax = 100;

/** What is possible in each state of a path, beginning with the initial one. */
export function nextStepsOn(model: Model<unknown>, path: Counterexample): readonly (readonly NextStep[])[] {
  return decodePath(path).states.map((state) =>
    nextSteps(model, state)
      .slice(0, choicesMax)
      .map((step) => describeNext(model, state, step)),
  );
}

/**
 * Each step that is possible in a state. An action may offer the same parameters twice. Both lead to the same
 * state, so only one is kept.
 */
export function nextSteps(model: Model<unknown>, state: unknown): readonly PathStep[] {
  const actions = new Map(model.actions.map((action) => [action.name, action]));
  const steps = successors(model, state).map(({ action, parameters, state }) => ({
    action: actions.get(action)!,
    parameters,
    state,
  }));
  return [...new Map(steps.map((step) => [callOf(step), step])).values()];
}

/** "CountEpoch(s1, s2)" */
export function callOf({ action, parameters }: PathStep): string {
  return showCall(action.name, parameters.map(encodeValue));
}

export function describeNext(model: Model<unknown>, before: unknown, step: PathStep): NextStep {
  const { explanation, step: words } = model.presentation ?? {};
  const old = before as Now<unknown>;
  const now = step.state as Now<unknown>;
  const taken = { action: step.action.name, parameters: step.parameters };
  return {
    call: callOf(step),
    words: explanation?.(old, now, taken) ?? words?.(old, now, taken) ?? null,
    fault: step.action.fault === true,
    breaks: violatedBy(model, before, step),
  };
}

/** The properties that hold before a step and are false after it, or that the step itself breaks. */
export function violatedBy(
  model: Model<unknown>,
  before: unknown,
  { action, parameters, state }: PathStep,
): readonly string[] {
  const old = before as Now<unknown>;
  const now = state as Now<unknown>;
  const states = (model.invariants ?? []).filter(
    (invariant) => evaluateInvariant(invariant, now) === false && evaluateInvariant(invariant, old) !== false,
  );
  const steps = (model.stepProperties ?? []).filter(
    (property) => evaluateStepProperty(property, old, now, { action: action.name, parameters }) === false,
  );
  return [...states, ...steps].map(({ name }) => name);
}
