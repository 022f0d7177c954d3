import type { Json } from "../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";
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

/** A rank is a position in the order of the history's events. This one comes before all of them. */
const beforeAll = -1;

/** What is known about one element. */
interface Element {
  /** The answered operations on only this element. */
  readonly operations: number[];
  /**
   * The operation that added it; undefined if the set began with it, or if no operation can have added it.
   */
  adder: number | undefined;
  /** True if that operation reported that it added the element. */
  isAdderCertain: boolean;
  /** It was added between these two ranks, inclusive. */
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
  readonly #elements: Map<string, Element> = new Map();
  readonly #initial: ReadonlySet<string>;
  /** The elements whose addition has been placed. */
  readonly #present: Set<string> = new Set();
  readonly #points: Point[] = [];
  #phase: number = 0;
  /** The rank that the ordered operations have reached, and the operation that reached it. */
  #now: number = beforeAll;
  #latest: number | undefined;

  constructor(operations: readonly TimedOperation[], initial: readonly Json[]) {
    this.#operations = operations;
    this.#initial = new Set(initial.map((value) => JSON.stringify(value)));
    for (const key of this.#initial) this.#elements.set(key, newElement(beforeAll));
    operations.forEach((operation, at) => {
      if (operation.f !== "read") this.#recordOperation(operation, at);
    });
  }

  decide(): SpecialisedDecision {
    return (
      this.#placeAdditions(this.#initial) ??
      this.#placeReads() ??
      this.#placeUnreadAdditions() ??
      this.#linearize()
    );
  }

  /** Narrows the interval in which an element was added, by one `add` or `contains`. */
  #recordOperation({ f, argument, result, call, return: end }: TimedOperation, at: number): void {
    const key = JSON.stringify(argument);
    const element = this.#elements.get(key) ?? newElement(Infinity);
    this.#elements.set(key, element);
    const isAnswered = end !== Infinity;
    if (isAnswered) element.operations.push(at);
    if (f === "contains" && result === false) {
      if (isAnswered) element.from = Math.max(element.from, call);
      return;
    }
    // After any other operation the element is present.
    if (isAnswered) element.until = Math.min(element.until, end);
    // Neither a lookup nor an `add` that found the element can have added it.
    if (f === "contains" || result === false) return;
    if (result === true && isAnswered) {
      // It found the element missing. Two such additions contradict each other, and leave no possible rank.
      if (element.isAdderCertain) element.until = beforeAll;
      element.isAdderCertain = true;
      element.adder = at;
      element.from = Math.max(element.from, call);
    } else if (!element.isAdderCertain && !this.#initial.has(key)) {
      // Operations come in call order, so the first candidate allows the earliest rank.
      element.adder ??= at;
    }
  }

  /** Orders the whole reads, and puts before each one the additions that it shows. */
  #placeReads(): SpecialisedDecision | undefined {
    const reads: { read: number; call: number; keys: readonly string[] }[] = [];
    this.#operations.forEach(({ f, result, call, return: end }, read) => {
      if (f !== "read" || end === Infinity) return;
      reads.push({ read, call, keys: (result as readonly Json[]).map((value) => JSON.stringify(value)) });
    });
    reads.sort((a, b) => a.keys.length - b.keys.length || a.call - b.call);

    let before: number | undefined;
    for (const { read, keys } of reads) {
      const fresh = new Set(keys.filter((key) => !this.#present.has(key)));
      const hasDuplicates = new Set(keys).size < keys.length;
      const lacksElement = keys.length - fresh.size < this.#present.size;
      if (hasDuplicates || lacksElement) return this.#violated(before, read);
      const refuted = this.#placeAdditions(fresh, read) ?? this.#placeRead(read);
      if (refuted !== undefined) return refuted;
      before = read;
    }
    return undefined;
  }

  /** Additions that were answered, and that no read shows, come last. */
  #placeUnreadAdditions(): SpecialisedDecision | undefined {
    const isLeft = ([key, { until }]: readonly [string, Element]): boolean =>
      until !== Infinity && !this.#present.has(key);
    return this.#placeAdditions([...this.#elements].filter(isLeft).map(([key]) => key));
  }

  /** Places the additions of elements that have no order among them. `read` is the read that shows them. */
  #placeAdditions(keys: Iterable<string>, read?: number): SpecialisedDecision | undefined {
    const start = this.#now;
    const predecessor = this.#latest;
    for (const key of keys) {
      const element = this.#elements.get(key);
      if (element === undefined) return this.#violated(read);
      const { adder, operations, from, until } = element;
      const call = adder === undefined ? beforeAll : this.#operation(adder).call;
      const rank = Math.max(start, from, call);
      const wasNeverAdded = adder === undefined && !this.#initial.has(key);
      if (wasNeverAdded || rank > until) return this.#violated(...operations, adder, predecessor, read);

      this.#present.add(key);
      this.#placeElement(element, rank);
      if (rank > this.#now) {
        this.#now = rank;
        this.#latest = adder;
      }
    }
    return undefined;
  }

  /** Places an element's addition at a rank, the lookups that missed it before, and the others after. */
  #placeElement({ adder, operations }: Element, rank: number): void {
    this.#phase++;
    if (adder !== undefined) this.#points.push({ rank, phase: this.#phase, operation: adder });
    for (const operation of operations) {
      const { f, result, call } = this.#operation(operation);
      const isMissing = f === "contains" && result === false;
      const phase = this.#phase + (isMissing ? lookupOffset.absent : lookupOffset.present);
      if (isMissing) this.#points.push({ rank: call, phase, operation });
      else if (operation !== adder) this.#points.push({ rank: Math.max(rank, call), phase, operation });
    }
  }

  #placeRead(read: number): SpecialisedDecision | undefined {
    const { call, return: end } = this.#operation(read);
    if (call > this.#now) {
      this.#now = call;
      this.#latest = read;
    }
    if (this.#now > end) return this.#violated(this.#latest, read);
    this.#points.push({ rank: this.#now, phase: ++this.#phase, operation: read });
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

function newElement(until: number): Element {
  return { operations: [], adder: undefined, isAdderCertain: false, from: beforeAll, until };
}
