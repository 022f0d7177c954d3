import type { Json } from "../../../../model/index.ts";
import { isAnswered, type TimedOperation } from "../operations.ts";
import { canonicalJson } from "../../../../model/key-order.ts";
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
  decide: decideSet,
};

/** An operation on one element. Its times are *ranks*: positions in the order of the events. */
interface Access extends Pick<TimedOperation, "f" | "result" | "call" | "return"> {
  readonly index: number;
}

interface WholeRead extends Access {
  /** As JSON; none if the response is unknown. */
  readonly elements: ReadonlySet<string>;
}

function decideSet(operations: readonly TimedOperation[], initial: Json): SpecialisedDecision | undefined {
  if ((initial as readonly Json[]).length > 0) return undefined;

  const byElement = new Map<string, Access[]>();
  const reads: Access[] = [];
  for (const [index, { f, argument, result, call, return: returned }] of operations.entries()) {
    const access = { index, f, result, call, return: returned };
    if (f === "read") {
      reads.push(access);
      continue;
    }
    const element = canonicalJson(argument);
    const accesses = byElement.get(element) ?? [];
    accesses.push(access);
    byElement.set(element, accesses);
  }

  // A history without whole reads is normally split by element beforehand. Only such a part can be proved
  // here.
  if (reads.length === 0 && byElement.size === 1) return decideElement([...byElement.values()].flat());
  if (reads.length * byElement.size > lookupsMax) return undefined;
  return refuteElements(byElement, reads.map(withElements));
}

function withElements(read: Access): WholeRead {
  const values = Array.isArray(read.result) ? read.result : [];
  return { ...read, elements: new Set(values.map((value) => canonicalJson(value))) };
}

/**
 * Looks for an element that has no explanation by itself. Finding none proves nothing, because a whole read
 * must see all elements at the same moment.
 */
function refuteElements(
  byElement: ReadonlyMap<string, readonly Access[]>,
  reads: readonly WholeRead[],
): SpecialisedDecision | undefined {
  // A read that shows an element which no other operation names.
  const phantomRead = reads.find(({ elements }) => [...elements].some((element) => !byElement.has(element)));
  if (phantomRead !== undefined && isAnswered(phantomRead)) return violation(phantomRead);

  for (const [element, accesses] of byElement) {
    const lookups = reads.map((read) => ({ ...read, f: "contains", result: read.elements.has(element) }));
    const decision = decideElement([...accesses, ...lookups].sort((a, b) => a.index - b.index));
    if (decision?.verdict === "violated") return decision;
  }
  return undefined;
}

/** The operations on one element. A lookup is a hit if it found the element, and else a miss. */
interface ElementHistory {
  readonly add: Access | undefined;
  readonly remove: Access | undefined;
  readonly hits: readonly Access[];
  readonly misses: readonly Access[];
}

/** Finds the shortest interval in which the element must have been present. No miss may lie inside. */
function decideElement(accesses: readonly Access[]): SpecialisedDecision | undefined {
  const history = classify(accesses);
  if (history === undefined) return undefined;
  const { add, remove, hits, misses } = history;
  if (add === undefined) return decideNeverAdded(history);

  // The element is present at the latest when this operation returns.
  const firstWitness = hits.reduce((first, hit) => (hit.return < first.return ? hit : first), add);
  if (precedes(firstWitness, add)) return violation(add, firstWitness);
  if (remove === undefined) {
    const lateMiss = misses.find((miss) => precedes(firstWitness, miss));
    if (lateMiss !== undefined) return violation(add, firstWitness, lateMiss);
    return linearize(history, { from: firstWitness.return, until: Infinity });
  }

  // The element is present at least until this operation is called.
  const lastWitness = hits.reduce((last, hit) => (hit.call > last.call ? hit : last), remove);
  if (precedes(remove, lastWitness)) return violation(add, remove, lastWitness);
  if (precedes(remove, add)) return violation(add, remove);

  if (firstWitness.return > lastWitness.call) {
    // All these operations overlap, so the element need only be present for one moment. No miss fits in that.
    const moment = Math.max(lastWitness.call, add.call);
    return linearize(history, { from: moment, until: moment });
  }

  const wrongMiss = misses.find((miss) => precedes(firstWitness, miss) && precedes(miss, lastWitness));
  if (wrongMiss !== undefined) return violation(add, remove, firstWitness, lastWitness, wrongMiss);
  return linearize(history, { from: firstWitness.return, until: lastWitness.call });
}

/**
 * Undefined if the element may have been added or removed twice, or a response leaves open whether it was.
 */
function classify(accesses: readonly Access[]): ElementHistory | undefined {
  const [add, secondAdd] = accesses.filter(({ f }) => f === "add");
  const [remove, secondRemove] = accesses.filter(({ f }) => f === "remove");
  const hasAnsweredRemove = remove !== undefined && isAnswered(remove);
  if (secondAdd !== undefined || secondRemove !== undefined) return undefined;
  // The algorithm needs an add that adds and a remove that removes. Other responses are left to the search.
  if (add?.result === false) return undefined;
  if (hasAnsweredRemove && remove.result !== true) return undefined;

  const lookups = accesses.filter((access) => access.f === "contains" && isAnswered(access));
  const hits = lookups.filter(({ result }) => result === true);
  const misses = lookups.filter(({ result }) => result !== true);

  // An unanswered addition that was never observed need not have happened.
  const hasUnansweredAdd = add !== undefined && !isAnswered(add);
  const wasObserved = hits.length > 0 || hasAnsweredRemove;
  if (hasUnansweredAdd && !wasObserved) return { add: undefined, remove: undefined, hits, misses };
  return { add, remove, hits, misses };
}

/** Nobody can have found or removed an element that was never added. */
function decideNeverAdded({ remove, hits, misses }: ElementHistory): SpecialisedDecision {
  if (hits[0] !== undefined) return violation(hits[0]);
  if (remove !== undefined && isAnswered(remove)) return violation(remove);
  return { verdict: "holds", order: misses.toSorted((a, b) => a.call - b.call).map(({ index }) => index) };
}

/** The order of the operations on an element that take effect at the same rank. */
const phases = { missBefore: 0, add: 1, hit: 2, remove: 3, missAfter: 4 };

function linearize(
  { add, remove, hits, misses }: ElementHistory,
  presence: { from: number; until: number },
): SpecialisedDecision {
  const points: Point[] = [];
  const place = ({ index }: Access, rank: number, phase: number): void => {
    points.push({ rank, phase, operation: index });
  };

  if (add !== undefined) place(add, presence.from, phases.add);
  if (remove !== undefined) place(remove, presence.until, phases.remove);
  for (const hit of hits) place(hit, Math.max(hit.call, presence.from), phases.hit);
  for (const miss of misses) {
    // The caller has ruled out a miss inside the presence. So one that began later lasts beyond its end.
    if (miss.call <= presence.from) place(miss, miss.call, phases.missBefore);
    else place(miss, Math.max(miss.call, presence.until), phases.missAfter);
  }
  return { verdict: "holds", order: orderByPoints(points) };
}

function precedes(first: Access, second: Access): boolean {
  return first.return < second.call;
}

function violation(...involvedAccess: Access[]): SpecialisedDecision {
  return { verdict: "violated", involved: involvedAccess.map(({ index }) => index) };
}
