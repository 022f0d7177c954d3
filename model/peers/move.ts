import type { Ensemble } from "./ensemble.ts";

/** One choice of an episode. */
export interface Move {
  /** A sentence. Stored episodes name their moves by it. */
  readonly name: string;
  /** How likely a random episode takes it, relative to the other moves. */
  readonly weight: number;
  /** False for a move that leads to no other situations than a simpler one. */
  readonly isExplored: boolean;
  /** It gets the state, because the exploration takes each move on a copy. */
  readonly take: (ensemble: Ensemble) => Promise<void>;
}

export function move(name: string, weight: number, take: Move["take"], isExplored: boolean = true): Move {
  return { name, weight, take, isExplored };
}
