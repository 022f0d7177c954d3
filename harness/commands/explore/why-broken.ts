import {
  decodeValue,
  placeOfFunction,
  whyFalse,
  type Counterexample,
} from "../../../checkers/models/index.ts";
import type { Model, Value } from "../../../model/index.ts";

/**
 * What is false in a property at the end of a counterexample, and where the property and the last action are
 * defined.
 */
export interface ViolationReason {
  /** The part of the property that is false: "now.counter === now.written". */
  readonly part: string | null;
  /** The values that the part refers to: ["now.counter", "1"]. */
  readonly values: readonly (readonly [expression: string, value: string])[];
  /** "lost-update.js:29" */
  readonly property: string | null;
  readonly action: string | null;
}

type Condition = (...given: readonly unknown[]) => unknown;

/** Undefined if there is no function to ask, as for a deadlock. */
export function whyBroken(
  model: Model<unknown>,
  counterexample: Counterexample,
): ViolationReason | undefined {
  const { property, kind, steps } = counterexample;
  if (kind === "temporal") return locateTemporalProperty(model, property);
  if (kind !== "step" && kind !== "invariant") return undefined;

  const properties = kind === "step" ? model.stepProperties : model.invariants;
  const broken = properties?.find(({ name }) => name === property);
  if (broken === undefined) return undefined;

  // A property has one instance for each combination of its parameters. The first false one is explained.
  const holds = broken.holds as Condition;
  const { states, trailing } = finalArguments(counterexample);
  const failingArguments = broken.parameters
    .map((parameters) => [...states, ...parameters, ...trailing])
    .find((instance) => holds(...instance) === false);
  const explanation = failingArguments && whyFalse(holds, failingArguments, states.length);

  const lastAction = model.actions.find(({ name }) => name === steps.at(-1)?.action);
  return {
    part: explanation?.part ?? null,
    values: explanation?.values ?? [],
    property: placeOfFunction(holds) ?? null,
    action: placeOfFunction(lastAction?.effect) ?? null,
  };
}

/** No single state breaks a temporal property, so only the place of its definition is given. */
function locateTemporalProperty(model: Model<unknown>, property: string): ViolationReason | undefined {
  const temporal = model.temporalProperties?.find(({ name }) => name === property);
  if (temporal === undefined) return undefined;
  return { part: null, values: [], property: placeOfFunction(temporal.to) ?? null, action: null };
}

/**
 * The arguments before and after a property's parameters, at the end of the counterexample. An invariant
 * takes `(now, ...parameters)`, and a step property `(before, now, ...parameters, taken)`.
 */
function finalArguments({ kind, initial, steps }: Counterexample): {
  readonly states: readonly Value[];
  readonly trailing: readonly unknown[];
} {
  const last = steps.at(-1);
  const now = decodeValue(last?.state ?? initial);
  if (kind === "invariant") return { states: [now], trailing: [] };

  // Each step stores the state after it, so the state before a path's only step is the initial one.
  const before = decodeValue(steps.at(-2)?.state ?? initial);
  const taken = { action: last?.action ?? "", parameters: (last?.parameters ?? []).map(decodeValue) };
  return { states: [before, now], trailing: [taken] };
}
