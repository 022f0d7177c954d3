/**
 * A list of numbers. It adds to a range, and finds the first small number in a range, each in O(log n). It is
 * a segment tree: node 1 covers all positions, and node n is split into the nodes 2n and 2n + 1. Ranges
 * include `from`, and exclude `until`.
 */
export class MinimumTree {
  readonly #leafCount: number;
  /** For each node: the least number in its range, without what was added to its ancestors. */
  readonly #minimums: Float64Array;
  /** For each node: what was added to its whole range. */
  readonly #additions: Float64Array;

  constructor(numbers: ArrayLike<number>) {
    this.#leafCount = 2 ** Math.ceil(Math.log2(numbers.length + 1));
    this.#minimums = new Float64Array(2 * this.#leafCount).fill(Infinity);
    this.#additions = new Float64Array(2 * this.#leafCount);
    this.#minimums.set(numbers, this.#leafCount);
    for (let node = this.#leafCount - 1; node > 0; node--) this.#update(node);
  }

  add(from: number, until: number, amount: number): void {
    this.#add(1, 0, this.#leafCount, from, until, amount);
  }

  /** The first position in the range whose number is at most the limit. */
  firstAtMost(from: number, until: number, limit: number): number | undefined {
    return this.#find(1, 0, this.#leafCount, from, until, limit);
  }

  #add(node: number, begin: number, end: number, from: number, until: number, amount: number): void {
    if (until <= begin || end <= from) return;
    if (from <= begin && end <= until) {
      this.#additions[node]! += amount;
      this.#minimums[node]! += amount;
      return;
    }
    const middle = (begin + end) >>> 1;
    this.#add(2 * node, begin, middle, from, until, amount);
    this.#add(2 * node + 1, middle, end, from, until, amount);
    this.#update(node);
  }

  #find(
    node: number,
    begin: number,
    end: number,
    from: number,
    until: number,
    limit: number,
  ): number | undefined {
    if (until <= begin || end <= from || this.#minimums[node]! > limit) return undefined;
    if (node >= this.#leafCount) return begin;
    const middle = (begin + end) >>> 1;
    const limitBelow = limit - this.#additions[node]!;
    return (
      this.#find(2 * node, begin, middle, from, until, limitBelow) ??
      this.#find(2 * node + 1, middle, end, from, until, limitBelow)
    );
  }

  #update(node: number): void {
    const leastBelow = Math.min(this.#minimums[2 * node]!, this.#minimums[2 * node + 1]!);
    this.#minimums[node] = leastBelow + this.#additions[node]!;
  }
}
