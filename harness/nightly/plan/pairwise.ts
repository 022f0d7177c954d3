import { Random } from "../../../model/index.ts";
import { settingNames, settingsOf } from "../../run/drawn-settings.ts";

/** How many seeds are tried for a run. About one in 45 has the two rarest settings together. */
const candidateCount = 100;

/** "a with b" for each two of these, in their order. */
export function pairsOf(names: readonly string[]): readonly string[] {
  return names.flatMap((name, index) => names.slice(index + 1).map((other) => `${name} with ${other}`));
}

/**
 * Chooses seeds for runs with `--vary`, so that every two settings soon meet, each switched on and off. It
 * takes the best of some random candidates, as AETG does (Cohen et al., IEEE TSE 23(7), 1997). The seed alone
 * still repeats a run.
 */
export class PairwiseSeeds {
  readonly #coveredPairs = new Set<string>();

  /**
   * Returns `seed` itself, or a seed drawn from it that covers more new pairs. These pairs then count as
   * covered. `traitsOf` names what else a seed decides for this run.
   */
  choose(seed: number, traitsOf: (seed: number) => readonly string[] = () => []): number {
    const random = new Random(seed).fork("pairwise");
    const drawnSeeds = Array.from({ length: candidateCount }, () => random.below(2 ** 31));
    const candidates = [seed, ...drawnSeeds].map((each) => {
      const pairs = pairsOf([...settingValuesOf(each), ...traitsOf(each)]);
      return { seed: each, newPairs: pairs.filter((pair) => !this.#coveredPairs.has(pair)) };
    });
    const best = candidates.reduce((a, b) => (b.newPairs.length > a.newPairs.length ? b : a));
    for (const pair of best.newPairs) this.#coveredPairs.add(pair);
    return best.seed;
  }
}

/** Each setting as this seed switches it on or off: ["snapCount", "no commitLogCount", ...]. */
function settingValuesOf(seed: number): readonly string[] {
  const switchedOn = settingsOf(seed);
  return settingNames.map((name) => (switchedOn.includes(name) ? name : `no ${name}`));
}
