import { effects, type Problem, type UnansweredClass } from "./problem.ts";
import { impossible } from "./state-table.ts";

const { overwrites } = effects;

/**
 * Finds the states that are worth reaching by an overwrite: those in which an open or unanswered operation
 * that is not itself an overwrite could follow. Any other state can be produced later, when it is needed.
 *
 * For example, an unanswered write(3) is tried only while a read of 3 or a cas from 3 could follow it.
 *
 * States are numbers. A level is the number of completions passed. `call` is the number of a class of equal
 * calls, and `classIndex` is an index into `problem.unanswered`. An overwrite leads to the same state from
 * every state that allows it, so its result is learnt once. Its class is then *known*.
 */
export class Usefulness<State> {
  readonly #problem: Problem<State>;
  /** The results of `changing`, by state. */
  readonly #changingFrom: (readonly number[])[] = [];
  /** The results of `isUseful`, by level and then by state. */
  readonly #useful: Map<number, Map<number, boolean>> = new Map();
  /** The results of `overwriting`, by level. */
  readonly #overwriting: (readonly number[])[] = [];
  /**
   * Unanswered overwriting classes whose resulting state is unknown, because no state seen so far allows
   * them.
   */
  #unknown: number[];
  /** The others, in the order in which they became known, with the states to which they lead. */
  readonly #known: { readonly classIndex: number; readonly result: number }[] = [];
  /** The known classes that an unanswered operation could follow, with the first level at which it could. */
  readonly #followed: { readonly classIndex: number; readonly level: number }[] = [];
  /** The results of `#enablingOf`, by call. `#known` grows, so each notes how much of that it has `seen`. */
  readonly #enabling: { seen: number; readonly list: number[] }[] = [];

  constructor(problem: Problem<State>) {
    this.#problem = problem;
    const { unanswered, effectOf } = problem;
    this.#unknown = [...unanswered.keys()].filter(
      (classIndex) => effectOf[this.#class(classIndex).call] === overwrites,
    );
  }

  /** Unanswered classes, other than those that overwrite, that lead from one state to another. */
  changing(state: number): readonly number[] {
    let changing = this.#changingFrom[state];
    if (changing === undefined) {
      const { unanswered, transitions, effectOf } = this.#problem;
      changing = [...unanswered.keys()].filter((classIndex) => {
        const { call } = this.#class(classIndex);
        if (effectOf[call] === overwrites) return false;
        const code = transitions.next(state, call);
        return code !== impossible && code !== state;
      });
      this.#changingFrom[state] = changing;
    }
    return changing;
  }

  /**
   * True if an operation that is unanswered, or open at the level, could follow in the state without
   * overwriting it.
   */
  isUseful(state: number, level: number): boolean {
    let byState = this.#useful.get(level);
    if (byState === undefined) {
      byState = new Map();
      this.#useful.set(level, byState);
    }
    let isUseful = byState.get(state);
    if (isUseful === undefined) {
      isUseful = this.#enablesUnanswered(state, level) || this.#enablesOpen(state, level);
      byState.set(state, isUseful);
    }
    return isUseful;
  }

  #enablesUnanswered(state: number, level: number): boolean {
    return this.changing(state).some((classIndex) => this.#firstLevel(classIndex) <= level);
  }

  #enablesOpen(state: number, level: number): boolean {
    const { open, openFrom, transitions, classOf, effectOf } = this.#problem;
    const end = openFrom[level + 1]!;
    for (let at = openFrom[level]!; at < end; at++) {
      const call = classOf[open[at]!]!;
      if (effectOf[call] !== overwrites && transitions.next(state, call) !== impossible) return true;
    }
    return false;
  }

  /**
   * The unanswered classes that overwrite, or may overwrite, with a useful state at a level, in ascending
   * order. `state` is a state reached at that level. Starts from what the open operations need, because few
   * of the hundreds of classes are useful.
   */
  overwriting(level: number, state: number): readonly number[] {
    const cached = this.#overwriting[level];
    if (cached !== undefined) return cached;
    this.#learnResults(state, level);
    const classes = this.#findOverwriting(level);
    this.#overwriting[level] = classes;
    return classes;
  }

  #findOverwriting(level: number): readonly number[] {
    const found = new Set<number>();
    // Those with an unknown result. Another state may allow them, so they cannot be ruled out.
    for (const classIndex of this.#unknown) {
      if (this.#firstLevel(classIndex) > level) break;
      found.add(classIndex);
    }
    // Those that an unanswered operation could follow.
    for (const { classIndex, level: from } of this.#followed) {
      if (from <= level && this.#firstLevel(classIndex) <= level) found.add(classIndex);
    }
    // Those that an open operation could follow.
    const { open, openFrom, classOf, effectOf } = this.#problem;
    const end = openFrom[level + 1]!;
    for (let at = openFrom[level]!; at < end; at++) {
      const call = classOf[open[at]!]!;
      if (effectOf[call] === overwrites) continue;
      for (const classIndex of this.#enablingOf(call))
        if (this.#firstLevel(classIndex) <= level) found.add(classIndex);
    }
    return found.size === 0 ? none : [...found].sort((a, b) => a - b);
  }

  /** Learns the resulting state of each overwriting class from a state that allows it. */
  #learnResults(state: number, level: number): void {
    const { transitions } = this.#problem;
    const unknown: number[] = [];
    let examined = 0;
    // They are in the order of their levels.
    for (; examined < this.#unknown.length; examined++) {
      const classIndex = this.#unknown[examined]!;
      if (this.#firstLevel(classIndex) > level) break;
      const result = transitions.next(state, this.#class(classIndex).call);
      // A negative number means that the call is impossible, or has several results.
      if (result >= 0) this.#addKnown(classIndex, result);
      else unknown.push(classIndex);
    }
    const hasLearnt = unknown.length < examined;
    if (hasLearnt) this.#unknown = [...unknown, ...this.#unknown.slice(examined)];
  }

  #addKnown(classIndex: number, result: number): void {
    this.#known.push({ classIndex, result });
    const followerLevels = this.changing(result).map((follower) => this.#firstLevel(follower));
    if (followerLevels.length > 0) this.#followed.push({ classIndex, level: Math.min(...followerLevels) });
  }

  /** The known classes after which a call of a class is possible. */
  #enablingOf(call: number): readonly number[] {
    const { transitions } = this.#problem;
    const enabling = (this.#enabling[call] ??= { seen: 0, list: [] });
    for (; enabling.seen < this.#known.length; enabling.seen++) {
      const { classIndex, result } = this.#known[enabling.seen]!;
      if (transitions.next(result, call) !== impossible) enabling.list.push(classIndex);
    }
    return enabling.list;
  }

  /** The first level at which an operation of a class may have happened. */
  #firstLevel(classIndex: number): number {
    return this.#class(classIndex).levels[0]!;
  }

  #class(classIndex: number): UnansweredClass {
    return this.#problem.unanswered[classIndex]!;
  }
}

const none: readonly number[] = [];
