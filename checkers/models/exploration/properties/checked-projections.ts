import type { Packing } from "../states/layout.ts";
import type { NewStates } from "../steps/step-loops.ts";
import type { EffectLists } from "./effect-lists.ts";
import { HashCache } from "./hash-cache.ts";

/**
 * Finds new states that need not be checked, because they agree with an earlier state in everything that
 * predicates have ever read. That part of a row (a packed state) is its *projection*. The class remembers
 * hashes of projections. If a hash is forgotten, a state is checked once more.
 *
 * Workers must not share the hashes. A hash is added before its state is checked. If a predicate then reads
 * something new, only the worker that checks the state notices in time, and goes back to the states that it
 * has skipped.
 */
export class Projections {
  readonly #seen: HashCache = new HashCache();
  /**
   * The start value of hashes. It differs for other components and other packings, so that their hashes are
   * not found.
   */
  #seed = 0;
  /** The words of rows that are hashed, and a mask for each. */
  #words: Int32Array = new Int32Array(0);
  #masks: Int32Array = new Int32Array(0);
  /** True if predicates read the whole state. Then no new state agrees with an earlier one. */
  #isWhole = false;
  /** The hashes of the current rows. */
  #lo: Int32Array = new Int32Array(0);
  #hi: Int32Array = new Int32Array(0);

  get bytes(): number {
    return this.#seen.bytes;
  }

  /** Changes the components that are hashed. `version` must change whenever they do. */
  reset(version: number, packing: Packing, components: readonly number[]): void {
    const masks = new Map<number, number>();
    for (const component of components) {
      const word = packing.wordOf(component);
      masks.set(word, (masks.get(word) ?? 0) | packing.fieldMask(component));
    }

    this.#isWhole = components.length === packing.componentCount;
    this.#words = Int32Array.from(masks.keys());
    this.#masks = Int32Array.from(masks.values());
    this.#seed = [version, ...packing.bits].reduce((seed, part) => Math.imul(seed ^ part, 0x9e3779b1), 0);
  }

  /**
   * Adds the projections of new states. Writes the indices of the rows that must be checked into
   * `rowsToCheck`, and returns their number.
   */
  addAll(
    newStates: NewStates,
    affectedPredicates: Pick<EffectLists<unknown>, "isKnownEmpty">,
    rowsToCheck: Int32Array,
  ): number {
    const { target, steps, stepOfRow } = newStates;

    // If a step affects no predicate, its state has the same results as its parent.
    let count = 0;
    for (let row = 0; row < target.count; row++) {
      const step = stepOfRow[row]!;
      if (!affectedPredicates.isKnownEmpty(steps.effects[step]!)) rowsToCheck[count++] = row;
    }
    if (this.#isWhole) return count;

    this.#reserve(count);
    this.#hashRows(target, rowsToCheck, count);
    return this.#seen.add(this.#lo, this.#hi, count, rowsToCheck);
  }

  #reserve(rows: number): void {
    if (rows <= this.#lo.length) return;
    this.#lo = new Int32Array(2 * rows);
    this.#hi = new Int32Array(2 * rows);
  }

  /** Fills `#lo` and `#hi`. The constants only scramble bits; the multipliers are those of MurmurHash3. */
  #hashRows({ rows, firstOffset, stride }: NewStates["target"], rowIndices: Int32Array, count: number): void {
    const words = this.#words;
    const masks = this.#masks;

    for (let i = 0; i < count; i++) {
      const rowStart = firstOffset + rowIndices[i]! * stride;
      let lo = this.#seed;
      let hi = this.#seed ^ 0x297a2d39;
      for (let w = 0; w < words.length; w++) {
        const bits = rows[rowStart + words[w]!]! & masks[w]!;
        lo = Math.imul(lo ^ bits, 0x85ebca6b);
        lo ^= lo >>> 15;
        hi = Math.imul(hi + bits, 0xcc9e2d51) ^ (hi >>> 13);
      }
      lo = Math.imul(lo ^ (hi >>> 16), 0xc2b2ae35);
      lo ^= lo >>> 13;

      // In the cache, 0 marks a free slot.
      this.#lo[i] = lo === 0 ? 1 : lo;
      this.#hi[i] = hi;
    }
  }
}
