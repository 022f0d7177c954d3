import { PairTable } from "./pair-table.ts";

/** A leaf is a set of bits, and must fit into a non-negative Int32. */
const leafBits = 30;

/**
 * Immutable sets of the integers below a bound. Each set is one number, and equal sets have equal numbers, so
 * a search can copy and compare them in constant time. They are binary tries whose equal nodes exist only
 * once (hash consing: Goto 1974). A change or a lookup takes O(log n).
 */
export class IndexSets {
  /** At every height of a trie. */
  static readonly empty: number = 0;
  /** How many integers the root covers. */
  readonly #span: number;
  /** The children of node n are at 2n and 2n + 1. */
  readonly #children: number[] = [IndexSets.empty, IndexSets.empty];
  readonly #nodes: PairTable = new PairTable();

  constructor(bound: number) {
    let span = leafBits;
    while (span < bound) span *= 2;
    this.#span = span;
    this.#nodes.set(IndexSets.empty, IndexSets.empty, IndexSets.empty);
  }

  has(set: number, index: number): boolean {
    let node = set;
    for (let span = this.#span; span > leafBits; span /= 2)
      node = this.#children[2 * node + Number(index % span >= span / 2)]!;
    return (node & (1 << (index % leafBits))) !== 0;
  }

  /** The set with these different integers added if it lacks them, and removed if it has them. */
  toggled(set: number, indexes: readonly number[]): number {
    return this.#toggled(set, this.#span, indexes);
  }

  #toggled(node: number, span: number, indexes: readonly number[]): number {
    if (indexes.length === 0) return node;
    if (span === leafBits) return indexes.reduce((bits, index) => bits ^ (1 << (index % leafBits)), node);

    const half = span / 2;
    const lower = indexes.filter((index) => index % span < half);
    const upper = indexes.filter((index) => index % span >= half);
    return this.#nodeOf(
      this.#toggled(this.#children[2 * node]!, half, lower),
      this.#toggled(this.#children[2 * node + 1]!, half, upper),
    );
  }

  #nodeOf(left: number, right: number): number {
    const known = this.#nodes.get(left, right);
    if (known !== undefined) return known;
    const node = this.#children.length / 2;
    this.#children.push(left, right);
    this.#nodes.set(left, right, node);
    return node;
  }
}
