import type { Ids, Packing, Row } from "../states/layout.ts";
import { missing, type Trie } from "./trie.ts";

/** V8 folds a module's own constants into the code, but loads imported ones at each use. */
const missingPath: number = missing;
const wordBits = 32;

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
 * Each trie belongs to one instance of an action. Its nodes ask for the ids of components (the variables and
 * table entries of a state), and its leaves say what the instance does. Call `moveTo` for each state, and
 * then `forEachEnabled`.
 *
 * Sets of tries are bit sets, in *blocks* of 32 tries: trie 35 is bit 3 of block 1.
 */
export class Cursor {
  /** The current state: the id of each component's value. */
  readonly ids: Ids;
  /** The same ids, packed into bit fields. */
  readonly #words: Int32Array;
  readonly #packing: Packing;
  readonly #componentByBit: Int32Array;

  /** For each trie: its root, and the leaf at which its last path ended. */
  readonly #roots: Int32Array;
  readonly #leaves: Int32Array;

  readonly #blockCount: number;
  /** The set of tries that must be followed again. */
  readonly #staleTries: Int32Array;
  /** The set of tries whose leaf is an effect. */
  readonly #enabledTries: Int32Array;
  /** One set for each component, one after the other: the tries that have read it since it last changed. */
  readonly #readers: Int32Array;

  constructor(packing: Packing, roots: readonly number[]) {
    this.ids = new Int32Array(packing.componentCount);
    this.#words = new Int32Array(packing.wordCount);
    this.#packing = packing;
    this.#componentByBit = mapBitsToComponents(packing);

    this.#roots = Int32Array.from(roots);
    this.#leaves = new Int32Array(roots.length);

    this.#blockCount = Math.ceil(roots.length / wordBits);
    this.#staleTries = new Int32Array(this.#blockCount);
    this.#enabledTries = new Int32Array(this.#blockCount);
    this.#readers = new Int32Array(packing.componentCount * this.#blockCount);
    for (const trie of roots.keys()) this.#staleTries[blockOf(trie)]! |= bitOf(trie);
  }

  /** Makes a packed state the current one. Only the components that differ are unpacked. */
  moveTo(rows: Row, rowStart: number): void {
    const words = this.#words;
    const packing = this.#packing;
    for (let word = 0; word < words.length; word++) {
      const bits = rows[rowStart + word]!;
      let changedBits = bits ^ words[word]!;
      words[word] = bits;

      while (changedBits !== 0) {
        const component = this.#componentByBit[wordBits * word + lowestBit(changedBits)]!;
        changedBits &= ~packing.fieldMask(component);
        this.ids[component] = packing.idInWord(component, bits);
        this.#markReadersStale(component);
      }
    }
  }

  #markReadersStale(component: number): void {
    const start = component * this.#blockCount;
    for (let block = 0; block < this.#blockCount; block++) {
      this.#staleTries[block]! |= this.#readers[start + block]!;
      this.#readers[start + block] = 0;
    }
  }

  /**
   * Calls `visit` with the effect of each enabled instance. If a trie lacks the current state's path, `learn`
   * must add it and return the trie's root.
   */
  forEachEnabled(store: Trie, learn: (trie: number) => number, visit: (effect: number) => void): void {
    for (let block = 0; block < this.#blockCount; block++) {
      for (let bits = this.#staleTries[block]!; bits !== 0; bits = withoutLowestBit(bits)) {
        const trie = wordBits * block + lowestBit(bits);
        while (!this.#follow(store, trie)) this.#roots[trie] = learn(trie);
      }
      this.#staleTries[block] = 0;

      for (let bits = this.#enabledTries[block]!; bits !== 0; bits = withoutLowestBit(bits)) {
        const trie = wordBits * block + lowestBit(bits);
        visit(decodeLeaf(this.#leaves[trie]!));
      }
    }
  }

  /** Updates a trie's leaf, and notes what it reads. Returns false if the trie lacks the path. */
  #follow(store: Trie, trie: number): boolean {
    const block = blockOf(trie);
    const bit = bitOf(trie);

    // Nodes have positive references.
    let reference = this.#roots[trie]!;
    while (reference > 0) {
      const component = store.component(reference);
      this.#readers[component * this.#blockCount + block]! |= bit;
      reference = store.child(reference, this.ids[component]!);
    }
    if (reference === missingPath) return false;

    this.#leaves[trie] = reference;
    if (reference === disabledLeaf) this.#enabledTries[block]! &= ~bit;
    else this.#enabledTries[block]! |= bit;
    return true;
  }
}

/** For each bit of a packed state: the component whose field contains it. */
function mapBitsToComponents(packing: Packing): Int32Array {
  const componentByBit = new Int32Array(wordBits * packing.wordCount);
  for (let component = 0; component < packing.componentCount; component++) {
    for (let bits = packing.fieldMask(component); bits !== 0; bits = withoutLowestBit(bits)) {
      componentByBit[wordBits * packing.wordOf(component) + lowestBit(bits)] = component;
    }
  }
  return componentByBit;
}

function blockOf(trie: number): number {
  return trie >>> 5;
}

function bitOf(trie: number): number {
  return 1 << (trie & 31);
}

/** The position of the lowest bit that is set. */
function lowestBit(bits: number): number {
  return 31 - Math.clz32(bits & -bits);
}

function withoutLowestBit(bits: number): number {
  return bits & (bits - 1);
}
