import type { Json } from "../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";
import type { SpecialisedDecision, SpecialisedAlgorithm } from "./algorithm.ts";

/**
 * Sets from which nothing is removed, read whole or element by element. The results of whole reads can only grow. That
 * orders the reads, and places each element between two of them. Each operation takes effect as early as its predecessors
 * allow, which leaves the most room for the rest. So the first operation that comes too late refutes the history. O(n log n)
 * in the size of all responses.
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
  readonly own: number[];
  /** The operation that added it; undefined if the set began with it, or if no operation can have added it. */
  added: number | undefined;
  /** True if that operation reported that it added the element. */
  isCertain: boolean;
  /** It was added between these two ranks, inclusive. */
  from: number;
  until: number;
}

/** The place of an operation: by rank, then by turn. */
type Point = readonly [rank: number, turn: number, operation: number];

class GrowingSet {
  readonly #operations: readonly TimedOperation[];
  readonly #elements: Map<string, Element> = new Map();
  readonly #initial: ReadonlySet<string>;
  readonly #inside: Set<string> = new Set();
  readonly #points: Point[] = [];
  #turn: number = 0;
  /** The rank that the ordered operations have reached, and the operation that reached it. */
  #now: number = -1;
  #latest: number | undefined;

  constructor(operations: readonly TimedOperation[], initial: readonly Json[]) {
    this.#operations = operations;
    this.#initial = new Set(initial.map((value) => JSON.stringify(value)));
    for (const key of this.#initial) this.#elements.set(key, newElement(-1));
    operations.forEach((operation, at) => {
      if (operation.f !== "read") this.#note(operation, at);
    });
  }

  decide(): SpecialisedDecision {
    return this.#add(this.#initial) ?? this.#readAll() ?? this.#addRest() ?? this.#found();
  }

  #note({ f, argument, result, call, return: end }: TimedOperation, at: number): void {
    const key = JSON.stringify(argument);
    const element = this.#elements.get(key) ?? newElement(Infinity);
    this.#elements.set(key, element);
    const isAnswered = end !== Infinity;
    if (isAnswered) element.own.push(at);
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
  #readAll(): SpecialisedDecision | undefined {
    const shown = new Map<number, readonly string[]>();
    this.#operations.forEach(({ f, result, return: end }, at) => {
      if (f !== "read" || end === Infinity) return;
      shown.set(
        at,
        (result as readonly Json[]).map((value) => JSON.stringify(value)),
      );
    });
    const reads = [...shown.keys()].sort(
      (a, b) => keysOf(shown, a).length - keysOf(shown, b).length || this.#at(a).call - this.#at(b).call,
    );
    let before: number | undefined;
    for (const read of reads) {
      const keys = keysOf(shown, read);
      const fresh = new Set(keys.filter((key) => !this.#inside.has(key)));
      const isTwice = new Set(keys).size < keys.length;
      if (isTwice || keys.length - fresh.size < this.#inside.size) return this.#violated(before, read);
      const refuted = this.#add(fresh, read) ?? this.#place(read, this.#at(read).call, this.#at(read).return);
      if (refuted !== undefined) return refuted;
      before = read;
    }
    return undefined;
  }

  /** Additions that were answered, and that no read shows, come last. */
  #addRest(): SpecialisedDecision | undefined {
    const isLeft = ([key, { until }]: readonly [string, Element]): boolean =>
      until !== Infinity && !this.#inside.has(key);
    return this.#add([...this.#elements].filter(isLeft).map(([key]) => key));
  }

  /** Adds elements at the same moment, in any order. The read that requires them is optional. */
  #add(keys: Iterable<string>, read?: number): SpecialisedDecision | undefined {
    const [start, latest] = [this.#now, this.#latest];
    let [now, last] = [start, latest];
    for (const key of keys) {
      const element = this.#elements.get(key);
      if (element === undefined) return this.#violated(read);
      const { added, own, from, until } = element;
      const call = added === undefined ? -1 : this.#at(added).call;
      const rank = Math.max(start, from, call);
      if ((added === undefined && !this.#initial.has(key)) || rank > until)
        return this.#violated(...own, added, latest, read);
      this.#inside.add(key);
      this.#turn++;
      if (added !== undefined) this.#points.push([rank, this.#turn, added]);
      for (const at of own) {
        const { f, result, call: called } = this.#at(at);
        const isMissing = f === "contains" && result === false;
        if (isMissing) this.#points.push([called, this.#turn - 0.5, at]);
        else if (at !== added) this.#points.push([Math.max(rank, called), this.#turn + 0.25, at]);
      }
      if (rank > now) [now, last] = [rank, added];
    }
    [this.#now, this.#latest] = [now, last];
    return undefined;
  }

  #place(read: number, call: number, end: number): SpecialisedDecision | undefined {
    if (call > this.#now) [this.#now, this.#latest] = [call, read];
    if (this.#now > end) return this.#violated(this.#latest, read);
    this.#points.push([this.#now, ++this.#turn, read]);
    return undefined;
  }

  #found(): SpecialisedDecision {
    for (const [key, { own }] of this.#elements)
      if (!this.#inside.has(key)) for (const at of own) this.#points.push([this.#at(at).call, 0, at]);
    const order = this.#points.sort((a, b) => a[0] - b[0] || a[1] - b[1]).map(([, , operation]) => operation);
    return { verdict: "holds", order };
  }

  #violated(...involved: readonly (number | undefined)[]): SpecialisedDecision {
    return { verdict: "violated", involved: [...new Set(involved.filter((at) => at !== undefined))] };
  }

  #at(operation: number): TimedOperation {
    return this.#operations[operation] as TimedOperation;
  }
}

function newElement(until: number): Element {
  return { own: [], added: undefined, isCertain: false, from: -1, until };
}

function keysOf(shown: ReadonlyMap<number, readonly string[]>, read: number): readonly string[] {
  return shown.get(read) as readonly string[];
}
