import type { Hash } from "../../../model/specification/index.ts";

const slotInts = 3;

/** Finds ids by hash: a table with linear probing whose slots are [lo, hi, id + 1]. */
export class IdTable {
  #slots = new Int32Array(slotInts * 16);
  #mask = 15;
  #count = 0;

  get bytes(): number {
    return this.#slots.byteLength;
  }

  /** The id of a hash; -1 if it has none. */
  find({ lo, hi }: Hash): number {
    return this.#slots[this.#findSlot(lo, hi) + 2]! - 1;
  }

  /** Gives a new hash the next id, and returns it. */
  add({ lo, hi }: Hash): number {
    if (2 * this.#count > this.#mask) this.#grow();
    this.#insert(lo, hi, ++this.#count);
    return this.#count - 1;
  }

  #findSlot(lo: number, hi: number): number {
    const slots = this.#slots;
    for (let slot = lo & this.#mask; ; slot = (slot + 1) & this.#mask) {
      const at = slotInts * slot;
      if (slots[at + 2] === 0 || (slots[at] === lo && slots[at + 1] === hi)) return at;
    }
  }

  #insert(lo: number, hi: number, entry: number): void {
    const at = this.#findSlot(lo, hi);
    this.#slots[at] = lo;
    this.#slots[at + 1] = hi;
    this.#slots[at + 2] = entry;
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = new Int32Array(2 * old.length);
    this.#mask = 2 * this.#mask + 1;
    for (let at = 0; at < old.length; at += slotInts) {
      if (old[at + 2] !== 0) this.#insert(old[at]!, old[at + 1]!, old[at + 2]!);
    }
  }
}
