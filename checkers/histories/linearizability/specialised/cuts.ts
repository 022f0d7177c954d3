/**
 * Finds the cuts that no interval covers. A *cut* is the gap between two neighbouring events: cut 3 lies
 * between the ranks 3 and 4. So an interval from rank 1 to rank 3 covers the cuts 1 and 2.
 */
export class Cuts {
  /** A union-find forest. A free cut points to itself, and a covered one towards the next free one. */
  readonly #next: Int32Array;
  readonly #cutCount: number;

  constructor(
    cutCount: number,
    intervals: readonly { readonly from: number; readonly until: number }[] = [],
  ) {
    this.#cutCount = cutCount;
    this.#next = new Int32Array(cutCount + 1).map((_, cut) => cut);
    for (const { from, until } of intervals) this.cover(from, until);
  }

  /** The interval may be empty, and may reach beyond the last cut. */
  cover(from: number, until: number): void {
    for (let cut = this.firstFree(from, until); cut !== undefined; cut = this.firstFree(cut, until))
      this.#next[cut] = cut + 1;
  }

  /** The first free cut between two ranks, if there is one. */
  firstFree(from: number, until: number): number | undefined {
    const next = this.#next;
    let cut = Math.min(from, this.#cutCount);
    while (next[cut] !== cut) {
      // Path halving.
      next[cut] = next[next[cut]!]!;
      cut = next[cut]!;
    }
    return cut < Math.min(until, this.#cutCount) ? cut : undefined;
  }
}
