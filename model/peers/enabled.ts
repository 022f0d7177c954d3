import type { Ensemble } from "./ensemble.ts";
import type { Move } from "./move.ts";

/** A move that is possible in a state. */
export interface Enabled {
  readonly move: Move;
  /** How likely a random episode takes it, relative to the other moves. */
  readonly weight: number;
  /** False for a move that leads to no other situations than a simpler one. */
  readonly isExplored: boolean;
  /** It gets the state, because the exploration takes each move on a copy. */
  readonly take: (ensemble: Ensemble) => Promise<void>;
}

export function enabled(
  move: Move,
  weight: number,
  take: Enabled["take"],
  isExplored: boolean = true,
): Enabled {
  return { move, weight, take, isExplored };
}
