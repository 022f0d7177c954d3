import { noConfiguration, type Configurations } from "./configurations.ts";
import type { Problem, SearchMove, UnansweredClass } from "./problem.ts";
import { SuccessorBuilder, type LinearizationReplay } from "./successor.ts";
import { anyState, type Witness } from "./verify.ts";

/** The `moveId` of a configuration that was reached without linearizing anything. */
export const noMove = -1;

/** A violation shows this many linearizations at most, chosen among this many recent configurations. */
const longestMax = 4;
const longestCandidatesMax = 10_000;

/**
 * Reads results from the *configurations* (nodes) that a search has stored. Each has its parent, the *move*
 * that led from there, the object's state, and a *level*: the number of completions that it has passed.
 */
export class SearchPaths<State> {
  readonly #problem: Problem<State>;
  readonly #store: Configurations;

  constructor(problem: Problem<State>, store: Configurations) {
    this.#problem = problem;
    this.#store = store;
  }

  /**
   * The operations on the path to a configuration, in order. The search stores no move for a read, or for a
   * write that is overwritten unseen. So the path is replayed, and the builder puts these into
   * `replay.order`.
   */
  linearizationOf(last: number): Witness {
    const path = this.#pathTo(last);
    const moveIds = new Set(path.map((configuration) => this.#store.move(configuration)));
    const takeMember = memberDispenser();
    const replay: LinearizationReplay = {
      order: [],
      states: new Map(),
      moveIds,
      operationFor: (move) => (move.kind === "answered" ? move.index : takeMember(move)!.operation),
    };

    const builder = new SuccessorBuilder(this.#problem, replay);
    builder.start();
    for (const configuration of path) {
      const move = this.#moveTo(configuration);
      if (move === undefined) builder.pass();
      else builder.apply(move, this.#store.state(configuration));
    }
    const { order } = replay;
    const { transitions, isRestricted } = this.#problem;
    if (isRestricted) return { order };
    // A read keeps the state, and an overwrite forgets it.
    const stateOf = (id: number | undefined): unknown =>
      id === undefined ? anyState : transitions.states[id];
    return { order, states: order.map((_, place) => stateOf(replay.states.get(place))) };
  }

  /** The classes of unanswered operations that a path uses more often than they were called by then. */
  overusedClasses(last: number): UnansweredClass[] {
    const takeMember = memberDispenser();
    const overused = new Set<UnansweredClass>();
    for (const configuration of this.#pathTo(last)) {
      const move = this.#moveTo(configuration);
      if (move?.kind !== "unanswered") continue;

      const member = takeMember(move);
      // A move is made at its parent's level. The configuration itself may have passed further completions.
      const levelOfUse = this.#store.level(this.#store.parent(configuration));
      if (member === undefined || levelOfUse < member.level) overused.add(move);
    }
    return [...overused];
  }

  /** The longest linearizations that reach a level, one for each of a few states. */
  longestAt(level: number): Witness[] {
    const store = this.#store;
    const longestByState = new Map<number, Witness>();
    for (let configuration = store.size - 1; configuration >= 0; configuration--) {
      if (store.level(configuration) !== level) continue;
      const state = store.state(configuration);
      const longest = longestByState.get(state);
      if (longest === undefined && longestByState.size >= longestMax) continue;

      const witness = this.linearizationOf(configuration);
      if (witness.order.length > (longest?.order.length ?? -1)) longestByState.set(state, witness);
      if (store.size - configuration > longestCandidatesMax) break;
    }
    return [...longestByState.values()].sort((a, b) => b.order.length - a.order.length);
  }

  /** The states of the object that the search has reached at each level. */
  statesByLevel(): ReadonlyMap<number, ReadonlySet<unknown>> {
    const store = this.#store;
    const statesByLevel = new Map<number, Set<unknown>>();
    for (let configuration = 0; configuration < store.size; configuration++) {
      const state = this.#problem.transitions.states[store.state(configuration)];
      const parent = store.parent(configuration);

      // One move can pass several completions. If it leads from level 2 to level 5, its state belongs to the
      // levels 3, 4 and 5. If it passes none, the state belongs to level 2.
      const lastLevel = store.level(configuration);
      const firstLevel = parent === noConfiguration ? 0 : Math.min(lastLevel, store.level(parent) + 1);
      for (let level = firstLevel; level <= lastLevel; level++) {
        const states = statesByLevel.get(level) ?? new Set();
        statesByLevel.set(level, states.add(state));
      }
    }
    return statesByLevel;
  }

  /** The configurations that lead to one, including it but without the first of the search. */
  #pathTo(last: number): number[] {
    const path: number[] = [];
    for (let id = last; this.#store.parent(id) !== noConfiguration; id = this.#store.parent(id))
      path.push(id);
    return path.reverse();
  }

  #moveTo(configuration: number): SearchMove | undefined {
    const moveId = this.#store.move(configuration);
    return moveId === noMove ? undefined : this.#problem.moves[moveId];
  }
}

/** Returns a function that hands out the operations of each class in call order, until none is left. */
function memberDispenser(): (move: UnansweredClass) => UnansweredClass["members"][number] | undefined {
  const usedCounts = new Map<UnansweredClass, number>();
  return (move) => {
    const usedCount = usedCounts.get(move) ?? 0;
    usedCounts.set(move, usedCount + 1);
    return move.members[usedCount];
  };
}
