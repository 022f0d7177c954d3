import { assert } from "../../../model/errors.ts";
import { int32Max, withRoom } from "../states/growable-memory.ts";
import type { Ids } from "../states/packing.ts";

/**
 * Thrown if a function read something different, or had a different result, after reading the same values.
 */
export class TrieConflict extends Error {}

/** The positions of the fields within a node. They are separate constants, which V8 folds into the code. */
const startField = 1;
const maskField = 2;
const childCountField = 3;
const nodeInts = 4;
/** For loops that read `Trie.nodes` themselves. A node begins with the component that it asks for. */
export const trieNodeInts: number = nodeInts;

/** The reference of a path that was not met yet. */
export const missing = 0;

/**
 * Caches the results of a model's functions. A state consists of components (variables, or entries of
 * tables), whose values have ids. A deterministic function that has read the same ids will read the same
 * component next, or return the same result. So its calls form a decision tree.
 *
 * One instance stores many such tries, each known by its root. A node asks for one component. It
 * has a child for each id that was met there, in a small hash table whose hash is the id itself.
 *
 * A reference is `missing`, a node (positive), or a leaf (negative), whose meaning the owner defines. After
 * two calls, the trie of `now.isUp && now.epoch > 1` may be:
 *
 *     isUp? -- id of false --> leaf
 *           -- id of true ---> epoch? -- id of 2 --> leaf
 */
export class Trie {
  /** By node: [component, start of its table in `slots`, table size - 1, children]. Node 0 is unused. */
  nodes: Int32Array = new Int32Array(nodeInts * 1024);
  /** Pairs [id + 1, reference]. 0 marks a free pair. */
  slots: Int32Array = new Int32Array(2 * 8 * 1024);
  /** The starts of tables that nodes have outgrown, by `Math.clz32` of their size. */
  readonly #free: number[][] = Array.from({ length: 32 }, () => []);
  #nodesUsed = 1;
  #slotsUsed = 0;

  get bytes(): number {
    return 4 * (nodeInts * this.#nodesUsed + this.#slotsUsed);
  }

  component(node: number): number {
    return this.nodes[nodeInts * node]!;
  }

  child(node: number, id: number): number {
    return childOf(this.nodes, this.slots, node, id);
  }

  /** The leaf that a state leads to, or `missing`. */
  find(root: number, ids: Ids): number {
    let reference = root;
    while (reference > 0) reference = this.child(reference, ids[this.component(reference)]!);
    return reference;
  }

  /**
   * Adds a path: the components that were read, in order, their ids, and the leaf. Returns the root, which is
   * new if `root` is `missing`. Throws TrieConflict if the path contradicts an earlier one. Then the function
   * depends on something that it does not read.
   */
  insert(root: number, components: readonly number[], ids: readonly number[], leaf: number): number {
    if (components.length === 0) {
      if (root !== missing && root !== leaf) throw new TrieConflict("another outcome");
      return leaf;
    }
    const newRoot = root === missing ? this.#newNode(components[0]!) : root;
    const last = components.length - 1;
    let node = newRoot;
    for (let i = 0; i <= last; i++) {
      const isLeaf = node < 0;
      if (isLeaf || this.component(node) !== components[i]) throw new TrieConflict("another read");
      if (i < last) node = this.#ensureChild(node, ids[i]!, components[i + 1]!);
    }

    const knownLeaf = this.child(node, ids[last]!);
    if (knownLeaf !== missing && knownLeaf !== leaf) throw new TrieConflict("another outcome");
    this.#setChild(node, ids[last]!, leaf);
    return newRoot;
  }

  /** The child for an id. If it is missing, it becomes a new node that asks for `component`. */
  #ensureChild(node: number, id: number, component: number): number {
    const known = this.child(node, id);
    if (known !== missing) return known;
    const child = this.#newNode(component);
    this.#setChild(node, id, child);
    return child;
  }

  #newNode(component: number): number {
    const node = this.#nodesUsed++;
    this.nodes = withRoom(this.nodes, nodeInts * this.#nodesUsed);
    const at = nodeInts * node;
    this.nodes[at] = component;
    this.nodes[at + startField] = this.#allocate(2);
    this.nodes[at + maskField] = 1;
    this.nodes[at + childCountField] = 0;
    return node;
  }

  #setChild(node: number, id: number, reference: number): void {
    const at = nodeInts * node;
    const children = this.nodes[at + childCountField]!;
    const mask = this.nodes[at + maskField]!;
    // A table stays at most half full, so probing always reaches a free pair.
    if (2 * (children + 1) > mask + 1) this.#widen(node);
    const isNew = this.#insertChild(node, id, reference);
    if (isNew) this.nodes[at + childCountField] = children + 1;
  }

  /** Returns true if the node had no child for this id. */
  #insertChild(node: number, id: number, reference: number): boolean {
    const start = this.nodes[nodeInts * node + startField]!;
    const mask = this.nodes[nodeInts * node + maskField]!;
    const slots = this.slots;
    let slot = id & mask;
    while (slots[start + 2 * slot] !== 0 && slots[start + 2 * slot] !== id + 1)
      slot = (slot + probeDistance(id)) & mask;
    const isNew = slots[start + 2 * slot] === 0;
    slots[start + 2 * slot] = id + 1;
    slots[start + 2 * slot + 1] = reference;
    return isNew;
  }

  /** Moves a node's children to a table of twice the size, and clears the old one for reuse. */
  #widen(node: number): void {
    const at = nodeInts * node;
    const start = this.nodes[at + startField]!;
    const size = this.nodes[at + maskField]! + 1;
    this.nodes[at + startField] = this.#allocate(2 * size);
    this.nodes[at + maskField] = 2 * size - 1;
    for (let slot = start; slot < start + 2 * size; slot += 2) {
      const key = this.slots[slot]!;
      if (key !== 0) this.#insertChild(node, key - 1, this.slots[slot + 1]!);
      this.slots[slot] = this.slots[slot + 1] = 0;
    }
    this.#free[Math.clz32(size)]!.push(start);
  }

  /** The start of an empty table in `slots`. `pairs` is a power of two. */
  #allocate(pairs: number): number {
    const free = this.#free[Math.clz32(pairs)]!.pop();
    if (free !== undefined) return free;
    const start = this.#slotsUsed;
    this.#slotsUsed += 2 * pairs;
    assert(this.#slotsUsed < int32Max, "tries whose places are Int32s");
    this.slots = withRoom(this.slots, this.#slotsUsed);
    return start;
  }
}

/** `Trie.child`, for loops that hold the trie's arrays. */
export function childOf(nodes: Int32Array, slots: Int32Array, node: number, id: number): number {
  const start = nodes[nodeInts * node + startField]!;
  const mask = nodes[nodeInts * node + maskField]!;
  for (let slot = id & mask; ; slot = (slot + probeDistance(id)) & mask) {
    const key = slots[start + 2 * slot]!;
    // The reference in a free pair is 0, which is `missing`.
    if (key === id + 1 || key === 0) return slots[start + 2 * slot + 1]!;
  }
}

/**
 * The distance to the next slot for an id (double hashing). Ids come in long runs, which linear probing would
 * have to cross. The factor is that of Fibonacci hashing. The distance is odd, so it reaches every slot.
 */
function probeDistance(id: number): number {
  return (Math.imul(id, 0x9e3779b1) >>> 8) | 1;
}
