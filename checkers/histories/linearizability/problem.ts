import type { Call, Json, SequentialSpecification } from "../../../model/index.ts";
import { insertByReturn, isAnswered, type TimedOperation } from "./operations.ts";
import { StateTable } from "./state-table.ts";
import type { Witness } from "./verify.ts";

/**
 * One object's operations, laid out for the search.
 *
 * The completions divide the history into *levels*. Each answered operation holds a *slot*, a bit of the
 * search's nodes, while it is open. Unanswered operations have no slot: equal ones are a class, and a node
 * counts how many of each it has used.
 *
 *     A  |-----------------|        level   open   completing
 *     B     |---|                   0       B, A   B
 *     C            |-----------|    1       A, C   A
 *                                   2       C      C
 *
 * A has slot 0 and B has slot 1, which C takes over. So the size of a node depends on the concurrency, and
 * not on the length of the history.
 */
export interface Problem<State> {
  readonly transitions: StateTable<State>;
  /** True if the states are those of `restrictedTo`, and not those of the given specification. */
  readonly isRestricted: boolean;
  readonly levels: readonly HistoryLevel[];
  /** The number of 32-bit words that the slots need. */
  readonly slotWords: number;
  /** In the order in which the classes first appear. */
  readonly unansweredClasses: readonly UnansweredClass[];
  /** By `moveId`. */
  readonly moves: readonly SearchMove[];
}

export interface HistoryLevel {
  /** The operation whose completion ends the level. */
  readonly completing: AnsweredOperation;
  /** The operations that are open just before that, earliest completion first. */
  readonly open: readonly AnsweredOperation[];
  /** The read-only operations that were called since the previous completion. */
  readonly newReads: readonly AnsweredOperation[];
  /** Likewise, the operations that are optional from their call on. */
  readonly newOptional: readonly AnsweredOperation[];
}

/** An optional operation takes effect within its interval, or never. */
export interface ProblemOperation extends TimedOperation {
  readonly isOptional?: boolean;
}

/** Most levels share this list, which saves memory. */
const noOperations: readonly AnsweredOperation[] = [];

/** What the search can linearize next: a certain operation, or any operation of a class. */
export type SearchMove = AnsweredOperation | UnansweredClass;

export interface AnsweredOperation {
  readonly kind: "answered";
  readonly moveId: number;
  readonly call: CallClass;
  /** Its position among the problem's operations. */
  readonly index: number;
  readonly slot: number;
  readonly return: number;
}

export interface UnansweredClass {
  readonly kind: "unanswered";
  readonly moveId: number;
  readonly call: CallClass;
  /** Its position in `Problem.unansweredClasses`. */
  readonly index: number;
  /** Its operations in call order, each with the level in which it was called. */
  readonly members: { readonly operation: number; readonly level: number }[];
  readonly firstLevel: number;
  /**
   * True if repeating the call leads to no further state, as with write(3) or cas(1, 2) on a register. A
   * search may then pretend that the class never runs out, which merges many nodes (see search.ts).
   */
  readonly isInexhaustible: boolean;
}

/** All calls with the same function, argument and result. */
export interface CallClass {
  /** Its number in the `StateTable`. */
  readonly id: number;
  readonly isReadOnly: boolean;
  readonly isAlwaysPossible: boolean;
  /** True if it is always possible, and replaces the state completely. */
  readonly isOverwrite: boolean;
}

/** A problem, and the original index of each of its operations. */
export interface NumberedProblem {
  readonly problem: Problem<unknown>;
  readonly indexes: Int32Array;
}

/** The same witness, with the original indexes of its operations. */
export function renumbered(witness: Witness, indexes: NumberedProblem["indexes"]): Witness {
  return { ...witness, order: witness.order.map((at) => indexes[at]!) };
}

/** Lays out operations, which must be in call order. Unanswered reads have no effect and are left out. */
export function buildProblem<State>(
  allOperations: readonly ProblemOperation[],
  specification: SequentialSpecification<State>,
): NumberedProblem {
  const classes = new CallClasses(specification);
  const isRegister = specification.dataType === "register" || specification.dataType === "cas-register";
  const lastReturn = lastReturnOf(allOperations);
  const builder = new LevelBuilder({ isRegister });

  // Leaving out reads renumbers the operations. This has the index in `allOperations` of each one that stays.
  const originalIndexes: number[] = [];
  for (let originalIndex = 0; originalIndex < allOperations.length; originalIndex++) {
    const operation = allOperations[originalIndex]!;
    const callClass = classes.classOf(operation);
    if (callClass.isReadOnly && !isAnswered(operation)) continue;

    // The search never uses an operation that was called after the last completion.
    const isInSomeLevel = operation.call < lastReturn;
    if (isInSomeLevel) builder.add(originalIndexes.length, operation, callClass);
    originalIndexes.push(originalIndex);
  }

  const operations = originalIndexes.map((index) => allOperations[index]!);
  // A specification may offer a variant that is valid only for these operations, and has states of its own.
  const restricted =
    specification.restrictedTo?.(operations) ?? (specification as SequentialSpecification<unknown>);
  const transitions = new StateTable(restricted, classes.calls);
  const problem = { transitions, isRestricted: restricted !== specification, ...builder.finish() };
  return { problem, indexes: Int32Array.from(originalIndexes) };
}

function lastReturnOf(operations: readonly TimedOperation[]): number {
  let last = -Infinity;
  for (const operation of operations) {
    if (isAnswered(operation)) last = Math.max(last, operation.return);
  }
  return last;
}

/** Sweeps over the calls, and ends a level at each completion that it passes. */
class LevelBuilder {
  readonly #isRegister: boolean;
  readonly #levels: HistoryLevel[] = [];
  readonly #moves: SearchMove[] = [];
  readonly #unanswered: Map<CallClass, UnansweredClass> = new Map();
  readonly #open: AnsweredOperation[] = [];
  readonly #newReads: AnsweredOperation[] = [];
  readonly #newOptional: AnsweredOperation[] = [];
  readonly #freeSlots: number[] = [];
  #slotCount = 0;

  constructor({ isRegister }: { isRegister: boolean }) {
    this.#isRegister = isRegister;
  }

  add(index: number, operation: ProblemOperation, call: CallClass): void {
    // `#open` is sorted by return. Each operation that has returned before this call ends one level.
    while (this.#open.length > 0 && this.#open[0]!.return <= operation.call) this.#endLevel();

    if (isAnswered(operation)) {
      this.#addAnswered(index, call, operation);
    } else {
      const { members } = this.#unanswered.get(call) ?? this.#addClass(call);
      members.push({ operation: index, level: this.#levels.length });
    }
  }

  finish(): Omit<Problem<unknown>, "transitions" | "isRestricted"> {
    while (this.#open.length > 0) this.#endLevel();
    const slotWords = Math.max(1, Math.ceil(this.#slotCount / 32));
    return {
      levels: this.#levels,
      slotWords,
      unansweredClasses: [...this.#unanswered.values()],
      moves: this.#moves,
    };
  }

  #addAnswered(index: number, call: CallClass, { return: returnRank, isOptional }: ProblemOperation): void {
    const moveId = this.#moves.length;
    const slot = this.#freeSlots.pop() ?? this.#slotCount++;
    const operation: AnsweredOperation = { kind: "answered", moveId, call, index, slot, return: returnRank };

    this.#moves.push(operation);
    insertByReturn(this.#open, operation);
    if (call.isReadOnly) this.#newReads.push(operation);
    if (isOptional === true) this.#newOptional.push(operation);
  }

  #addClass(call: CallClass): UnansweredClass {
    const newClass: UnansweredClass = {
      kind: "unanswered",
      moveId: this.#moves.length,
      call,
      index: this.#unanswered.size,
      members: [],
      firstLevel: this.#levels.length,
      isInexhaustible: this.#isRegister || call.isOverwrite,
    };
    this.#moves.push(newClass);
    this.#unanswered.set(call, newClass);
    return newClass;
  }

  #endLevel(): void {
    // The copy comes first, because a level's open operations include the one that completes it.
    const open = this.#open.slice();
    const completing = this.#open.shift()!;
    const newOptional = this.#newOptional.length === 0 ? noOperations : this.#newOptional.splice(0);
    this.#levels.push({ completing, open, newReads: this.#newReads.splice(0), newOptional });
    this.#freeSlots.push(completing.slot);
  }
}

class CallClasses<State> {
  /** One call of each class, by its id. */
  readonly calls: Call[] = [];
  readonly #byKey: Map<string, CallClass> = new Map();
  readonly #specification: SequentialSpecification<State>;

  constructor(specification: SequentialSpecification<State>) {
    this.#specification = specification;
  }

  classOf({ f, argument, result }: Call): CallClass {
    const key = `${f} ${textOf(argument)} ${result === undefined ? "?" : textOf(result)}`;
    return this.#byKey.get(key) ?? this.#add(key, { f, argument, result });
  }

  #add(key: string, call: Call): CallClass {
    const effect = this.#specification.effect?.(call);
    const newClass = {
      id: this.calls.length,
      isReadOnly: this.#specification.readOnly?.(call) === true,
      isAlwaysPossible: effect === "total" || effect === "overwrites",
      isOverwrite: effect === "overwrites",
    };
    this.calls.push(call);
    this.#byKey.set(key, newClass);
    return newClass;
  }
}

function textOf(value: Json): string {
  return typeof value === "number" ? String(value) : JSON.stringify(value);
}
