// The ints of a slot.
const firstKeyField = 0;
const secondKeyField = 1;
const valueField = 2;
const slotInts = 3;

/** The keys of a free slot. */
const noKey = -1;

/** A hash table with linear probing, from pairs of non-negative Int32s to Int32s. */
export class PairTable {
  /** A power of two, so that a mask can turn a hash into a slot. */
  #slotCount = 256;
  #ints = emptySlots(this.#slotCount);
  #size = 0;

  get bytes(): number {
    return this.#ints.byteLength;
  }

  get(first: number, second: number): number | undefined {
    const start = this.#findSlot(first, second);
    return this.#isFree(start) ? undefined : this.#ints[start + valueField];
  }

  set(first: number, second: number, value: number): void {
    const start = this.#findSlot(first, second);
    if (this.#isFree(start)) this.#size++;
    this.#ints[start + firstKeyField] = first;
    this.#ints[start + secondKeyField] = second;
    this.#ints[start + valueField] = value;

    const isHalfFull = 2 * this.#size >= this.#slotCount;
    if (isHalfFull) this.#grow();
  }

  /** The start of the slot that has a pair, or else of the free slot where it belongs. */
  #findSlot(first: number, second: number): number {
    const ints = this.#ints;
    const mask = this.#slotCount - 1;
    for (let slot = hashPair(first, second) & mask; ; slot = (slot + 1) & mask) {
      const start = slotInts * slot;
      if (this.#isFree(start)) return start;
      if (ints[start + firstKeyField] === first && ints[start + secondKeyField] === second) return start;
    }
  }

  #isFree(start: number): boolean {
    return this.#ints[start + firstKeyField] === noKey;
  }

  #grow(): void {
    const oldInts = this.#ints;
    this.#slotCount *= 2;
    this.#ints = emptySlots(this.#slotCount);
    this.#size = 0;

    for (let start = 0; start < oldInts.length; start += slotInts) {
      const first = oldInts[start + firstKeyField]!;
      if (first !== noKey) this.set(first, oldInts[start + secondKeyField]!, oldInts[start + valueField]!);
    }
  }
}

function emptySlots(slotCount: number): Int32Array {
  return new Int32Array(slotInts * slotCount).fill(noKey);
}

/** The multipliers are the golden ratio and those of MurmurHash3's finalizer. */
export function hashPair(first: number, second: number): number {
  let hash = Math.imul(first ^ (first >>> 16), 0x9e3779b1) ^ Math.imul(second, 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
