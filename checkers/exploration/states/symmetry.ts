import {
  canonical,
  judgeState,
  judgeStep,
  ModelError,
  nameOf,
  permute,
  permuteState,
  stateKey,
  successors,
  type Identity,
  type Model,
  type Now,
  type Successor,
  type Value,
} from "../../../model/specification/index.ts";
import type { Permutation } from "./permuted-hashes.ts";
import { entriesOf, layoutOf, stateOf, type Layout } from "./layout.ts";

/** Beyond this many permutations, a state's fingerprints would take more memory than symmetry saves. */
const permutationsMax = 5040;

/**
 * The permutations under which a model's states count as one, without the identity permutation: every combination of an
 * order of each symmetric set. Throws ModelError if there are too many.
 */
export function symmetriesOf({ identities }: Model<unknown>): readonly Permutation[] {
  const sets = identities.filter(({ symmetric }) => symmetric).map(({ members }) => members);
  const count = sets.reduce((product, { length }) => product * factorial(length), 1);
  if (count > permutationsMax) {
    throw new ModelError(
      `its symmetric identities have ${count.toLocaleString("en")} permutations, and at most ${permutationsMax} are supported: explore it without symmetry, or with fewer identities`,
    );
  }
  let permutations: Permutation[] = [new Map()];
  for (const members of sets) {
    const images = ordersOf(members);
    permutations = permutations.flatMap((before) =>
      images.map(
        (image) => new Map([...before, ...members.map((member, i) => [member, image[i]!] as const)]),
      ),
    );
  }
  return permutations.filter((permutation) => [...permutation].some(([from, to]) => from !== to));
}

function factorial(n: number): number {
  return n < 2 ? 1 : n * factorial(n - 1);
}

/** All orders of some members. Each member is inserted at each place of every order of the members before it. */
function ordersOf(members: readonly Identity[]): (readonly Identity[])[] {
  return members.reduce<(readonly Identity[])[]>(
    (orders, member) =>
      orders.flatMap((order) =>
        Array.from({ length: order.length + 1 }, (_, place) => order.toSpliced(place, 0, member)),
      ),
    [[]],
  );
}

/** Thrown if a model declares identities symmetric but distinguishes them. */
export class SymmetryError extends ModelError {
  override readonly name: string = "SymmetryError";
}

/**
 * Checks for one state that permuting identities permutes its successors and changes no property. Throws SymmetryError,
 * which names the action or property that distinguishes the identities.
 */
export function checkSymmetry(model: Model<unknown>, state: unknown, permutation: Permutation): void {
  const image = permuteState(state, permutation);
  let told: string | undefined;
  try {
    told = whatDiffers(model, state, image, permutation);
  } catch (error) {
    if (error instanceof ModelError) throw error;
    const reason = error instanceof Error ? error.message : String(error);
    throw new ModelError(`a condition failed during the check of symmetry: ${reason}`, { cause: error });
  }
  if (told === undefined) return;
  const moved = [...permutation].filter(([from, to]) => from !== to);
  const renaming = moved.map(([from, to]) => `${nameOf(from)} for ${nameOf(to)}`).join(", ");
  throw new SymmetryError(
    `declares identities symmetric but distinguishes them: with ${renaming} exchanged, ${told}`,
  );
}

function whatDiffers(
  model: Model<unknown>,
  state: unknown,
  image: unknown,
  permutation: Permutation,
): string | undefined {
  for (const invariant of model.invariants ?? []) {
    const said = judgeState(invariant, state as Now<unknown>);
    if (said !== judgeState(invariant, image as Now<unknown>)) return `${invariant.name} has another result`;
  }
  const conditions = [
    ...(model.witnesses ?? []).map(({ name, seen }) => ({ name, test: seen })),
    ...(model.recoverable ?? []).flatMap(({ name, from, to }) => [from, to].map((test) => ({ name, test }))),
  ];
  for (const { name, test } of conditions) {
    if (test?.(state as Now<unknown>) !== test?.(image as Now<unknown>)) return `${name} has another result`;
  }
  const steps = successors(model, state);
  const images = steps.map((step) => ({
    action: step.action,
    parameters: permute(step.parameters, permutation),
    state: permuteState(step.state, permutation),
  }));
  const ofState = byAction(images);
  const ofImage = byAction(successors(model, image));
  for (const { name } of model.actions) {
    const [expected, found] = [ofState.get(name) ?? [], ofImage.get(name) ?? []];
    if (expected.length !== found.length) {
      return `${name} has ${found.length} successors instead of ${expected.length}`;
    }
    if (expected.some((key, index) => key !== found[index])) return `${name} leads to other states`;
  }
  return whatDiffersInSteps(model, { state, steps }, { state: image, steps: images });
}

interface Expanded {
  readonly state: unknown;
  readonly steps: readonly Successor<unknown>[];
}

/** Each step of `image` is the permuted step at the same position of `original`. */
function whatDiffersInSteps(model: Model<unknown>, original: Expanded, image: Expanded): string | undefined {
  if (model.constraint === undefined && (model.stepProperties ?? []).length === 0) return undefined;
  const intern = interning(layoutOf(model));
  const [before, beforeImage] = [intern(original.state), intern(image.state)];
  for (const [index, { state: next, ...taken }] of original.steps.entries()) {
    const { state: nextImage, ...takenImage } = image.steps[index]!;
    const [after, afterImage] = [intern(next), intern(nextImage)];
    if (model.constraint?.(after) !== model.constraint?.(afterImage))
      return "the constraint has another result";
    for (const property of model.stepProperties ?? []) {
      const said = judgeStep(property, before, after, taken);
      if (said !== judgeStep(property, beforeImage, afterImage, takenImage))
        return `${property.name} has another result`;
    }
  }
  return undefined;
}

/** Makes equal entries of states one object, as in the engine. Step properties often compare them with `===`. */
function interning(layout: Layout): (state: unknown) => Now<unknown> {
  const known = new Map<string, Value>();
  return (state) => {
    const entries = entriesOf(layout, state);
    return stateOf(layout, (component) => {
      const key = canonical(entries[component]!);
      if (!known.has(key)) known.set(key, entries[component]!);
      return known.get(key)!;
    }) as Now<unknown>;
  };
}

/** The keys of the successors for each action, sorted. */
function byAction(steps: readonly Successor<unknown>[]): ReadonlyMap<string, readonly string[]> {
  const keys = new Map<string, string[]>();
  for (const { action, state } of steps) {
    const key = stateKey(state);
    const group = keys.get(action);
    if (group === undefined) keys.set(action, [key]);
    else group.push(key);
  }
  for (const group of keys.values()) group.sort();
  return keys;
}
