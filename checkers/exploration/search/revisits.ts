import type { Layout } from "../states/layout.ts";
import type { Ids, Packing } from "../states/packing.ts";
import type { Rows } from "../steps/step-finder.ts";

/** A call is revisited in at most this many states. */
const visitsMax = 12;

/** A call that has read only some entries of a table. */
interface Call<Target> {
  readonly target: Target;
  readonly reads: readonly number[];
  readonly ids: readonly number[];
  /**
   * The other entries of the tables that it has read, and the combinations of their ids that were audited.
   */
  readonly others: readonly number[];
  readonly seen: Set<string>;
}

/**
 * Finds states in which a call may show that a function distinguishes symmetric identities. `now.isStale[s1]`
 * looks harmless in a state in which all servers agree. Later states in which only the other servers differ
 * do not run the function again, because its result is remembered. So they are looked for here.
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
    const others = components
      .filter(({ index, variable }) => variables.has(variable) && !reads.includes(index))
      .map(({ index }) => index);
    if (others.length === 0) return;
    const seen = new Set([others.map((other) => state[other]).join()]);
    this.#calls.push({ target, reads: [...reads], ids: reads.map((read) => state[read]!), others, seen });
  }

  /**
   * Looks through some rows for each call, the latest first, because late code is the most likely to be rare.
   * `attempt` may refuse to run a search, which ends them all. A search calls `visit` with each row that it
   * finds.
   */
  search(
    { rows, firstOffset, stride, count }: Rows,
    packing: Packing,
    attempt: (search: () => void) => boolean,
    visit: (target: Target, row: number) => void,
  ): void {
    const searchFor = ({ target, reads, ids, others, seen }: Call<Target>): void => {
      for (let row = 0, at = firstOffset; row < count && seen.size <= visitsMax; row++, at += stride) {
        let same = 0;
        while (same < reads.length && packing.idAt(reads[same]!, rows, at) === ids[same]) same++;
        if (same < reads.length) continue;
        const combination = others.map((other) => packing.idAt(other, rows, at)).join();
        if (seen.has(combination)) continue;
        seen.add(combination);
        visit(target, row);
      }
    };
    for (let i = this.#calls.length - 1; i >= 0; i--) {
      const call = this.#calls[i]!;
      if (!attempt(() => searchFor(call))) return;
      if (call.seen.size > visitsMax) this.#calls.splice(i, 1);
    }
  }
}
