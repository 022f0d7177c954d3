import {
  decodeValue,
  placeOfFunction,
  whyFalse,
  type Counterexample,
} from "../../../checkers/exploration/index.ts";
import type { Model, Now, Value } from "../../../model/index.ts";

/**
 * What is false in a property at the end of a counterexample, and where the property and the last action are
 * defined.
 */
export interface Why {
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
export function whyBroken(model: Model<unknown>, counterexample: Counterexample): Why | undefined {
  const { property, kind, initial, steps } = counterexample;
  const last = steps.at(-1);
  const now = decodeValue(last?.state ?? initial) as Now<unknown>;
  const before = decodeValue(steps.at(-2)?.state ?? initial) as Now<unknown>;
  const taken = { action: last?.action ?? "", parameters: (last?.parameters ?? []).map(decodeValue) };
  const argumentsFor = (parameters: readonly Value[]): readonly unknown[] =>
    kind === "step" ? [before, now, ...parameters, taken] : [now, ...parameters];

  const temporal = model.temporalProperties?.find(({ name }) => kind === "temporal" && name === property);
  if (temporal !== undefined)
    return { part: null, values: [], property: placeOfFunction(temporal.to) ?? null, action: null };

  if (kind !== "step" && kind !== "invariant") return undefined;
  const properties = kind === "step" ? model.stepProperties : model.invariants;
  const broken = properties?.find(({ name }) => name === property);
  if (broken === undefined) return undefined;

  const holds = broken.holds as Condition;
  const parameters = broken.parameters.find((each) => holds(...argumentsFor(each)) === false);
  const stateCount = kind === "step" ? 2 : 1;
  const found = parameters === undefined ? undefined : whyFalse(holds, argumentsFor(parameters), stateCount);
  return {
    part: found?.part ?? null,
    values: found?.values ?? [],
    property: placeOfFunction(holds) ?? null,
    action: placeOfFunction(model.actions.find(({ name }) => name === last?.action)?.effect) ?? null,
  };
}
