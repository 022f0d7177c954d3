import type { Json } from "../../../../model/index.ts";
import { identityOf } from "../../../../model/sequential/data-types/index.ts";
import { isAnswered, rankBeforeAll, type TimedOperation } from "../operations.ts";
import type { SpecialisedDecision, SpecialisedAlgorithm } from "./algorithm.ts";
import { orderByPoints, type Point } from "./points.ts";

/**
 * Sets from which nothing is removed, read whole or element by element. The results of whole reads can only
 * grow. That orders the reads, and places each element between two of them. Each operation takes effect as
 * early as its predecessors allow, which leaves the most room for the rest. So the first operation that comes
 * too late refutes the history. O(n log n) in the size of all responses.
 *
 * For example, reads of {a} and {a, b, c} force this order: add a, the first read, add b and add c in any
 * order, the second read. If `add b` had returned before the first read was called, no point is left for it.
 */
export const growingSet: SpecialisedAlgorithm = {
  name: "growing set",
  source: "after Lee & Mathur, OOPSLA 2025 (arXiv 2410.04581), sets",
  decide: (operations, initial) =>
    operations.some(({ f }) => f === "remove")
      ? undefined
      : new GrowingSet(operations, initial as readonly Json[]).decide(),
};

/** Identifies an element. */
type Key = ReturnType<typeof identityOf>;

/** How an element got into the set. An *adder* is the index of an `add` operation. */
type ElementOrigin =
  | { readonly kind: "initial" }
  // No operation can have added it.
  | { readonly kind: "none" }
  // The first `add` that may have added it. Its response, if it has one, does not say so.
  | { readonly kind: "possible"; readonly adder: number }
  // An `add` that has reported that it added the element.
  | { readonly kind: "certain"; readonly adder: number };

/** What is known about one element. */
interface Element {
  origin: ElementOrigin;
  /** The answered operations on only this element. */
  readonly operations: number[];
  /**
   * It was added between these two *ranks* (positions in the order of the events), inclusive. If its
   * operations contradict each other, the interval is empty.
   */
  from: number;
  until: number;
}

/**
 * Additions and whole reads have integer phases. A lookup goes just before or after the addition. The sizes
 * differ, so that a lookup after one addition (1.25) precedes a lookup before the next (1.5).
 */
const lookupOffset = { absent: -0.5, present: 0.25 };

/**
 * Gives each operation a linearization point: a rank, and a phase that orders points of equal rank. The
 * methods that place operations return a violation, or undefined if they succeed.
 */
class GrowingSet {
  readonly #operations: readonly TimedOperation[];
  readonly #elements: ReadonlyMap<Key, Readonly<Element>>;
  readonly #initial: ReadonlySet<Key>;
  /** The elements whose addition has been placed. */
  readonly #present: Set<Key> = new Set();
  readonly #points: Point[] = [];
  #phase: number = 0;
  /** The highest rank so far, and the operation that was first placed there. A violation names it. */
  #latest: { readonly rank: number; readonly operation: number | undefined } = {
    rank: rankBeforeAll,
    operation: undefined,
  };

  constructor(operations: readonly TimedOperation[], initial: readonly Json[]) {
    this.#operations = operations;
    this.#initial = new Set(initial.map(identityOf));
    this.#elements = collectElements(operations, this.#initial);
  }

  decide(): SpecialisedDecision {
    return (
      this.#placeAdditions(this.#initial) ??
      this.#placeReads() ??
      this.#placeUnreadAdditions() ??
      this.#linearize()
    );
  }

  /** Orders the whole reads, and puts before each one the additions that it shows. */
  #placeReads(): SpecialisedDecision | undefined {
    let previousRead: number | undefined;
    for (const { read, values } of readsBySize(this.#operations)) {
      const keys = values.map(identityOf);
      const newKeys = keys.filter((key) => !this.#present.has(key));
      const hasDuplicates = new Set(keys).size < keys.length;
      // The keys that are not new must be all that are present, because nothing is ever removed.
      const lacksElement = keys.length - newKeys.length < this.#present.size;
      if (hasDuplicates || lacksElement) return this.#violated(previousRead, read);

      const violation = this.#placeAdditions(newKeys, read) ?? this.#placeRead(read);
      if (violation !== undefined) return violation;
      previousRead = read;
    }
    return undefined;
  }

  /** Additions that were answered, and that no read shows, come last. */
  #placeUnreadAdditions(): SpecialisedDecision | undefined {
    const unreadKeys: Key[] = [];
    for (const [key, { until }] of this.#elements) {
      const mustBeAdded = until !== Infinity;
      if (mustBeAdded && !this.#present.has(key)) unreadKeys.push(key);
    }
    return this.#placeAdditions(unreadKeys);
  }

  /** Places the additions of elements that have no order among them. `read` is the read that shows them. */
  #placeAdditions(keys: Iterable<Key>, read?: number): SpecialisedDecision | undefined {
    // Each of these additions only has to follow what came before them all. So the predecessor is fixed,
    // although the loop advances `#latest`.
    const predecessor = this.#latest;

    for (const key of keys) {
      const element = this.#elements.get(key);
      // The read shows an element that no other operation names.
      if (element === undefined) return this.#violated(read);

      const { origin, operations, from, until } = element;
      const adder = adderOf(element);
      const call = adder === undefined ? rankBeforeAll : this.#operation(adder).call;
      const rank = Math.max(predecessor.rank, from, call);
      if (origin.kind === "none" || rank > until)
        return this.#violated(...operations, adder, predecessor.operation, read);

      this.#present.add(key);
      this.#placeElement(element, rank);
      this.#advanceTo(rank, adder);
    }
    return undefined;
  }

  #advanceTo(rank: number, operation: number | undefined): void {
    if (rank > this.#latest.rank) this.#latest = { rank, operation };
  }

  /** Places an element's addition at a rank, the lookups that missed it before, and the others after. */
  #placeElement(element: Element, rank: number): void {
    const adder = adderOf(element);
    const phase = ++this.#phase;
    if (adder !== undefined) this.#points.push({ rank, phase, operation: adder });

    for (const operation of element.operations) {
      if (operation === adder) continue;
      const lookup = this.#operation(operation);
      if (isMiss(lookup))
        this.#points.push({ rank: lookup.call, phase: phase + lookupOffset.absent, operation });
      else
        this.#points.push({
          rank: Math.max(rank, lookup.call),
          phase: phase + lookupOffset.present,
          operation,
        });
    }
  }

  #placeRead(read: number): SpecialisedDecision | undefined {
    const operation = this.#operation(read);
    this.#advanceTo(operation.call, read);
    if (this.#latest.rank > operation.return) return this.#violated(this.#latest.operation, read);

    this.#points.push({ rank: this.#latest.rank, phase: ++this.#phase, operation: read });
    return undefined;
  }

  #linearize(): SpecialisedDecision {
    // Only lookups of elements that were never added are left. They fit anywhere.
    for (const [key, { operations }] of this.#elements) {
      if (this.#present.has(key)) continue;
      for (const operation of operations)
        this.#points.push({ rank: this.#operation(operation).call, phase: 0, operation });
    }
    return { verdict: "holds", order: orderByPoints(this.#points) };
  }

  #violated(...involved: readonly (number | undefined)[]): SpecialisedDecision {
    return { verdict: "violated", involved: [...new Set(involved.filter((at) => at !== undefined))] };
  }

  #operation(operation: number): TimedOperation {
    return this.#operations[operation]!;
  }
}

/** What the `add` and `contains` operations say about each element, by its key. */
function collectElements(
  operations: readonly TimedOperation[],
  initial: ReadonlySet<Key>,
): Map<Key, Element> {
  const elements = new Map<Key, Element>();
  for (const key of initial) elements.set(key, newElement("initial"));

  for (const [index, operation] of operations.entries()) {
    if (operation.f === "read") continue;
    const key = identityOf(operation.argument);
    const element = elements.get(key) ?? newElement("none");
    elements.set(key, element);
    recordOperation(element, operation, index);
  }
  return elements;
}

function newElement(kind: "initial" | "none"): Element {
  const until = kind === "initial" ? rankBeforeAll : Infinity;
  return { origin: { kind }, operations: [], from: rankBeforeAll, until };
}

function adderOf({ origin }: Element): number | undefined {
  return "adder" in origin ? origin.adder : undefined;
}

/** Updates what is known about an element by one `add` or `contains`: its interval, and its origin. */
function recordOperation(element: Element, operation: TimedOperation, index: number): void {
  const { f, result, call } = operation;
  if (isAnswered(operation)) {
    element.operations.push(index);
    // The element was still absent when a miss was called, and is present after any other operation.
    if (isMiss(operation)) element.from = Math.max(element.from, call);
    else element.until = Math.min(element.until, operation.return);
  }

  // Neither a lookup nor an `add` that found the element can have added it.
  if (f === "contains" || result === false) return;

  if (result === true && isAnswered(operation)) {
    // This `add` found the element missing. Two such additions contradict each other, and leave no rank.
    if (element.origin.kind === "certain") element.until = rankBeforeAll;
    element.origin = { kind: "certain", adder: index };
    element.from = Math.max(element.from, call);
  } else if (element.origin.kind === "none") {
    // Operations come in call order, so the first candidate allows the earliest rank.
    element.origin = { kind: "possible", adder: index };
  }
}

/** True for a lookup that did not find its element. */
function isMiss({ f, result }: TimedOperation): boolean {
  return f === "contains" && result === false;
}

/** The answered whole reads, with their elements. Those of equal size stay in call order. */
function readsBySize(operations: readonly TimedOperation[]): { read: number; values: readonly Json[] }[] {
  const reads = [];
  for (const [read, operation] of operations.entries()) {
    if (operation.f !== "read" || !isAnswered(operation)) continue;
    reads.push({ read, call: operation.call, values: operation.result as readonly Json[] });
  }
  return reads.sort((a, b) => a.values.length - b.values.length || a.call - b.call);
}
