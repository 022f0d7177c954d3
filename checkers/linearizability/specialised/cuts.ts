/**
 * Counts, for each cut between two events, the intervals that cover it: a segment tree with range addition
 * and the leftmost cut with the count 0.
 */
export class Cuts {
  readonly #size: number;
  /**
   * By node: the least count in its range, without what was added to its ancestors. Node 1 is the root, and
   * node n has the children 2n and 2n + 1.
   */
  readonly #least: Int32Array;
  /** By node: what was added to its whole range. */
  readonly #added: Int32Array;

  constructor(count: number) {
    let size = 1;
    while (size < count) size *= 2;
    this.#size = size;
    this.#least = new Int32Array(2 * size);
    this.#added = new Int32Array(2 * size);
  }

  /** Adds to the cuts from..to, both included. */
  add(from: number, to: number, amount: number): void {
    if (from <= to) this.#add(1, 0, this.#size - 1, from, to, amount);
  }

  /** The leftmost uncovered cut of from..to, or -1. */
  firstFree(from: number, to: number): number {
    return from > to ? -1 : this.#firstFree(1, 0, this.#size - 1, from, to, 0);
  }

  #add(node: number, low: number, high: number, from: number, to: number, amount: number): void {
    if (to < low || high < from) return;
    if (from <= low && high <= to) {
      this.#added[node]! += amount;
      this.#least[node]! += amount;
      return;
    }
    const middle = (low + high) >>> 1;
    this.#add(2 * node, low, middle, from, to, amount);
    this.#add(2 * node + 1, middle + 1, high, from, to, amount);
    this.#least[node] = Math.min(this.#least[2 * node]!, this.#least[2 * node + 1]!) + this.#added[node]!;
  }

  /** The node covers low..high. `above` is what was added to its ancestors. */
  #firstFree(node: number, low: number, high: number, from: number, to: number, above: number): number {
    if (to < low || high < from || this.#least[node]! + above > 0) return -1;
    if (low === high) return low;
    const middle = (low + high) >>> 1;
    const inside = above + this.#added[node]!;
    const left = this.#firstFree(2 * node, low, middle, from, to, inside);
    return left !== -1 ? left : this.#firstFree(2 * node + 1, middle + 1, high, from, to, inside);
  }
}
