import { compareValues } from "../../../../model/sequential/data-types/index.ts";
import type { TimedOperation } from "../operations.ts";
import type { SpecialisedAlgorithm } from "./algorithm.ts";
import { Cuts } from "./cuts.ts";
import {
  type Arrangement,
  type ContainerKind,
  type DeadlineKind,
  type Deadlines,
  decideContainer,
  emptinessDeadlines,
  rankAfterAll,
} from "./open-takes.ts";
import { orderByPoints, type Point } from "./points.ts";
import { SuffixMinimum } from "./suffix-minimum.ts";
import { type Container, operationsOn, presentDuring, type ValueLifetime } from "./values.ts";

/**
 * Priority queues of distinct values. A value is certainly in the queue from `putUntil` to `takeFrom`, and no
 * greater one can be deleted then. So the values are placed from the least to the greatest. Each is deleted
 * at the first cut (cuts.ts) that no lesser value covers, and inserted as late as it can be. O(n log n).
 *
 * A deletion waits only across cuts that are covered already. So waiting takes no cut from a greater value,
 * and a deletion that finds no cut is a violation.
 */
export const distinctPriorityQueue: SpecialisedAlgorithm = {
  name: "distinct-values priority queue",
  source: "after Lee & Mathur, OOPSLA 2025 (arXiv 2410.04581), priority queues",
  decide: (operations, initial) => decideContainer(priorityQueue, operations, initial),
};

const priorityQueue: ContainerKind = { put: "insert", take: "delete-min", arrange, deadlines };

/** The order at one cut. Deletions are listed from the least value on, and keep that order. */
const phases = { deletion: 0, empty: 1, insertion: 2 } as const;

function arrange(
  values: readonly ValueLifetime[],
  empties: readonly number[],
  operations: readonly TimedOperation[],
): Arrangement {
  const ascending = values.toSorted((x, y) => compareValues(x.value, y.value));
  const cuts = new Cuts(rankAfterAll(operations));
  const points: Point[] = [];

  for (const [position, value] of ascending.entries()) {
    const { put, take, putUntil, takeFrom, takeUntil } = value;
    const rank = cuts.firstFree(takeFrom, takeUntil);
    // An unanswered deletion need not have happened.
    if (rank === undefined && takeUntil !== Infinity) {
      const lesser = presentDuring(ascending.slice(0, position), takeFrom, takeUntil);
      return { involved: operationsOn([value, ...lesser]) };
    }

    if (rank !== undefined && rank < putUntil) points.push({ rank, phase: phases.deletion, operation: put });
    else points.push({ rank: putUntil - 1, phase: phases.insertion, operation: put });
    if (rank !== undefined) points.push({ rank, phase: phases.deletion, operation: take! });
    cuts.cover(putUntil, takeFrom);
  }

  for (const empty of empties) {
    const { call, return: returned } = operations[empty]!;
    const rank = cuts.firstFree(call, returned);
    if (rank === undefined)
      return { involved: [empty, ...operationsOn(presentDuring(values, call, returned))] };
    points.push({ rank, phase: phases.empty, operation: empty });
  }
  return { order: orderByPoints(points) };
}

/** A value must leave before a greater one whose deletion began after its insertion. */
function deadlines(
  { values, empties }: Container,
  operations: readonly TimedOperation[],
  kind: DeadlineKind,
): Deadlines {
  const takeEnds = new SuffixMinimum(rankAfterAll(operations));
  const emptinessDeadlineOf = emptinessDeadlines(empties, operations, kind);

  const byValue = new Map<ValueLifetime, number>();
  for (const value of values.toSorted((x, y) => compareValues(y.value, x.value))) {
    const { take, putUntil, takeFrom, takeUntil } = value;
    if (take === undefined)
      byValue.set(value, Math.min(takeEnds.minimumFrom(putUntil), emptinessDeadlineOf(value)));
    // A deletion that was open when the insertion returned may have come first, so that is only likely.
    else if (takeUntil !== Infinity) takeEnds.add(kind === "likely" ? takeUntil : takeFrom, takeUntil);
  }
  return (value) => byValue.get(value)!;
}
