import { type Ensemble, type Setup, copyOf } from "./ensemble.ts";
import { begin, movesOf, perform } from "./episode.ts";
import type { Move } from "./move.ts";
import type { Situation } from "./situation.ts";
import { predictedServer } from "./tested-server.ts";
import { viewsOf } from "./views.ts";

/** The choices of an episode. They repeat it. */
export interface Episode {
  readonly setup: Setup;
  readonly moves: readonly Move[];
}

/** The tested server is s2, so that it meets higher and lower ids. An observer comes after the voters. */
export const setups: readonly Setup[] = [
  { servers: 3, tested: 2, observers: [] },
  { servers: 4, tested: 2, observers: [4] },
  { servers: 4, tested: 4, observers: [4] },
  { servers: 5, tested: 2, observers: [] },
  { servers: 3, tested: 2, observers: [], isOld: true },
  { servers: 4, tested: 2, observers: [4], reconfigEnabled: true },
  { servers: 4, tested: 4, observers: [4], reconfigEnabled: true },
];

interface Found {
  readonly ensemble: Ensemble;
  readonly move?: Move;
  readonly previous?: Found;
}

/**
 * Explores the model breadth first, with a server that does what is expected. Returns each situation with a
 * short episode that meets it. As with a VIEW of TLC, a state counts only if it looks new.
 */
export async function exploreSituations(): Promise<ReadonlyMap<Situation, Episode>> {
  const episodes = new Map<Situation, Episode>();
  const seen = new Set<string>();
  for (const setup of setups) {
    const queue: Found[] = [{ ensemble: await begin(setup, predictedServer) }];
    for (const previous of queue) {
      for (const each of movesOf(previous.ensemble)) {
        if (!each.isExplored) continue;
        const current = copyOf(previous.ensemble);
        const found = { ensemble: current, move: each.move, previous };
        await perform(current, each);
        for (const situation of current.met)
          if (!episodes.has(situation)) episodes.set(situation, { setup, moves: pathTo(found) });
        // A fault is armed just before the write that it is for.
        if (previous.ensemble.tested.armed !== null) continue;
        const { size } = seen;
        for (const view of viewsOf(current)) seen.add(JSON.stringify(view));
        if (seen.size > size) queue.push(found);
      }
    }
  }
  return episodes;
}

function pathTo({ move, previous }: Found): readonly Move[] {
  return previous === undefined ? [] : [...pathTo(previous), move!];
}
