import { partOfDrain } from "../../../../model/sequential/data-types/index.ts";
import { firstThat } from "../../../../model/ascending.ts";
import { isAnswered, type TimedOperation } from "../operations.ts";
import type { SpecialisedAlgorithm } from "./algorithm.ts";
import { Cuts } from "./cuts.ts";
import {
  type Arrangement,
  type ContainerKind,
  decideContainer,
  type Deadlines,
  emptinessDeadlines,
  rankAfterAll,
  type DeadlineKind,
} from "./open-takes.ts";
import { firstInFirstOut } from "./queue-order.ts";
import { SuffixMinimum } from "./suffix-minimum.ts";
import { operationsOn, presentDuring, type Container, type ValueLifetime } from "./values.ts";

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
  allLifetimes: readonly ValueLifetime[],
  empties: readonly number[],
  operations: readonly TimedOperation[],
): Arrangement {
  const values = withoutBlockedTakes(allLifetimes, operations);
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
  const takeEndsByPutStart = new SuffixMinimum(rankAfterAll(operations));
  for (const { putFrom, take, takeUntil } of values) {
    if (take !== undefined) takeEndsByPutStart.add(putFrom, takeUntil);
  }

  const emptinessDeadlineOf = emptinessDeadlines(empties, operations, kind);
  return (value) => Math.min(takeEndsByPutStart.minimumFrom(value.putUntil + 1), emptinessDeadlineOf(value));
}

/**
 * Drops the unanswered takes that cannot have happened. If a value stays in the queue forever, every value
 * that was certainly put after it stays too. Keeping its take would look like a violation of the FIFO order.
 */
function withoutBlockedTakes(
  values: readonly ValueLifetime[],
  operations: readonly TimedOperation[],
): ValueLifetime[] {
  const stayingValues = values.filter(({ take }) => take === undefined);
  const blockedFrom = stayingValues.reduce((least, { putUntil }) => Math.min(least, putUntil), Infinity);

  return values.map((value) => {
    const hasUnansweredTake = value.take !== undefined && !isAnswered(operations[value.take]!);
    const isBlocked = blockedFrom < value.putFrom;
    return hasUnansweredTake && isBlocked ? { ...value, take: undefined, takeFrom: Infinity } : value;
  });
}

/** Two values, one of which went in first but came out last or never. */
function findFifoViolation(values: readonly ValueLifetime[]): readonly number[] | undefined {
  const byPutStart = values.toSorted((x, y) => x.putFrom - y.putFrom);
  const byPutEnd = values.toSorted((x, y) => x.putUntil - y.putUntil);

  // The predecessors of a value were certainly put before it. Only the one whose take begins last matters.
  let predecessorCount = 0;
  let lastToLeave: ValueLifetime | undefined;
  for (const value of byPutStart) {
    while (predecessorCount < values.length && byPutEnd[predecessorCount]!.putUntil < value.putFrom) {
      const predecessor = byPutEnd[predecessorCount++]!;
      if (lastToLeave === undefined || predecessor.takeFrom > lastToLeave.takeFrom) lastToLeave = predecessor;
    }

    // A value that is never taken has the `takeFrom` Infinity, so this also finds that it was overtaken.
    if (lastToLeave !== undefined && value.takeUntil < lastToLeave.takeFrom)
      return operationsOn([lastToLeave, value]);
  }
  return undefined;
}

/** A dequeue finds the queue empty just after a rank. */
interface Cut {
  readonly rank: number;
  readonly dequeue: number;
}

/** For each time that the queue was found empty, a moment at which no value was certainly in it. */
function emptyCuts(
  values: readonly ValueLifetime[],
  empties: readonly number[],
  operations: readonly TimedOperation[],
): readonly Cut[] | { readonly involved: readonly number[] } {
  if (empties.length === 0) return [];
  const certainPresences = values.map((value) => ({ from: value.putUntil, until: value.takeFrom }));
  const possibleCuts = new Cuts(rankAfterAll(operations), certainPresences);

  const cuts: Cut[] = [];
  for (const dequeue of empties) {
    const { call, return: returned } = operations[dequeue]!;
    const rank = possibleCuts.firstFree(call, returned);
    if (rank === undefined) {
      // At each moment of this dequeue, one of these values was in the queue. Together they are the proof.
      return { involved: [dequeue, ...operationsOn(presentDuring(values, call, returned))] };
    }
    cuts.push({ rank, dequeue });
  }
  return cuts.sort((x, y) => x.rank - y.rank);
}

/** A part of the history, up to a cut or to the end. */
interface Segment {
  readonly cut: Cut | undefined;
  readonly values: ValueLifetime[];
  /** The values that are put and taken right at the cut. */
  readonly valuesAtCut: ValueLifetime[];
}

/** Orders the values of each segment, and joins the segments with the empty dequeues. */
function orderAroundCuts(values: readonly ValueLifetime[], cuts: readonly Cut[]): number[] | undefined {
  const order: number[][] = [];
  for (const segment of splitAtCuts(values, cuts)) {
    const segmentOrder = firstInFirstOut(segment.values);
    if (segmentOrder === undefined) return undefined;

    order.push(segmentOrder, operationsOn(segment.valuesAtCut));
    if (segment.cut !== undefined) order.push([segment.cut.dequeue]);
  }
  return order.flat();
}

/** A value belongs to the first cut by which its put has ended or its take has begun. */
function splitAtCuts(values: readonly ValueLifetime[], cuts: readonly Cut[]): readonly Segment[] {
  const segments = [...cuts, undefined].map((cut): Segment => ({ cut, values: [], valuesAtCut: [] }));
  for (const value of values) {
    const rank = Math.min(value.putUntil, value.takeFrom);
    const segment = segments[firstThat(cuts.length, (i) => cuts[i]!.rank >= rank)]!;

    // If the put has not ended by the cut, the take has begun. Both are open, and can happen right there.
    const isPutOpenAtCut = segment.cut !== undefined && segment.cut.rank < value.putUntil;
    if (isPutOpenAtCut) segment.valuesAtCut.push(value);
    else segment.values.push(value);
  }
  return segments;
}
