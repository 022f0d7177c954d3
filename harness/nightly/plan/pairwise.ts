import { Random } from "../../../model/index.ts";
import { settingNames, settingsOf } from "../../run/drawn-settings.ts";

/** One seed in 45 has the two rarest settings together. */
const candidates = 100;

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
   * `seed` itself, or one that follows from it and adds more pairs. `traitsOf` names what else a seed decides
   * for this run.
   */
  choose(seed: number, traitsOf: (seed: number) => readonly string[] = () => []): number {
    const random = new Random(seed).fork("pairwise");
    const offers = [seed, ...Array.from({ length: candidates }, () => random.below(2 ** 31))].map((each) => {
      const own = settingsOf(each);
      const values = settingNames.map((name) => (own.includes(name) ? name : `no ${name}`));
      return {
        seed: each,
        adds: pairsOf([...values, ...traitsOf(each)]).filter((pair) => !this.#coveredPairs.has(pair)),
      };
    });
    const best = offers.reduce((one, other) => (other.adds.length > one.adds.length ? other : one));
    for (const pair of best.adds) this.#coveredPairs.add(pair);
    return best.seed;
  }
}
