const firstSlots = 2 ** 6;
const slotsMax = 2 ** 22;
const growth = 4;

/**
 * A set of 64-bit hashes that may forget some: a new hash can replace an old one, and all are lost when it
 * grows. Use it for work that may be done twice, but must not be left undone.
 */
export class HashCache {
  /** Keeps V8 from removing reads whose only purpose is to fetch slots into the processor's cache. */
  touched = 0;
  /** The halves [lo, hi] of a hash for each slot. In a free slot, lo is 0. */
  #slots: Int32Array = new Int32Array(2 * firstSlots);
  /** The number of hashes added since the cache last grew. */
  #added = 0;

  get bytes(): number {
    return this.#slots.byteLength;
  }

  /**
   * Adds `count` hashes. Their low halves must not be 0. `positions` holds a number for each hash; the
   * numbers of new hashes are moved to its beginning. Returns how many are new.
   */
  add(lo: Int32Array, hi: Int32Array, count: number, positions: Int32Array): number {
    const slots = this.#slots.length >>> 1;
    this.touched ^= touchCached(this.#slots, slots - 1, lo, count);
    const added = addCached(this.#slots, slots - 1, lo, hi, count, positions);
    this.#added += added;
    if (2 * this.#added >= slots && slots < slotsMax) {
      this.#slots = new Int32Array(2 * growth * slots);
      this.#added = 0;
    }
    return added;
  }
}

/**
 * Slots form groups of this size, as in a set-associative cache. A hash may be in any slot of its group,
 * whose first slot is its *home*. `& -cacheWays` rounds a slot down to its home.
 */
const cacheWays = 4;

/** Reads the homes of hashes, so that they are in the processor's cache when they are needed. */
function touchCached(slots: Int32Array, slotMask: number, lo: Int32Array, count: number): number {
  let sum = 0;
  for (let i = 0; i < count; i++) sum ^= slots[2 * (lo[i]! & slotMask & -cacheWays)]!;
  return sum;
}

/**
 * Adds hashes to `slots`, which holds pairs. `slotMask` is the number of slots minus one; the number is a
 * power of two. If all slots of a home are taken, a hash replaces another one. Moves the `positions` of new
 * hashes to the beginning and returns how many are new.
 */
function addCached(
  slots: Int32Array,
  slotMask: number,
  los: Int32Array,
  his: Int32Array,
  count: number,
  positions: Int32Array,
): number {
  let added = 0;
  for (let i = 0; i < count; i++) {
    const lo = los[i]!;
    const hi = his[i]!;
    const home = 2 * (lo & slotMask & -cacheWays);
    const last = home + 2 * (cacheWays - 1);
    let slot = home;
    let found = slots[slot]!;
    while (found !== 0 && (found !== lo || slots[slot + 1] !== hi) && slot !== last) {
      slot += 2;
      found = slots[slot]!;
    }
    if (found === lo && slots[slot + 1] === hi) continue;
    // The group is full, so the high half chooses which hash to evict.
    if (found !== 0) slot = home + 2 * (hi & (cacheWays - 1));
    slots[slot] = lo;
    slots[slot + 1] = hi;
    positions[added++] = positions[i]!;
  }
  return added;
}
