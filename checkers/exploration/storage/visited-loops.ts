/*
 * Hot loops over the table of `Visited`. They take typed arrays singly, for speed (see steps/step-loops.ts).
 *
 * `slots` holds the two halves [lo, hi] of a fingerprint in each slot, and 0 in a free one. Linear probing
 * starts at a fingerprint's *home*, which is `((lo >>> 0) * scale) | 0`, and does not wrap around.
 */

/**
 * Reads the homes of fingerprints in a table, so that they are in the processor's cache when they are looked
 * up. The caller must store the result, or V8 may remove the reads.
 */
export function touchHomes(
  slots: Int32Array,
  entryInts: number,
  scale: number,
  lo: Int32Array,
  begin: number,
  end: number,
): number {
  let sum = 0;
  for (let i = begin; i < end; i++) sum ^= slots[entryInts * (((lo[i]! >>> 0) * scale) | 0)]!;
  return sum;
}

/**
 * Adds fingerprints `begin` to `end` to the table of `Visited`. Writes the positions of the new ones into
 * `fresh` and returns how many there are. `isShared` is true if other workers may be adding fingerprints.
 */
export function insertFingerprints(
  slots: Int32Array,
  scale: number,
  lo: Int32Array,
  hi: Int32Array,
  begin: number,
  end: number,
  fresh: Int32Array,
  isShared: boolean,
): number {
  let found = 0;
  for (let i = begin; i < end; i++) {
    const newLo = lo[i]!;
    const newHi = hi[i]!;
    let at = 2 * (((newLo >>> 0) * scale) | 0);
    for (;;) {
      let storedLo = slots[at]!;
      if (storedLo === 0) {
        if (isShared) storedLo = Atomics.compareExchange(slots, at, 0, newLo);
        else slots[at] = newLo;
        // It is still 0 unless another worker has claimed the slot first.
        if (storedLo === 0) {
          slots[at + 1] = newHi;
          fresh[found++] = i;
          break;
        }
      }
      if (storedLo === newLo) {
        let storedHi = slots[at + 1]!;
        // Another worker has claimed the slot, and is about to write its second half.
        while (storedHi === 0) storedHi = Atomics.load(slots, at + 1);
        if (storedHi === newHi) break;
      }
      at += 2;
      if (at >= slots.length) throw new RangeError("the table of fingerprints is full");
    }
  }
  return found;
}

/**
 * Moves the entries of a table that has grown from `before` slots to their new homes, in place and from the
 * end. A few entries had been pushed so far behind their home that their new home is still occupied. They are
 * returned, as [lo, hi] each, to be added later.
 */
export function rehash(slots: Int32Array, before: number, scale: number): number[] {
  const deferred: number[] = [];
  for (let from = 2 * before - 2; from >= 0; from -= 2) {
    const lo = slots[from]!;
    if (lo === 0) continue;
    const hi = slots[from + 1]!;
    slots[from] = 0;
    slots[from + 1] = 0;
    let to = 2 * (((lo >>> 0) * scale) | 0);
    if (to < from) {
      deferred.push(lo, hi);
      continue;
    }
    while (slots[to] !== 0) {
      to += 2;
      if (to >= slots.length) throw new RangeError("the table of fingerprints is full");
    }
    slots[to] = lo;
    slots[to + 1] = hi;
  }
  return deferred;
}
