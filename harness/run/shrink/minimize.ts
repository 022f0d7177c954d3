/**
 * Finds a subset of `items` that still fails and from which no single item can be removed. `items` themselves
 * must fail. This is ddmin of Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input"
 * (IEEE TSE 28(2), 2002), figure 5.
 *
 * Differs: nothing is tried twice (`fails` remembers the results), and the empty subset is tried first,
 * because many failures need no item. `isOver` ends the search early.
 */
export async function ddmin<T>(
  items: readonly T[],
  fails: (part: readonly T[]) => Promise<boolean>,
  isOver: () => boolean = () => false,
): Promise<readonly T[]> {
  if (items.length === 0) return [];
  if (!isOver() && (await fails([]))) return [];

  let failing = items;
  let granularity = 2;
  while (failing.length >= 2 && !isOver()) {
    const parts = split(failing, granularity);
    const subset = await firstFailing(parts, fails, isOver);
    if (subset !== undefined) {
      failing = subset;
      granularity = 2;
      continue;
    }

    // With two parts, each is the complement of the other.
    const complements =
      granularity === 2 ? [] : parts.map((part) => failing.filter((item) => !part.includes(item)));
    const complement = await firstFailing(complements, fails, isOver);
    if (complement !== undefined) {
      failing = complement;
      granularity = Math.max(granularity - 1, 2);
      continue;
    }

    const hasTriedSingleItems = granularity >= failing.length;
    if (hasTriedSingleItems) break;
    granularity = Math.min(failing.length, 2 * granularity);
  }
  return failing;
}

async function firstFailing<T>(
  parts: readonly (readonly T[])[],
  fails: (part: readonly T[]) => Promise<boolean>,
  isOver: () => boolean,
): Promise<readonly T[] | undefined> {
  for (const part of parts) {
    if (isOver()) return undefined;
    if (await fails(part)) return part;
  }
  return undefined;
}

/** Splits `items` into `count` parts of about the same size, none of them empty. */
function split<T>(items: readonly T[], count: number): readonly (readonly T[])[] {
  return Array.from({ length: count }, (_, i) =>
    items.slice(Math.floor((i * items.length) / count), Math.floor(((i + 1) * items.length) / count)),
  );
}

/**
 * Finds the smallest number from `min` to `max` for which `fails` is true, by binary search. `max` must fail.
 * If `fails` is not monotonic, the result fails but may not be the smallest.
 */
export async function smallestFailing(
  min: number,
  max: number,
  fails: (value: number) => Promise<boolean>,
  isOver: () => boolean = () => false,
): Promise<number> {
  let low = min;
  let failing = max;
  while (low < failing && !isOver()) {
    const middle = Math.floor((low + failing) / 2);
    if (await fails(middle)) failing = middle;
    else low = middle + 1;
  }
  return failing;
}
