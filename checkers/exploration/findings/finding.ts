import { inWords } from "../../../model/plural.ts";
import {
  vacuous,
  type BreachDescription,
  type Model,
  type Now,
  type Value,
} from "../../../model/specification/index.ts";
import { showValue } from "../states/show-value.ts";
import { decodeValue, encodeValue } from "../states/value-codec.ts";
import type { Counterexample } from "./counterexample.ts";

/**
 * What happened on a path, in one sentence without a full stop: "s1 and s4 both lead epoch 1". If the model
 * has no sentence, it names the property, and is generic. For a walk, it is about the first property that the
 * last step breaks; undefined if there is none.
 */
export function findingOf(
  model: Model<unknown>,
  path: Counterexample,
): (BreachDescription & { readonly isGeneric?: true }) | undefined {
  const { kind, initial, steps, loop } = path;
  if (kind === "deadlock") return { sentence: "Nothing can happen any more" };
  if (kind === "witness") {
    const meaning = model.witnesses?.find(({ name }) => name === path.property)?.meaning;
    return { sentence: meaning?.replace(/\.$/, "") ?? `${path.property} is seen` };
  }

  const before = decodeValue(steps.at(-2)?.state ?? initial) as Now<unknown>;
  const now = decodeValue(steps.at(-1)?.state ?? initial) as Now<unknown>;
  const violations = brokenAtEnd(model, path, before, now);
  // Temporal and recoverable properties are not among the violations, because no single step breaks them.
  const ofPath = violations.find(({ property }) => property === path.property) ?? {
    property: path.property,
    parameters: loop?.parameters.map(decodeValue) ?? [],
  };
  const broken = kind === "walk" ? violations[0] : ofPath;
  if (broken === undefined) return undefined;

  const marked = broken.parameters.map((value) => showValue(encodeValue(value)));
  const what = kind === "recoverable" ? "cannot be reached any more" : "is broken";
  return (
    model.presentation?.finding?.({ ...broken, before, now }) ?? {
      sentence: `${broken.property} ${what}${marked.length === 0 ? "" : ` for ${inWords(marked)}`}`,
      marked,
      isGeneric: true,
    }
  );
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
): readonly { readonly property: string; readonly parameters: readonly Value[] }[] {
  const last = steps.at(-1);
  const taken = last && { action: last.action, parameters: last.parameters.map(decodeValue) };
  const findViolation = (
    property: string,
    lists: readonly (readonly Value[])[],
    holds: (list: readonly Value[]) => unknown,
  ) => {
    const parameters = lists.find((list) => unlessFailing(() => holds(list)) === false);
    return parameters === undefined ? [] : [{ property, parameters }];
  };
  return [
    ...invariants.flatMap(({ name, parameters, holds }) =>
      findViolation(name, parameters, (list) => holds(now, ...list)),
    ),
    ...stepProperties.flatMap(({ name, parameters, holds }) =>
      taken === undefined
        ? []
        : findViolation(name, parameters, (list) => holds(before, now, ...list, taken)),
    ),
  ];
}
