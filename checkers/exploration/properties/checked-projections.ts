import { HashCache } from "./hash-cache.ts";
import { field } from "../steps/effect-record.ts";
import type { Packing, Row } from "../states/packing.ts";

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
      const word = packing.word[component]!;
      masks.set(word, (masks.get(word) ?? 0) | packing.fieldMask(component));
    }
    this.#isWhole = components.length === packing.word.length;
    this.#words = Int32Array.from(masks.keys());
    this.#masks = Int32Array.from(masks.values());
    this.#seed = [version, ...packing.bits].reduce((seed, part) => Math.imul(seed ^ part, 0x9e3779b1), 0);
  }

  /**
   * Adds the projections of new states, and returns how many of these states must be checked.
   *
   * - `fresh`, from `begin` to `end`: the steps that led to the new states, as indices into `effects`.
   * - `effects`: for each step, where the record of its effect begins in `records`.
   * - `rows`: the new states, from the offset `to` on, `stride` ints apart.
   * - `emptyList`: a record with this list of predicates affects none, so its state is skipped.
   * - `unseen`: receives the positions in `fresh` of the states to check.
   *
   * The arrays are passed singly for speed (see steps/step-loops.ts).
   */
  addAll(
    rows: Row,
    to: number,
    stride: number,
    effects: Int32Array,
    fresh: Int32Array,
    begin: number,
    end: number,
    records: Int32Array,
    emptyList: number,
    unseen: Int32Array,
  ): number {
    this.#reserve(end - begin);
    const lo = this.#lo;
    const hi = this.#hi;
    const selected = hashProjections(
      rows,
      to,
      stride,
      effects,
      fresh,
      begin,
      end,
      records,
      field.predicates,
      emptyList,
      this.#words,
      this.#masks,
      this.#seed,
      unseen,
      lo,
      hi,
    );
    return this.#isWhole ? selected : this.#seen.add(lo, hi, selected, unseen);
  }

  #reserve(rows: number): void {
    if (rows <= this.#lo.length) return;
    this.#lo = new Int32Array(2 * rows);
    this.#hi = new Int32Array(2 * rows);
  }
}

/**
 * Hashes the masked `words` of the new rows `begin` to `end` of `fresh`, which start at `to`. Skips rows
 * whose effect has the list number `emptyList`. Writes the hashes into `los` and `his` and the positions in
 * `fresh` into `selected`. Returns how many there are.
 */
function hashProjections(
  rows: Int32Array,
  to: number,
  stride: number,
  effects: Int32Array,
  fresh: Int32Array,
  begin: number,
  end: number,
  records: Int32Array,
  listField: number,
  emptyList: number,
  words: Int32Array,
  masks: Int32Array,
  seed: number,
  selected: Int32Array,
  los: Int32Array,
  his: Int32Array,
): number {
  let count = 0;
  let at = to;
  for (let f = begin; f < end; f++, at += stride) {
    if (records[effects[fresh[f]!]! + listField] === emptyList) continue;
    // The constants only scramble bits. The multipliers are those of MurmurHash3.
    let lo = seed;
    let hi = seed ^ 0x297a2d39;
    for (let w = 0; w < masks.length; w++) {
      const bits = rows[at + words[w]!]! & masks[w]!;
      lo = Math.imul(lo ^ bits, 0x85ebca6b);
      lo ^= lo >>> 15;
      hi = Math.imul(hi + bits, 0xcc9e2d51) ^ (hi >>> 13);
    }
    lo = Math.imul(lo ^ (hi >>> 16), 0xc2b2ae35);
    lo ^= lo >>> 13;
    selected[count] = f;
    // In the cache, 0 marks a free slot.
    los[count] = lo === 0 ? 1 : lo;
    his[count++] = hi;
  }
  return count;
}
