import { inWords } from "../../../../model/plural.ts";
import {
  equal,
  showPlainly,
  stateKey,
  successors,
  type Model,
  type Now,
  type Taken,
} from "../../../../model/specification/index.ts";
import { layoutOf } from "../states/layout.ts";
import { showCall } from "../states/show-value.ts";
import { decodeValue, encodeValue } from "../states/value-codec.ts";
import { changedParts } from "./changes.ts";
import { changesBetween, type Counterexample } from "./counterexample.ts";
import { firstViolationOn } from "./finding.ts";
import { neededSteps, stateAfter } from "./needed-steps.ts";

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

/**
 * A step at which a *variant*, such as a model with a seeded defect, differs from its original: one that the
 * path's violation needs, or else the first.
 */
export interface Departure {
  /** From 1; 0 stands for the initial state. */
  readonly step: number;
  /** It names the other such steps, too, and what the model would have done. */
  readonly sentence: string;
}

/** What the original model does with one step of the variant. */
type Comparison =
  | { readonly kind: "same" }
  | { readonly kind: "disabled" }
  /** `words` describe the original's step, or else how its result differs. */
  | { readonly kind: "other state"; readonly words: string };

interface DifferingStep {
  /** From 1. */
  readonly step: number;
  readonly comparison: Comparison;
}

/**
 * Takes each step of a path again, without the variant. Undefined if there is no variant, or no step differs.
 */
export function departureOf(model: Model<unknown>, path: Counterexample): Departure | undefined {
  const differing = findDifferingSteps(model, path);
  if (differing.length === 0) return missingStepAtEnd(model, path);

  const numbers = differing.map(({ step }) => step);
  const needed = neededAmong(model, path, numbers);
  const [step, ...others] = needed.length > 0 ? needed : numbers;
  const { comparison } = differing.find((each) => each.step === step)!;
  const elsewhere = inWords(others.map(String));
  const sentences =
    needed.length > 0
      ? [
          `The variant departs here. The violation needs that${others.length === 0 ? "" : `, and also what it does at ${elsewhere}`}.`,
        ]
      : [`The variant departs here${others.length === 0 ? "" : `, and again at ${elsewhere}`}.`];
  if (comparison.kind === "disabled") sentences.push("Without it, this step is not possible.");
  if (comparison.kind === "other state") sentences.push(`Without it: ${comparison.words}`);
  return { step: step!, sentence: sentences.join(" ").trim() };
}

/** Empty for a path without a violation, and if each departure can stand in for the others. */
function neededAmong(
  model: Model<unknown>,
  path: Counterexample,
  differing: readonly number[],
): readonly number[] {
  const broken = path.kind === "walk" ? firstViolationOn(model, path) : path;
  if (broken === undefined || broken.kind === "witness") return [];
  const stepCount = broken.length - 1;
  const plain = decodePath({ ...broken, steps: broken.steps.slice(0, stepCount) });
  try {
    const compared = { model, original: model.original!(), property: broken.property, ...plain };
    return neededSteps(
      compared,
      differing.filter((step) => step <= stepCount),
    );
  } catch {
    // As in `findDifferingSteps`.
    return [];
  }
}

/** A variant also departs if it lacks a step that the original has at the end of the path. */
function missingStepAtEnd(model: Model<unknown>, path: Counterexample): Departure | undefined {
  if (model.original === undefined) return undefined;
  const last = decodePath(path).states.at(-1)!;
  try {
    const original = model.original();
    const possible = successors(model, last);
    const missing = successors(original, last).find(
      (step) => !possible.some((each) => isSameStep(each, step)),
    );
    if (missing === undefined) return undefined;
    const words =
      describeStep(original, last, missing.state as Now<unknown>, missing) ??
      showCall(missing.action, missing.parameters.map(encodeValue));
    const sentence = `The variant departs here. Without it, this could come next: ${words}`;
    return { step: path.steps.length, sentence };
  } catch {
    // As in `findDifferingSteps`.
    return undefined;
  }
}

function isSameStep(one: Taken, other: Taken): boolean {
  return one.action === other.action && equal(one.parameters, other.parameters);
}

function describeStep(
  { presentation }: Model<unknown>,
  before: Now<unknown>,
  after: Now<unknown>,
  taken: Taken,
): string | undefined {
  return presentation?.explanation?.(before, after, taken) ?? presentation?.step?.(before, after, taken);
}

function findDifferingSteps(model: Model<unknown>, path: Counterexample): readonly DifferingStep[] {
  if (model.original === undefined) return [];
  const { states, taken } = decodePath(path);
  const differingSteps: DifferingStep[] = [];
  try {
    const original = model.original();
    for (const [index, step] of taken.entries()) {
      const comparison = compareStep(original, states[index]!, states[index + 1]!, step);
      if (comparison.kind !== "same") differingSteps.push({ step: index + 1, comparison });
    }
  } catch {
    // A variant may reach states that the model cannot read. Its counterexample must not be lost.
  }
  return differingSteps;
}

function compareStep(
  original: Model<unknown>,
  before: Now<unknown>,
  after: Now<unknown>,
  taken: Taken,
): Comparison {
  const expected = stateAfter(original, before, taken);
  if (expected === undefined) return { kind: "disabled" };
  if (stateKey(expected) === stateKey(after)) return { kind: "same" };

  // The explanation reads best, but the terse words have more details, such as a request's flags.
  const { explanation, step } = original.presentation ?? {};
  const describe = [explanation, step].find(
    (each) => each?.(before, expected, taken) !== each?.(before, after, taken),
  );
  const words = describe?.(before, expected, taken) ?? describeEntries(original, expected, after);
  return { kind: "other state", words };
}

const differencesMax = 2;
/** Two values that are longer together read better as a list of their changed parts. */
const valuesLengthMax = 40;

/** The first entries in which the original's state differs from the variant's. */
function describeEntries(model: Model<unknown>, expected: unknown, actual: unknown): string {
  const differences = changesBetween(layoutOf(model), actual, expected).flatMap((change) => {
    const [is, wouldBe] = [change.before, change.after].map((value) => showPlainly(decodeValue(value)));
    return is!.length + wouldBe!.length <= valuesLengthMax
      ? [`${change.entry} would be ${wouldBe}, not ${is}`]
      : changedParts(change).map(([entry, how]) => `${entry} would differ: ${how}`);
  });
  return `${differences.slice(0, differencesMax).join("; ")}${differences.length > differencesMax ? "; …" : "."}`;
}
