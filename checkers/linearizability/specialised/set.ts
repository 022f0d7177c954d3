import type { Json } from "../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";
import type { SpecialisedDecision, SpecialisedAlgorithm } from "./algorithm.ts";
import { orderByPoints, type Point } from "./points.ts";

/** If elements times whole reads exceeds this, the elements are not checked one by one. */
const lookupsMax = 10_000_000;

/**
 * Sets whose elements are added and removed at most once, checked element by element. The addition is put as
 * late and the removal as early as the lookups that found it allow, which is best for the lookups that did
 * not. A whole read is a lookup of each element. If there are whole reads, this algorithm can only refute a
 * history. O(n) for an element, or O(n log n) with the order.
 *
 *     [--- add ---]               [--- remove ---]
 *        [found]                       [found]
 *              |=======================|               the element must be present here
 *
 * A lookup that missed the element is wrong only if it lies wholly inside that interval.
 */
export const distinctSet: SpecialisedAlgorithm = {
  name: "set, added once",
  source: "after Lee & Mathur, OOPSLA 2025 (arXiv 2410.04581), sets",
  decide: (operations, initial) => {
    if ((initial as readonly Json[]).length > 0) return undefined;
    const elements = new Set(
      operations.filter(({ f }) => f !== "read").map(({ argument }) => JSON.stringify(argument)),
    );
    const reads = operations.filter(({ f }) => f === "read").length;
    if (reads === 0 && elements.size === 1) return decideElement(operations);
    if (reads * elements.size > lookupsMax) return undefined;
    return refuteElements(operations, elements);
  },
};

/**
 * Looks for an element that has no explanation by itself. Finding none proves nothing, because a whole read
 * must see all elements at the same moment.
 */
function refuteElements(
  operations: readonly TimedOperation[],
  elements: ReadonlySet<string>,
): SpecialisedDecision | undefined {
  const shown = operations.map(({ f, result }) =>
    f === "read" && Array.isArray(result) ? new Set(result.map((value) => JSON.stringify(value))) : undefined,
  );
  const byElement = new Map<string, number[]>([...elements].map((element) => [element, []]));
  const reads: number[] = [];
  operations.forEach(({ f, argument }, at) => {
    if (f === "read") reads.push(at);
    else byElement.get(JSON.stringify(argument))!.push(at);
  });
  // A read that shows an element which no other operation names.
  const phantomRead = shown.findIndex((keys) => [...(keys ?? [])].some((key) => !elements.has(key)));
  if (phantomRead !== -1 && isAnswered(operations, phantomRead))
    return { verdict: "violated", involved: [phantomRead] };

  for (const [element, elementOperations] of byElement) {
    const indexes = [...elementOperations, ...reads].sort((a, b) => a - b);
    const argument = operations[elementOperations[0]!]!.argument;
    const projected = indexes.map((at): TimedOperation => {
      const operation = operations[at]!;
      if (operation.f !== "read") return operation;
      return { ...operation, f: "contains", argument, result: shown[at]?.has(element) };
    });
    const decision = decideElement(projected);
    if (decision?.verdict === "violated")
      return {
        verdict: "violated",
        involved: decision.involved?.map((at) => indexes[at]!) ?? indexes,
      };
  }
  return undefined;
}

/** The order of the operations on an element that take effect at the same rank. */
const phases = { missedBefore: 0, add: 1, found: 2, remove: 3, missedAfter: 4 };

/** The indexes of the operations on one element. Lookups have either `found` or `missed` it. */
interface ElementOperations {
  readonly add: number | undefined;
  readonly remove: number | undefined;
  readonly found: readonly number[];
  readonly missed: readonly number[];
}

/**
 * Finds the shortest interval, from the rank `added` to the rank `removed`, in which the element must have
 * been present. No lookup that missed it may lie inside. A rank is a position in the order of the events.
 */
function decideElement(operations: readonly TimedOperation[]): SpecialisedDecision | undefined {
  const parts = classifyOperations(operations);
  if (parts === undefined) return undefined;
  const { add, remove, found, missed } = parts;
  if (add === undefined) return decideNeverAdded(operations, parts);
  const call = (at: number): number => callOf(operations, at);
  const returned = (at: number): number => returnOf(operations, at);
  const precedes = (a: number, b: number): boolean => returned(a) < call(b);

  // The element is present at the latest when this operation returns.
  const firstWitness = found.reduce((first, at) => (returned(at) < returned(first) ? at : first), add);
  if (precedes(firstWitness, add)) return violation(add, firstWitness);
  const added = returned(firstWitness);
  if (remove === undefined) {
    const lateMiss = missed.find((at) => precedes(firstWitness, at));
    if (lateMiss !== undefined) return violation(add, firstWitness, lateMiss);
    return linearize(operations, parts, added, Infinity);
  }

  // The element is present at least until this operation is called.
  const lastWitness = found.reduce((last, at) => (call(at) > call(last) ? at : last), remove);
  if (precedes(remove, lastWitness)) return violation(add, remove, lastWitness);
  if (precedes(remove, add)) return violation(add, remove);
  const removed = call(lastWitness);
  if (added > removed) {
    // All these operations overlap, so the element need only be present for one moment. No miss fits in that.
    const moment = Math.max(removed, call(add));
    return linearize(operations, parts, moment, moment);
  }

  const wrongMiss = missed.find((at) => precedes(firstWitness, at) && precedes(at, lastWitness));
  if (wrongMiss !== undefined) return violation(add, remove, firstWitness, lastWitness, wrongMiss);
  return linearize(operations, parts, added, removed);
}

/** Nobody can have found or removed an element that was never added. */
function decideNeverAdded(
  operations: readonly TimedOperation[],
  { remove, found, missed }: ElementOperations,
): SpecialisedDecision {
  if (found.length > 0) return violation(found[0]!);
  if (remove !== undefined && isAnswered(operations, remove)) return violation(remove);
  return {
    verdict: "holds",
    order: missed.toSorted((a, b) => callOf(operations, a) - callOf(operations, b)),
  };
}

function violation(...involved: number[]): SpecialisedDecision {
  return { verdict: "violated", involved };
}

function linearize(
  operations: readonly TimedOperation[],
  parts: ElementOperations,
  added: number,
  removed: number,
): SpecialisedDecision {
  const points: Point[] = [{ rank: added, phase: phases.add, operation: parts.add! }];
  if (parts.remove !== undefined)
    points.push({ rank: removed, phase: phases.remove, operation: parts.remove });
  for (const operation of parts.found)
    points.push({ rank: Math.max(callOf(operations, operation), added), phase: phases.found, operation });
  for (const operation of parts.missed) {
    const call = callOf(operations, operation);
    if (call <= added) points.push({ rank: call, phase: phases.missedBefore, operation });
    else points.push({ rank: Math.max(call, removed), phase: phases.missedAfter, operation });
  }
  return { verdict: "holds", order: orderByPoints(points) };
}

/**
 * Undefined if the element may have been added or removed twice, or a response leaves open whether it was.
 */
function classifyOperations(operations: readonly TimedOperation[]): ElementOperations | undefined {
  let add: number | undefined;
  let remove: number | undefined;
  const found: number[] = [];
  const missed: number[] = [];
  for (let at = 0; at < operations.length; at++) {
    const { f, result } = operations[at]!;
    if (f === "contains") {
      if (isAnswered(operations, at)) (result === true ? found : missed).push(at);
    } else if (f === "add") {
      if (add !== undefined || result === false) return undefined;
      add = at;
    } else {
      if (remove !== undefined || (result !== true && isAnswered(operations, at))) return undefined;
      remove = at;
    }
  }
  // An unanswered addition that was never observed need not have happened.
  const wasObserved = found.length > 0 || (remove !== undefined && isAnswered(operations, remove));
  if (add !== undefined && !isAnswered(operations, add) && !wasObserved)
    return { add: undefined, remove: undefined, found, missed };
  return { add, remove, found, missed };
}

const callOf = (operations: readonly TimedOperation[], at: number): number => operations[at]!.call;
const returnOf = (operations: readonly TimedOperation[], at: number): number => operations[at]!.return;
const isAnswered = (operations: readonly TimedOperation[], at: number): boolean =>
  returnOf(operations, at) !== Infinity;
