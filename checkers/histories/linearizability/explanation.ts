import type { SequentialSpecification } from "../../../model/index.ts";
import { maxBy } from "../../support/collections.ts";
import { Watchdog } from "../../support/watchdog.ts";
import type { DetailsOf, NamedCall } from "../../verdicts/sentences/index.ts";
import { type MinimalFailure, decidingUnanswered, minimise } from "./minimise.ts";
import type { ViolatedFinding } from "./object-check.ts";
import {
  isAnswered,
  type PairedHistory,
  rankBeforeAll,
  type RecordedOperation,
  type TimedOperation,
} from "./operations.ts";
import { Oracle, startingAt, upTo } from "./oracle.ts";
import { type Contradiction, findContradiction } from "./projections/index.ts";
import { findStaleRead } from "./specialised/index.ts";
import type { CheckLimits } from "./turns.ts";
import { confirmImpossible, statesAfter, type Witness } from "./verify.ts";
import { placeOfEvent } from "../../verdicts/event-names.ts";

/** Why a history of one object is not linearizable. */
export interface Explanation {
  readonly details: DetailsOf<"not-linearizable">;
  /** The operation with the earliest completion up to which the history can't be explained. */
  readonly earliest: RecordedOperation;
  /** False if the search for an earlier one timed out. */
  readonly isEarliest: boolean;
  /** Operations concurrent with it. */
  readonly concurrent: readonly RecordedOperation[];
  /** The longest linearizations of what comes before, each ending in a different state. */
  readonly longest: readonly Linearization[];
  /**
   * Operations that fail by themselves, in call order. They fail from every state of `from`, even if every
   * other operation that changes the object, and was open then or called later, may have happened at any time
   * or never. Removing any one of them removes the failure.
   *
   * For a stale read, they are the last write of its value, what replaced that value, and the read. If the
   * time ran out before any were found, this has only `earliest`.
   */
  readonly minimal: readonly RecordedOperation[];
  /** Operations without a response that explain the rest of `minimal`, and so cannot explain `earliest` too. */
  readonly unanswered: readonly RecordedOperation[];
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
  readonly order: readonly RecordedOperation[];
  /** The state that it ends in, in words. */
  readonly state: string;
}

/** One object of a history. */
interface ViolatedObject<State> {
  readonly history: PairedHistory;
  readonly specification: SequentialSpecification<State>;
  readonly operations: readonly TimedOperation[];
}

/** The time for the explanations of one check. The violations are certain without them. */
export interface ExplanationTime {
  readonly limits: CheckLimits;
  readonly eachMs: number;
  /** What is left of the check's limit. It is not a deadline, because explanations may be read much later. */
  leftMs: number;
}

/** An explanation asks several questions, each of which can be as hard as the check was. */
export function explanationTime(startMs: number, limits: CheckLimits, objects: number): ExplanationTime {
  const nowMs = performance.now();
  const checkMs = (nowMs - startMs) / objects;
  return { limits, eachMs: Math.max(2000, 10 * checkMs), leftMs: limits.deadline - nowMs };
}

/** The verifier has no clock. Each of its steps looks at all operations, and this bounds the product. */
const verifierWorkMax = { usual: 1_000_000, outOfTime: 10_000 };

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
export function explain<State>(
  object: ViolatedObject<State>,
  finding: ViolatedFinding,
  time: ExplanationTime,
): Explanation {
  const startMs = performance.now();
  const { specification, operations } = object;
  const quick = operations.length > searchedMax ? quickExplanation(object, finding) : undefined;
  if (quick !== undefined) return quick;
  const watchdog = new Watchdog({
    ...time.limits,
    deadline: startMs + time.leftMs,
    operations: operations.length,
  });
  let explanation: Explanation | undefined;
  const attempt = (): void => {
    const eachMs = finding.contradiction === undefined ? time.eachMs : betterProofMs;
    const deadline = Math.min(performance.now() + eachMs, watchdog.deadline);
    explanation = explainWith(new Oracle(specification, deadline), object, finding);
  };
  let mayTry = time.leftMs > 0;
  while (mayTry) mayTry = watchdog.run(attempt) === "interrupted";
  // An oracle without time does not search.
  explanation ??= explainWith(new Oracle(specification, -Infinity), object, finding);
  time.leftMs -= performance.now() - startMs;
  return (
    (explanation.details.timedOut === undefined ? undefined : quickExplanation(object, finding)) ??
    explanation
  );
}

/** In an object with more operations, each question of an explanation takes as long as people will wait. */
const searchedMax = 20_000;
const involvedMax = 8;
/** How long the search for an earlier and smaller failure may take if a sweep has found one. */
const betterProofMs = 1000;

/** What an algorithm or a sweep has found, without a search for an earlier or a smaller failure. */
function quickExplanation<State>(
  { history, specification, operations }: ViolatedObject<State>,
  { contradiction, involved = [] }: ViolatedFinding,
): Explanation | undefined {
  const stale = findStaleRead(specification, operations);
  const named = involved.length > 0 && involved.length <= involvedMax ? involved : undefined;
  const { involved: indexes, count }: Partial<Contradiction> =
    contradiction ??
    (stale && { involved: stale }) ??
    findContradiction(specification, operations) ??
    (named ? { involved: named } : {});
  if (indexes === undefined) return undefined;
  const minimal = indexes.toSorted((a, b) => a - b).map((at) => history.withEvents(operations[at]!));
  const earliest = maxBy(minimal.filter(isAnswered), (operation) => operation.return)!;
  const others = minimal
    .filter((other) => other !== earliest)
    .map((other) => referToCall(other, specification));
  const details = {
    earliest: referToCall(earliest, specification),
    others,
    states: [],
    ...(count && { count }),
  };
  const unsearched = { isEarliest: false, isMinimal: false, confirmed: "undecided" } as const;
  return { details, earliest, minimal, concurrent: [], longest: [], unanswered: [], from: [], ...unsearched };
}

function explainWith<State>(
  oracle: Oracle<State>,
  { history, operations }: ViolatedObject<State>,
  finding: ViolatedFinding,
): Explanation {
  const { specification } = oracle;
  const { earliest, isEarliest, failure, timedOut } = findCause(operations, finding, oracle);
  const recorded = new Map<number, RecordedOperation>();
  const operationAt = (index: number): RecordedOperation => {
    if (!recorded.has(index)) recorded.set(index, history.withEvents(operations[index]!));
    return recorded.get(index)!;
  };
  const operationsAt = (indexes: readonly number[]): RecordedOperation[] => indexes.map(operationAt);
  const unexplainedOperation = operationAt(earliest);
  const prefix = upTo(operations, unexplainedOperation.return);

  const { kept, isMinimal, from } = failure ?? { kept: [earliest], isMinimal: false, from: [] };
  const minimal = operationsAt(kept);
  const confirmed = failure === undefined ? "undecided" : confirmFrom(from, minimal, oracle);

  const states = from.map((state) => describeState(state, specification));
  const longest = oracle.isOutOfTime ? [] : oracle.longest(prefix, earliest);
  const open = new Set([...prefix.keys()].filter((index) => !isAnswered(operations[index]!)));
  const unanswered = operationsAt(
    failure === undefined || timedOut !== undefined
      ? []
      : decidingUnanswered(prefix, earliest, failure, open, oracle),
  );
  const otherOperations = minimal.filter((other) => other !== unexplainedOperation);
  const overlaps = (other: TimedOperation): boolean =>
    other.call < unexplainedOperation.return && other.return > unexplainedOperation.call;

  return {
    details: {
      earliest: referToCall(unexplainedOperation, specification),
      others: otherOperations.map((other) => referToCall(other, specification)),
      states,
      ...(unanswered.length > 0 && {
        unanswered: unanswered.map((each) => referToCall(each, specification)),
      }),
      ...(timedOut === undefined ? {} : { timedOut }),
    },
    earliest: unexplainedOperation,
    isEarliest,
    concurrent: operationsAt(
      [...operations.keys()].filter((index) => index !== earliest && overlaps(operations[index]!)),
    ),
    longest: longest.map(({ order, states }) => linearizationOf(operationsAt(order), states, specification)),
    minimal,
    unanswered,
    from: states,
    isMinimal,
    confirmed,
  };
}

interface Cause<State> {
  readonly earliest: number;
  readonly isEarliest: boolean;
  /** Present only if its operations were shown to fail. */
  readonly failure: MinimalFailure<State> | undefined;
  /** Present if some of the operations may be innocent. */
  readonly timedOut?: "locating" | "reducing";
}

/** Takes the first two steps of `explain`. A stale read needs no search, so it is named even without time. */
function findCause<State>(
  operations: readonly TimedOperation[],
  { unexplained, involved = [] }: ViolatedFinding,
  oracle: Oracle<State>,
): Cause<State> {
  const stale = findStaleRead(oracle.specification, operations);
  const staleRead = stale?.at(-1);
  const answered = involved.filter((index) => isAnswered(operations[index]!));
  const suspect = staleRead ?? unexplained ?? maxBy(answered, (index) => operations[index]!.return);
  const { earliest, isEarliest } = findEarliestFailure(operations, suspect, oracle);

  if (stale !== undefined && earliest === staleRead) {
    const failure = {
      kept: stale,
      isMinimal: true,
      from: [oracle.specification.initial],
      cut: rankBeforeAll,
    };
    return { earliest, isEarliest, failure };
  }

  // `upTo` keeps the indexes, so those that are found in the prefix also apply to `operations`.
  const failure = minimise(upTo(operations, operations[earliest]!.return), earliest, involved, oracle);
  const cause = { earliest, isEarliest, failure };
  const named = new Set(involved);
  const isNamedByCheck = failure?.kept.every((index) => named.has(index)) === true;
  if (isNamedByCheck || (isEarliest && failure?.isMinimal === true)) return cause;
  return { ...cause, timedOut: isEarliest ? "reducing" : "locating" };
}

/** Runs the independent verifier on every order, from each state. */
function confirmFrom<State>(
  states: readonly State[],
  minimal: readonly TimedOperation[],
  { specification, isOutOfTime }: Oracle<State>,
): "impossible" | "undecided" {
  const workMax = isOutOfTime ? verifierWorkMax.outOfTime : verifierWorkMax.usual;
  const stepsMax = workMax / states.length / minimal.length;
  if (stepsMax < minimal.length) return "undecided";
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
 * so it can be found by bisection. The suspect is only a hint, because the check may have looked
 * ahead, or allowed too much at first.
 */
function findEarliestFailure(
  operations: readonly TimedOperation[],
  suspect: number | undefined,
  oracle: Oracle<unknown>,
): { readonly earliest: number; readonly isEarliest: boolean } {
  const returnOf = (index: number): number => operations[index]!.return;
  const byReturn = [...operations.keys()].filter((index) => isAnswered(operations[index]!));
  byReturn.sort((a, b) => returnOf(a) - returnOf(b));

  const hint = suspect === undefined ? byReturn.length - 1 : byReturn.indexOf(suspect);
  let isEarliest = true;
  // A *position* is a place in `byReturn`, and an *index* is one in `operations`.
  const fails = (position: number): boolean => {
    const result = oracle.isOutOfTime
      ? undefined
      : oracle.fails(upTo(operations, returnOf(byReturn[position]!)));
    // After a timeout, the hint is the best guess.
    if (result === undefined) isEarliest = false;
    return result ?? position === hint;
  };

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
  order: readonly RecordedOperation[],
  chosenStates: Witness["states"],
  specification: SequentialSpecification<State>,
): Linearization {
  const states = statesAfter(order, chosenStates, specification);
  return { order, state: states.map((state) => describeState(state, specification)).join(" or ") };
}

function describeState<State>(state: State, specification: SequentialSpecification<State>): string {
  return specification.describeState?.(state) ?? specification.key(state);
}

function referToCall<State>(
  operation: RecordedOperation,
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
