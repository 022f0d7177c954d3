/**
 * A 64-bit hash as two 32-bit halves. It depends only on contents, so it is the same in every worker and
 * every run.
 */
export interface Hash {
  readonly lo: number;
  readonly hi: number;
}

/** The high half of the latest hash. To avoid allocations, `mix` and its callers return only the low half. */
export const last = { hi: 0 };

/**
 * Scrambles 64 bits. Different inputs give different results, because each of the three rounds can be undone.
 * A round is the finalizer of MurmurHash3 (Appleby 2011). Returns the low half, and stores the high half in
 * `last`.
 */
export function mix(lo: number, hi: number): number {
  const first = finalize(lo ^ Math.imul(hi, 0x9e3779b1) ^ 0x2c1b3c6d);
  const second = finalize((hi + first) | 0);
  last.hi = second;
  return finalize(first ^ second);
}

/** Scrambles 32 bits. Different inputs give different results. */
export function finalize(bits: number): number {
  let h = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}

/**
 * The high halves with which hashes begin, so that values of different types differ. A safe integer's is at
 * most 2^21.
 */
export const hashSeeds = {
  constant: 0x10000000,
  text: 0x20000000,
  list: 0x30000000,
  set: 0x40000000,
  record: 0x50000000,
  literal: 0x60000000,
  collection: 0x70000000,
} as const;

/** The hash of a text's 16-bit units. */
export function hashText(text: string): Hash {
  let lo = mix(text.length, hashSeeds.text);
  for (let i = 0; i < text.length; i++) lo = mix(lo ^ text.charCodeAt(i), last.hi);
  return { lo, hi: last.hi };
}

/** The hash of the name of a place, such as a field or a variable. */
export function hashPlace(name: string): Hash {
  // It must differ from the text's hash. Otherwise `{ a: "b" }` and `{ b: "a" }` would have the same hash.
  const { lo, hi } = hashText(name);
  return { lo: mix(hi, lo), hi: last.hi };
}

/** The hash of a value in a place (see `hashPlace`). */
export function hashInPlace(place: Hash, value: Hash): Hash {
  return { lo: mix(place.lo ^ value.lo, place.hi ^ value.hi), hi: last.hi };
}

/** The hash of a set, from its size and the sums of the halves of its elements' hashes. */
export function hashOfSet(size: number, sumLo: number, sumHi: number): Hash {
  return { lo: mixSet(size, sumLo, sumHi), hi: last.hi };
}

/** Like `hashOfSet`, but returns the low half and stores the high half in `last`. */
export function mixSet(size: number, sumLo: number, sumHi: number): number {
  // Without the size, an element whose hash is 0 would not count.
  return mix(sumLo, sumHi ^ (hashSeeds.set + size));
}
