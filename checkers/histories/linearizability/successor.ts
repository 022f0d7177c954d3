import type { AnsweredOperation, HistoryLevel, Problem, SearchMove } from "./problem.ts";
import { ConfigurationRow } from "./row.ts";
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
 */

/** Collects the linearization while the moves of a path are made again. */
export interface LinearizationReplay {
  /** The operations linearized so far. */
  readonly order: number[];
  /** By place in `order`: the state that a move has led to. */
  readonly states: Map<number, number>;
  /** All moves of the path. Such an operation gets its place from its move, not when it is overwritten. */
  readonly moveIds: ReadonlySet<number>;
  /** The operation that a move stands for this time. */
  readonly operationFor: (move: SearchMove) => number;
}

/**
 * Builds a configuration in place: copy its parent into `row`, then call `apply` or `pass`. Both also
 * linearize all open reads that fit, and advance the level until there is something to decide.
 */
export class SuccessorBuilder<State> {
  readonly row: ConfigurationRow;
  readonly #problem: Problem<State>;
  readonly #replay: LinearizationReplay | undefined;

  constructor(problem: Problem<State>, replay?: LinearizationReplay) {
    this.row = new ConfigurationRow(problem.slotWords);
    this.#problem = problem;
    this.#replay = replay;
  }

  #isAtEnd(): boolean {
    return this.row.level === this.#problem.levels.length;
  }

  #level(): HistoryLevel {
    return this.#problem.levels[this.row.level]!;
  }

  /** Builds the first configuration. */
  start(): void {
    // Zeros mean level 0, the initial state, and that nothing is discharged or consumed.
    this.row.words.fill(0);
    this.#enterLevel();
    this.#advance();
  }

  /** Makes a move, which leads to `state`. */
  apply(move: SearchMove, state: number): void {
    const { row } = this;
    const { completing, open } = this.#level();
    // Another branch of the search passes this completion first, and can then make the same move. So making
    // the move now is worthwhile only if the optional operation is used afterwards. The commitment enforces
    // that.
    if (row.isOptional(completing)) row.commit();

    if (move.kind === "answered") {
      row.discharge(move);
      row.consume(move);
    }

    // In the linearization, the overwritten operations come before the move, and the reads after it.
    if (move.call.isOverwrite) this.#dischargeOverwritten(open);
    this.#replay?.states.set(this.#replay.order.length, state);
    this.#replay?.order.push(this.#replay.operationFor(move));
    if (row.state !== state) {
      row.state = state;
      this.#linearizeFittingReads(open);
    }

    this.#advance();
  }

  /** Passes the completion of an optional operation without using it. */
  pass(): void {
    this.#passCompletion();
    this.#advance();
  }

  /** An operation that is possible in every state can have happened just before an overwrite. */
  #dischargeOverwritten(operations: readonly AnsweredOperation[]): void {
    const replay = this.#replay;
    for (const operation of operations) {
      if (!operation.call.isAlwaysPossible || this.row.isDischarged(operation)) continue;
      this.row.discharge(operation);
      // If a later move of the path uses the operation, it belongs there, and must not be listed twice.
      if (replay !== undefined && !replay.moveIds.has(operation.moveId)) replay.order.push(operation.index);
    }
  }

  /** A read changes nothing, so once it fits the state, waiting would gain nothing. */
  #linearizeFittingReads(operations: readonly AnsweredOperation[]): void {
    const { row } = this;
    for (const operation of operations) {
      if (!operation.call.isReadOnly || row.isDischarged(operation)) continue;
      if (this.#problem.transitions.next(row.state, operation.call.id) === impossible) continue;
      row.discharge(operation);
      this.#replay?.order.push(operation.index);
    }
  }

  /** Passes completions, up to that of an operation that must or may still be linearized. */
  #advance(): void {
    while (!this.#isAtEnd()) {
      const { completing } = this.#level();
      if (!this.row.isDischarged(completing) || this.row.isOptional(completing)) return;
      this.#passCompletion();
    }
  }

  #passCompletion(): void {
    this.row.passCompletionOf(this.#level().completing);
    this.#enterLevel();
  }

  #enterLevel(): void {
    if (this.#isAtEnd()) return;
    const { newReads, newOptional } = this.#level();
    for (const operation of newOptional) this.row.discharge(operation);
    // The older reads have been tried in this state already.
    this.#linearizeFittingReads(newReads);
  }
}
