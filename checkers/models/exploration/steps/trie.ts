import { withRoom } from "../states/growable-memory.ts";
import type { Ids } from "../states/layout.ts";
import { ChildTables } from "./child-tables.ts";

/**
 * Thrown if a function read something different, or had a different result, after reading the same values.
 */
export class TrieConflict extends Error {}

/** The positions of the fields within a node. They are separate constants, which V8 folds into the code. */
const componentField = 0;
const tableField = 1;
const capacityField = 2;
const childCountField = 3;
const nodeInts = 4;

const firstCapacity = 2;

/** The reference of a path that was not met yet. */
export const missing = 0;

export function isNode(reference: number): boolean {
  return reference > 0;
}

/**
 * Caches the results of a model's functions. A state consists of components (variables, or entries of
 * tables), whose values have ids. A deterministic function that has read the same ids will read the same
 * component next, or return the same result. So its calls form a decision tree.
 *
 * One instance stores many such tries, each known by its root. A node asks for one component, and has a table
 * with a child for each id that was met there.
 *
 * A reference is `missing`, a node (positive), or a leaf (negative), whose meaning the owner defines. After
 * two calls, the trie of `now.isUp && now.epoch > 1` may be:
 *
 *     isUp? -- id of false --> leaf
 *           -- id of true ---> epoch? -- id of 2 --> leaf
 */
export class Trie {
  #nodes: Int32Array = new Int32Array(nodeInts * 1024);
  /** Node 0 stays unused, because that reference means `missing`. */
  #nodeCount = 1;
  readonly #tables: ChildTables = new ChildTables();

  get bytes(): number {
    return Int32Array.BYTES_PER_ELEMENT * nodeInts * this.#nodeCount + this.#tables.bytes;
  }

  component(node: number): number {
    return this.#get(node, componentField);
  }

  child(node: number, id: number): number {
    return this.#tables.get(this.#get(node, tableField), this.#get(node, capacityField), id);
  }

  /** The leaf that a state leads to, or `missing`. */
  find(root: number, ids: Ids): number {
    let reference = root;
    while (isNode(reference)) reference = this.child(reference, ids[this.component(reference)]!);
    return reference;
  }

  /**
   * Adds a path: the components that were read, in order, their ids, and the leaf. Returns the root, which is
   * new if `root` is `missing`. Throws TrieConflict if the path contradicts an earlier one. Then the function
   * depends on something that it does not read.
   */
  insert(root: number, components: readonly number[], ids: readonly number[], leaf: number): number {
    const newRoot = root === missing ? this.#nodeOrLeaf(components[0], leaf) : root;

    let reference = newRoot;
    for (let depth = 0; depth < components.length; depth++) {
      const isSameRead = isNode(reference) && this.component(reference) === components[depth];
      if (!isSameRead) throw new TrieConflict("another read");

      const id = ids[depth]!;
      let child = this.child(reference, id);
      if (child === missing) {
        child = this.#nodeOrLeaf(components[depth + 1], leaf);
        this.#addChild(reference, id, child);
      }
      reference = child;
    }

    if (reference !== leaf) throw new TrieConflict("another outcome");
    return newRoot;
  }

  /** A new node that asks for the next component of a path, or the leaf if the path has no more. */
  #nodeOrLeaf(nextComponent: number | undefined, leaf: number): number {
    if (nextComponent === undefined) return leaf;

    const node = this.#nodeCount++;
    this.#nodes = withRoom(this.#nodes, nodeInts * this.#nodeCount);
    this.#set(node, componentField, nextComponent);
    this.#set(node, tableField, this.#tables.allocate(firstCapacity));
    this.#set(node, capacityField, firstCapacity);
    return node;
  }

  #addChild(node: number, id: number, child: number): void {
    const childCount = this.#get(node, childCountField) + 1;
    let table = this.#get(node, tableField);
    let capacity = this.#get(node, capacityField);
    // A table stays at most half full.
    if (2 * childCount > capacity) {
      table = this.#tables.double(table, capacity);
      capacity *= 2;
    }

    this.#tables.set(table, capacity, id, child);
    this.#set(node, tableField, table);
    this.#set(node, capacityField, capacity);
    this.#set(node, childCountField, childCount);
  }

  #get(node: number, field: number): number {
    return this.#nodes[nodeInts * node + field]!;
  }

  #set(node: number, field: number, value: number): void {
    this.#nodes[nodeInts * node + field] = value;
  }
}
