import { rehash } from "./visited-loops.ts";
import { word, GrowingInts } from "./shared-memory.ts";
import { isBefore } from "./spill.ts";

/** The number of ints in a slot. */
export const slotInts = 2;
/** Extra slots after the last home, for entries that are pushed beyond it. */
const overhang = 4096;
const firstCapacity = 2 ** 16;
/** The table grows when it is fuller than this. */
const loadMax = 0.8;
/** The factor by which it grows: a state takes 10 to 15 bytes. */
const growth = 1.5;

function intsFor(capacity: number): number {
  return slotInts * (capacity + overhang);
}

/**
 * The set of fingerprints of all visited states: a hash table with linear probing, in memory that all workers
 * share. A fingerprint has two halves of 32 bits, `lo` and `hi`. Neither is ever 0, which marks a free slot.
 * A worker claims a slot by writing `lo` with compare-and-exchange, and then writes `hi`.
 *
 * Probing starts at the fingerprint's *home* slot, and never wraps around. The home is `lo` scaled to the
 * capacity: 0x80000000 is at home in the middle, whatever the size. So the table is nearly sorted. When it
 * grows, every home moves up, so the entries can be moved in place, from the end.
 */
export class Visited {
  readonly #control: Int32Array;
  readonly #ints: GrowingInts;
  slots: Int32Array = new Int32Array(0);
  /** The home slot is the first half times this. */
  scale = 0;

  constructor(control: Int32Array, buffer: SharedArrayBuffer) {
    this.#control = control;
    this.#ints = new GrowingInts(buffer);
    if (this.capacity === 0) {
      this.#ints.ensureLength(intsFor(firstCapacity));
      control[word.capacity] = firstCapacity;
    }
    this.refresh();
  }

  get capacity(): number {
    return this.#control[word.capacity]!;
  }

  get distinct(): number {
    return this.#control[word.distinct]!;
  }

  get bytes(): number {
    return Int32Array.BYTES_PER_ELEMENT * intsFor(this.capacity);
  }

  /** Its size in bytes after it has grown once more. */
  get bytesGrown(): number {
    return Int32Array.BYTES_PER_ELEMENT * intsFor(this.#nextCapacity);
  }

  get #nextCapacity(): number {
    return Math.ceil(this.capacity * growth);
  }

  /** True if `more` entries fit before the table must grow. */
  hasRoom(more: number): boolean {
    return this.#control[word.inTable]! + more <= this.capacity * loadMax;
  }

  /** Adopts the size that another worker has given the table. */
  refresh(): void {
    this.slots = this.#ints.ensureLength(intsFor(this.capacity))!;
    this.scale = this.capacity / 2 ** 32;
  }

  /** Where the home slot of a fingerprint begins in `slots`. */
  #homeOf(lo: number): number {
    return 2 * (((lo >>> 0) * this.scale) | 0);
  }

  /** Adds a fingerprint. Returns true if it is new. Both halves must differ from 0. */
  add(lo: number, hi: number): boolean {
    const { slots } = this;
    let at = this.#homeOf(lo);
    for (;;) {
      let found = slots[at]!;
      if (found === 0) {
        found = Atomics.compareExchange(slots, at, 0, lo);
        if (found === 0) {
          Atomics.store(slots, at + 1, hi);
          return true;
        }
      }
      if (found === lo) {
        let second = slots[at + 1]!;
        // Another worker has claimed the slot, and is about to write its second half.
        while (second === 0) second = Atomics.load(slots, at + 1);
        if (second === hi) return false;
      }
      at += 2;
      if (at >= slots.length) throw new RangeError("the table of fingerprints is full");
    }
  }

  /** The slot of a fingerprint; -1 if it is not in the table. Slots change when the table grows. */
  slot(lo: number, hi: number): number {
    const { slots } = this;
    for (let at = this.#homeOf(lo); at < slots.length && slots[at] !== 0; at += 2) {
      if (slots[at] === lo && slots[at + 1] === hi) return at >>> 1;
    }
    return -1;
  }

  /** The number of slots. */
  get slotsMax(): number {
    return this.capacity + overhang;
  }

  /** Calls `visit` with each fingerprint, in the order of `isBefore`, and its slot. */
  forEachSorted(visit: (lo: number, hi: number, slot: number) => void): void {
    const { slots } = this;
    const end = intsFor(this.capacity);
    const cluster: number[] = [];
    // Probing never carries an entry past a free slot. So all entries before a free slot are less than all
    // entries after it, and each cluster between two free slots can be sorted alone.
    for (let at = 0; at < end;) {
      if (slots[at] === 0) {
        at += 2;
        continue;
      }
      cluster.length = 0;
      for (; at < end && slots[at] !== 0; at += 2) cluster.push(at);
      cluster.sort((a, b) => (isBefore(slots[a]!, slots[a + 1]!, slots[b]!, slots[b + 1]!) ? -1 : 1));
      for (const entry of cluster) visit(slots[entry]!, slots[entry + 1]!, entry >>> 1);
    }
  }

  /** Removes all entries. No other worker may use the table at the same time. */
  clear(): void {
    this.slots.fill(0, 0, intsFor(this.capacity));
    this.#control[word.inTable] = 0;
  }

  /**
   * Grows in place. No other worker may use the table at the same time. Returns false if there is no memory.
   */
  grow(): boolean {
    const before = this.capacity;
    const capacity = this.#nextCapacity;
    const slots = this.#ints.ensureLength(intsFor(capacity));
    if (slots === undefined) return false;
    this.#control[word.capacity] = capacity;
    this.refresh();
    // `rehash` returns the halves of the entries that it could not move in place.
    const deferred = rehash(slots, before + overhang, this.scale);
    for (let i = 0; i < deferred.length; i += 2) this.add(deferred[i]!, deferred[i + 1]!);
    return true;
  }
}
