import type { Ids, Packing, Row } from "../states/packing.ts";
import { childOf, missing, trieNodeInts, type Trie } from "./trie.ts";

/** V8 folds a module's own constants into the code, but loads imported ones at each use. */
const intsPerNode: number = trieNodeInts;
const missingPath: number = missing;

/** The leaf of an instance that is not enabled. */
export const disabledLeaf = -1;

/** The leaf that stands for the number of an effect, or of a list of instances: -2, -3, and so on. */
export function encodeLeaf(number: number): number {
  return -2 - number;
}

export function decodeLeaf(leaf: number): number {
  return -2 - leaf;
}

/**
 * The current state, and the leaves that it leads to in some tries. States that are expanded one after the
 * other are mostly siblings and differ in few components. So a trie is followed again only if a component on
 * its last path has changed.
 *
 * Each trie belongs to one instance of an action. Its nodes ask for the ids of components, and its leaves say
 * what the instance does. A trie is *stale* if it must be followed again. Call `moveTo` for each state, and
 * then `forEachEnabled`.
 */
export class Cursor {
  readonly ids: Ids;
  /** For each trie: its root, and its leaf unless the trie is stale. */
  readonly #roots: Int32Array;
  readonly #leaves: Int32Array;
  readonly #packing: Packing;
  /** Bit sets of tries. Trie t is bit `t % 32` of word `t >>> 5`; `1 << t` takes that remainder by itself. */
  readonly #stale: Int32Array;
  readonly #enabled: Int32Array;
  /** One such set for each component, one after the other: the tries that read it since it last changed. */
  readonly #readers: Int32Array;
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
    this.#enabled = new Int32Array(this.#stale.length);
    this.#readers = new Int32Array(components * this.#stale.length);
    this.#words = new Int32Array(packing.words);
    this.#owners = new Int32Array(32 * packing.words);
    for (const [component, word] of packing.word.entries()) {
      const first = 32 * word + packing.shift[component]!;
      const fieldBits = 32 - Math.clz32(packing.mask[component]!);
      this.#owners.fill(component, first, first + fieldBits);
    }
  }

  moveTo(row: Row, at: number): void {
    const { shift, mask } = this.#packing;
    move(row, at, this.#words, this.#owners, shift, mask, this.ids, this.#readers, this.#stale);
  }

  /**
   * Calls `visit` with the effect of each enabled instance. If a trie lacks the current state's path, `learn`
   * must add it and return the trie's root.
   */
  forEachEnabled(store: Trie, learn: (trie: number) => number, visit: (n: number) => void): void {
    const enabled = this.#enabled;
    for (;;) {
      const lacking = follow(
        store.nodes,
        store.slots,
        this.ids,
        this.#roots,
        this.#leaves,
        this.#readers,
        this.#stale,
        enabled,
      );
      if (lacking < 0) break;
      this.#roots[lacking] = learn(lacking);
    }
    for (let k = 0; k < enabled.length; k++)
      for (let bits = enabled[k]!; bits !== 0; bits &= bits - 1)
        visit(decodeLeaf(this.#leaves[32 * k + lowestBit(bits)]!));
  }
}

/*
 * These hot loops get the cursor's fields as parameters, because V8 compiles that best (see step-loops.ts).
 * `bits & -bits` is the lowest bit that is set, and `bits &= bits - 1` clears it.
 */

/** Adopts the ids of a row, and marks the tries that asked for a changed component as stale. */
function move(
  row: Row,
  at: number,
  words: Int32Array,
  owners: Int32Array,
  shift: Int32Array,
  mask: Int32Array,
  ids: Ids,
  readers: Int32Array,
  stale: Int32Array,
): void {
  const width = stale.length;
  for (let word = 0; word < words.length; word++) {
    const bits = row[at + word]!;
    let changed = bits ^ words[word]!;
    words[word] = bits;
    while (changed !== 0) {
      const component = owners[32 * word + lowestBit(changed)]!;
      changed &= ~(mask[component]! << shift[component]!);
      ids[component] = (bits >>> shift[component]!) & mask[component]!;
      for (let k = 0; k < width; k++) {
        stale[k]! |= readers[component * width + k]!;
        readers[component * width + k] = 0;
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
  readers: Int32Array,
  stale: Int32Array,
  enabled: Int32Array,
): number {
  const width = stale.length;
  for (let k = 0; k < width; k++) {
    let bits = stale[k]!;
    while (bits !== 0) {
      const bit = bits & -bits;
      const trie = 32 * k + lowestBit(bits);
      let reference = roots[trie]!;
      while (reference > 0) {
        const component = nodes[intsPerNode * reference]!;
        readers[component * width + k]! |= bit;
        reference = childOf(nodes, slots, reference, ids[component]!);
      }
      // The trie stays stale, so the next call continues with it.
      if (reference === missingPath) return trie;
      leaves[trie] = reference;
      enabled[k] = reference === disabledLeaf ? enabled[k]! & ~bit : enabled[k]! | bit;
      bits &= bits - 1;
      stale[k] = bits;
    }
  }
  return -1;
}

/** The position of the lowest bit that is set. */
function lowestBit(bits: number): number {
  return 31 - Math.clz32(bits & -bits);
}
