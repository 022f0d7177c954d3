import { partOfDrain } from "../../../model/sequential/data-types/index.ts";
import { firstThat } from "../../ascending.ts";
import type { TimedOperation } from "../operations.ts";
import type { SpecialisedAlgorithm } from "./algorithm.ts";
import { Cuts } from "./cuts.ts";
import {
  type Arranged,
  type ContainerKind,
  decideContainer,
  type Deadlines,
  emptinessDeadlines,
  rankAfterAll,
  type DeadlineKind,
} from "./open-takes.ts";
import { orderByPoints, type Point } from "./points.ts";
import { SuffixMinimum } from "./suffix-minimum.ts";
import { operationsOn, type Container, type ValueLifetime } from "./values.ts";

/**
 * Queues of distinct values. A history fails when a value comes out twice or without being enqueued, when two
 * values come out in the wrong order, or when the queue was found empty while at each moment some value was
 * certainly in it. O(n log n).
 *
 * Where the queue was found empty, the history is cut; within the pieces, values are put in order by
 * repeatedly taking one that may go before all others. The linearization is verified, so the completeness of
 * these four patterns is not relied on for `holds`; each pattern by itself is a violation.
 *
 * Where necessary, unanswered dequeues account for values that no answered dequeue returned.
 *
 * Times are ranks in the order of the history's events. A value was enqueued (put) between `putFrom` and
 * `putUntil`, and dequeued (taken) between `takeFrom` and `takeUntil`. So it was certainly in the queue from
 * `putUntil` to `takeFrom`. `empties` are the dequeues that found the queue empty.
 *
 *     rank   0   1   2   3   4   5   6   7
 *     a      [put]                   [take]     a is certainly in the queue from 1 to 6
 *     b              [put]   [take]             b went in after a and came out before it: a violation
 *
 * If the two puts overlapped, or the two takes, the history would be linearizable.
 */
export const distinctQueue: SpecialisedAlgorithm = {
  name: "distinct-values queue",
  source:
    "Henzinger, Sezgin & Vafeiadis, CONCUR 2013 (the patterns); Abdulla et al., PLDI 2025 (arXiv 2509.17795)",
  decide: (operations, initial) =>
    operations.some((operation) => partOfDrain(operation) !== undefined)
      ? undefined
      : decideContainer(queue, operations, initial),
};

const queue: ContainerKind = { put: "enqueue", take: "dequeue", arrange: arrangeQueue, deadlines };

/**
 * An order of the values, or operations that rule out every order; undefined if this algorithm can't decide.
 */
function arrangeQueue(
  all: readonly ValueLifetime[],
  empties: readonly number[],
  operations: readonly TimedOperation[],
): Arranged {
  const values = withoutBlockedTakes(all, operations);
  const involved = findFifoViolation(values);
  if (involved !== undefined) return { involved };
  const cuts = emptyCuts(values, empties, operations);
  if ("involved" in cuts) return cuts;
  const order = orderAroundCuts(values, cuts);
  return order && { order };
}

/**
 * A value must leave the queue before every value that was certainly enqueued after it. So its deadline is
 * the earliest return of their dequeues, or of a later dequeue that found the queue empty.
 */
function deadlines(
  { values, empties }: Container,
  operations: readonly TimedOperation[],
  kind: DeadlineKind,
): Deadlines {
  const later = new SuffixMinimum(rankAfterAll(operations));
  for (const { putFrom, take, takeUntil } of values) if (take !== undefined) later.add(putFrom, takeUntil);
  const emptied = emptinessDeadlines(empties, operations, kind);
  return (value) => Math.min(later.least(value.putUntil + 1), emptied(value));
}

/** An unanswered take can't have removed a value that is behind one that stays. */
function withoutBlockedTakes(
  values: readonly ValueLifetime[],
  operations: readonly TimedOperation[],
): ValueLifetime[] {
  const hasUnansweredTake = (value: ValueLifetime): boolean =>
    value.take !== undefined && operations[value.take]?.return === Infinity;
  const blockedFrom = values
    .filter(({ take }) => take === undefined)
    .reduce((least, { putUntil }) => Math.min(least, putUntil), Infinity);
  return values.map((value) =>
    hasUnansweredTake(value) && blockedFrom < value.putFrom
      ? { ...value, take: undefined, takeFrom: Infinity }
      : value,
  );
}

/** Two values, one of which went in first but came out last or never. */
function findFifoViolation(values: readonly ValueLifetime[]): readonly number[] | undefined {
  const byCall = [...values].sort((x, y) => x.putFrom - y.putFrom);
  const byReturn = [...values].sort((x, y) => x.putUntil - y.putUntil);
  // Among the values that were certainly put before the current one: the one whose take begins last.
  let latest: ValueLifetime | undefined;
  let at = 0;
  for (const value of byCall) {
    for (; (byReturn[at]?.putUntil ?? Infinity) < value.putFrom; at++) {
      const earlier = byReturn[at]!;
      if (latest === undefined || earlier.takeFrom > latest.takeFrom) latest = earlier;
    }
    if (latest !== undefined && value.takeUntil < latest.takeFrom) return operationsOn([latest, value]);
  }
  return undefined;
}

/** The dequeue `empty` finds the queue empty between the ranks `at` and `at + 1`. */
interface Cut {
  readonly at: number;
  readonly empty: number;
}

/** For each time that the queue was found empty, a moment at which no value was certainly in it. */
function emptyCuts(
  values: readonly ValueLifetime[],
  empties: readonly number[],
  operations: readonly TimedOperation[],
): readonly Cut[] | { readonly involved: readonly number[] } {
  if (empties.length === 0) return [];
  const end = rankAfterAll(operations);
  // For each gap between two ranks, this counts the values that are certainly in the queue.
  const occupancy = new Cuts(end);
  for (const { putUntil, takeFrom } of values) occupancy.add(putUntil, Math.min(takeFrom, end) - 1, 1);
  const result: Cut[] = [];
  for (const empty of empties) {
    const { call, return: returned } = operations[empty]!;
    const at = occupancy.firstFree(call, returned - 1);
    const wasNeverEmpty = at === -1;
    if (wasNeverEmpty) {
      const presentMeanwhile = values.filter(
        ({ putUntil, takeFrom }) => putUntil < returned && takeFrom > call && putUntil < takeFrom,
      );
      return { involved: [empty, ...operationsOn(presentMeanwhile)] };
    }
    result.push({ at, empty });
  }
  return result.sort((x, y) => x.at - y.at);
}

/** Orders the values of each segment between two cuts, and joins the segments with the empty dequeues. */
function orderAroundCuts(values: readonly ValueLifetime[], cuts: readonly Cut[]): number[] | undefined {
  const segments: ValueLifetime[][] = Array.from({ length: cuts.length + 1 }, () => []);
  const atCut: ValueLifetime[][] = cuts.map(() => []);
  for (const value of values) {
    // The first cut by which the value's put has ended or its take has begun. If the put is still open there,
    // the value passes through the queue right at the cut. Otherwise it belongs to the segment before.
    const at = firstThat(cuts.length, (i) => cuts[i]!.at >= Math.min(value.putUntil, value.takeFrom));
    const cut = cuts[at];
    if (cut !== undefined && cut.at >= value.takeFrom && cut.at < value.putUntil) atCut[at]!.push(value);
    else segments[at]!.push(value);
  }
  const order: number[] = [];
  for (let i = 0; i < segments.length; i++) {
    const inOrder = firstInFirstOut(segments[i]!);
    if (inOrder === undefined) return undefined;
    for (const operation of inOrder) order.push(operation);
    for (const value of atCut[i] ?? []) order.push(...operationsOn([value]));
    const cut = cuts[i];
    if (cut !== undefined) order.push(cut.empty);
  }
  return order;
}

/**
 * Sweeps over the puts, or over the takes. An operation can go next if it begins before every remaining one
 * ends. That bound only grows as values are ordered, so an operation that can go next stays so.
 */
class Sweep {
  readonly #start: "putFrom" | "takeFrom";
  readonly #end: "putUntil" | "takeUntil";
  readonly #byStart: readonly ValueLifetime[];
  readonly #byEnd: readonly ValueLifetime[];
  #nextStart = 0;
  #nextEnd = 0;

  constructor(
    values: readonly ValueLifetime[],
    start: "putFrom" | "takeFrom",
    end: "putUntil" | "takeUntil",
  ) {
    this.#start = start;
    this.#end = end;
    this.#byStart = values.toSorted((x, y) => x[start] - y[start]);
    this.#byEnd = values.toSorted((x, y) => x[end] - y[end]);
  }

  /** Reports each value once, as soon as its operation can go next. Some value must still be unordered. */
  advance(ordered: ReadonlySet<ValueLifetime>, report: (value: ValueLifetime) => void): void {
    while (ordered.has(this.#byEnd[this.#nextEnd]!)) this.#nextEnd++;
    const earliestEnd = this.#byEnd[this.#nextEnd]![this.#end];
    for (; this.#nextStart < this.#byStart.length; this.#nextStart++) {
      const value = this.#byStart[this.#nextStart]!;
      if (value[this.#start] > earliestEnd) return;
      report(value);
    }
  }
}

/**
 * Orders the values so that each may be put and taken before all later ones. This is a topological sort: a
 * value is ready when both its put and its take can go next. Undefined if no remaining value is ready.
 */
function firstInFirstOut(values: readonly ValueLifetime[]): number[] | undefined {
  const puts = new Sweep(values, "putFrom", "putUntil");
  const takes = new Sweep(values, "takeFrom", "takeUntil");
  const reportedOnce = new Set<ValueLifetime>();
  const ready: ValueLifetime[] = [];
  const report = (value: ValueLifetime): void => {
    if (reportedOnce.delete(value)) ready.push(value);
    else reportedOnce.add(value);
  };

  const ordered = new Set<ValueLifetime>();
  while (ordered.size < values.length) {
    puts.advance(ordered, report);
    takes.advance(ordered, report);

    const next = ready.pop();
    if (next === undefined) return undefined;
    ordered.add(next);
  }
  return interleave(ordered);
}

/** Linearizes the puts and the takes of values in this order, each as early as possible. */
function interleave(values: Iterable<ValueLifetime>): number[] {
  const points: Point[] = [];
  let putRank = -1;
  let takeRank = -1;
  for (const { put, take, putFrom, takeFrom } of values) {
    putRank = Math.max(putRank, putFrom);
    points.push({ rank: putRank, phase: 0, operation: put });
    if (take === undefined) continue;
    takeRank = Math.max(takeRank, takeFrom, putRank);
    points.push({ rank: takeRank, phase: 0, operation: take });
  }
  return orderByPoints(points);
}
