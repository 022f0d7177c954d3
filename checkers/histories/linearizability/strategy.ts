import { Configurations, noConfiguration } from "./configurations.ts";
import type { AnsweredOperation, Problem, SearchMove, UnansweredClass } from "./problem.ts";
import { ConfigurationRow } from "./row.ts";
import { noMove, SearchPaths } from "./search-paths.ts";
import { impossible, isSingleState } from "./state-table.ts";
import { SuccessorBuilder } from "./successor.ts";
import { Usefulness } from "./usefulness.ts";
import { nothingUsed, UsedSets } from "./used-sets.ts";
import type { Agenda } from "./agenda.ts";
import type { Witness } from "./verify.ts";

/*
 * The search for a linearization goes through a history's completions in order. Its terms:
 *
 * - A *configuration* (row.ts) has the object's state and a *level*, the number of completions passed.
 * - A *move* linearizes one answered operation, or one of a class of unanswered ones. Each configuration has
 *   the multiset of the classes that its path has *used*.
 * - An open operation is *required* until it is discharged. If an overwrite discharges it, it is *optional*:
 *   it may have happened just before, but a move can still *consume* it.
 * - A *class* is a set of equal calls. An *overwrite*, such as a write, leads to one state from every state
 *   that allows it.
 *
 * For example, write(1) and write(2) are open and required. The move write(2) discharges both. When write(1)
 * completes, the search can *pass* it, which means the order 1, 2, or consume it, which means the order 2, 1.
 */

/** What a search may spend. */
export interface Budget {
  /** `performance.now()` at which to stop. */
  readonly deadline: number;
  readonly bytesMax: number;
}

/** The agenda has run empty, so there is no linearization. Operations are indexes into the problem's. */
export interface SearchRefutation {
  readonly outcome: "violated";
  /** The operation whose completion no configuration has passed. An earlier one may be unexplainable, too. */
  readonly unexplained: number;
  /** Collects the longest linearizations found up to there, one for each state. */
  readonly longest: () => readonly Witness[];
  /** Collects the states that the strategy has visited at each level. */
  readonly statesByLevel: () => ReadonlyMap<number, ReadonlySet<unknown>>;
}

/** The budget has run out. The search can be continued. */
export interface SearchInterruption {
  readonly outcome: "unknown";
  /** The deepest level so far. */
  readonly level: number;
  readonly reason: "time" | "memory";
}

/** How a strategy's turn ends. A *goal* is a configuration that has passed all completions. */
export type TurnResult =
  | { readonly outcome: "found-goal"; readonly goal: number }
  | { readonly outcome: "turn-over" }
  | SearchRefutation
  | SearchInterruption;

/**
 * Explores configurations in the order of an agenda, until one has passed all completions. This class chooses
 * the moves that are worth trying, and `SuccessorBuilder` computes where they lead.
 */
export class SearchStrategy<State> {
  readonly #problem: Problem<State>;
  readonly #agenda: Agenda;
  /** The classes that may be used any number of times. */
  readonly #uncountedClasses: ReadonlySet<UnansweredClass>;
  readonly #usedSets: UsedSets = new UsedSets();
  readonly #store: Configurations;
  readonly #paths: SearchPaths<State>;
  readonly #usefulness: Usefulness<State>;
  readonly #builder: SuccessorBuilder<State>;
  #deepestLevel: number = 0;
  #expansions: number = 0;
  /** A configuration that has passed all completions. */
  #goal: number | undefined;

  // The current expansion: the row of its configuration, what it has tried, and what it has added.
  readonly #row: ConfigurationRow;
  readonly #triedRequiredCalls: ClearableSet = new ClearableSet();
  readonly #triedOptionalCalls: ClearableSet = new ClearableSet();
  readonly #overwriteTargets: ClearableSet = new ClearableSet();
  #successors: number[] = [];

  constructor(problem: Problem<State>, agenda: Agenda, uncountedClasses: ReadonlySet<UnansweredClass>) {
    this.#problem = problem;
    this.#agenda = agenda;
    this.#uncountedClasses = uncountedClasses;
    this.#store = new Configurations(problem.slotWords, this.#usedSets);
    this.#paths = new SearchPaths(problem, this.#store);
    this.#usefulness = new Usefulness(problem);
    this.#builder = new SuccessorBuilder(problem);
    this.#row = new ConfigurationRow(problem.slotWords);

    this.#builder.start();
    this.#storeSuccessor(noConfiguration, noMove, nothingUsed);
    agenda.push(this.#successors, this.#store, this.#usedSets);
  }

  get configurations(): number {
    return this.#store.size;
  }

  /** How much of its turns it has used. */
  get expansions(): number {
    return this.#expansions;
  }

  /** The most completions that a configuration has passed. */
  get deepestLevel(): number {
    return this.#deepestLevel;
  }

  /** Expands up to `turn` configurations. */
  run(turn: number, budget: Budget): TurnResult {
    for (let remaining = turn; remaining > 0; remaining--) {
      if (this.#goal !== undefined) return { outcome: "found-goal", goal: this.#goal };

      this.#expansions++;
      const configuration = this.#agenda.pop();
      if (configuration === noConfiguration) return this.#refute();
      // A better configuration was found while this one waited on the agenda.
      if (this.#store.isDominated(configuration)) continue;
      this.#expand(configuration);

      if (this.#goal !== undefined) continue;
      if (performance.now() > budget.deadline) return this.#giveUp("time");
      if (this.#store.bytes + this.#problem.transitions.bytes > budget.bytesMax)
        return this.#giveUp("memory");
    }
    return { outcome: "turn-over" };
  }

  /** The operations on the path to a goal. They are a linearization unless the path overuses a class. */
  linearizationOf(goal: number): Witness {
    return this.#paths.linearizationOf(goal);
  }

  /** The classes that the path to a goal uses more often than they were called by then. */
  overusedClasses(goal: number): UnansweredClass[] {
    return this.#paths.overusedClasses(goal);
  }

  /** Adds three kinds of successors: by passing, by an open operation, and by an unanswered one. */
  #expand(parent: number): void {
    const row = this.#row;
    this.#store.copyRow(parent, row.words);
    this.#triedRequiredCalls.clear();
    this.#triedOptionalCalls.clear();
    this.#overwriteTargets.clear();
    this.#successors = [];

    const { completing, open } = this.#problem.levels[row.level]!;
    // A row is *committed* if it has made a move since it could have passed this operation. Passing now would
    // only repeat the branch that passed first and then made that move.
    if (row.isOptional(completing) && !row.isCommitted) this.#pass(parent);
    // The order matters: `open` is sorted by completion, and of several equivalent moves only the first is
    // tried.
    for (const operation of open) this.#tryAnswered(parent, operation);
    for (const move of this.#usefulness.overwriting(row.level, row.state)) this.#tryUnanswered(parent, move);
    for (const move of this.#usefulness.changing(row.state)) this.#tryUnanswered(parent, move);

    this.#agenda.push(this.#successors, this.#store, this.#usedSets);
  }

  /** Adds the successor in which the optional operation that completes next stays unused. */
  #pass(parent: number): void {
    this.#builder.row.words.set(this.#row.words);
    this.#builder.pass();
    this.#storeSuccessor(parent, noMove, this.#store.used(parent));
  }

  #tryAnswered(parent: number, operation: AnsweredOperation): void {
    const { call } = operation;
    // Reads need no move: `SuccessorBuilder` linearizes them as soon as they fit.
    if (call.isReadOnly || this.#row.isConsumed(operation)) return;

    // Among equal operations, only the one that completes first is tried, because any linearization can be
    // rearranged that way. But an optional operation cannot stand in for a required one.
    const triedCalls = this.#row.isOptional(operation) ? this.#triedOptionalCalls : this.#triedRequiredCalls;
    if (triedCalls.has(call.id) || this.#triedRequiredCalls.has(call.id)) return;
    triedCalls.add(call.id);

    this.#tryMove(parent, operation);
  }

  /** Tries the next unused operation of a class, if that has been called by this level. */
  #tryUnanswered(parent: number, move: UnansweredClass): void {
    // An uncounted class is never added to a multiset, so its first operation always looks unused.
    const usedCount = this.#usedSets.count(this.#store.used(parent), move.index);
    const nextMember = move.members[usedCount];
    if (nextMember !== undefined && nextMember.level <= this.#row.level) this.#tryMove(parent, move);
  }

  #tryMove(parent: number, move: SearchMove): void {
    const { transitions } = this.#problem;
    const next = transitions.next(this.#row.state, move.call.id);
    if (next === impossible) return;

    if (!isSingleState(next)) {
      for (const state of transitions.several(next)) this.#addSuccessor(parent, move, state);
    } else if (move.call.isOverwrite) {
      this.#tryOverwrite(parent, move, next);
    } else {
      this.#addSuccessor(parent, move, next);
    }
  }

  #tryOverwrite(parent: number, move: SearchMove, state: number): void {
    // Among overwrites with the same state, try the one that completes first. It makes the others optional.
    if (this.#overwriteTargets.has(state)) return;
    this.#overwriteTargets.add(state);

    // An overwrite can wait until it completes, or until another operation needs its state.
    const { level } = this.#row;
    const completesNext = move === this.#problem.levels[level]!.completing;
    if (completesNext || this.#usefulness.isUseful(state, level)) this.#addSuccessor(parent, move, state);
  }

  #addSuccessor(parent: number, move: SearchMove, state: number): void {
    // This move would change nothing and would use up an operation. Not making it leaves more choices.
    if (state === this.#row.state && !this.#dischargesAnything(move)) return;

    this.#builder.row.words.set(this.#row.words);
    this.#builder.apply(move, state);

    const usedBefore = this.#store.used(parent);
    const isCounted = move.kind === "unanswered" && !this.#uncountedClasses.has(move);
    const used = isCounted ? this.#usedSets.add(usedBefore, move.index) : usedBefore;
    this.#storeSuccessor(parent, move.moveId, used);
  }

  /** True if the move is a required operation, or overwrites one. */
  #dischargesAnything(move: SearchMove): boolean {
    if (move.kind === "answered" && !this.#row.isDischarged(move)) return true;
    if (!move.call.isOverwrite) return false;

    for (const other of this.#problem.levels[this.#row.level]!.open) {
      if (other.call.isAlwaysPossible && !this.#row.isDischarged(other)) return true;
    }
    return false;
  }

  #storeSuccessor(parent: number, moveId: number, used: number): void {
    const { words, level } = this.#builder.row;
    const successor = this.#store.add(words, used, parent, moveId);
    if (successor === noConfiguration) return;

    this.#successors.push(successor);
    this.#deepestLevel = Math.max(this.#deepestLevel, level);
    if (level === this.#problem.levels.length) this.#goal = successor;
  }

  #refute(): SearchRefutation {
    // Without counting, a path may use operations that do not exist, so none is shown.
    const longest = (): readonly Witness[] =>
      this.#uncountedClasses.size === 0 ? this.#paths.longestAt(this.#deepestLevel) : [];
    const unexplained = this.#problem.levels[this.#deepestLevel]!.completing.index;
    return { outcome: "violated", unexplained, longest, statesByLevel: () => this.#paths.statesByLevel() };
  }

  #giveUp(reason: "time" | "memory"): SearchInterruption {
    return { outcome: "unknown", level: this.#deepestLevel, reason };
  }
}

/** A set of small integers that is cleared in constant time, by starting a new generation. */
class ClearableSet {
  readonly #generationByMember: number[] = [];
  #generation = 0;

  has(member: number): boolean {
    return this.#generationByMember[member] === this.#generation;
  }

  add(member: number): void {
    this.#generationByMember[member] = this.#generation;
  }

  clear(): void {
    this.#generation++;
  }
}
