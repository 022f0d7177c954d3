import type { Json } from "../../../../model/index.ts";
import { isAnswered, rankBeforeAll, type TimedOperation } from "../operations.ts";
import type { SpecialisedDecision } from "./algorithm.ts";
import { SuffixMinimum } from "./suffix-minimum.ts";
import { groupByValue, type Container, type ValueLifetime } from "./values.ts";

/*
 * Decides whether the history of a container is linearizable although some responses are missing.
 *
 * A *container*, such as a queue, has operations that *put* values in and *take* them out. An *empty take*
 * found nothing. An *open take* was never answered, so it may have removed any value, or none. Operations are
 * given by their indexes, and times as *ranks*: positions in the order of the history's events. A value's
 * *lifetime* has the ranks between which it was put (`putFrom`, `putUntil`), and the same for its take.
 *
 * Each kind of container can *arrange* its operations in a valid order once it is known which take removed
 * which value. So this file *assigns* open takes to the values that must have been removed.
 *
 * For example, a queue gets a and then b, and the only answered take returns b at rank 9. Something must have
 * removed a first, so a has the *deadline* 9. An open take that was called before rank 9 can have done that.
 * If there is none, the history is not linearizable.
 */

/**
 * The rank before which a value must have been taken, if no answered take returned it; Infinity if it may
 * stay.
 */
export type Deadlines = (value: ValueLifetime) => number;

/**
 * `necessary` deadlines hold in every linearization, so missing one is a violation. `likely` ones hold in
 * many, and only help to find an order.
 */
export type DeadlineKind = "necessary" | "likely";

/** All values, now with the open takes that removed them; or the first deadline that can't be met. */
type Assignment = { readonly values: readonly ValueLifetime[] } | { readonly missed: number };

/**
 * Assigns unanswered takes to values that must have been taken but that no answered take returned.
 *
 * An unanswered take may have happened at any time after its call, or never. So the earliest deadlines get
 * the earliest calls: if any assignment meets all deadlines, this one does (Jackson 1955, earliest due date).
 */
function assign(
  { values, openTakes }: Container,
  operations: readonly TimedOperation[],
  deadlineOf: Deadlines,
): Assignment {
  const dueValues = values
    .filter(({ take }) => take === undefined)
    .map((value) => ({ value, deadline: deadlineOf(value) }))
    .filter(({ deadline }) => Number.isFinite(deadline));
  dueValues.sort((x, y) => x.deadline - y.deadline || x.value.putFrom - y.value.putFrom);

  const assigned = new Map<ValueLifetime, ValueLifetime>();
  for (const [position, { value, deadline }] of dueValues.entries()) {
    const take = openTakes[position];
    if (take === undefined) return { missed: deadline };

    const { call } = operations[take]!;
    if (call >= deadline) return { missed: deadline };
    assigned.set(value, { ...value, take, takeFrom: Math.max(call, value.putFrom), takeUntil: Infinity });
  }
  return { values: values.map((value) => assigned.get(value) ?? value) };
}

/**
 * An order of the values' operations, or operations that rule out every order; undefined if this can't be
 * decided.
 */
export type Arrangement =
  | { readonly order: readonly number[] }
  | { readonly involved: readonly number[] }
  | undefined;

/** What differs between kinds of containers. */
export interface ContainerKind {
  /** The names of its two operations, such as "enqueue" and "dequeue". */
  readonly put: string;
  readonly take: string;
  /**
   * Orders the operations, given which take removed each value. `empties` are the takes that found nothing.
   */
  arrange(
    values: readonly ValueLifetime[],
    empties: readonly number[],
    operations: readonly TimedOperation[],
  ): Arrangement;
  /** By when each value must be gone, so that the answered takes can return what they did. */
  deadlines(container: Container, operations: readonly TimedOperation[], kind: DeadlineKind): Deadlines;
}

/**
 * Decides on a container that may have unanswered takes; undefined if it can't decide.
 *
 * With open takes, it can prove a violation in two ways:
 *
 * - The values that answered takes returned cannot be arranged, even if all other values are left out.
 * - A necessary deadline can't be met. The operations called before that deadline are the contradiction.
 */
export function decideContainer(
  kind: ContainerKind,
  operations: readonly TimedOperation[],
  initial: Json,
): SpecialisedDecision | undefined {
  // An initial value has no put, and so no lifetime. Such a history is left to another algorithm.
  if ((initial as readonly Json[]).length > 0) return undefined;
  const container = groupByValue(operations, kind.put, kind.take);
  if (container === undefined) return undefined;
  if ("involved" in container) return { verdict: "violated", involved: container.involved };

  // The first try assumes that no open take has removed a value. So its failure is final only if there is no
  // open take.
  const firstTry = toDecision(kind.arrange(container.values, container.empties, operations));
  if (firstTry?.verdict === "holds" || container.openTakes.length === 0) return firstTry;

  if (operations.some((operation) => isAnsweredLater(operation, kind)))
    return refuteWithoutLaterResponses(kind, operations, initial);
  return decideWithOpenTakes(kind, container, operations);
}

/** In a prefix of a history, a take may be open although we know what it returns later. */
function isAnsweredLater(operation: TimedOperation, kind: ContainerKind): boolean {
  return operation.f === kind.take && !isAnswered(operation) && operation.result !== undefined;
}

/**
 * We cannot simply give a take the value that it returns later, because another open take may have removed
 * that value first. So we forget the later responses and decide again. That permits more orders than the real
 * history does: a violation is then a real one, but an order that we find may not be.
 */
function refuteWithoutLaterResponses(
  kind: ContainerKind,
  operations: readonly TimedOperation[],
  initial: Json,
): SpecialisedDecision | undefined {
  const relaxed = operations.map((operation) =>
    isAnsweredLater(operation, kind) ? { ...operation, result: undefined } : operation,
  );
  const decision = decideContainer(kind, relaxed, initial);
  return decision?.verdict === "violated" ? decision : undefined;
}

function decideWithOpenTakes(
  kind: ContainerKind,
  container: Container,
  operations: readonly TimedOperation[],
): SpecialisedDecision | undefined {
  const decide = (values: readonly ValueLifetime[]): SpecialisedDecision | undefined =>
    toDecision(kind.arrange(values, container.empties, operations));

  // Open takes cannot resolve a contradiction among the values that answered takes returned.
  const amongTakenValues = decide(container.values.filter(({ take }) => take !== undefined));
  if (amongTakenValues?.verdict === "violated") return amongTakenValues;

  const necessary = assign(container, operations, kind.deadlines(container, operations, "necessary"));
  if ("missed" in necessary)
    return { verdict: "violated", involved: calledBefore(necessary.missed, operations) };
  const withNecessaryTakes = decide(necessary.values);
  // Only success counts here. If this assignment has no order, another one may.
  if (withNecessaryTakes?.verdict === "holds") return withNecessaryTakes;

  // The likely deadlines are a guess. An order that they give is valid, but a failure proves nothing.
  const likely = assign(container, operations, kind.deadlines(container, operations, "likely"));
  if ("missed" in likely) return undefined;
  const withLikelyTakes = decide(likely.values);
  return withLikelyTakes?.verdict === "holds" ? withLikelyTakes : undefined;
}

function toDecision(arranged: Arrangement): SpecialisedDecision | undefined {
  if (arranged === undefined) return undefined;
  if ("order" in arranged) return { verdict: "holds", order: arranged.order };
  return { verdict: "violated", involved: arranged.involved };
}

function calledBefore(rank: number, operations: readonly TimedOperation[]): number[] {
  return [...operations.keys()].filter((index) => operations[index]!.call < rank);
}

/** The size of a table by rank in which `rank + 1` can be looked up, even for the last rank. */
export function rankAfterAll(operations: readonly TimedOperation[]): number {
  let lastRank = rankBeforeAll;
  for (const operation of operations) {
    lastRank = Math.max(lastRank, isAnswered(operation) ? operation.return : operation.call);
  }
  return lastRank + 2;
}

/**
 * The deadlines that follow from empty takes. If a value's put had returned before an empty take was called,
 * the value must be gone before that take returns. If the put returned while the empty take was running, the
 * take may have come first, so the same deadline is only likely.
 */
export function emptinessDeadlines(
  empties: readonly number[],
  operations: readonly TimedOperation[],
  kind: DeadlineKind,
): Deadlines {
  const returns = new SuffixMinimum(rankAfterAll(operations));
  for (const empty of empties) {
    const { call, return: returned } = operations[empty]!;
    // The take sets a deadline for every value whose put has returned before this rank.
    const affectsPutsBefore = kind === "likely" ? returned : call;
    returns.add(affectsPutsBefore, returned);
  }
  // The deadline is the earliest return among the empty takes that come after the put.
  return ({ putUntil }) => (putUntil === Infinity ? Infinity : returns.minimumFrom(putUntil + 1));
}
