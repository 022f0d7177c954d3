import { Random, successors, type Model } from "../../../model/index.ts";
import { symmetries } from "../../exploration/testing/slow-twin.ts";
import { checkSymmetry } from "../../exploration/states/symmetry.ts";

const walks = 6;
const stepsMax = 40;

/**
 * Swaps identities in states on random paths through a model, and compares the successors. Returns the number of states.
 * Throws SymmetryError if the model distinguishes the identities.
 */
export function exchangeIdentities(model: Model<unknown>): number {
  const permutations = symmetries(model);
  let checked = 0;
  if (permutations.length === 0) return checked;
  const random = new Random(1);
  for (let walk = 0; walk < walks; walk++) {
    let state: unknown = random.pick(model.initial);
    for (let step = 0; step < stepsMax; step++) {
      const permutation = random.pick(permutations);
      checkSymmetry(model, state, permutation);
      checked++;
      const next = successors(model, state);
      if (next.length === 0) break;
      state = random.pick(next).state;
    }
  }
  return checked;
}
