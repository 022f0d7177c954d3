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
  /** The others, in the order in which they became known, and the states to which they lead. */
  readonly #known: number[] = [];
  readonly #states: number[] = [];
  /** The known classes that an unanswered operation could follow, with the first level at which it could. */
  readonly #followed: { readonly classIndex: number; readonly level: number }[] = [];
  /** By class of calls: those of the first `seen` known classes that enable it. */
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
    let states = this.#useful.get(level);
    if (states === undefined) this.#useful.set(level, (states = new Map()));
    const known = states.get(state);
    if (known !== undefined) return known;
    const { open, openFrom, transitions, classOf, effectOf } = this.#problem;
    let isUseful = this.changing(state).some((classIndex) => this.#firstLevel(classIndex) <= level);
    const end = openFrom[level + 1]!;
    for (let at = openFrom[level]!; at < end && !isUseful; at++) {
      const call = classOf[open[at]!]!;
      isUseful = effectOf[call] !== overwrites && transitions.next(state, call) !== impossible;
    }
    states.set(state, isUseful);
    return isUseful;
  }

  /**
   * The unanswered classes that overwrite, or may overwrite, with a useful state at a level, in ascending
   * order. `state` is a state reached at that level. Starts from what the open operations need, because few
   * of the hundreds of classes are useful.
   */
  overwriting(level: number, state: number): readonly number[] {
    const known = this.#overwriting[level];
    if (known !== undefined) return known;
    this.#learnResults(state, level);
    // The specification forbids them in the states seen so far, but may allow them in another.
    const found = new Set<number>();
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
    const result = found.size === 0 ? none : [...found].sort((a, b) => a - b);
    this.#overwriting[level] = result;
    return result;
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
      const code = transitions.next(state, this.#class(classIndex).call);
      const hasOneResult = code >= 0;
      if (!hasOneResult) {
        unknown.push(classIndex);
        continue;
      }
      this.#known.push(classIndex);
      this.#states.push(code);
      const following = this.changing(code).map((j) => this.#firstLevel(j));
      if (following.length > 0) this.#followed.push({ classIndex, level: Math.min(...following) });
    }
    if (unknown.length < examined) this.#unknown = [...unknown, ...this.#unknown.slice(examined)];
  }

  /** The known classes after which a call of a class is possible. */
  #enablingOf(call: number): readonly number[] {
    const { transitions } = this.#problem;
    const enabling = (this.#enabling[call] ??= { seen: 0, list: [] });
    for (; enabling.seen < this.#known.length; enabling.seen++) {
      if (transitions.next(this.#states[enabling.seen]!, call) !== impossible)
        enabling.list.push(this.#known[enabling.seen]!);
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
