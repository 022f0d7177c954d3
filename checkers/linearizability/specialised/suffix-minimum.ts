/**
 * Stores numbers at ranks, and finds the least number at or after a rank. It is a Fenwick tree (SP&E 24(3),
 * 1994). Such a tree answers questions about prefixes, so the ranks are stored in reverse.
 */
export class SuffixMinimum {
  readonly #least: Float64Array;

  /** For ranks below `end`. */
  constructor(end: number) {
    this.#least = new Float64Array(end + 1).fill(Infinity);
  }

  add(rank: number, number: number): void {
    for (let at = this.#least.length - 1 - rank; at < this.#least.length; at += at & -at)
      this.#least[at] = Math.min(this.#least[at]!, number);
  }

  /** The least number at or after this rank; Infinity if there is none. */
  least(rank: number): number {
    let least = Infinity;
    for (let at = this.#least.length - 1 - rank; at > 0; at -= at & -at)
      least = Math.min(least, this.#least[at]!);
    return least;
  }
}
