import type { Json } from "../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";
import type { SpecialisedDecision, SpecialisedAlgorithm } from "./algorithm.ts";
import { orderByPoints, type Point } from "./points.ts";

/**
 * Sets from which nothing is removed, read whole or element by element. The results of whole reads can only
 * grow. That orders the reads, and places each element between two of them. Each operation takes effect as
 * early as its predecessors allow, which leaves the most room for the rest. So the first operation that comes
 * too late refutes the history. O(n log n) in the size of all responses.
 */
export const growingSet: SpecialisedAlgorithm = {
  name: "growing set",
  source: "after Lee & Mathur, OOPSLA 2025 (arXiv 2410.04581), sets",
  decide: (operations, initial) =>
    operations.some(({ f }) => f === "remove")
      ? undefined
      : new GrowingSet(operations, initial as readonly Json[]).decide(),
};

/** What is known about one element. */
interface Element {
  /** The answered operations on only this element. */
  readonly operations: number[];
  /**
   * The operation that added it; undefined if the set began with it, or if no operation can have added it.
   */
  added: number | undefined;
  /** True if that operation reported that it added the element. */
  isCertain: boolean;
  /** It was added between these two ranks, inclusive. */
  from: number;
  until: number;
}

/** Additions and whole reads have integer phases. A lookup goes just before or after the addition. */
const lookupOffset = { absent: -0.5, present: 0.25 };

class GrowingSet {
  readonly #operations: readonly TimedOperation[];
  readonly #elements: Map<string, Element> = new Map();
  readonly #initial: ReadonlySet<string>;
  readonly #present: Set<string> = new Set();
  readonly #points: Point[] = [];
  #phase: number = 0;
  /** The rank that the ordered operations have reached, and the operation that reached it. */
  #now: number = -1;
  #latest: number | undefined;

  constructor(operations: readonly TimedOperation[], initial: readonly Json[]) {
    this.#operations = operations;
    this.#initial = new Set(initial.map((value) => JSON.stringify(value)));
    for (const key of this.#initial) this.#elements.set(key, newElement(-1));
    operations.forEach((operation, at) => {
      if (operation.f !== "read") this.#recordOperation(operation, at);
    });
  }

  decide(): SpecialisedDecision {
    return this.#add(this.#initial) ?? this.#placeReads() ?? this.#addRest() ?? this.#linearize();
  }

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
    if (isAnswered) element.until = Math.min(element.until, end);
    if (f === "contains" || result === false) return;
    if (result === true && isAnswered) {
      // It found the element missing, so no other operation can have added it.
      if (element.isCertain) element.until = -1;
      element.isCertain = true;
      element.added = at;
      element.from = Math.max(element.from, call);
    } else if (!element.isCertain && !this.#initial.has(key)) element.added ??= at;
  }

  /** Orders the whole reads, and puts before each one the additions that it shows. */
  #placeReads(): SpecialisedDecision | undefined {
    const shown = new Map<number, readonly string[]>();
    this.#operations.forEach(({ f, result, return: end }, at) => {
      if (f !== "read" || end === Infinity) return;
      shown.set(
        at,
        (result as readonly Json[]).map((value) => JSON.stringify(value)),
      );
    });
    const reads = [...shown.keys()].sort(
      (a, b) =>
        keysOf(shown, a).length - keysOf(shown, b).length ||
        this.#operation(a).call - this.#operation(b).call,
    );

    let before: number | undefined;
    for (const read of reads) {
      const keys = keysOf(shown, read);
      const fresh = new Set(keys.filter((key) => !this.#present.has(key)));
      const hasDuplicates = new Set(keys).size < keys.length;
      if (hasDuplicates || keys.length - fresh.size < this.#present.size) return this.#violated(before, read);
      const refuted =
        this.#add(fresh, read) ??
        this.#placeRead(read, this.#operation(read).call, this.#operation(read).return);
      if (refuted !== undefined) return refuted;
      before = read;
    }
    return undefined;
  }

  /** Additions that were answered, and that no read shows, come last. */
  #addRest(): SpecialisedDecision | undefined {
    const isLeft = ([key, { until }]: readonly [string, Element]): boolean =>
      until !== Infinity && !this.#present.has(key);
    return this.#add([...this.#elements].filter(isLeft).map(([key]) => key));
  }

  /** Adds elements at the same moment, in any order. The read that requires them is optional. */
  #add(keys: Iterable<string>, read?: number): SpecialisedDecision | undefined {
    const start = this.#now;
    const latest = this.#latest;
    let now = start;
    let last = latest;
    for (const key of keys) {
      const element = this.#elements.get(key);
      if (element === undefined) return this.#violated(read);
      const { added, operations, from, until } = element;
      const call = added === undefined ? -1 : this.#operation(added).call;
      const rank = Math.max(start, from, call);
      if ((added === undefined && !this.#initial.has(key)) || rank > until)
        return this.#violated(...operations, added, latest, read);

      this.#present.add(key);
      this.#phase++;
      if (added !== undefined) this.#points.push({ rank, phase: this.#phase, operation: added });
      for (const at of operations) {
        const { f, result, call: called } = this.#operation(at);
        const isMissing = f === "contains" && result === false;
        const phase = this.#phase + (isMissing ? lookupOffset.absent : lookupOffset.present);
        if (isMissing) this.#points.push({ rank: called, phase, operation: at });
        else if (at !== added) this.#points.push({ rank: Math.max(rank, called), phase, operation: at });
      }
      if (rank > now) {
        now = rank;
        last = added;
      }
    }
    this.#now = now;
    this.#latest = last;
    return undefined;
  }

  #placeRead(read: number, call: number, end: number): SpecialisedDecision | undefined {
    if (call > this.#now) {
      this.#now = call;
      this.#latest = read;
    }
    if (this.#now > end) return this.#violated(this.#latest, read);
    this.#points.push({ rank: this.#now, phase: ++this.#phase, operation: read });
    return undefined;
  }

  #linearize(): SpecialisedDecision {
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
    return this.#operations[operation] as TimedOperation;
  }
}

function newElement(until: number): Element {
  return { operations: [], added: undefined, isCertain: false, from: -1, until };
}

function keysOf(shown: ReadonlyMap<number, readonly string[]>, read: number): readonly string[] {
  return shown.get(read) as readonly string[];
}
