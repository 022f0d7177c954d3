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
} from "../../../model/specification/index.ts";
import { guardsOf } from "../conditions/guards.ts";
import { whyFalse, type FalsePart } from "../conditions/why-false.ts";
import { showValue } from "../states/show-value.ts";
import { encodeValue } from "../states/value-codec.ts";
import type { Counterexample } from "./counterexample.ts";
import { decodePath, departureOf, type Departure } from "./departures.ts";
import { findingOf, unlessFailing } from "./finding.ts";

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
  return {
    ...(picture === undefined
      ? {}
      : { pictures: states.map((now, step) => picture(now, states.slice(0, step))) }),
    ...(finding === undefined ? {} : { finding }),
    ...(departure === undefined ? {} : { departure }),
    steps: stepDetails,
    properties: checkProperties(model, states, taken),
  };
}

/** Evaluates each property of the model in each state of a path. */
function checkProperties(
  model: Model<unknown>,
  states: readonly Now<unknown>[],
  taken: readonly Taken[],
): readonly CheckedProperty[] {
  const evaluateOnPath = (
    { name, meaning }: { readonly name: string; readonly meaning?: string },
    kind: CheckedProperty["kind"],
    evaluate: (step: number) => Evaluation,
  ): CheckedProperty => {
    const broken: { [step: number]: BrokenFor } = {};
    const values = states.map((_, step) => {
      const evaluation = unlessFailing(() => evaluate(step));
      if (evaluation === vacuous) return null;
      if (evaluation.broken !== undefined) broken[step] = evaluation.broken;
      return evaluation.value;
    });
    return { name, ...(meaning === undefined ? {} : { meaning }), kind, values, broken };
  };

  const {
    invariants = [],
    stepProperties = [],
    witnesses = [],
    recoverable = [],
    temporalProperties = [],
  } = model;
  return [
    ...invariants.map((invariant) =>
      evaluateOnPath(invariant, "invariant", (step) =>
        evaluateForAllLists(invariant.holds as Condition, invariant.parameters, [states[step]], []),
      ),
    ),
    ...stepProperties.map((property) =>
      evaluateOnPath(property, "step", (step) => {
        if (step === 0) return vacuousEvaluation;
        const beforeAndAfter = [states[step - 1], states[step]];
        return evaluateForAllLists(property.holds as Condition, property.parameters, beforeAndAfter, [
          taken[step - 1],
        ]);
      }),
    ),
    ...recoverable.map((goal) =>
      evaluateOnPath(goal, "goal", (step) => evaluationOf(goal.to(states[step]!))),
    ),
    ...temporalProperties.map((goal) =>
      evaluateOnPath(goal, "goal", (step) =>
        evaluationOf(goal.parameters.every((list) => goal.to(states[step]!, ...list))),
      ),
    ),
    ...witnesses.map((witness) =>
      evaluateOnPath(witness, "witness", (step) => evaluationOf(witness.seen(states[step]!))),
    ),
  ];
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
