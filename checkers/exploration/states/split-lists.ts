import type { Value } from "../../../model/specification/index.ts";
import type { Layout } from "./layout.ts";
import type { Ids } from "./packing.ts";
import type { ValueStore } from "./value-store.ts";

/**
 * A variable that is stored element by element, because it begins as a short list. Such a list usually has an entry for each
 * process, and a step reads and writes only one or two of them.
 *
 * While the list has its first length, each element is a component, and the variable's own component holds a list of nulls.
 * Any other value is held by the variable's own component, and the elements are null. So a state has exactly one row,
 * whatever the model assigns.
 */
export class SplitList {
  /** The components of the elements. */
  readonly elements: readonly number[];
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

  /** True if a value has the first length. That is also true of the list of nulls that stands for such a value. */
  isSplit(value: Value): value is readonly Value[] {
    return Array.isArray(value) && value.length === this.elements.length;
  }

  /** The list in a state. It is the same object as last time if its elements are the same. */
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
