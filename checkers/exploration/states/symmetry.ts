import { ModelError, type Identity, type Model } from "../../../model/specification/index.ts";
import type { Permutation } from "./permuted-hashes.ts";

/** Beyond this many permutations, a state's fingerprints would take more memory than symmetry saves. */
const permutationsMax = 5040;

/**
 * The permutations under which a model's states count as one, without the identity permutation: every
 * combination of an order of each symmetric set. Throws ModelError if there are too many.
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

/**
 * All orders of some members. Each member is inserted at each place of every order of the members before it.
 */
function ordersOf(members: readonly Identity[]): (readonly Identity[])[] {
  return members.reduce<(readonly Identity[])[]>(
    (orders, member) =>
      orders.flatMap((order) =>
        Array.from({ length: order.length + 1 }, (_, place) => order.toSpliced(place, 0, member)),
      ),
    [[]],
  );
}
