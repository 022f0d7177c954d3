import type { SequentialSpecification } from "../../model/index.ts";
import type { DetailsOf, NamedCall } from "../sentences/index.ts";
import { minimise } from "./minimise.ts";
import type { ObjectCheck, ViolatedFinding } from "./object-check.ts";
import { isAnswered, type TimedOperation } from "./operations.ts";
import { Oracle, startingAt, upTo } from "./oracle.ts";
import { confirmImpossible } from "./verify.ts";
import { placeOfEvent } from "../event-names.ts";

/** Why a history of one object is not linearizable. */
export interface Explanation {
  readonly details: DetailsOf<"not-linearizable">;
  /** The operation with the earliest completion up to which the history can't be explained. */
  readonly earliest: TimedOperation;
  /** False if the search for an earlier one timed out. */
  readonly isEarliest: boolean;
  /** Operations concurrent with it. */
  readonly concurrent: readonly TimedOperation[];
  /** The longest linearizations of what comes before, each ending in a different state. */
  readonly longest: readonly Linearization[];
  /**
   * Operations that fail by themselves, in call order. They fail from every state of `from`, even if every
   * other operation that changes the object, and was open then or called later, may have happened at any time
   * or never. Removing any one of them removes the failure.
   */
  readonly minimal: readonly TimedOperation[];
  /**
   * States, in words: the initial one, and those reachable by the operations that completed before `minimal`
   * begins.
   */
  readonly from: readonly string[];
  /** False if minimising ran out of time or memory. */
  readonly isMinimal: boolean;
  /** The independent verifier's result for `minimal`: no order exists, or there were too many to try. */
  readonly confirmed: "impossible" | "undecided";
}

export interface Linearization {
  readonly order: readonly TimedOperation[];
  /** The states that it may end in, in words. */
  readonly state: string;
}

/** All searches for one explanation share this time. The violation is certain without them. */
const timeMs = 2_000;
const verifierStepsMax = 300_000;

/**
 * Explains a violation that a check has found:
 *
 * 1. Cut the history at the earliest completion at which it is no longer linearizable.
 * 2. Reduce that prefix to a few operations that fail by themselves.
 * 3. Have the independent verifier confirm that they fail.
 *
 * The first two steps ask the *oracle*, which searches a part of the history for a linearization.
 *
 * Differs from a plain search for the smallest failing sub-history: that would leave out a write and present
 * the read of its value as impossible. Here an operation that is left out may still have happened, at any
 * time.
 */
export function explain<State>(check: ObjectCheck<State>, finding: ViolatedFinding): Explanation {
  const oracle = new Oracle(check.specification, performance.now() + timeMs);
  const { operations, specification } = check;
  const { earliest, isEarliest } = findEarliestFailure(operations, finding, oracle);
  const unexplainedOperation = operations[earliest]!;
  // `upTo` keeps the indexes, so those that are found in the prefix also apply to `operations`.
  const prefix = upTo(operations, unexplainedOperation.return);
  const operationsAt = (indexes: readonly number[]): TimedOperation[] =>
    indexes.map((index) => operations[index]!);

  const { kept, isMinimal, from } = minimise(prefix, earliest, finding.involved ?? [], oracle);
  const minimal = operationsAt(kept);
  const confirmed = confirmFrom(from, minimal, specification);

  const states = from.map((state) => describeState(state, specification));
  const longestOrders = oracle.longest(prefix, earliest).map(operationsAt);
  const otherOperations = minimal.filter((other) => other !== unexplainedOperation);
  const overlaps = (other: TimedOperation): boolean =>
    other.call < unexplainedOperation.return && other.return > unexplainedOperation.call;

  return {
    details: {
      earliest: referToCall(unexplainedOperation, specification),
      others: otherOperations.map((other) => referToCall(other, specification)),
      states,
    },
    earliest: unexplainedOperation,
    isEarliest,
    concurrent: operations.filter((other) => other !== unexplainedOperation && overlaps(other)),
    longest: longestOrders.map((order) => linearizationOf(order, specification)),
    minimal,
    from: states,
    isMinimal,
    confirmed,
  };
}

/** Runs the independent verifier on every order, from each state. */
function confirmFrom<State>(
  states: readonly State[],
  minimal: readonly TimedOperation[],
  specification: SequentialSpecification<State>,
): "impossible" | "undecided" {
  const stepsMax = verifierStepsMax / states.length;
  const results = states.map((state) =>
    confirmImpossible(minimal, startingAt(specification, state), stepsMax),
  );

  // The search and the verifier disagree. That is a bug in zabcheck, and must not be shown as a violation.
  if (results.includes("possible")) {
    throw new Error("a violation was reduced to operations that have a linearization");
  }
  return results.includes("undecided") ? "undecided" : "impossible";
}

/**
 * The first completion up to which the operations can't be explained. If a prefix fails, all longer ones do,
 * so it can be found by bisection. The operation at which the check gave up is only a hint, because the check
 * may have looked ahead, or allowed too much at first.
 */
function findEarliestFailure(
  operations: readonly TimedOperation[],
  finding: ViolatedFinding,
  oracle: Oracle<unknown>,
): { readonly earliest: number; readonly isEarliest: boolean } {
  const returnOf = (index: number): number => operations[index]!.return;
  const byReturn = [...operations.keys()].filter((index) => isAnswered(operations[index]!));
  byReturn.sort((a, b) => returnOf(a) - returnOf(b));

  let isEarliest = true;
  // A *position* is a place in `byReturn`, and an *index* is one in `operations`.
  const fails = (position: number): boolean => {
    const result = oracle.fails(upTo(operations, returnOf(byReturn[position]!)));
    // After a timeout the prefix counts as explained, so the result may be a later completion.
    if (result === undefined) isEarliest = false;
    return result ?? false;
  };

  const hint =
    finding.unexplained === undefined ? byReturn.length - 1 : byReturn.indexOf(finding.unexplained);
  const position = findFirstFailing(byReturn.length, hint, fails);
  return { earliest: byReturn[position]!, isEarliest };
}

const gallopFactor = 8;

/**
 * The first position below `count` that fails; the last one is known to. The hint is usually right or a
 * little late, so this first steps back from it by 1, 8, 64 and so on, and bisects only the last step. If the
 * hint does not fail, it bisects all positions after it. With the hint -1 ("not found"), those are all.
 */
function findFirstFailing(count: number, hint: number, fails: (position: number) => boolean): number {
  // Invariant: `high` fails, and nothing below `low` does.
  let low = 0;
  let high = count - 1;
  if (hint >= 0 && fails(hint)) {
    high = hint;
    let step = 1;
    while (step <= high && fails(high - step)) {
      high -= step;
      step *= gallopFactor;
    }
    // The loop has ended because `high - step` does not fail, or lies before the start.
    low = Math.max(0, high - step + 1);
  } else {
    low = Math.min(hint + 1, high);
  }

  while (low < high) {
    const middle = (low + high) >>> 1;
    if (fails(middle)) high = middle;
    else low = middle + 1;
  }
  return high;
}

function linearizationOf<State>(
  order: readonly TimedOperation[],
  specification: SequentialSpecification<State>,
): Linearization {
  let states: readonly State[] = [specification.initial];
  for (const operation of order) {
    const byKey = new Map<string, State>();
    for (const state of states) {
      for (const next of specification.step(state, operation)) byKey.set(specification.key(next), next);
    }
    states = [...byKey.values()];
  }
  return { order, state: states.map((state) => describeState(state, specification)).join(" or ") };
}

function describeState<State>(state: State, specification: SequentialSpecification<State>): string {
  return specification.describeState?.(state) ?? specification.key(state);
}

function referToCall<State>(
  operation: TimedOperation,
  specification: SequentialSpecification<State>,
): NamedCall {
  const { f, argument, result, process, invocation, completion } = operation;
  return {
    call: specification.describeCall?.(operation) ?? { f, argument, result },
    process,
    invocation: placeOfEvent(invocation),
    completion: completion && placeOfEvent(completion),
  };
}
