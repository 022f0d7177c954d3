import type { TimedOperation } from "../operations.ts";
import { TakenPlaces } from "./taken-places.ts";

const none = -1;

/** Operations of one value, in call order; those before `first` are done. */
interface Group {
  readonly items: number[];
  first: number;
}

export interface RemainingOptions {
  /** Selects the operations that belong here. */
  readonly wants: (operation: TimedOperation) => boolean;
  readonly valueOf: (operation: TimedOperation) => string;
  /** Operations of one sequence keep their given order. */
  readonly sequenceOf?: (operation: TimedOperation) => number | undefined;
}

/**
 * The operations of one kind that a search has yet to put in order. Taking one can be undone.
 *
 * An *item* is the index of an operation. It is either *free*, or in a sequence, of which only the head can
 * be taken. Real time allows an item next only if it was called by the `deadline`, the earliest return of
 * those that remain. So items are listed in call order to find the candidates, and in return order to find
 * the deadline.
 */
export class Remaining {
  readonly #operations: readonly TimedOperation[];
  readonly #isDone: Uint8Array;
  /** All operations that are not in a sequence. */
  readonly #free: Group = { items: [], first: 0 };
  /** The same operations, by value. */
  readonly #groups: Map<string, Group> = new Map();
  readonly #values: string[] = [];
  /** The next operation of each sequence, and each operation's successor in its sequence, or `none`. */
  readonly #heads: Set<number> = new Set();
  readonly #following: Int32Array;
  /** By operation: its place among the free ones, in its group, and by return. */
  readonly #placeAmongFree: Int32Array;
  readonly #placeInGroup: Int32Array;
  readonly #placeByReturn: Int32Array;
  /** All operations, including those already taken, in return order. */
  readonly byReturn: readonly number[];
  /** The places in `byReturn` of the items that are done. */
  readonly #taken = new TakenPlaces();

  constructor(operations: readonly TimedOperation[], { wants, valueOf, sequenceOf }: RemainingOptions) {
    const perOperation = (): Int32Array => new Int32Array(operations.length).fill(none);
    this.#operations = operations;
    this.#isDone = new Uint8Array(operations.length);
    this.#following = perOperation();
    this.#placeAmongFree = perOperation();
    this.#placeInGroup = perOperation();
    this.#placeByReturn = perOperation();
    const all = [...operations.keys()].filter((at) => wants(operations[at]!));
    const lastOf = new Map<number, number>();
    for (const item of all) {
      const operation = operations[item]!;
      const value = valueOf(operation);
      this.#values[item] = value;
      const sequence = sequenceOf?.(operation);
      if (sequence === undefined) this.#setFree(item, value);
      else {
        const before = lastOf.get(sequence);
        if (before === undefined) this.#heads.add(item);
        else this.#following[before] = item;
        lastOf.set(sequence, item);
      }
    }
    this.byReturn = all.sort((a, b) => this.#returnOf(a) - this.#returnOf(b) || a - b);
    this.byReturn.forEach((item, place) => (this.#placeByReturn[item] = place));
  }

  #setFree(item: number, value: string): void {
    const group = this.#groups.get(value) ?? { items: [], first: 0 };
    this.#groups.set(value, group);
    this.#placeAmongFree[item] = this.#free.items.push(item) - 1;
    this.#placeInGroup[item] = group.items.push(item) - 1;
  }

  /** The operation that returns first; undefined when nothing is left. */
  get next(): number | undefined {
    return this.byReturn[this.#taken.firstFree];
  }

  /** When the first of them returns. */
  get deadline(): number {
    return this.next === undefined ? Infinity : this.#returnOf(this.next);
  }

  /** A key that is equal only for the same operations. */
  get key(): string {
    return this.#taken.key;
  }

  valueOf(item: number): string {
    return this.#values[item]!;
  }

  /**
   * The items that may be next; with `value`, only the free ones of that value. `time` is the rank that the
   * search has reached.
   */
  possible(time: number, value?: string): readonly number[] {
    const found: number[] = [];
    if (value === undefined) {
      for (const item of this.#heads) if (this.#callOf(item) <= this.deadline) found.push(item);
    }
    const group = value === undefined ? this.#free : this.#groups.get(value);
    if (group !== undefined) this.#addCandidates(group, time, found);
    return found;
  }

  /**
   * Adds the items of a group that real time allows next. Items of one value are interchangeable. So one is
   * left out if a rival is available as early and returns no later: taking the rival leaves more time.
   *
   * Of equal items with the intervals [0, 9] and [2, 5], only the second is tried from the time 2 on. Before
   * that both are, because the first can take effect sooner.
   */
  #addCandidates(group: Group, time: number, found: number[]): void {
    while (this.#isDone[group.items[group.first]!] === 1) group.first++;
    // For each value: the position in `found` of its last candidate.
    const rivals = new Map<string, number>();
    for (let place = group.first; place < group.items.length; place++) {
      const item = group.items[place]!;
      const call = this.#callOf(item);
      if (call > this.deadline) break;
      if (this.#isDone[item] === 1) continue;

      const value = this.#values[item]!;
      const rivalAt = rivals.get(value);
      const losesToRival = rivalAt !== undefined && this.#returnOf(found[rivalAt]!) <= this.#returnOf(item);
      if (losesToRival) continue;
      const replacesRival = rivalAt !== undefined && call <= time;
      if (replacesRival) {
        found[rivalAt] = item;
      } else {
        rivals.set(value, found.length);
        found.push(item);
      }
    }
  }

  take(item: number): void {
    this.#isDone[item] = 1;
    this.#advanceSequence(item);
    this.#taken.add(this.#placeByReturn[item]!);
  }

  /** Puts back the operation that was taken last. */
  restore(item: number): void {
    this.#isDone[item] = 0;
    const isInSequence = this.#placeAmongFree[item] === none;
    if (isInSequence) {
      this.#heads.delete(this.#following[item]!);
      this.#heads.add(item);
    } else {
      this.#free.first = Math.min(this.#free.first, this.#placeAmongFree[item]!);
      const group = this.#groups.get(this.#values[item]!)!;
      group.first = Math.min(group.first, this.#placeInGroup[item]!);
    }
    this.#taken.delete(this.#placeByReturn[item]!);
  }

  /** If the item is in a sequence, its successor becomes the next one. */
  #advanceSequence(item: number): void {
    if (!this.#heads.delete(item)) return;
    const following = this.#following[item]!;
    if (following !== none) this.#heads.add(following);
  }

  #callOf(item: number): number {
    return this.#operations[item]!.call;
  }

  #returnOf(item: number): number {
    return this.#operations[item]!.return;
  }
}
