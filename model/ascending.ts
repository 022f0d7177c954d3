/**
 * The index of the first of the ascending numbers that is not below the value; their count if there is none.
 */
export function firstAtLeast(ascending: ArrayLike<number>, value: number): number {
  let from = 0;
  let to = ascending.length;
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (ascending[middle]! >= value) to = middle;
    else from = middle + 1;
  }
  return from;
}

/** The first position that passes the test; the count if none does. All later positions must pass, too. */
export function firstThat(count: number, passes: (at: number) => boolean): number {
  let from = 0;
  let to = count;
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (passes(middle)) to = middle;
    else from = middle + 1;
  }
  return from;
}

/** A binary search for the index of the first item that passes; the length if none does. */
export function searchIndex<Item>(sorted: readonly Item[], passes: (item: Item) => boolean): number {
  return firstThat(sorted.length, (index) => passes(sorted[index]!));
}

/** A binary search for the first item that passes the test. All later items must pass, too. */
export function searchFirst<Item>(
  sorted: readonly Item[],
  passes: (item: Item) => boolean,
): Item | undefined {
  return sorted[searchIndex(sorted, passes)];
}
