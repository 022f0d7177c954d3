import type { Json } from "../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";
import type { SpecialisedDecision } from "./algorithm.ts";
import { groupByValue, type Container, type ValueLifetime } from "./values.ts";

/**
 * The rank before which a value must have been taken, if no answered take returned it; Infinity if it may
 * stay.
 */
export type Deadlines = (value: ValueLifetime) => number;

/** The result for a history with unanswered takes, or the first deadline that can't be met. */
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
  const needed: { readonly value: ValueLifetime; readonly deadline: number }[] = [];
  for (const value of values) {
    const deadline = value.take === undefined ? deadlineOf(value) : Infinity;
    if (deadline !== Infinity) needed.push({ value, deadline });
  }
  needed.sort((x, y) => x.deadline - y.deadline || x.value.putFrom - y.value.putFrom);
  const assigned = new Map<ValueLifetime, ValueLifetime>();
  for (const [i, { value, deadline }] of needed.entries()) {
    const take = openTakes[i];
    const call = take === undefined ? Infinity : (operations[take] as TimedOperation).call;
    if (call >= deadline) return { missed: deadline };
    assigned.set(value, { ...value, take, takeFrom: Math.max(call, value.putFrom), takeUntil: Infinity });
  }
  return { values: values.map((value) => assigned.get(value) ?? value) };
}

/**
 * An order of the values' operations, or operations that rule out every order; undefined if this can't be
 * decided.
 */
export type Arranged =
  | { readonly order: readonly number[] }
  | { readonly involved: readonly number[] }
  | undefined;

/** What differs between kinds of containers. */
export interface ContainerKind {
  readonly put: string;
  readonly take: string;
  arrange(
    values: readonly ValueLifetime[],
    empties: readonly number[],
    operations: readonly TimedOperation[],
  ): Arranged;
  /** Deadlines that hold in every linearization. With `isLoose`, deadlines that hold in many. */
  deadlines(container: Container, operations: readonly TimedOperation[], isLoose: boolean): Deadlines;
}

/**
 * Decides on a container that may have unanswered takes; undefined if it can't decide.
 *
 * It finds a violation in two cases. Either the history still fails without the values that no answered take
 * returned, or a necessary deadline can't be met. Then the operations called before that deadline form a
 * contradiction. Other cases stay undecided.
 */
export function decideContainer(
  kind: ContainerKind,
  operations: readonly TimedOperation[],
  initial: Json,
): SpecialisedDecision | undefined {
  if ((initial as readonly Json[]).length > 0) return undefined;
  const container = groupByValue(operations, kind.put, kind.take);
  if (container === undefined) return undefined;
  if ("involved" in container) return { verdict: "violated", involved: container.involved };

  const arrange = (values: readonly ValueLifetime[]): Arranged =>
    kind.arrange(values, container.empties, operations);
  const asSeen = arrange(container.values);
  if (asSeen !== undefined && "order" in asSeen) return { verdict: "holds", ...asSeen };
  if (container.openTakes.length === 0) return asSeen && { verdict: "violated", ...asSeen };

  // An open take that knows its response does not own that value: an unanswered one may have taken it
  // earlier.
  const isOpen = (operation: TimedOperation): boolean =>
    operation.f === kind.take && operation.return === Infinity && operation.result !== undefined;
  if (operations.some(isOpen)) {
    const relaxed = decideContainer(
      kind,
      operations.map((operation) => (isOpen(operation) ? { ...operation, result: undefined } : operation)),
      initial,
    );
    return relaxed?.verdict === "violated" ? relaxed : undefined;
  }

  const taken = arrange(container.values.filter(({ take }) => take !== undefined));
  if (taken !== undefined && "involved" in taken) return { verdict: "violated", ...taken };
  const necessary = kind.deadlines(container, operations, false);
  const first = assign(container, operations, necessary);
  if ("missed" in first) return { verdict: "violated", involved: calledBefore(first.missed, operations) };
  const found = arrange(first.values);
  if (found !== undefined && "order" in found) return { verdict: "holds", ...found };

  const loose = assign(container, operations, kind.deadlines(container, operations, true));
  const other = "values" in loose ? arrange(loose.values) : undefined;
  return other !== undefined && "order" in other ? { verdict: "holds", ...other } : undefined;
}

function calledBefore(rank: number, operations: readonly TimedOperation[]): number[] {
  return [...operations.keys()].filter((at) => (operations[at] as TimedOperation).call < rank);
}

/**
 * Stores a number for each rank, and finds the least number at or after a rank (a Fenwick tree; Fenwick, SP&E
 * 24(3), 1994).
 */
export class SuffixMinimum {
  readonly #least: Float64Array;

  /** For ranks below `end`. */
  constructor(end: number) {
    this.#least = new Float64Array(end + 1).fill(Infinity);
  }

  add(rank: number, number: number): void {
    for (let at = this.#least.length - 1 - rank; at < this.#least.length; at += at & -at)
      this.#least[at] = Math.min(this.#least[at] as number, number);
  }

  /** The least number at or after this rank. */
  least(rank: number): number {
    let least = Infinity;
    for (let at = this.#least.length - 1 - rank; at > 0; at -= at & -at)
      least = Math.min(least, this.#least[at] as number);
    return least;
  }
}

/** A rank after those of all operations. */
export function rankAfterAll(operations: readonly TimedOperation[]): number {
  let end = 1;
  for (const { call, return: returned } of operations)
    end = Math.max(end, call + 2, returned === Infinity ? 0 : returned + 2);
  return end;
}

/**
 * If a container was found empty, no earlier value can still be in it. `isLoose` also counts values that were
 * added while that operation was open.
 */
export function emptinessDeadlines(
  empties: readonly number[],
  operations: readonly TimedOperation[],
  isLoose: boolean,
): Deadlines {
  const least = new SuffixMinimum(rankAfterAll(operations));
  for (const empty of empties) {
    const { call, return: returned } = operations[empty] as TimedOperation;
    least.add(isLoose ? returned : call, returned);
  }
  return ({ putUntil }) => (putUntil === Infinity ? Infinity : least.least(putUntil + 1));
}
