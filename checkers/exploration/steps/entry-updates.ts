import { assert } from "../../../model/errors.ts";
import type { Value } from "../../../model/specification/index.ts";
import { attempt } from "./attempt.ts";
import type { EntryUpdate } from "./state-view.ts";
import type { Fingerprints } from "../states/fingerprints.ts";
import { int32Max, withRoom } from "../states/growable-memory.ts";

/** Translates between a component's ids and its values. */
export interface Values {
  nameOf(component: number): string;
  valueOf(component: number, id: number): Value;
  /** Throws ModelError if this is not a valid value. */
  idOf(component: number, value: Value): number;
}

/** The number of ints in an update's head: [start of its entries in `table`, mask]. */
const updateHeadInts = 2;

/**
 * Remembers the results of updates. Each combination of a component and a function has a small hash table of [id before
 * + 1, id after, change of the fingerprints...], with the id before as the key. A new id before is looked up by calling
 * the author's function with its value.
 */
export class Updates {
  heads: Int32Array = new Int32Array(1 << 10);
  table: Int32Array = new Int32Array(1 << 12);
  readonly #components: number[] = [];
  readonly #changes: EntryUpdate[] = [];
  readonly #known: number[] = [];
  readonly #numbers: Map<string, number> = new Map();
  readonly #fingerprints: Fingerprints;
  readonly #values: Values;
  #used = 0;

  constructor(fingerprints: Fingerprints, values: Values) {
    this.#fingerprints = fingerprints;
    this.#values = values;
  }

  get bytes(): number {
    return 4 * this.#used + 100 * this.#components.length;
  }

  /** The number of an update. */
  number(component: number, change: EntryUpdate): number {
    const key = `${component} ${change.key}`;
    let number = this.#numbers.get(key);
    if (number === undefined) this.#numbers.set(key, (number = this.#add(component, change)));
    return number;
  }

  #add(component: number, change: EntryUpdate): number {
    const update = this.#components.push(component) - 1;
    this.#changes.push(change);
    this.#known.push(0);
    const head = updateHeadInts * update;
    this.heads = withRoom(this.heads, head + updateHeadInts);
    this.heads[head] = this.#allocate(2);
    this.heads[head + 1] = 1;
    return update;
  }

  idAfter(update: number, before: number): number {
    const entry = this.#find(update, before);
    return this.table[entry] === 0 ? this.#learn(update, before) : this.table[entry + 1]!;
  }

  #learn(update: number, before: number): number {
    const component = this.#components[update]!;
    const change = this.#changes[update]!;
    const after = attempt(`update of ${this.#values.nameOf(component)}`, change.author, () =>
      this.#values.idOf(component, change.apply(this.#values.valueOf(component, before))),
    );
    const head = updateHeadInts * update;
    const known = (this.#known[update]! + 1) * 2;
    this.#known[update] = known / 2;
    if (known > this.heads[head + 1]! + 1) this.#widen(update);
    const entry = this.#find(update, before);
    const { hashes, hashAt, width } = this.#fingerprints;
    this.table[entry] = before + 1;
    this.table[entry + 1] = after;
    const from = hashAt[component]! + before * width;
    const to = hashAt[component]! + after * width;
    for (let i = 0; i < width; i++) {
      this.table[entry + 2 + i] = hashes[from + i]! ^ hashes[to + i]!;
    }
    return after;
  }

  /** The entry of an id, or the free entry where it belongs. */
  #find(update: number, before: number): number {
    const start = this.heads[updateHeadInts * update]!;
    const mask = this.heads[updateHeadInts * update + 1]!;
    const ints = this.#entryInts;
    let slot = before & mask;
    for (;;) {
      const entry = start + ints * slot;
      const key = this.table[entry]!;
      if (key === 0 || key === before + 1) return entry;
      slot = (slot + 1) & mask;
    }
  }

  #widen(update: number): void {
    const head = updateHeadInts * update;
    const before = this.heads[head]!;
    const size = this.heads[head + 1]! + 1;
    const ints = this.#entryInts;
    const start = this.#allocate(2 * size);
    this.heads[head] = start;
    this.heads[head + 1] = 2 * size - 1;
    for (let entry = before; entry < before + ints * size; entry += ints) {
      const key = this.table[entry]!;
      if (key !== 0) this.table.copyWithin(this.#find(update, key - 1), entry, entry + ints);
    }
  }

  get #entryInts(): number {
    return 2 + this.#fingerprints.width;
  }

  #allocate(entries: number): number {
    const start = this.#used;
    this.#used += this.#entryInts * entries;
    assert(this.#used < int32Max, "updates whose places are Int32s");
    this.table = withRoom(this.table, this.#used);
    return start;
  }
}
