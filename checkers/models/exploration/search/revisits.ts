import type { Ids, Layout, Packing } from "../states/layout.ts";
import type { Rows } from "../steps/step-finder.ts";

/** A call is revisited in at most this many states. */
const visitsMax = 12;

/** A call that has read only some entries of a table. Entries are given as the numbers of components. */
interface Call<Target> {
  readonly target: Target;
  readonly reads: readonly number[];
  /** The id of the value that the call has found in each of `reads`. */
  readonly readIds: readonly number[];
  /** The other entries of the tables that it has read. */
  readonly unread: readonly number[];
  /** The ids of the `unread` entries, as a text, in the original state and in each revisited one. */
  readonly seenCombinations: Set<string>;
}

/**
 * Finds states in which an audit may show that a function distinguishes symmetric identities. Take a function
 * that wrongly reads only `now.isStale[s1]`:
 *
 *     isStale[s1]  isStale[s2]
 *     false        false         The function runs. Swapping s1 and s2 changes nothing, so the audit passes.
 *     false        true          The swap would change the result, but the engine reuses the cached one.
 *
 * So this class remembers the first call. It looks for states like the second, which have the same values in
 * the entries that the call has read, and new values in the others. `Target` is the function to audit there.
 */
export class Revisits<Target> {
  readonly #layout: Layout;
  readonly #calls: Call<Target>[] = [];

  constructor(layout: Layout) {
    this.#layout = layout;
  }

  /** Notes that a function has read these components in a state. */
  add(target: Target, reads: readonly number[], state: Ids): void {
    const { components } = this.#layout;
    const variables = new Set(reads.map((read) => components[read]!.variable));
    const unread = components
      .filter(({ index, variable }) => variables.has(variable) && !reads.includes(index))
      .map(({ index }) => index);
    if (unread.length === 0) return;
    this.#calls.push({
      target,
      reads: [...reads],
      readIds: reads.map((read) => state[read]!),
      unread,
      seenCombinations: new Set([unread.map((component) => state[component]).join()]),
    });
  }

  /**
   * Searches some rows (packed states) once for each call, and passes each row that it finds to `visit`. The
   * latest call comes first, because late code is the most likely to be rare. `tryWithinBudget` runs one such
   * search, or returns false, which ends them all.
   */
  search(
    rows: Rows,
    packing: Packing,
    tryWithinBudget: (search: () => void) => boolean,
    visit: (target: Target, row: number) => void,
  ): void {
    for (let i = this.#calls.length - 1; i >= 0; i--) {
      const call = this.#calls[i]!;
      const wasSearched = tryWithinBudget(() => visitNewCombinations(call, rows, packing, visit));
      if (!wasSearched) return;
      if (isExhausted(call)) this.#calls.splice(i, 1);
    }
  }
}

function visitNewCombinations<Target>(
  call: Call<Target>,
  { rows, firstOffset, stride, count }: Rows,
  packing: Packing,
  visit: (target: Target, row: number) => void,
): void {
  const { target, reads, readIds, unread, seenCombinations } = call;
  for (let row = 0; row < count && !isExhausted(call); row++) {
    const rowStart = firstOffset + row * stride;
    let equalReads = 0;
    while (
      equalReads < reads.length &&
      packing.idAt(reads[equalReads]!, rows, rowStart) === readIds[equalReads]
    )
      equalReads++;
    if (equalReads < reads.length) continue;

    const combination = unread.map((component) => packing.idAt(component, rows, rowStart)).join();
    if (seenCombinations.has(combination)) continue;
    seenCombinations.add(combination);
    visit(target, row);
  }
}

/** True after `visitsMax` revisits. One of the combinations belongs to the original state. */
function isExhausted({ seenCombinations }: Call<unknown>): boolean {
  return seenCombinations.size > visitsMax;
}
