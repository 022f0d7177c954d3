import { inspect } from "node:util";
import { isFrozen, type Value } from "../../../model/specification/index.ts";

/** The source of an element that does not come from a current view. */
export const noSource = -1;

/**
 * Makes views: arrays that report which of their elements a function reads. Each element has a source, such as its component.
 * `with` reads nothing, and returns another view. So `next.clock = now.clock.with(p, now.clock[p] + 1)` reads one element.
 *
 * A view is a real array whose elements are getters. A Proxy would be simpler, but `structuredClone` refuses it, and
 * `util.inspect` bypasses its traps.
 */
export class ListViews {
  /** The source of the element that `peek` returned last. */
  peeked: number = noSource;
  readonly #note: (source: number) => void;
  #generation = 0;
  #isUnnoticed = false;

  /** `note` is called with the source of each element that is read. */
  constructor(note: (source: number) => void) {
    this.#note = note;
  }

  /** Turns all views so far into ordinary lists, because a model may keep them. */
  expire(): void {
    this.#generation++;
  }

  /** A view that can be changed like any other array, unless it is frozen. */
  of(values: readonly Value[], sources: readonly number[]): readonly Value[] {
    const view = [...values];
    if (sources.every((source) => source === noSource)) return view;
    const generation = this.#generation;
    for (const [at, source] of sources.entries()) {
      if (source === noSource) continue;
      const value = values[at]!;
      Object.defineProperty(view, at, {
        get: () => {
          if (generation === this.#generation) this.#read(source);
          return value;
        },
        set: (other: Value) => {
          Object.defineProperty(view, at, { value: other, writable: true });
        },
      });
    }
    Object.defineProperty(view, "with", { value: (at: number, value: Value) => this.#with(view, at, value) });
    return Object.defineProperty(view, inspect.custom, { value: () => [...view] });
  }

  /** An element of any list. It does not count as read; its source is left in `peeked`. */
  peek(list: readonly Value[], at: number): Value {
    this.peeked = noSource;
    return this.unnoticed((it) => it[at]!, list);
  }

  /** Calls a function without noting what it reads. */
  unnoticed<T, R>(look: (value: T) => R, value: T): R {
    this.#isUnnoticed = true;
    try {
      return look(value);
    } finally {
      this.#isUnnoticed = false;
    }
  }

  #read(source: number): void {
    if (this.#isUnnoticed) this.peeked = source;
    else this.#note(source);
  }

  #with(view: readonly Value[], at: number, value: Value): readonly Value[] {
    const [values, sources]: [Value[], number[]] = [[], []];
    for (let i = 0; i < view.length; i++) {
      values.push(this.peek(view, i));
      sources.push(this.peeked);
    }
    return this.of(values.with(at, value), sources.with(at, noSource));
  }
}

/** A copy of the new lists and records in a value. It replaces views by plain lists, which are much faster. */
export function plainCopy(value: Value): Value {
  if (typeof value !== "object" || value === null || isFrozen(value)) return value;
  if (Array.isArray(value)) return Array.from(value, plainCopy);
  if (Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, plainCopy(field as Value)]));
}
