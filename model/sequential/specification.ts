import type { Json } from "../json.ts";

/*
 * How a data type is described to the linearizability checker. A specification needs only `name`, `initial`,
 * `step` and `key`. For a register that holds 1, `step` returns:
 *
 *     write(2)           [2]
 *     read, result 1     [1]
 *     read, result 2     []     this result is impossible here
 *     read, unanswered   [1]
 *
 * The optional members have three purposes:
 *
 *     prepare the calls     forms, refuse, interpret
 *     speed up the search   dataType, begins, beginnings, partition, readOnly, effect, restrictedTo
 *     word the report       describeState, describeCall
 */

/**
 * One call as a sequential specification sees it. `result` is undefined when the operation was never
 * answered.
 */
export interface Call {
  readonly f: string;
  readonly argument: Json;
  readonly result: Json | undefined;
}

/** A call as recorded in a history, with its caller. */
export interface RecordedCall extends Call {
  readonly process: number | string;
}

/**
 * A call with the closed interval in which it took effect. The interval's ends are *ranks*: they have the
 * order of the history's times, but no unit.
 */
export interface TimedCall extends Call {
  /** The rank of the invocation. */
  readonly call: number;
  /** The rank of the completion; Infinity if the call was never answered. */
  readonly return: number;
}

export type DataType =
  | "register"
  | "cas-register"
  | "register-with-unclear-start"
  | "set"
  | "queue"
  | "stack"
  | "priority-queue"
  | "append-list";

/** What a checker must know about a built-in type to read the histories of other tools (docs/histories.md). */
export interface CallForms {
  /** Its calls take `{lock, owner, permits}`. */
  readonly isLock?: true;
  readonly hasOwners?: true;
  readonly hasPermits?: true;
  /** Its calls name their keys in a form of their own, by which `partition` splits them. */
  readonly hasOwnKeys?: true;
  /** That form is `{key, value}`. */
  readonly takesEntries?: true;
  readonly readsLists?: true;
  /** An update may answer whether it has changed anything. */
  readonly tellsChanges?: true;
  /** Its calls wait, so one that answers "timeout" has given up. */
  readonly waits?: true;
}

/**
 * A sequential specification: what an object does when operations come one at a time.
 *
 * States are immutable values. A checker asks, for a state and a call, which states may follow; none means
 * that the call with that result is impossible there.
 */
export interface SequentialSpecification<State> {
  readonly name: string;
  readonly initial: State;
  /**
   * Marks this as one of the data types that have dedicated algorithms, with the calls of
   * `model/sequential/data-types`. Its initial value or elements are `begins`, or `initial` if that is
   * absent.
   */
  readonly dataType?: DataType;
  readonly begins?: Json;
  /** Lets a checker infer keys, owners and refusals. Without it, `step` gets the values as they were recorded. */
  readonly forms?: CallForms;
  /**
   * Converts the calls of a whole history, in order, to the form that `step` takes. Use it for calls whose
   * meaning depends on their caller or on other calls. A call may be replaced by several, which then overlap.
   */
  interpret?<Recorded extends RecordedCall>(calls: readonly Recorded[]): readonly Recorded[];
  /**
   * For an unknown initial state: one specification for each initial state that matters to these calls. The
   * calls have a valid order if they have one under any of these.
   */
  beginnings?(calls: readonly TimedCall[]): readonly SequentialSpecification<unknown>[];
  /**
   * The states that may follow. Several where the specification is nondeterministic, empty where impossible.
   * A checker may terminate a call that takes long, and repeat it.
   */
  step(state: State, call: Call): readonly State[];
  /** A string that is equal for equal states only. */
  key(state: State): string;
  /** Splits a history into independent objects (P-compositionality); undefined where it can't be split. */
  partition?(call: Call): string | undefined;
  /**
   * True for calls that can never change any state, whatever the state is (not: "did not change it here").
   */
  readOnly?(call: Call): boolean;
  /**
   * "total" for calls that are possible in every state. "overwrites" for total calls whose resulting state
   * does not depend on the previous one, so that any total call just before them is forgotten.
   */
  effect?(call: Call): "total" | "overwrites" | undefined;
  /**
   * A smaller specification that gives the same verdict for a history of exactly these calls (including
   * repeats); undefined if there is none. It may merge states that these calls can't tell apart. It may omit
   * a step that would make the history impossible, or a step of an unanswered call that helps no other call.
   * It only speeds up the search: results are verified against the full specification.
   */
  restrictedTo?(calls: readonly Call[]): SequentialSpecification<unknown> | undefined;
  /**
   * Why the call is invalid in every state (its name, or the form of its argument or result); undefined if it
   * is valid.
   */
  refuse?(call: Call): string | undefined;
  /** For people: the state and the call in a few words. */
  describeState?(state: State): string;
  describeCall?(call: Call): string;
}
