import { join } from "node:path";
import type { EpisodesRecord } from "../../../checkers/index.ts";
import type { Continuation, Played } from "../../../clusters/peers/index.ts";
import { Random } from "../../../model/index.ts";
import {
  type Episode,
  type Setup,
  type Situation,
  describeSituation,
  setups,
  synchronizationOf,
} from "../../../model/peers/index.ts";
import { aimsAtKindMax, keptEpisodesFile } from "./kind.ts";
import { readKeptEpisodes, writeKeptEpisodes } from "./kept.ts";
import { situationsIn } from "./situations.ts";

/** An episode that aims at a situation continues a little, because harm may show only in a later term. */
const terms = { afterAim: 2, random: 12 };
/** This many aim, and then one is random throughout. */
const aimedInRow = 5;
/** A real server may synchronize in another way than the model expects, and then misses the aim. */
const aimsMax = 7;

/** A random order, in which a fact that few situations have comes as early as one that hundreds have. */
export function rareFirst(situations: readonly Situation[], random: Random): readonly Situation[] {
  const byFact = Map.groupBy(situations.flat(), (fact) => fact);
  const sharing = (situation: Situation): number =>
    Math.min(...situation.map((fact) => byFact.get(fact)!.length));
  return situations
    .map((situation) => [situation, random.fraction() * sharing(situation)] as const)
    .toSorted((a, b) => a[1] - b[1])
    .map(([situation]) => situation);
}

interface Aim {
  readonly situation: Situation;
  /** How many earlier episodes have aimed at it. */
  readonly tries: number;
}

/**
 * What an episode is for. A search repeats the last one's failures, meets the cover condition, and then aims or
 * roams. The cover condition is each kind of synchronization in each role.
 */
type Purpose =
  | { readonly is: "repetition"; readonly episode: Episode }
  | { readonly is: "cover"; readonly situation: Situation }
  | { readonly is: "aimed"; readonly aim: Aim }
  | { readonly is: "random" };

/** Chooses each episode: toward a situation that has not been met, or at random. */
export class Steering {
  readonly #all: ReadonlyMap<Situation, Episode>;
  readonly #met = new Set<Situation>();
  readonly #kept = new Map<Situation, Episode>();
  readonly #failed: Episode[] = [];
  readonly #path: string;
  readonly #random: Random;
  readonly #seed: number;
  /** A queue. An aim goes back to its end, in case it is missed. */
  readonly #aims: Aim[];
  /** The kinds of synchronization that have not been met. */
  readonly #lacking: Set<Situation>;
  /** A queue of situations that have those kinds. The kinds take turns. */
  #coverAims: readonly Situation[];
  /** The number of the current episode, from 1, and its purpose. */
  #count = 0;
  #purpose: Purpose = { is: "random" };

  /** `note` gets a warning if the episodes that the last search kept in `results` cannot be used. */
  constructor(
    all: ReadonlyMap<Situation, Episode>,
    seed: number,
    results: string,
    note: (line: string) => void,
  ) {
    this.#all = all;
    this.#seed = seed;
    this.#random = new Random(seed).fork("episodes");
    this.#path = join(results, keptEpisodesFile);
    for (const { situation, episode } of readKeptEpisodes(this.#path, note))
      if (situation !== undefined && all.has(situation)) this.#kept.set(situation, episode);
      else this.#failed.push(episode);
    const shuffled = rareFirst([...all.keys()], this.#random);
    this.#aims = shuffled.map((situation) => ({ situation, tries: 0 }));
    const synchronized = shuffled.filter((situation) => synchronizationOf(situation) !== undefined);
    const byKind = Map.groupBy(synchronized, (situation) => synchronizationOf(situation)!);
    this.#lacking = new Set(byKind.keys());
    this.#coverAims = Array.from({ length: aimsAtKindMax }, (_, turn) =>
      [...byKind.values()].map((ofKind) => ofKind[turn % ofKind.length]!),
    ).flat();
  }

  get situations(): NonNullable<EpisodesRecord["situations"]> {
    const unmet = [...this.#all.keys()].filter((situation) => !this.#met.has(situation));
    const lacking = [...this.#lacking].map(describeSituation).toSorted();
    return {
      met: this.#all.size - unmet.length,
      of: this.#all.size,
      unmet: unmet.map(describeSituation).toSorted(),
      hasEachKind: lacking.length === 0,
      ...(lacking.length > 0 && { lacking }),
    };
  }

  /** True while a kind of synchronization is lacking, and has tries left. */
  get seeksCover(): boolean {
    return this.#coverAims.length > 0;
  }

  next(): readonly [Episode, Continuation?] {
    const seed = `${this.#seed}/${this.#count++}`;
    const purpose = (this.#purpose = this.#nextPurpose());
    switch (purpose.is) {
      case "repetition":
        return [purpose.episode];
      case "cover":
        // The settings of a second try give just the synchronization that the model expects.
        return [this.#aimingAt({ situation: purpose.situation, tries: 1 })];
      case "aimed":
        return [this.#aimingAt(purpose.aim), { seed, terms: terms.afterAim }];
      case "random":
        return [this.#randomStart(), { seed, terms: terms.random }];
    }
  }

  #nextPurpose(): Purpose {
    const episode = this.#failed.shift();
    if (episode !== undefined) return { is: "repetition", episode };
    const [situation, ...later] = this.#coverAims;
    this.#coverAims = later;
    if (situation !== undefined) return { is: "cover", situation };
    const aim = this.#count % (aimedInRow + 1) === 1 ? undefined : this.#nextAim();
    return aim === undefined ? { is: "random" } : { is: "aimed", aim };
  }

  #nextAim(): Aim | undefined {
    let aim = this.#aims.shift();
    while (aim !== undefined && this.#met.has(aim.situation)) aim = this.#aims.shift();
    if (aim !== undefined && aim.tries + 1 < aimsMax) this.#aims.push({ ...aim, tries: aim.tries + 1 });
    return aim;
  }

  /** The rare states of the model's episodes are good places to begin. */
  #randomStart(): Episode {
    const random = this.#random;
    const { setup, moves } = random.chance(0.3)
      ? random.pick([...this.#all.values()])
      : { setup: random.pick([setups[0]!, ...setups]), moves: [] };
    return { setup: this.#varied(setup), moves };
  }

  #aimingAt({ situation, tries }: Aim): Episode {
    if (tries === 0 && this.#kept.has(situation)) return this.#kept.get(situation)!;
    const { setup, moves } = this.#all.get(situation)!;
    // Where the model expects a SNAP, a leader may send a DIFF from its log files. So the first try allows that.
    const snapshotSizeFactor = [1000, -1, -1][tries];
    return { setup: snapshotSizeFactor ? { ...setup, snapshotSizeFactor } : this.#varied(setup), moves };
  }

  /** Snapshots, and the reach of a DIFF, depend on these. */
  #varied(setup: Setup): Setup {
    const random = this.#random;
    return {
      ...setup,
      ...(random.chance(0.4) && { commitLogCount: random.pick([1, 2, 4]) }),
      ...(random.chance(0.3) && { snapCount: 2 }),
      ...(random.chance(0.5) && { snapshotSizeFactor: 1000 }),
    };
  }

  /** The package has an episode for each situation. One of our own is kept where that has missed. */
  note(played: Pick<Played, "episode" | "steps">): void {
    const missed = new Set(this.#aims.filter(({ tries }) => tries > 0).map(({ situation }) => situation));
    if ("aim" in this.#purpose && this.#purpose.aim.tries === 0) missed.delete(this.#purpose.aim.situation);
    for (const [situation, episode] of situationsIn(played)) {
      if (!this.#met.has(situation) && missed.has(situation)) this.#kept.set(situation, episode);
      this.#met.add(situation);
      const kind = synchronizationOf(situation);
      if (kind !== undefined) this.#lacking.delete(kind);
    }
    this.#coverAims = this.#coverAims.filter((aim) => this.#lacking.has(synchronizationOf(aim)!));
  }

  /** `failures` has an episode for each incident that no known defect explains. */
  save(failures: ReadonlyMap<string, Episode>): void {
    writeKeptEpisodes(this.#path, [
      ...[...failures].map(([incident, episode]) => ({ incident, episode })),
      ...[...this.#kept].map(([situation, episode]) => ({ situation, episode })),
    ]);
  }
}
