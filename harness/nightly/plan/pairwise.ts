import { Random } from "../../../model/index.ts";

/** How many seeds compete for a run. With more, the winners would have too many dimensions at once. */
const candidateCount = 40;
/** How many seeds are drawn to find them. */
const drawsMax = 20_000;

/** "a with b" for each two of these, in their order. */
export function pairsOf(names: readonly string[]): readonly string[] {
  return names.flatMap((name, index) => names.slice(index + 1).map((other) => `${name} with ${other}`));
}

/** Up to `count` seeds that fit: `seed` itself, and then those that it draws. */
export function seedsThatFit(
  seed: number,
  count: number,
  fits: (seed: number) => boolean,
): readonly number[] {
  const random = new Random(seed).fork("pairwise");
  const found = fits(seed) ? [seed] : [];
  for (let draws = 0; draws < drawsMax && found.length < count; draws++) {
    const candidate = random.below(2 ** 31);
    if (fits(candidate)) found.push(candidate);
  }
  return found;
}

/**
 * Chooses seeds for runs with `--vary`, so that each dimension soon has its turn, and then every two of them
 * meet. It takes the best of some random candidates, as AETG does (Cohen et al., IEEE TSE 23(7), 1997). The
 * seed alone still repeats a run.
 */
export class PairwiseSeeds {
  /** Single traits, and pairs of them. */
  readonly #covered = new Set<string>();

  /**
   * Returns `seed` itself, or a seed drawn from it that fits and covers more. `traitsOf` names what a seed
   * switches on, always in the same order. The traits of the result then count as covered.
   */
  choose(
    seed: number,
    fits: (seed: number) => boolean,
    traitsOf: (seed: number) => readonly string[],
  ): number {
    const isNew = (name: string): boolean => !this.#covered.has(name);
    const candidates = seedsThatFit(seed, candidateCount, fits).map((each) => {
      const traits = traitsOf(each);
      return { seed: each, singles: traits.filter(isNew), pairs: pairsOf(traits).filter(isNew) };
    });
    const [best] = candidates.toSorted(
      (a, b) => b.singles.length - a.singles.length || b.pairs.length - a.pairs.length,
    );
    if (best === undefined) return seed;
    for (const name of best.singles.concat(best.pairs)) this.#covered.add(name);
    return best.seed;
  }
}
