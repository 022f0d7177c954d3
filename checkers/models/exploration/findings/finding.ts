import { inWords } from "../../../../model/plural.ts";
import {
  vacuous,
  type BreachDescription,
  type Model,
  type Now,
  type Value,
} from "../../../../model/specification/index.ts";
import { showValue } from "../states/show-value.ts";
import { decodeValue, encodeValue } from "../states/value-codec.ts";
import type { Counterexample } from "./counterexample.ts";

/** A property, with the parameters for which it is false. */
interface Violation {
  readonly property: string;
  readonly parameters: readonly Value[];
}

/**
 * What happened on a path, in one sentence without a full stop: "s1 and s4 both lead epoch 1". If the model
 * has no sentence, a generic one names the property. For a walk, it is about its first violation, if any.
 */
export function findingOf(
  model: Model<unknown>,
  path: Counterexample,
): (BreachDescription & { readonly isGeneric?: true }) | undefined {
  if (path.kind === "walk") {
    const first = firstViolationOn(model, path);
    return first && findingOf(model, first);
  }
  const { kind, initial } = path;
  // A path that was made by hand may continue after its loop.
  const steps = path.loop === undefined ? path.steps : path.steps.slice(0, path.length - 1);
  if (kind === "deadlock") return { sentence: "Nothing can happen any more" };
  if (kind === "witness") {
    const meaning = model.witnesses?.find(({ name }) => name === path.property)?.meaning;
    return { sentence: meaning?.replace(/\.$/, "") ?? `${path.property} is seen` };
  }

  const before = decodeValue(steps.at(-2)?.state ?? initial) as Now<unknown>;
  const now = decodeValue(steps.at(-1)?.state ?? initial) as Now<unknown>;
  const violation = chooseViolation(path, brokenAtEnd(model, path, before, now));
  return model.presentation?.finding?.({ ...violation, before, now }) ?? genericFinding(violation, kind);
}

/** The counterexample with which a walk begins, as a search would report it. Undefined if it breaks nothing. */
export function firstViolationOn(model: Model<unknown>, walk: Counterexample): Counterexample | undefined {
  const states = [walk.initial, ...walk.steps.map(({ state }) => state)].map(decodeValue) as Now<unknown>[];
  for (const [at, now] of states.entries()) {
    const beginning = { ...walk, steps: walk.steps.slice(0, at), length: at + 1 };
    const property = brokenAtEnd(model, beginning, states[at - 1] ?? now, now)[0]?.property;
    if (property === undefined) continue;
    const isInvariant = model.invariants?.some(({ name }) => name === property) === true;
    return { ...beginning, property, kind: isInvariant ? "invariant" : "step" };
  }
  return undefined;
}

function chooseViolation({ property, loop }: Counterexample, violations: readonly Violation[]): Violation {
  const found = violations.find((violation) => violation.property === property);
  // Temporal and recoverable properties are not among the violations, because no single step breaks them.
  return found ?? { property, parameters: loop?.parameters.map(decodeValue) ?? [] };
}

function genericFinding(
  { property, parameters }: Violation,
  kind: Counterexample["kind"],
): BreachDescription & { readonly isGeneric: true } {
  const marked = parameters.map((value) => showValue(encodeValue(value)));
  const problem = kind === "recoverable" ? "cannot be reached any more" : "is broken";
  const scope = marked.length === 0 ? "" : ` for ${inWords(marked)}`;
  return { sentence: `${property} ${problem}${scope}`, marked, isGeneric: true };
}

/**
 * What a property says on a path; `vacuous` if it throws. The search stops at the first false property, so
 * the others may make no sense in that state. The counterexample must not be lost.
 */
export function unlessFailing<T>(evaluate: () => T): T | typeof vacuous {
  try {
    return evaluate();
  } catch {
    return vacuous;
  }
}

/**
 * The properties that are false in the last state or for the last step, each with its first false parameter
 * list.
 */
function brokenAtEnd(
  { invariants = [], stepProperties = [] }: Model<unknown>,
  { steps }: Counterexample,
  before: Now<unknown>,
  now: Now<unknown>,
): readonly Violation[] {
  const last = steps.at(-1);
  const taken = last && { action: last.action, parameters: last.parameters.map(decodeValue) };
  const violations: Violation[] = [];
  const addIfFalse = (
    property: string,
    lists: readonly (readonly Value[])[],
    holds: (list: readonly Value[]) => unknown,
  ): void => {
    const parameters = lists.find((list) => unlessFailing(() => holds(list)) === false);
    if (parameters !== undefined) violations.push({ property, parameters });
  };

  for (const { name, parameters, holds } of invariants)
    addIfFalse(name, parameters, (list) => holds(now, ...list));
  // A path without steps cannot break a step property.
  if (taken === undefined) return violations;
  for (const { name, parameters, holds } of stepProperties)
    addIfFalse(name, parameters, (list) => holds(before, now, ...list, taken));
  return violations;
}
