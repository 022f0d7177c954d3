import { Configurations } from "./configurations.ts";
import { effects, type Problem, type UnansweredClass } from "./problem.ts";
import {
  clearBit,
  getLevel,
  getState,
  hasBit,
  headerWords,
  isCommitted,
  setBit,
  setCommitted,
  setLevel,
  setState,
} from "./row.ts";
import { impossible } from "./state-table.ts";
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
      /** Indexes into the problem's operations. */ readonly order: readonly number[];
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

/** While a path is retraced: the operations linearized so far. */
interface PathReplay {
  readonly order: number[];
  /** The operations that the path linearizes explicitly. */
  readonly later: ReadonlySet<number>;
  /** The operation that is linearized next. */
  readonly operation: number;
}

/**
 * Explores configurations (row.ts) in the order of an agenda, until one has passed all completions.
 *
 * A *move* linearizes one operation: an index names an answered operation, and `~i` one of the unanswered
 * class `i`. After a move, all open reads that fit the new state are linearized too, and the level
 * advances as far as it can. Only the moves are stored. The linearization is rebuilt by making them again
 * with a `PathReplay`.
 */
export class SearchStrategy<State> {
  readonly #problem: Problem<State>;
  readonly #agenda: Agenda;
  readonly #counted: Uint8Array;
  readonly #used: UsedSets = new UsedSets();
  readonly #store: Configurations;
  /** The successor that is being built. */
  readonly #successor: Int32Array;
  /** The configuration that is being expanded. */
  readonly #row: Int32Array;
  /** By class of calls: the last expansion that tried an operation of the class that has yet to happen. */
  readonly #triedRequired: Int32Array;
  /** Like `#triedRequired`, for optional operations. */
  readonly #triedOptional: Int32Array;
  /** By state: the last expansion in which an overwrite led to it. */
  readonly #overwrittenTo: number[] = [];
  readonly #usefulness: Usefulness<State>;
  #expansions: number = 0;
  #deepest: number = 0;
  #successors: number[] = [];
  #goal: number = -1;
  isExhausted: boolean = false;

  constructor(problem: Problem<State>, agenda: Agenda, counted: Uint8Array) {
    this.#problem = problem;
    this.#agenda = agenda;
    this.#usefulness = new Usefulness(problem);
    this.#counted = counted;
    this.#store = new Configurations(problem.words, this.#used);
    this.#successor = new Int32Array(this.#store.width);
    this.#row = new Int32Array(this.#store.width);
    this.#triedRequired = new Int32Array(problem.transitions.classes.length);
    this.#triedOptional = new Int32Array(problem.transitions.classes.length);
    this.#start(undefined);
    this.#storeSuccessor(0, -1, 0);
    agenda.push(this.#successors, this.#store, this.#used);
  }

  /** Expands up to `turn` configurations; undefined when neither decided nor out of budget. */
  run(turn: number, budget: Budget): SearchResult | undefined {
    for (let left = turn; left > 0; left--) {
      if (this.#goal !== -1) return { outcome: "holds", order: [], configurations: this.#store.size };
      const configuration = this.#agenda.pop();
      if (configuration === -1) return this.#refuted();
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

  #expand(configuration: number): void {
    const { isReadOnly, open, openFrom } = this.#problem;
    this.#expansions++;
    this.#store.copyRow(configuration, this.#row);
    const level = getLevel(this.#row);
    const used = this.#store.used(configuration);
    if (this.#isNextCompletionOptional(this.#row) && !isCommitted(this.#row)) this.#pass(configuration, used);

    const end = openFrom[level + 1] as number;
    for (let at = openFrom[level] as number; at < end; at++) {
      const operation = open[at] as number;
      if (
        isReadOnly[operation] === 1 ||
        this.#isConsumed(this.#row, operation) ||
        this.#hasTriedEquivalent(operation)
      )
        continue;
      this.#move(configuration, operation, used);
    }

    const state = getState(this.#row);
    for (const classIndex of this.#usefulness.overwriting(level, state))
      this.#moveUnanswered(configuration, classIndex, level, used);
    for (const classIndex of this.#usefulness.changing(state))
      this.#moveUnanswered(configuration, classIndex, level, used);
  }

  #moveUnanswered(configuration: number, classIndex: number, level: number, used: number): void {
    const { levels } = this.#problem.unanswered[classIndex] as UnansweredClass;
    const earliest = this.#counted[classIndex] === 1 ? levels[this.#used.count(used, classIndex)] : levels[0];
    if (earliest !== undefined && earliest <= level) this.#move(configuration, ~classIndex, used);
  }

  /**
   * Among equal operations, the one that completes first goes first. Any linearization can be rearranged that
   * way, unless that would skip an operation that must still happen in favour of one that need not.
   */
  #hasTriedEquivalent(operation: number): boolean {
    const call = this.#problem.classOf[operation] as number;
    const stamp = this.#expansions;
    if (this.#triedRequired[call] === stamp) return true;
    const isOptional = this.#isDischarged(this.#row, operation);
    if (this.#triedOptional[call] === stamp && isOptional) return true;
    (isOptional ? this.#triedOptional : this.#triedRequired)[call] = stamp;
    return false;
  }

  /**
   * Linearizes an operation next: the answered one with this index, or one of the unanswered class
   * ~operation.
   */
  #move(configuration: number, operation: number, used: number): void {
    const { transitions, effectOf } = this.#problem;
    const call = this.#callOf(operation);
    const code = transitions.next(getState(this.#row), call);
    if (code === impossible) return;
    if (code < 0) {
      for (const state of transitions.several(code))
        this.#addSuccessor(configuration, operation, state, used);
      return;
    }
    if (effectOf[call] === effects.overwrites) {
      // Among operations that overwrite with the same state, try the one that completes first. It makes the
      // others optional.
      if (this.#overwrittenTo[code] === this.#expansions) return;
      this.#overwrittenTo[code] = this.#expansions;
      const level = getLevel(this.#row);
      const isReturning = operation === this.#problem.returning[level];
      if (!isReturning && !this.#usefulness.isUseful(code, level)) return;
    }
    this.#addSuccessor(configuration, operation, code, used);
  }

  #callOf(operation: number): number {
    const { classOf, unanswered } = this.#problem;
    return operation >= 0 ? (classOf[operation] as number) : (unanswered[~operation]?.call as number);
  }

  #addSuccessor(configuration: number, operation: number, state: number, used: number): void {
    // Save an optional operation that changes nothing, unless it overwrites one that has yet to happen.
    const isOptional = operation < 0 || this.#isDischarged(this.#row, operation);
    if (isOptional && state === getState(this.#row) && !this.#overwritesRequired(operation)) return;
    this.#successor.set(this.#row);
    this.#apply(operation, state, undefined);
    const isCounted = operation < 0 && this.#counted[~operation] === 1;
    this.#storeSuccessor(isCounted ? this.#used.add(used, ~operation) : used, configuration, operation);
  }

  #storeSuccessor(used: number, parent: number, move: number): void {
    const id = this.#store.add(this.#successor, used, parent, move);
    if (id === -1) return;
    this.#successors.push(id);
    const level = getLevel(this.#successor);
    if (level > this.#deepest) this.#deepest = level;
    if (level === this.#problem.levels) this.#goal = id;
  }

  #start(replay: PathReplay | undefined): void {
    this.#successor.fill(0);
    if (this.#problem.levels === 0) return;
    this.#linearizeNewReads(replay);
    this.#advance(replay);
  }

  /** True if the operation would overwrite one that has yet to happen. */
  #overwritesRequired(operation: number): boolean {
    const { open, openFrom, effectOf } = this.#problem;
    if (effectOf[this.#callOf(operation)] !== effects.overwrites) return false;
    const level = getLevel(this.#row);
    const end = openFrom[level + 1] as number;
    for (let at = openFrom[level] as number; at < end; at++) {
      const other = open[at] as number;
      if (effectOf[this.#callOf(other)] !== effects.none && !this.#isDischarged(this.#row, other))
        return true;
    }
    return false;
  }

  /** Fills the successor's row with the configuration that follows when `operation` leads to `state`. */
  #apply(operation: number, state: number, replay: PathReplay | undefined): void {
    const { open, openFrom, isReadOnly, effectOf, slotOf, words } = this.#problem;
    const row = this.#successor;
    const level = getLevel(row);
    const end = openFrom[level + 1] as number;
    if (this.#isNextCompletionOptional(row)) setCommitted(row);
    if (operation >= 0) {
      this.#discharge(operation);
      setBit(row, headerWords + words, slotOf[operation] as number);
    }
    if (effectOf[this.#callOf(operation)] === effects.overwrites) {
      for (let at = openFrom[level] as number; at < end; at++) this.#makeOptional(open[at] as number, replay);
    }
    replay?.order.push(replay.operation);

    if (getState(row) !== state) {
      setState(row, state);
      for (let at = openFrom[level] as number; at < end; at++) {
        const read = open[at] as number;
        if (isReadOnly[read] === 1 && !this.#isDischarged(row, read)) this.#linearizeRead(read, replay);
      }
    }
    this.#advance(replay);
  }

  /**
   * An operation that is possible in every state can have happened just before it was overwritten, so it
   * becomes optional.
   */
  #makeOptional(operation: number, replay: PathReplay | undefined): void {
    const { effectOf, classOf } = this.#problem;
    if (
      effectOf[classOf[operation] as number] === effects.none ||
      this.#isDischarged(this.#successor, operation)
    )
      return;
    this.#discharge(operation);
    if (replay?.later.has(operation) === false) replay.order.push(operation);
  }

  /**
   * True if the next operation to complete is already discharged but could still be linearized. Then the
   * search either passes its completion at once, or commits the configuration to linearizing it first.
   */
  #isNextCompletionOptional(row: Int32Array): boolean {
    const { returning, isReadOnly } = this.#problem;
    const operation = returning[getLevel(row)] as number;
    return (
      isReadOnly[operation] === 0 && this.#isDischarged(row, operation) && !this.#isConsumed(row, operation)
    );
  }

  #pass(configuration: number, used: number): void {
    this.#successor.set(this.#row);
    this.#passCompletion(undefined);
    this.#advance(undefined);
    this.#storeSuccessor(used, configuration, noMove);
  }

  /** Passes the completions of operations that are discharged, up to one that still could happen. */
  #advance(replay: PathReplay | undefined): void {
    const { levels, returning } = this.#problem;
    const row = this.#successor;
    for (;;) {
      const level = getLevel(row);
      if (level === levels || !this.#isDischarged(row, returning[level] as number)) return;
      if (this.#isNextCompletionOptional(row)) return;
      this.#passCompletion(replay);
    }
  }

  #passCompletion(replay: PathReplay | undefined): void {
    const { levels, returning, slotOf, words } = this.#problem;
    const row = this.#successor;
    const level = getLevel(row);
    const slot = slotOf[returning[level] as number] as number;
    clearBit(row, headerWords, slot);
    clearBit(row, headerWords + words, slot);
    setLevel(row, level + 1);
    if (level + 1 < levels) this.#linearizeNewReads(replay);
  }

  #linearizeNewReads(replay: PathReplay | undefined): void {
    const { newReads, newReadsFrom } = this.#problem;
    const level = getLevel(this.#successor);
    const end = newReadsFrom[level + 1] as number;
    for (let at = newReadsFrom[level] as number; at < end; at++)
      this.#linearizeRead(newReads[at] as number, replay);
  }

  #linearizeRead(operation: number, replay: PathReplay | undefined): void {
    const { transitions, classOf } = this.#problem;
    if (transitions.next(getState(this.#successor), classOf[operation] as number) === impossible) return;
    this.#discharge(operation);
    replay?.order.push(operation);
  }

  #discharge(operation: number): void {
    setBit(this.#successor, headerWords, this.#problem.slotOf[operation] as number);
  }

  #isDischarged(row: Int32Array, operation: number): boolean {
    return hasBit(row, headerWords, this.#problem.slotOf[operation]!);
  }

  #isConsumed(row: Int32Array, operation: number): boolean {
    return hasBit(row, headerWords + this.#problem.words, this.#problem.slotOf[operation]!);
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
      const available = this.#problem.unanswered[~move]?.levels[count] ?? Infinity;
      if (available > this.#store.level(this.#store.parent(at))) overused.add(~move);
    }
    return [...overused];
  }

  /** The configurations that lead to one, starting with the first that linearizes something. */
  #path(configuration: number): number[] {
    const path: number[] = [];
    for (let at = configuration; this.#store.parent(at) !== -1; at = this.#store.parent(at)) path.push(at);
    return path.reverse();
  }

  /** The linearization that led to a configuration. */
  #rebuildOrder(configuration: number): number[] {
    const path = this.#path(configuration);
    const later = new Set(path.map((at) => this.#store.move(at)));
    const order: number[] = [];
    const uses = new Map<number, number>();
    this.#start({ order, later, operation: -1 });
    for (const at of path) {
      const move = this.#store.move(at);
      this.#store.copyRow(this.#store.parent(at), this.#successor);
      if (move === noMove) {
        const replay = { order, later, operation: noMove };
        this.#passCompletion(replay);
        this.#advance(replay);
        continue;
      }
      const count = uses.get(move) ?? 0;
      uses.set(move, count + 1);
      const operation = move >= 0 ? move : (this.#problem.unanswered[~move]?.operations[count] as number);
      this.#apply(move, this.#store.state(at), { order, later, operation });
    }
    return order;
  }

  statesByLevel(): ReadonlyMap<number, ReadonlySet<unknown>> {
    const byLevel = new Map<number, Set<unknown>>();
    for (let id = 0; id < this.#store.size; id++) {
      const level = this.#store.level(id);
      const parent = this.#store.parent(id);
      const state = this.#problem.transitions.states[this.#store.state(id)];
      // Several completions may have been passed at once.
      const from = parent === -1 ? 0 : Math.min(level, this.#store.level(parent) + 1);
      for (let passing = from; passing <= level; passing++) {
        byLevel.set(passing, (byLevel.get(passing) ?? new Set()).add(state));
      }
    }
    return byLevel;
  }

  #refuted(): SearchResult {
    this.isExhausted = true;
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
