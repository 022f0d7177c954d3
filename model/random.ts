/**
 * A seeded generator of pseudo-random numbers: sfc32 of Chris Doty-Humphrey's PractRand. The same seed gives
 * the same numbers on every machine. Models do not use it; it is here because every module may import
 * `model`.
 *
 * Each purpose draws from its own fork, so an extra draw in one place does not change the draws in another.
 */
export class Random {
  readonly #seed: string;
  // These four 32-bit words are the generator's state. They have the same names in PractRand.
  #a: number;
  #b: number;
  #c: number;
  #counter = 1;

  constructor(seed: number | string) {
    this.#seed = String(seed);
    // Three arbitrary constants make three different words from one seed.
    this.#a = hash(this.#seed, 0x9e3779b9);
    this.#b = hash(this.#seed, 0x243f6a88);
    this.#c = hash(this.#seed, 0xb7e15162);
    // PractRand discards the first 12 numbers, which mixes the seed.
    for (let i = 0; i < 12; i++) this.next();
  }

  /** A generator for one purpose. It depends only on the seed and the label, not on what was drawn before. */
  fork(label: string): Random {
    return new Random(`${this.#seed}/${label}`);
  }

  /** An integer from 0 to 2^32 - 1. */
  next(): number {
    const result = (this.#a + this.#b + this.#counter++) | 0;
    this.#a = this.#b ^ (this.#b >>> 9);
    this.#b = (this.#c + (this.#c << 3)) | 0;
    this.#c = (rotateLeft(this.#c, 21) + result) | 0;
    return result >>> 0;
  }

  /** An integer from 0 to `bound - 1`, for bounds up to 2^32. */
  below(bound: number): number {
    return Math.floor(this.fraction() * bound);
  }

  /** An integer from `min` to `max`, both included. */
  between(min: number, max: number): number {
    return min + this.below(max - min + 1);
  }

  /** A number from 0 to 1, excluding 1. */
  fraction(): number {
    return this.next() / 2 ** 32;
  }

  chance(probability: number): boolean {
    return this.fraction() < probability;
  }

  /** Throws RangeError if the list is empty. */
  pick<T>(items: readonly T[]): T {
    if (items.length === 0) throw new RangeError("nothing to choose from");
    return items[this.below(items.length)]!;
  }

  /** One of the names, with a probability in proportion to its weight. */
  weighted<Name extends string>(weights: Readonly<Record<Name, number>>): Name {
    const entries = Object.entries<number>(weights) as [Name, number][];
    const totalWeight = entries.reduce((sum, [, weight]) => sum + weight, 0);
    let remaining = this.fraction() * totalWeight;
    for (const [name, weight] of entries) {
      remaining -= weight;
      if (remaining < 0) return name;
    }

    // This is reached if all weights are 0, or through rounding.
    const [lastName] = entries.at(-1)!;
    return lastName;
  }

  /** This many hexadecimal digits. */
  hex(digits: number): string {
    return Array.from({ length: digits }, () => this.below(16).toString(16)).join("");
  }
}

function rotateLeft(word: number, bits: number): number {
  return (word << bits) | (word >>> (32 - bits));
}

/** FNV-1a with MurmurHash3's finalizer. */
function hash(text: string, basis: number): number {
  let h = basis | 0;
  for (let i = 0; i < text.length; i++) h = Math.imul(h ^ text.charCodeAt(i), 0x01000193);
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}
