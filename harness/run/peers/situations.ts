import { readFileSync } from "node:fs";
import { packagePath } from "../../../clusters/index.ts";
import { type Played, predict } from "../../../clusters/peers/index.ts";
import { Random } from "../../../model/index.ts";
import {
  type Episode,
  type Move,
  type Situation,
  exploreSituations,
  isSameMove,
  setups,
} from "../../../model/peers/index.ts";
import { minimize } from "./minimize.ts";

/** `npm run situations` writes it, because the exploration takes minutes. */
export const situationsFile = "harness/run/peers/situations.json";

/** Each episode is the number of its setup, and then those of its moves. */
interface StoredEpisodes {
  readonly moves: readonly Move[];
  readonly episodes: readonly string[];
}

/** Each situation that an episode meets, with its moves up to there. */
export function situationsIn({
  episode,
  steps,
}: Pick<Played, "episode" | "steps">): ReadonlyMap<Situation, Episode> {
  const met = new Map<Situation, Episode>();
  for (const [count, { situations }] of steps.entries())
    for (const situation of situations)
      met.getOrInsertComputed(situation, () => ({ ...episode, moves: episode.moves.slice(0, count) }));
  return met;
}

/** The model's situations, each with an episode that meets it. They are what the model makes of the stored episodes. */
export async function modelSituations(): Promise<ReadonlyMap<Situation, Episode>> {
  const { moves, episodes } = JSON.parse(readFileSync(packagePath(situationsFile), "utf8")) as StoredEpisodes;
  const all = new Map<Situation, Episode>();
  for (const numbers of episodes) {
    const [setup, ...rest] = numbers.split(" ").map(Number);
    const episode = { setup: setups[setup!]!, moves: rest.map((number) => moves[number]!) };
    for (const situation of situationsIn(await predict(episode)).keys()) all.getOrInsert(situation, episode);
  }
  return all;
}

/** Half of the walks begin at one of this many latest finds, near which the next are likely. */
const recentMax = 20;
/** The walks end when this many in a row have met nothing new. */
const fruitlessWalksMax = 20_000;

/**
 * The breadth-first search merges states that look alike, and so misses some situations. Random walks from the
 * episodes of all known ones, also the stored ones, find those. Returns the text of `situationsFile`.
 */
export async function findSituations(onProgress: (situations: number) => void): Promise<string> {
  const known = new Map([...(await modelSituations()), ...(await exploreSituations())]);
  const random = new Random("situations");
  for (let walk = 0, lastFind = 0; walk < lastFind + fruitlessWalksMax; walk++) {
    const { setup, moves } = random.pick([...known.values()].slice(random.chance(0.5) ? 0 : -recentMax));
    const start = random.chance(0.7)
      ? { setup, moves: moves.slice(0, random.between(0, moves.length)) }
      : { setup: random.pick(setups), moves: [] };
    for (const [situation, episode] of situationsIn(
      await predict(start, { seed: String(walk), terms: start.moves.length === 0 ? 12 : 3 }),
    )) {
      if (known.has(situation)) continue;
      const meets = async (candidate: Episode): Promise<Episode | undefined> =>
        candidate.setup === episode.setup ? situationsIn(await predict(candidate)).get(situation) : undefined;
      known.set(situation, await minimize(episode, meets));
      lastFind = walk;
      onProgress(known.size);
    }
  }
  return format(await withoutNeedless([...known.values()]));
}

/** A long episode meets the situations of short ones on its way. */
async function withoutNeedless(episodes: readonly Episode[]): Promise<readonly Episode[]> {
  const met = new Set<Situation>();
  const needed: Episode[] = [];
  for (const episode of episodes.toSorted((a, b) => b.moves.length - a.moves.length)) {
    const { size } = met;
    for (const situation of situationsIn(await predict(episode)).keys()) met.add(situation);
    if (met.size > size) needed.push(episode);
  }
  return needed;
}

/** Each move takes one line. */
function format(all: readonly Episode[]): string {
  const distinct = new Map(all.flatMap(({ moves }) => moves.map((move) => [JSON.stringify(move), move])));
  const moves = [...distinct.keys()].toSorted().map((key) => distinct.get(key)!);
  const numberOf = (move: Move): number => moves.findIndex((each) => isSameMove(each, move));
  const episodes = all.map((episode) =>
    [setups.indexOf(episode.setup), ...episode.moves.map(numberOf)].join(" "),
  );
  const text = JSON.stringify({ moves, episodes } satisfies StoredEpisodes, null, 2);
  return `${text.replaceAll(/\n {6}|\n {4}(?=\})/g, " ")}\n`;
}
