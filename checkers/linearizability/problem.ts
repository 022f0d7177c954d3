import type { Call, Json, SequentialSpecification } from "../../model/index.ts";
import type { TimedOperation } from "./operations.ts";
import { StateTable } from "./state-table.ts";

/** What a class of calls does to the object (`SequentialSpecification.effect`). */
export const effects = {
  none: 0,
  /** The call is possible in every state. */
  total: 1,
  /** The call is possible in every state, and replaces that state completely. */
  overwrites: 2,
} as const;

/**
 * One object's operations, laid out for the search.
 *
 * A *level* is the number of completions passed; level L ends with the completion of `returning[L]`. Each
 * answered operation holds a *slot*, a bit of the configurations, while it is open. Unanswered operations
 * have no slot: equal ones are a class, and a configuration counts how many of each it has used.
 *
 * Calls with the same function, argument and result form a *class of calls*. Its number is named `call`.
 *
 *     A  |-----------------|        level   open   returning
 *     B     |---|                   0       B, A   B
 *     C            |-----------|    1       A, C   A
 *                                   2       C      C
 *
 * A has slot 0 and B has slot 1, which C takes over. So the size of a configuration (a node of the search)
 * depends on the concurrency, and not on the length of the history.
 */
export interface Problem<State> {
  readonly operations: readonly TimedOperation[];
  readonly transitions: StateTable<State>;
  readonly levels: number;
  /** Operation that completes at the end of each level. */
  readonly returning: Int32Array;
  /** By operation: the class of its call. */
  readonly classOf: Int32Array;
  /** By operation: its slot, or -1 if it is unanswered. */
  readonly slotOf: Int32Array;
  /** By operation: 1 if it can never change a state. */
  readonly isReadOnly: Uint8Array;
  /** By class of calls: one of `effects`. */
  readonly effectOf: Uint8Array;
  /** Answered operations open at level L, earliest completion first: `open[openFrom[L]..openFrom[L+1]]`. */
  readonly open: Int32Array;
  readonly openFrom: Int32Array;
  /** Read-only operations first open at level L: `newReads[newReadsFrom[L]..newReadsFrom[L+1]]`. */
  readonly newReads: Int32Array;
  readonly newReadsFrom: Int32Array;
  /** The number of 32-bit words that the slots need. */
  readonly words: number;
  /** Unanswered operations by class, in the order in which the classes first appear. */
  readonly unanswered: readonly UnansweredClass[];
}

export interface UnansweredClass {
  readonly call: number;
  readonly operations: readonly number[];
  /** Level from which each of `operations` is available, ascending. */
  readonly levels: readonly number[];
  /** True when any number of them leads to few states, so that a search may begin without counting them. */
  readonly isInexhaustible: boolean;
}

/** A problem, and the original index of each of its operations. */
export interface NumberedProblem {
  readonly problem: Problem<unknown>;
  readonly indexes: Int32Array;
}

/** Lays out operations, which must be in call order. Unanswered reads have no effect and are left out. */
export function buildProblem<State>(
  all: readonly TimedOperation[],
  specification: SequentialSpecification<State>,
): NumberedProblem {
  const calls = new CallClasses();
  const readOnlyClass: boolean[] = [];
  const operations: TimedOperation[] = [];
  const indexes: number[] = [];
  const classes: number[] = [];
  for (let at = 0; at < all.length; at++) {
    const operation = all[at]!;
    const id = calls.idOf(operation);
    readOnlyClass[id] ??= specification.readOnly?.(calls.calls[id]!) ?? false;
    if (operation.return === Infinity && readOnlyClass[id] === true) continue;
    operations.push(operation);
    indexes.push(at);
    classes.push(id);
  }

  const restricted =
    specification.restrictedTo?.(operations) ?? (specification as SequentialSpecification<unknown>);
  const classOf = Int32Array.from(classes);
  const isReadOnly = Uint8Array.from(classes, (id) => (readOnlyClass[id] === true ? 1 : 0));
  const effectOf = Uint8Array.from(calls.calls, (call) => effects[specification.effect?.(call) ?? "none"]);
  const isRegister = specification.dataType === "register" || specification.dataType === "cas-register";
  // Such a call leads to one state, however often it is repeated.
  const isInexhaustible = (call: number): boolean => isRegister || effectOf[call] === effects.overwrites;
  const layout = layOut(operations, classOf, isReadOnly, isInexhaustible);
  const transitions = new StateTable(restricted, calls.calls);
  return {
    problem: { operations, transitions, classOf, isReadOnly, effectOf, ...layout },
    indexes: Int32Array.from(indexes),
  };
}

type Layout = Omit<Problem<unknown>, "operations" | "transitions" | "classOf" | "isReadOnly" | "effectOf">;

/** Sweeps over the completions, and records which operations are open at each of them. */
function layOut(
  operations: readonly TimedOperation[],
  classOf: Int32Array,
  isReadOnly: Uint8Array,
  isInexhaustible: (call: number) => boolean,
): Layout {
  const returning = sortByReturn(operations);
  const levels = returning.length;
  const slotOf = new Int32Array(operations.length).fill(-1);
  const freeSlots: number[] = [];
  let slots = 0;
  const open: number[] = [];
  const openFrom = new Int32Array(levels + 1);
  const newReads: number[] = [];
  const newReadsFrom = new Int32Array(levels + 1);
  const unanswered = new Map<number, UnansweredClass & { operations: number[]; levels: number[] }>();
  /** The answered operations that are open, earliest completion first. */
  let current: number[] = [];
  /** The next operation to be called. */
  let called = 0;

  for (let level = 0; level < levels; level++) {
    const end = returnOf(operations, returning[level]!);
    for (; called < operations.length && operations[called]!.call < end; called++) {
      if (returnOf(operations, called) === Infinity) {
        const id = classOf[called]!;
        if (!unanswered.has(id))
          unanswered.set(id, { call: id, operations: [], levels: [], isInexhaustible: isInexhaustible(id) });
        unanswered.get(id)!.operations.push(called);
        unanswered.get(id)!.levels.push(level);
        continue;
      }
      slotOf[called] = freeSlots.pop() ?? slots++;
      insertByReturn(current, called, operations);
      if (isReadOnly[called] === 1) newReads.push(called);
    }
    for (const operation of current) open.push(operation);
    openFrom[level + 1] = open.length;
    newReadsFrom[level + 1] = newReads.length;
    // The first open operation completes, which ends the level.
    freeSlots.push(slotOf[returning[level]!]!);
    current = current.slice(1);
  }
  return {
    levels,
    returning,
    slotOf,
    open: Int32Array.from(open),
    openFrom,
    newReads: Int32Array.from(newReads),
    newReadsFrom,
    words: Math.max(1, Math.ceil(slots / 32)),
    unanswered: [...unanswered.values()],
  };
}

/** The indexes of the answered operations, in the order of their completions. */
function sortByReturn(operations: readonly TimedOperation[]): Int32Array {
  const answered: number[] = [];
  for (let at = 0; at < operations.length; at++) if (returnOf(operations, at) !== Infinity) answered.push(at);
  return Int32Array.from(answered).sort((a, b) => returnOf(operations, a) - returnOf(operations, b));
}

const returnOf = (operations: readonly TimedOperation[], at: number): number => operations[at]!.return;

function insertByReturn(current: number[], operation: number, operations: readonly TimedOperation[]): void {
  const end = returnOf(operations, operation);
  let at = current.length;
  while (at > 0 && returnOf(operations, current[at - 1]!) > end) at--;
  current.splice(at, 0, operation);
}

/** Numbers calls so that equal calls share a number. */
class CallClasses {
  readonly calls: Call[] = [];
  readonly #ids: Map<string, number> = new Map();

  idOf(call: Call): number {
    const key = `${call.f} ${textOf(call.argument)} ${call.result === undefined ? "?" : textOf(call.result)}`;
    let id = this.#ids.get(key);
    if (id === undefined) {
      id = this.calls.length;
      this.#ids.set(key, id);
      this.calls.push({ f: call.f, argument: call.argument, result: call.result });
    }
    return id;
  }
}

function textOf(value: Json): string {
  return typeof value === "number" ? String(value) : JSON.stringify(value);
}
