import { Configurations, noConfiguration } from "./configurations.ts";
import { effects, type Problem } from "./problem.ts";
import { getLevel, getState, isCommitted } from "./row.ts";
import { impossible } from "./state-table.ts";
import { callOf, isConsumed, isDischarged, isNextCompletionOptional, SuccessorBuilder } from "./successor.ts";
import { Usefulness } from "./usefulness.ts";
import { UsedSets } from "./used-sets.ts";
import type { Agenda } from "./agenda.ts";

/** What a search may spend. */
export interface Budget {
  /** `performance.now()` at which to stop. */
  readonly deadline: number;
  readonly bytesMax: number;
}

export type SearchResult =
  | {
      readonly outcome: "holds";
      /** Indexes into the problem's operations. A strategy leaves it empty, and `Search` fills it in. */
      readonly order: readonly number[];
      readonly configurations: number;
    }
  | {
      readonly outcome: "violated";
      /**
       * The completion that ends this level cannot be explained. An earlier one may be unexplainable, too.
       */
      readonly level: number;
      /** The longest linearizations found up to there, one for each state. */
      readonly longest: readonly (readonly number[])[];
      readonly configurations: number;
    }
  | {
      readonly outcome: "unknown";
      readonly level: number;
      readonly reason: "time" | "memory";
      readonly configurations: number;
    };

/** A violation shows this many linearizations at most, chosen among this many recent configurations. */
const longestMax = 4;
const longestCandidatesMax = 10_000;
/** The budget is checked once in 256 expansions. */
const budgetCheckMask = 255;

/** The move of a configuration that passed a completion without linearizing anything. */
const noMove = 0x7fffffff;

/** The id of the empty multiset in `UsedSets`. */
const nothingUsed = 0;

/**
 * Explores configurations in the order of an agenda, until one has passed all completions. This class chooses
 * the moves that are worth trying, and `SuccessorBuilder` computes where they lead.
 *
 * - A *configuration* (row.ts) has the object's state and a *level*, the number of completions passed.
 * - A *move* linearizes one operation: an index names an answered operation, and `~i`, which is negative, one
 *   of the unanswered class `i`. `used` is the multiset of the classes that a path has used.
 * - An open operation is *required* until it is discharged. If an overwrite discharges it, it is *optional*:
 *   it may have happened just before, but a move can still *consume* it.
 * - A *class* is a set of equal calls. An *overwrite*, such as a write, leads to one state from every state
 *   that allows it.
 *
 * For example, write(1) and write(2) are open and required. The move write(2) discharges both. When write(1)
 * completes, the search can *pass* it, which means the order 1, 2, or consume it, which means the order 2, 1.
 *
 * Only the moves are stored. The linearization is rebuilt by making them again.
 */
export class SearchStrategy<State> {
  readonly #problem: Problem<State>;
  readonly #agenda: Agenda;
  /** By unanswered class: 1 if its uses are counted, and 0 if it may be used any number of times. */
  readonly #counted: Uint8Array;
  readonly #used: UsedSets = new UsedSets();
  readonly #store: Configurations;
  /** The successor that is being built. */
  readonly #successor: SuccessorBuilder<State>;
  /** The configuration that is being expanded. */
  readonly #row: Int32Array;
  /** By class of calls: the last expansion that tried a required operation of the class. */
  readonly #triedRequired: Int32Array;
  /** Like `#triedRequired`, for optional operations. */
  readonly #triedOptional: Int32Array;
  /** By state: the last expansion in which an overwrite led to it. */
  readonly #overwrittenTo: number[] = [];
  readonly #usefulness: Usefulness<State>;
  /** The number of the current expansion. The three tables above hold it, so they need no clearing. */
  #expansions: number = 0;
  /** The highest level reached. */
  #deepest: number = 0;
  /** The configurations that the current expansion has added. */
  #successors: number[] = [];
  /** A configuration that has passed all completions. */
  #goal: number = noConfiguration;
  /** True once the agenda is empty, which refutes the history. */
  isExhausted: boolean = false;

  constructor(problem: Problem<State>, agenda: Agenda, counted: Uint8Array) {
    this.#problem = problem;
    this.#agenda = agenda;
    this.#usefulness = new Usefulness(problem);
    this.#counted = counted;
    this.#store = new Configurations(problem.words, this.#used);
    this.#successor = new SuccessorBuilder(problem, this.#store.width);
    this.#row = new Int32Array(this.#store.width);
    this.#triedRequired = new Int32Array(problem.transitions.classes.length);
    this.#triedOptional = new Int32Array(problem.transitions.classes.length);
    this.#successor.start();
    this.#storeSuccessor(nothingUsed, noConfiguration, noMove);
    agenda.push(this.#successors, this.#store, this.#used);
  }

  /** Expands up to `turn` configurations; undefined when neither decided nor out of budget. */
  run(turn: number, budget: Budget): SearchResult | undefined {
    for (let left = turn; left > 0; left--) {
      if (this.#goal !== noConfiguration)
        return { outcome: "holds", order: [], configurations: this.#store.size };
      const configuration = this.#agenda.pop();
      if (configuration === noConfiguration) return this.#refuted();
      if (this.#store.isDominated(configuration)) continue;
      this.#successors = [];
      this.#expand(configuration);
      this.#agenda.push(this.#successors, this.#store, this.#used);
      if ((left & budgetCheckMask) === 0) {
        if (performance.now() > budget.deadline) return this.#gaveUp("time");
        if (this.#store.bytes > budget.bytesMax) return this.#gaveUp("memory");
      }
    }
    return undefined;
  }

  /** Adds three kinds of successors: by passing, by an open operation, and by an unanswered one. */
  #expand(configuration: number): void {
    const { isReadOnly, open, openFrom } = this.#problem;
    this.#expansions++;
    this.#store.copyRow(configuration, this.#row);
    const level = getLevel(this.#row);
    const used = this.#store.used(configuration);
    const mayPass = isNextCompletionOptional(this.#problem, this.#row) && !isCommitted(this.#row);
    if (mayPass) this.#pass(configuration, used);

    const end = openFrom[level + 1]!;
    for (let at = openFrom[level]!; at < end; at++) {
      const operation = open[at]!;
      // Reads need no move: `SuccessorBuilder` linearizes them as soon as they fit.
      if (isReadOnly[operation] === 1 || isConsumed(this.#problem, this.#row, operation)) continue;
      if (this.#hasTriedEquivalent(operation)) continue;
      this.#markTried(operation);
      this.#move(configuration, operation, used);
    }

    const state = getState(this.#row);
    for (const classIndex of this.#usefulness.overwriting(level, state))
      this.#moveUnanswered(configuration, classIndex, level, used);
    for (const classIndex of this.#usefulness.changing(state))
      this.#moveUnanswered(configuration, classIndex, level, used);
  }

  /** Tries the next unused operation of an unanswered class, if that has been called by this level. */
  #moveUnanswered(configuration: number, classIndex: number, level: number, used: number): void {
    const { levels } = this.#problem.unanswered[classIndex]!;
    const earliest = this.#counted[classIndex] === 1 ? levels[this.#used.count(used, classIndex)] : levels[0];
    if (earliest !== undefined && earliest <= level) this.#move(configuration, ~classIndex, used);
  }

  /**
   * Among equal operations, the one that completes first goes first. Any linearization can be rearranged that
   * way, unless that would skip an operation that must still happen in favour of one that need not.
   */
  #hasTriedEquivalent(operation: number): boolean {
    const call = this.#problem.classOf[operation]!;
    if (this.#triedRequired[call] === this.#expansions) return true;
    return (
      this.#triedOptional[call] === this.#expansions && isDischarged(this.#problem, this.#row, operation)
    );
  }

  #markTried(operation: number): void {
    const isOptional = isDischarged(this.#problem, this.#row, operation);
    const tried = isOptional ? this.#triedOptional : this.#triedRequired;
    tried[this.#problem.classOf[operation]!] = this.#expansions;
  }

  /** Adds the successors of a move, if it is possible and worth trying. */
  #move(configuration: number, move: number, used: number): void {
    const { transitions, effectOf } = this.#problem;
    const call = callOf(this.#problem, move);
    const next = transitions.next(getState(this.#row), call);
    if (next === impossible) return;
    const hasSeveralStates = next < 0;
    if (hasSeveralStates) {
      for (const state of transitions.several(next)) this.#addSuccessor(configuration, move, state, used);
      return;
    }
    if (effectOf[call] === effects.overwrites) {
      // Among operations that overwrite with the same state, try the one that completes first. It makes the
      // others optional.
      if (this.#overwrittenTo[next] === this.#expansions) return;
      this.#overwrittenTo[next] = this.#expansions;
      // An overwrite can wait until it completes, or until another operation needs its state.
      const level = getLevel(this.#row);
      const isReturning = move === this.#problem.returning[level];
      if (!isReturning && !this.#usefulness.isUseful(next, level)) return;
    }
    this.#addSuccessor(configuration, move, next, used);
  }

  #addSuccessor(configuration: number, move: number, state: number, used: number): void {
    const isUnanswered = move < 0;
    // An optional operation that changes nothing is kept for later, unless it overwrites a required one.
    const isOptional = isUnanswered || isDischarged(this.#problem, this.#row, move);
    if (isOptional && state === getState(this.#row) && !this.#overwritesRequired(move)) return;
    this.#successor.row.set(this.#row);
    this.#successor.apply(move, state);
    const isCounted = isUnanswered && this.#counted[~move] === 1;
    this.#storeSuccessor(isCounted ? this.#used.add(used, ~move) : used, configuration, move);
  }

  /** Adds the successor in which the optional operation that completes next stays unused. */
  #pass(configuration: number, used: number): void {
    this.#successor.row.set(this.#row);
    this.#successor.pass();
    this.#storeSuccessor(used, configuration, noMove);
  }

  #storeSuccessor(used: number, parent: number, move: number): void {
    const { row } = this.#successor;
    const id = this.#store.add(row, used, parent, move);
    if (id === noConfiguration) return;
    this.#successors.push(id);
    const level = getLevel(row);
    if (level > this.#deepest) this.#deepest = level;
    if (level === this.#problem.levels) this.#goal = id;
  }

  /** True if the move would make a required operation optional. */
  #overwritesRequired(move: number): boolean {
    const { open, openFrom, effectOf, classOf } = this.#problem;
    if (effectOf[callOf(this.#problem, move)] !== effects.overwrites) return false;
    const level = getLevel(this.#row);
    const end = openFrom[level + 1]!;
    for (let at = openFrom[level]!; at < end; at++) {
      const other = open[at]!;
      if (effectOf[classOf[other]!] !== effects.none && !isDischarged(this.#problem, this.#row, other))
        return true;
    }
    return false;
  }

  get configurations(): number {
    return this.#store.size;
  }

  /** The linearization found. */
  linearization(): number[] {
    return this.#rebuildOrder(this.#goal);
  }

  /**
   * The classes of unanswered operations that the linearization found uses more often than they were called
   * by then.
   */
  overused(): number[] {
    const uses = new Map<number, number>();
    const overused = new Set<number>();
    for (const at of this.#path(this.#goal)) {
      const move = this.#store.move(at);
      if (move >= 0) continue;
      const count = uses.get(move) ?? 0;
      uses.set(move, count + 1);
      const classIndex = ~move;
      const calledAtLevel = this.#problem.unanswered[classIndex]?.levels[count] ?? Infinity;
      const usedAtLevel = this.#store.level(this.#store.parent(at));
      if (usedAtLevel < calledAtLevel) overused.add(classIndex);
    }
    return [...overused];
  }

  /** The configurations that lead to one, including it but without the first of the search. */
  #path(configuration: number): number[] {
    const path: number[] = [];
    for (let at = configuration; this.#store.parent(at) !== noConfiguration; at = this.#store.parent(at))
      path.push(at);
    return path.reverse();
  }

  /** The linearization that led to a configuration. */
  #rebuildOrder(configuration: number): number[] {
    const path = this.#path(configuration);
    const moves = new Set(path.map((at) => this.#store.move(at)));
    const order: number[] = [];
    const uses = new Map<number, number>();
    this.#successor.start({ order, moves, operation: noMove });
    for (const at of path) {
      const move = this.#store.move(at);
      this.#store.copyRow(this.#store.parent(at), this.#successor.row);
      if (move === noMove) {
        this.#successor.pass({ order, moves, operation: noMove });
        continue;
      }
      // The operations of an unanswered class are used in call order.
      const count = uses.get(move) ?? 0;
      uses.set(move, count + 1);
      const operation = move >= 0 ? move : this.#problem.unanswered[~move]!.operations[count]!;
      this.#successor.apply(move, this.#store.state(at), { order, moves, operation });
    }
    return order;
  }

  /** The states of the object that the search has reached at each level. */
  statesByLevel(): ReadonlyMap<number, ReadonlySet<unknown>> {
    const byLevel = new Map<number, Set<unknown>>();
    for (let id = 0; id < this.#store.size; id++) {
      const level = this.#store.level(id);
      const parent = this.#store.parent(id);
      const state = this.#problem.transitions.states[this.#store.state(id)];
      // Several completions may have been passed at once.
      const from = parent === noConfiguration ? 0 : Math.min(level, this.#store.level(parent) + 1);
      for (let passing = from; passing <= level; passing++) {
        byLevel.set(passing, (byLevel.get(passing) ?? new Set()).add(state));
      }
    }
    return byLevel;
  }

  #refuted(): SearchResult {
    this.isExhausted = true;
    // Without counting, a path may use operations that do not exist.
    const isExact = this.#counted.every((counted) => counted === 1);
    const longest = isExact ? this.#longest() : [];
    return { outcome: "violated", level: this.#deepest, longest, configurations: this.#store.size };
  }

  /** The longest linearizations, one for each of a few states. */
  #longest(): number[][] {
    const byState = new Map<number, number[]>();
    for (let id = this.#store.size - 1; id >= 0; id--) {
      if (this.#store.level(id) !== this.#deepest) continue;
      const state = this.#store.state(id);
      if (byState.size >= longestMax && !byState.has(state)) continue;
      const order = this.#rebuildOrder(id);
      if (order.length > (byState.get(state)?.length ?? -1)) byState.set(state, order);
      if (this.#store.size - id > longestCandidatesMax) break;
    }
    return [...byState.values()].sort((a, b) => b.length - a.length);
  }

  #gaveUp(reason: "time" | "memory"): SearchResult {
    return { outcome: "unknown", level: this.#deepest, reason, configurations: this.#store.size };
  }
}
