import { effects, type Problem } from "./problem.ts";
import {
  clearBit,
  getLevel,
  getState,
  hasBit,
  headerWords,
  setBit,
  setCommitted,
  setLevel,
  setState,
} from "./row.ts";
import { impossible } from "./state-table.ts";

/*
 * The rules by which one configuration of the search follows from another (row.ts has their layout).
 *
 * The *level* is the number of completions passed. A *move* linearizes one operation: an index names an
 * answered operation, and `~i`, which is negative, one of the unanswered class `i`. An open operation is
 * *discharged* if it no longer has to be linearized, and *consumed* if it no longer can be. One that is only
 * discharged is *optional*.
 */

/** Collects the linearization while the moves of a path are made again. */
export interface PathReplay {
  /** The operations linearized so far. */
  readonly order: number[];
  /** All moves of the path. Such an operation gets its place from its move, not when it is overwritten. */
  readonly moves: ReadonlySet<number>;
  /** The operation that the current move stands for. */
  readonly operation: number;
}

/**
 * Builds a configuration in place: copy its parent into `row`, then call `apply` or `pass`. Both also
 * linearize all open reads that fit, and advance the level until there is something to decide.
 */
export class Successor<State> {
  readonly row: Int32Array;
  readonly #problem: Problem<State>;

  constructor(problem: Problem<State>, width: number) {
    this.#problem = problem;
    this.row = new Int32Array(width);
  }

  /** Builds the first configuration. */
  start(replay?: PathReplay): void {
    this.row.fill(0);
    if (this.#problem.levels === 0) return;
    this.#linearizeNewReads(replay);
    this.#advance(replay);
  }

  /** Makes a move, which leads to `state`. */
  apply(move: number, state: number, replay?: PathReplay): void {
    const problem = this.#problem;
    const { open, openFrom, isReadOnly, effectOf, slotOf, words } = problem;
    const { row } = this;
    const level = getLevel(row);
    const end = openFrom[level + 1]!;
    if (isNextCompletionOptional(problem, row)) setCommitted(row);
    const isAnswered = move >= 0;
    if (isAnswered) {
      this.#discharge(move);
      const consumedBits = headerWords + words;
      setBit(row, consumedBits, slotOf[move]!);
    }
    if (effectOf[callOf(problem, move)] === effects.overwrites) {
      for (let at = openFrom[level]!; at < end; at++) this.#makeOptional(open[at]!, replay);
    }
    replay?.order.push(replay.operation);

    if (getState(row) !== state) {
      setState(row, state);
      for (let at = openFrom[level]!; at < end; at++) {
        const read = open[at]!;
        if (isReadOnly[read] === 1 && !isDischarged(problem, row, read)) this.#linearizeRead(read, replay);
      }
    }
    this.#advance(replay);
  }

  /** Passes the completion of an optional operation without using it. */
  pass(replay?: PathReplay): void {
    this.#passCompletion(replay);
    this.#advance(replay);
  }

  /**
   * An operation that is possible in every state can have happened just before it was overwritten, so it
   * becomes optional.
   */
  #makeOptional(operation: number, replay: PathReplay | undefined): void {
    const { effectOf, classOf } = this.#problem;
    const isAlwaysPossible = effectOf[classOf[operation]!] !== effects.none;
    if (!isAlwaysPossible || isDischarged(this.#problem, this.row, operation)) return;
    this.#discharge(operation);
    if (replay !== undefined && !replay.moves.has(operation)) replay.order.push(operation);
  }

  /** Passes the completions of operations that are discharged, up to one that still could happen. */
  #advance(replay: PathReplay | undefined): void {
    const problem = this.#problem;
    const { levels, returning } = problem;
    const { row } = this;
    for (;;) {
      const level = getLevel(row);
      if (level === levels || !isDischarged(problem, row, returning[level]!)) return;
      if (isNextCompletionOptional(problem, row)) return;
      this.#passCompletion(replay);
    }
  }

  #passCompletion(replay: PathReplay | undefined): void {
    const { levels, returning, slotOf, words } = this.#problem;
    const { row } = this;
    const level = getLevel(row);
    // A later operation reuses the slot, so it is cleared in both bit sets.
    const slot = slotOf[returning[level]!]!;
    clearBit(row, headerWords, slot);
    clearBit(row, headerWords + words, slot);
    setLevel(row, level + 1);
    if (level + 1 < levels) this.#linearizeNewReads(replay);
  }

  #linearizeNewReads(replay: PathReplay | undefined): void {
    const { newReads, newReadsFrom } = this.#problem;
    const level = getLevel(this.row);
    const end = newReadsFrom[level + 1]!;
    for (let at = newReadsFrom[level]!; at < end; at++) this.#linearizeRead(newReads[at]!, replay);
  }

  /** Linearizes a read if it fits the state. It changes nothing, so waiting would gain nothing. */
  #linearizeRead(operation: number, replay: PathReplay | undefined): void {
    const { transitions, classOf } = this.#problem;
    if (transitions.next(getState(this.row), classOf[operation]!) === impossible) return;
    this.#discharge(operation);
    replay?.order.push(operation);
  }

  #discharge(operation: number): void {
    setBit(this.row, headerWords, this.#problem.slotOf[operation]!);
  }
}

/** The class of calls that a move's operation belongs to. */
export function callOf<State>({ classOf, unanswered }: Problem<State>, move: number): number {
  return move >= 0 ? classOf[move]! : unanswered[~move]!.call;
}

export function isDischarged<State>(problem: Problem<State>, row: Int32Array, operation: number): boolean {
  return hasBit(row, headerWords, problem.slotOf[operation]!);
}

export function isConsumed<State>(problem: Problem<State>, row: Int32Array, operation: number): boolean {
  return hasBit(row, headerWords + problem.words, problem.slotOf[operation]!);
}

/**
 * True if the next operation to complete is optional. Then the search either passes its completion at once,
 * or *commits* the configuration to linearizing it first.
 */
export function isNextCompletionOptional<State>(problem: Problem<State>, row: Int32Array): boolean {
  const operation = problem.returning[getLevel(row)]!;
  return (
    problem.isReadOnly[operation] === 0 &&
    isDischarged(problem, row, operation) &&
    !isConsumed(problem, row, operation)
  );
}
