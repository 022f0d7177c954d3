import { isFrozen, partsOf, type Value } from "../../../model/specification/index.ts";

/** The source of an element that the model has put into a list. */
const noSource = -1;

/** The key under which a view gives its handler. */
const handlerKey = Symbol("view");

/**
 * A frozen list that reports which of its elements a function looks at. `with` looks at none, and returns another view. So
 * `next.clock = now.clock.with(p, now.clock[p] + 1)` reads one element and writes one.
 *
 * `sources` has the component that each element comes from. `note` is called with it whenever the element is read.
 */
export function listView(
  list: readonly Value[],
  sources: readonly number[],
  note: (component: number) => void,
): readonly Value[] {
  return new Proxy(Object.freeze(list), new ListHandler(list, sources, note));
}

class ListHandler implements ProxyHandler<readonly Value[]> {
  readonly list: readonly Value[];
  readonly sources: readonly number[];
  readonly note: (component: number) => void;

  constructor(list: readonly Value[], sources: readonly number[], note: (component: number) => void) {
    this.list = list;
    this.sources = sources;
    this.note = note;
  }

  get(list: readonly Value[], key: string | symbol): unknown {
    if (key === handlerKey) return this;
    if (key === "with") {
      return (at: number, value: Value) =>
        listView([...list].with(at, value), this.sources.with(at, noSource), this.note);
    }
    this.#look(key);
    return list[key as never];
  }

  getOwnPropertyDescriptor(list: readonly Value[], key: string | symbol): PropertyDescriptor | undefined {
    this.#look(key);
    return Object.getOwnPropertyDescriptor(list, key);
  }

  /** A method such as `indexOf` counts as reading all elements. Remembering where it stopped would cost more than it saves. */
  #look(key: string | symbol): void {
    if (key === "length") return;
    const found: unknown = this.sources[key as never];
    const read = typeof found === "function" ? this.sources : typeof found === "number" ? [found] : [];
    for (const source of read) if (source !== noSource) this.note(source);
  }
}

/** What is behind a view; undefined for any other list. */
export function behind(list: readonly Value[]): Pick<ListHandler, "list" | "sources" | "note"> | undefined {
  return (list as { [handlerKey]?: ListHandler })[handlerKey];
}

/** True if a value is a view or contains one. */
export function hasListView(value: Value): boolean {
  if (typeof value !== "object" || value === null || isFrozen(value)) return false;
  return (Array.isArray(value) && behind(value) !== undefined) || partsOf(value).some(hasListView);
}
