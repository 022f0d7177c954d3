import type { TimedOperation } from "../operations.ts";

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
  readonly #place: Int32Array;
  readonly #placeInGroup: Int32Array;
  readonly #placeByReturn: Int32Array;
  /** All operations, including those already taken, in return order. */
  readonly byReturn: readonly number[];
  /**
   * Places in `byReturn`: the first one that remains, and the later ones that are done, ascending. If 0, 1
   * and 4 are done, these are 2 and [4]. That describes all that is done, and keeps `key` short.
   */
  #next: number = 0;
  #doneAfter: number[] = [];

  constructor(operations: readonly TimedOperation[], { wants, valueOf, sequenceOf }: RemainingOptions) {
    const perOperation = (): Int32Array => new Int32Array(operations.length).fill(none);
    this.#operations = operations;
    this.#isDone = new Uint8Array(operations.length);
    this.#following = perOperation();
    this.#place = perOperation();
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
    this.#place[item] = this.#free.items.push(item) - 1;
    this.#placeInGroup[item] = group.items.push(item) - 1;
  }

  /** The operation that returns first; undefined when nothing is left. */
  get next(): number | undefined {
    return this.byReturn[this.#next];
  }

  /** When the first of them returns. */
  get deadline(): number {
    return this.next === undefined ? Infinity : this.#returnOf(this.next);
  }

  /** A key that is equal only for the same operations. */
  get key(): string {
    return `${this.#next}:${this.#doneAfter.join()}`;
  }

  valueOf(item: number): string {
    return this.#values[item]!;
  }

  /**
   * The items that may be next; with `value`, only the free ones of that value. `time` is the rank that the
   * search has reached. An item is left out if an equal one is available as early, and returns no later.
   */
  possible(time: number, value?: string): readonly number[] {
    const found: number[] = [];
    if (value === undefined) {
      for (const item of this.#heads) if (this.#callOf(item) <= this.deadline) found.push(item);
    }
    const group = value === undefined ? this.#free : this.#groups.get(value);
    if (group === undefined) return found;
    while (this.#isDone[group.items[group.first]!] === 1) group.first++;
    /** For each value: the position in `found` of its last candidate. */
    const lastOf = new Map<string, number>();
    for (let place = group.first; place < group.items.length; place++) {
      const item = group.items[place]!;
      const call = this.#callOf(item);
      if (call > this.deadline) break;
      if (this.#isDone[item] === 1) continue;
      const itemValue = this.#values[item]!;
      const last = lastOf.get(itemValue);
      if (last !== undefined && this.#returnOf(found[last]!) <= this.#returnOf(item)) continue;
      // This one returns sooner. If it has been called already, the earlier candidate has no advantage.
      if (last !== undefined && call <= time) found[last] = item;
      else lastOf.set(itemValue, found.push(item) - 1);
    }
    return found;
  }

  take(item: number): void {
    this.#isDone[item] = 1;
    this.#advanceSequence(item);
    const place = this.#placeByReturn[item]!;
    if (place !== this.#next) {
      let at = this.#doneAfter.length;
      while (at > 0 && this.#doneAfter[at - 1]! > place) at--;
      this.#doneAfter.splice(at, 0, place);
      return;
    }
    this.#next++;
    let passed = 0;
    for (; this.#doneAfter[passed] === this.#next; passed++) this.#next++;
    this.#doneAfter.splice(0, passed);
  }

  /** Puts back the operation that was taken last. */
  restore(item: number): void {
    this.#isDone[item] = 0;
    const isInSequence = this.#place[item] === none;
    if (isInSequence) {
      this.#heads.delete(this.#following[item]!);
      this.#heads.add(item);
    } else {
      this.#free.first = Math.min(this.#free.first, this.#place[item]!);
      const group = this.#groups.get(this.#values[item]!)!;
      group.first = Math.min(group.first, this.#placeInGroup[item]!);
    }
    const place = this.#placeByReturn[item]!;
    if (place > this.#next) this.#doneAfter.splice(this.#doneAfter.indexOf(place), 1);
    else {
      // `#next` moves back, over places that are all done.
      const passed = Array.from({ length: this.#next - place - 1 }, (_, i) => place + 1 + i);
      this.#doneAfter = [...passed, ...this.#doneAfter];
      this.#next = place;
    }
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
