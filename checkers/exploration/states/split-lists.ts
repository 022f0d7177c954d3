import type { Value } from "../../../model/specification/index.ts";
import type { Layout } from "./layout.ts";
import type { Ids } from "./packing.ts";
import type { ValueStore } from "./value-store.ts";

/**
 * A list variable that is stored element by element. Such a list usually has an entry for each process, and a step reads and
 * writes only one or two of them.
 *
 * While the list has its initial length, each element has a component, and the variable's own component holds `nulls`. For any
 * other value, the variable's own component holds the value, and the other components hold null. So a state has exactly one row,
 * whatever the model assigns.
 */
export class SplitList {
  /** The components of the elements. */
  readonly elements: readonly number[];
  /** A list of nulls of the initial length. */
  readonly nulls: readonly Value[];
  readonly #kinds: readonly number[];
  readonly #store: ValueStore;
  /** The latest result of `join`, and the ids of its elements. */
  #joined: readonly Value[];
  readonly #joinedIds: Int32Array;

  constructor(elements: readonly number[], layout: Layout, store: ValueStore) {
    this.elements = elements;
    this.#joined = this.nulls = elements.map(() => null);
    this.#kinds = elements.map((element) => layout.components[element]!.variable.index);
    this.#store = store;
    this.#joinedIds = new Int32Array(elements.length).fill(-1);
  }

  /** True for any list of the initial length, including `nulls`. */
  isSplit(value: Value): value is readonly Value[] {
    return Array.isArray(value) && value.length === this.elements.length;
  }

  /** Builds the list from the ids of a state. Repeated calls for one state return the same object. */
  join(ids: Ids): readonly Value[] {
    let changed: Value[] | undefined;
    for (let i = 0; i < this.elements.length; i++) {
      const id = ids[this.elements[i]!]!;
      if (id === this.#joinedIds[i]) continue;
      this.#joinedIds[i] = id;
      this.#joined = changed ??= this.#joined.slice();
      changed[i] = this.#store.value(this.#kinds[i]!, id);
    }
    return this.#joined;
  }
}

/** For each component: its `SplitList`, if it has elements. */
export function splitListsOf(layout: Layout, store: ValueStore): readonly (SplitList | undefined)[] {
  return layout.components.map(({ elements }) =>
    elements.length === 0 ? undefined : new SplitList(elements, layout, store),
  );
}

/** The value of each component, from the entries of a state. */
export function splitEntries(lists: readonly (SplitList | undefined)[], entries: readonly Value[]): Value[] {
  const values = [...entries];
  for (const [component, entry] of entries.entries()) {
    const list = lists[component];
    if (list === undefined) continue;
    const isSplit = list.isSplit(entry);
    if (isSplit) values[component] = list.nulls;
    for (const [i, element] of list.elements.entries()) values[element] = isSplit ? entry[i]! : null;
  }
  return values;
}
