import type { Ids, Packing, Row } from "../states/packing.ts";
import { childOf, type Trie } from "./trie.ts";

/** The leaf of an instance that is not enabled. */
export const dead = -1;

/**
 * The current state, and the leaves that it leads to in some tries. States that are expanded one after the other are mostly siblings
 * and differ in few components. So a trie is followed again only if a component on its last path has changed.
 */
export class Cursor {
  readonly ids: Ids;
  /** For each trie: its root, and its leaf unless the trie is stale. */
  readonly #roots: Int32Array;
  readonly #leaves: Int32Array;
  readonly #packing: Packing;
  /** Sets of tries as bits: the stale ones, those whose leaf is not dead, and for each component those that asked for it. */
  readonly #stale: Int32Array;
  readonly #alive: Int32Array;
  readonly #askedBy: Int32Array;
  /** The packed ids of the current state. */
  readonly #words: Int32Array;
  /** For each bit of a row: the component whose field contains it. */
  readonly #owners: Int32Array;

  constructor(packing: Packing, roots: readonly number[]) {
    const components = packing.word.length;
    this.#packing = packing;
    this.ids = new Int32Array(components);
    this.#roots = Int32Array.from(roots);
    this.#leaves = new Int32Array(roots.length);
    this.#stale = new Int32Array(Math.ceil(roots.length / 32));
    for (const trie of roots.keys()) this.#stale[trie >>> 5]! |= 1 << trie;
    this.#alive = new Int32Array(this.#stale.length);
    this.#askedBy = new Int32Array(components * this.#stale.length);
    this.#words = new Int32Array(packing.words);
    this.#owners = new Int32Array(32 * packing.words);
    for (const [component, word] of packing.word.entries()) {
      const first = 32 * word + packing.shift[component]!;
      this.#owners.fill(component, first, first + 32 - Math.clz32(packing.mask[component]!));
    }
  }

  moveTo(row: Row, at: number): void {
    const { shift, mask } = this.#packing;
    move(row, at, this.#words, this.#owners, shift, mask, this.ids, this.#askedBy, this.#stale);
  }

  /**
   * Calls `visit` with the number n of each leaf `-2 - n`. If a trie lacks the current state's path, `learn` must add it and return the
   * trie's root.
   */
  forEachAlive(store: Trie, learn: (trie: number) => number, visit: (n: number) => void): void {
    const alive = this.#alive;
    for (;;) {
      const lacking = follow(
        store.nodes,
        store.slots,
        this.ids,
        this.#roots,
        this.#leaves,
        this.#askedBy,
        this.#stale,
        alive,
      );
      if (lacking < 0) break;
      this.#roots[lacking] = learn(lacking);
    }
    for (let k = 0; k < alive.length; k++)
      for (let bits = alive[k]!; bits !== 0; bits &= bits - 1)
        visit(-2 - this.#leaves[32 * k + lowestOf(bits)]!);
  }
}

/* step-loops.ts says why these loops are written like this. */

/** Adopts the ids of a row, and marks the tries that asked for a changed component as stale. */
function move(
  row: Row,
  at: number,
  words: Int32Array,
  owners: Int32Array,
  shift: Int32Array,
  mask: Int32Array,
  ids: Ids,
  askedBy: Int32Array,
  stale: Int32Array,
): void {
  const width = stale.length;
  for (let word = 0; word < words.length; word++) {
    const bits = row[at + word]!;
    let changed = bits ^ words[word]!;
    words[word] = bits;
    while (changed !== 0) {
      const component = owners[32 * word + lowestOf(changed)]!;
      changed &= ~(mask[component]! << shift[component]!);
      ids[component] = (bits >>> shift[component]!) & mask[component]!;
      for (let k = 0; k < width; k++) {
        stale[k]! |= askedBy[component * width + k]!;
        askedBy[component * width + k] = 0;
      }
    }
  }
}

/** Follows the stale tries. Returns the first one that lacks the path; -1 if none does. */
function follow(
  nodes: Int32Array,
  slots: Int32Array,
  ids: Ids,
  roots: Int32Array,
  leaves: Int32Array,
  askedBy: Int32Array,
  stale: Int32Array,
  alive: Int32Array,
): number {
  const width = stale.length;
  for (let k = 0; k < width; k++) {
    for (let bits = stale[k]!; bits !== 0; stale[k] = bits &= bits - 1) {
      const bit = bits & -bits;
      const trie = 32 * k + lowestOf(bits);
      let reference = roots[trie]!;
      while (reference > 0) {
        const component = nodes[4 * reference]!;
        askedBy[component * width + k]! |= bit;
        reference = childOf(nodes, slots, reference, ids[component]!);
      }
      if (reference === 0) return trie;
      leaves[trie] = reference;
      alive[k] = reference === dead ? alive[k]! & ~bit : alive[k]! | bit;
    }
  }
  return -1;
}

/** The position of the lowest bit that is set. */
function lowestOf(bits: number): number {
  return 31 - Math.clz32(bits & -bits);
}
