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
 * The rules by which one *configuration* of the search follows from another. A configuration has the object's
 * state, a *level* (the number of completions passed), and two bits for each open operation (row.ts). The
 * operation is *discharged* if it no longer has to be linearized, and *consumed* if it no longer can be. One
 * that is only discharged is *optional*. Only the completion of a discharged operation can be passed.
 *
 * A *move* linearizes one operation. Suppose write(1), write(2) and a read of 2 are open, and the move is
 * write(2). Then:
 *
 * - write(2) is discharged and consumed.
 * - write(1) is optional. It may have happened unseen just before, or may still explain a later read of 1.
 *   One configuration stands for both cases, so the search need not try both orders.
 * - The read is discharged, because it fits the new state.
 *
 * Equal calls form a *class*. A move is the index of an answered operation, or `~i`, which is negative, for
 * any operation of the unanswered class `i`.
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
export class SuccessorBuilder<State> {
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
    const { row } = this;
    if (isNextCompletionOptional(problem, row)) setCommitted(row);
    const isAnswered = move >= 0;
    if (isAnswered) {
      this.#discharge(move);
      this.#consume(move);
    }
    // In the linearization, the overwritten operations come before the move, and the reads after it.
    if (problem.effectOf[callOf(problem, move)] === effects.overwrites) this.#overwriteOpenOperations(replay);
    replay?.order.push(replay.operation);
    if (getState(row) !== state) {
      setState(row, state);
      this.#linearizeOpenReads(replay);
    }
    this.#advance(replay);
  }

  /** Passes the completion of an optional operation without using it. */
  pass(replay?: PathReplay): void {
    this.#passCompletion(replay);
    this.#advance(replay);
  }

  #overwriteOpenOperations(replay: PathReplay | undefined): void {
    const { open, openFrom } = this.#problem;
    const level = getLevel(this.row);
    const end = openFrom[level + 1]!;
    for (let at = openFrom[level]!; at < end; at++) this.#makeOptional(open[at]!, replay);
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

  #linearizeOpenReads(replay: PathReplay | undefined): void {
    const { open, openFrom, isReadOnly } = this.#problem;
    const level = getLevel(this.row);
    const end = openFrom[level + 1]!;
    for (let at = openFrom[level]!; at < end; at++) {
      const operation = open[at]!;
      const isWaitingRead = isReadOnly[operation] === 1 && !isDischarged(this.#problem, this.row, operation);
      if (isWaitingRead) this.#linearizeRead(operation, replay);
    }
  }

  /** Tries the reads that were invoked since the last completion. Older ones have seen this state already. */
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

  #consume(operation: number): void {
    setBit(this.row, headerWords + this.#problem.words, this.#problem.slotOf[operation]!);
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
