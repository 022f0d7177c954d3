import {
  toPropertyResult,
  vacuous,
  type BreachDescription,
  type Model,
  type Picture,
  type Source,
  type Value,
  type Now,
  type Taken,
} from "../../../../model/specification/index.ts";
import { omitUndefined } from "../../../support/collections.ts";
import { guardsOf } from "../conditions/guards.ts";
import { whyFalse, type FalsePart } from "../conditions/why-false.ts";
import { showValue } from "../states/show-value.ts";
import { encodeValue } from "../states/value-codec.ts";
import type { Counterexample } from "./counterexample.ts";
import { decodePath, departureOf, type Departure } from "./departures.ts";
import { findingOf, unlessFailing } from "./finding.ts";
import type { NextStep } from "./next-steps.ts";

/** Why a property is false in a state: for whom, and what is false if that can be said. */
export interface BrokenFor extends Partial<FalsePart> {
  /** "s1, s2"; "" if the property has no parameters. */
  readonly of: string;
}

/** A property, and what it says of each state of a path. */
export interface CheckedProperty {
  readonly name: string;
  readonly meaning?: string;
  /** `goal`: the condition that a temporal or `recoverable` property must reach. */
  readonly kind: "invariant" | "step" | "witness" | "goal";
  /** For the initial state and the state after each step. Null where the property is vacuous. */
  readonly values: readonly (boolean | null)[];
  /** By the number of the step, for invariants and properties of steps that are false. */
  readonly broken: { readonly [step: number]: BrokenFor };
}

/** What can be said of a step besides its effect. */
export interface StepDetail {
  /** One sentence for people who do not know the system; null if the model has none. */
  readonly explanation: string | null;
  /** The conditions that it met. */
  readonly guards: readonly string[];
  readonly sources: readonly Source[];
}

/** What a reader of a path wants to know besides its states. */
export interface PathDetails {
  readonly steps: readonly StepDetail[];
  readonly properties: readonly CheckedProperty[];
  /** The model's own picture of the initial state and of the state after each step. */
  readonly pictures?: readonly Picture[];
  /** What happened; absent for a walk that breaks nothing. */
  readonly finding?: BreachDescription;
  readonly departure?: Departure;
  /** What is possible in each state. It is stored only for a model that the page cannot run. */
  readonly next?: readonly (readonly NextStep[])[];
}

type Condition = (...args: readonly unknown[]) => unknown;
type ParameterLists = readonly (readonly Value[])[];

/** What a property says of one state or step. */
interface Evaluation {
  /** Null if the property is vacuous there. */
  readonly value: boolean | null;
  /** Why an invariant or a step property is false. */
  readonly broken?: BrokenFor;
}

const vacuousEvaluation: Evaluation = { value: null };

/** Checks every state of a path, and says why each step was possible. */
export function detailsOf(model: Model<unknown>, path: Counterexample): PathDetails {
  const { states, taken } = decodePath(path);
  const departure = departureOf(model, path);
  const { explanation, picture, sources = {} } = model.presentation ?? {};
  const stepDetails = taken.map((step, index) => {
    const action = model.actions.find(({ name }) => name === step.action);
    return {
      explanation: explanation?.(states[index]!, states[index + 1]!, step) ?? null,
      guards: action === undefined ? [] : guardsOf(action, step.parameters),
      sources: sources[step.action] ?? [],
    };
  });
  const finding = findingOf(model, path);
  // A picture gets its state, and all states before it.
  const pictures = picture && states.map((now, step) => picture(now, states.slice(0, step)));
  const properties = checkProperties(model, states, taken);
  return omitUndefined({ pictures, finding, departure, steps: stepDetails, properties });
}

/**
 * Evaluates each property of the model in each state of a path. `states[0]` is the initial state, and step n
 * is `taken[n - 1]`, which leads to `states[n]`.
 */
function checkProperties(
  model: Model<unknown>,
  states: readonly Now<unknown>[],
  taken: readonly Taken[],
): readonly CheckedProperty[] {
  const checked: CheckedProperty[] = [];
  for (const invariant of model.invariants ?? []) {
    const { holds, parameters } = invariant;
    const evaluate = (step: number): Evaluation =>
      evaluateForAllLists(holds as Condition, parameters, [states[step]], []);
    checked.push(evaluateOnPath(invariant, "invariant", states, evaluate));
  }
  for (const property of model.stepProperties ?? []) {
    const { holds, parameters } = property;
    const evaluate = (step: number): Evaluation => {
      // No step leads to the initial state.
      if (step === 0) return vacuousEvaluation;
      const beforeAndAfter = [states[step - 1], states[step]];
      return evaluateForAllLists(holds as Condition, parameters, beforeAndAfter, [taken[step - 1]]);
    };
    checked.push(evaluateOnPath(property, "step", states, evaluate));
  }
  for (const goal of model.recoverable ?? []) {
    const evaluate = (step: number): Evaluation => evaluationOf(goal.to(states[step]!));
    checked.push(evaluateOnPath(goal, "goal", states, evaluate));
  }
  for (const goal of model.temporalProperties ?? []) {
    const evaluate = (step: number): Evaluation =>
      evaluationOf(goal.parameters.every((list) => goal.to(states[step]!, ...list)));
    checked.push(evaluateOnPath(goal, "goal", states, evaluate));
  }
  for (const witness of model.witnesses ?? []) {
    const evaluate = (step: number): Evaluation => evaluationOf(witness.seen(states[step]!));
    checked.push(evaluateOnPath(witness, "witness", states, evaluate));
  }
  return checked;
}

/** Collects what one property says of each state. Where `evaluate` throws, the property counts as vacuous. */
function evaluateOnPath(
  { name, meaning }: { readonly name: string; readonly meaning?: string },
  kind: CheckedProperty["kind"],
  states: readonly unknown[],
  evaluate: (step: number) => Evaluation,
): CheckedProperty {
  const values: (boolean | null)[] = [];
  const broken: { [step: number]: BrokenFor } = {};
  for (const step of states.keys()) {
    const result = unlessFailing(() => evaluate(step));
    const evaluation = result === vacuous ? vacuousEvaluation : result;
    values.push(evaluation.value);
    if (evaluation.broken !== undefined) broken[step] = evaluation.broken;
  }
  return omitUndefined({ name, meaning, kind, values, broken });
}

/** The evaluation of a goal or a witness. A result that is not a boolean counts as vacuous. */
function evaluationOf(result: unknown): Evaluation {
  return typeof result === "boolean" ? { value: result } : vacuousEvaluation;
}

/**
 * Evaluates a property for each parameter list, up to the first for which it is false. `states` are the
 * arguments before the list. `taken` follows it, and is empty except for a step property.
 */
function evaluateForAllLists(
  holds: Condition,
  lists: ParameterLists,
  states: readonly unknown[],
  taken: readonly unknown[],
): Evaluation {
  let isTested = false;
  for (const list of lists) {
    const args = [...states, ...list, ...taken];
    const result = toPropertyResult(holds(...args));
    if (result === false) {
      const of = list.map((value) => showValue(encodeValue(value))).join(", ");
      return { value: false, broken: { of, ...whyFalse(holds, args, states.length) } };
    }
    isTested ||= result === true;
  }
  // One list with a true result is enough. The property is vacuous only if it is so for every list.
  return isTested ? { value: true } : vacuousEvaluation;
}
