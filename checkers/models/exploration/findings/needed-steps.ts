/*
 * A variant may differ from its original in many steps of a counterexample, and most of those may be right. The
 * violation *needs* such a step if it vanishes when the original takes that one step, or leaves it out because
 * it cannot.
 */
import {
  evaluateInvariant,
  evaluateStepProperty,
  stateKey,
  type Model,
  type Now,
  type Taken,
} from "../../../../model/specification/index.ts";
import { takeIfOffered } from "./counterexample.ts";

/** A counterexample of a variant, as plain values. `states` has the initial state, too. */
export interface VariantPath {
  readonly property: string;
  readonly model: Model<unknown>;
  readonly original: Model<unknown>;
  readonly states: readonly Now<unknown>[];
  readonly taken: readonly Taken[];
}

/** `refused`: the variant forbids a later step that the original would take. */
type Outcome = "same violation" | "refused" | "other path";

/** The state after a step; undefined if the model cannot take it. */
export function stateAfter(model: Model<unknown>, state: unknown, taken: Taken): Now<unknown> | undefined {
  const action = model.actions.find(({ name }) => name === taken.action);
  return action && (takeIfOffered(action, state, taken.parameters) as Now<unknown> | undefined);
}

/** Those of the `differing` steps, numbered from 1, that the violation needs. The likeliest mistake is first. */
export function neededSteps(path: VariantPath, differing: readonly number[]): readonly number[] {
  const outcomes = new Map(differing.map((step) => [step, outcomeWithout(path, step)]));
  const needed = differing.filter((step) => outcomes.get(step) !== "same violation");
  // Without additions, each departure is the same change of the model, and the first shows it best.
  if (path.model.added === undefined) return needed;

  // Most steps of an added mechanism only feed it, as the grant of a lease does. The mistake rather lets the
  // model do what it would not. Otherwise it is the last decision before the step that does the harm.
  const mistake =
    needed.findLast((step) => outcomes.get(step) === "refused" || changesModel(path, step)) ??
    needed.findLast((step) => step < path.taken.length) ??
    needed[0];
  return needed.toSorted((a, b) => Number(b === mistake) - Number(a === mistake));
}

function outcomeWithout(path: VariantPath, step: number): Outcome {
  const { model, original, states, taken } = path;
  let before = states[step - 1]!;
  let now = stateAfter(original, before, taken[step - 1]!) ?? before;
  for (const later of taken.slice(step)) {
    const next = stateAfter(model, now, later);
    if (next === undefined) return stateAfter(original, now, later) === undefined ? "other path" : "refused";
    [before, now] = [now, next];
  }
  return endsAlike(path, before, now) ? "same violation" : "other path";
}

/** No single state shows that liveness is broken, so there only the same state counts. */
function endsAlike(
  { model, property, states, taken }: VariantPath,
  before: Now<unknown>,
  now: Now<unknown>,
): boolean {
  const invariant = model.invariants?.find(({ name }) => name === property);
  if (invariant !== undefined) return evaluateInvariant(invariant, now) === false;
  const ofSteps = model.stepProperties?.find(({ name }) => name === property);
  if (ofSteps !== undefined) return evaluateStepProperty(ofSteps, before, now, taken.at(-1)!) === false;
  return stateKey(now) === stateKey(states.at(-1));
}

/** Whether it is one of the model's own steps, and departs in the model's own variables, not just in a message. */
function changesModel({ model, original, states, taken }: VariantPath, step: number): boolean {
  const { actions, variables: added } = model.added!;
  const { channel = [], added: inWords } = model.presentation ?? {};
  const variables = [...added, channel, ...(inWords?.variables ?? [])].flat();
  if (actions.includes(taken[step - 1]!.action)) return false;
  const expected = stateAfter(original, states[step - 1], taken[step - 1]!);
  return expected === undefined || stateKey(expected, variables) !== stateKey(states[step], variables);
}
