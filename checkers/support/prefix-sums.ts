/** A Fenwick tree (Software: Practice and Experience 24(3), 1994). Both methods take O(log n). */
export class PrefixSums {
  readonly #length: number;
  /** Node i has the sum of the `i & -i` positions below i. Unused nodes are holes, so few positions cost little. */
  readonly #nodes: (number | undefined)[] = [];

  constructor(length: number) {
    this.#length = length;
  }

  add(position: number, amount: number): void {
    for (let i = position + 1; i <= this.#length; i += i & -i)
      this.#nodes[i] = (this.#nodes[i] ?? 0) + amount;
  }

  sumBefore(position: number): number {
    let sum = 0;
    for (let i = position; i > 0; i -= i & -i) sum += this.#nodes[i] ?? 0;
    return sum;
  }
}
