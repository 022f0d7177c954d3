import { canonical, freeze, ModelError, type Value } from "../../../model/specification/index.ts";
import type { Show } from "./state-view.ts";
import { withRoom } from "../states/growable-memory.ts";
import type { Layout } from "../states/layout.ts";
import type { ValueStore } from "../states/value-store.ts";

/**
 * The limit for functions given to `project`. A model has few of them; more are a sign that it makes new ones each
 * time.
 */
const showsMax = 256;

/**
 * The results of a function, with its further arguments, for the values of one variable. Results have ids of their own.
 */
interface Shown {
  readonly variable: number;
  readonly show: Show;
  readonly more: readonly Value[];
  readonly values: Value[];
  readonly ids: Map<string, number>;
  /** For each id of a value: the id of the result plus one; 0 if it is not known yet. */
  shownIds: Int32Array;
}

interface Aspect {
  readonly component: number;
  readonly shown: Shown;
}

/** A function with its further arguments: its results for each variable, and its aspects for each component. */
interface View {
  readonly shown: Map<number, Shown>;
  readonly numbers: Map<number, number>;
}

/**
 * What actions read through functions (`project`). An aspect is a component together with a function and its further
 * arguments. Aspects are numbered after the components, and their ids are those of the function's results.
 */
export class Aspects {
  readonly #layout: Layout;
  readonly #store: ValueStore;
  readonly #components: number;
  readonly #aspects: Aspect[] = [];
  /** By function, then by its further arguments. */
  readonly #views: Map<Show, Map<string, View>> = new Map();

  constructor(layout: Layout, store: ValueStore) {
    this.#layout = layout;
    this.#store = store;
    this.#components = layout.components.length;
  }

  /** The number of an aspect. Throws ModelError if there are too many functions. */
  number(component: number, show: Show, more: readonly Value[]): number {
    const view = this.#view(show, more);
    let number = view.numbers.get(component);
    if (number === undefined) {
      const shown = this.#shownOf(view, component, show, more);
      number = this.#components + this.#aspects.push({ component, shown }) - 1;
      view.numbers.set(component, number);
    }
    return number;
  }

  /** The component that an aspect belongs to. A component belongs to itself. */
  componentOf(number: number): number {
    return number < this.#components ? number : this.#at(number).component;
  }

  /** The id of an aspect if its component has this id. */
  idOf(number: number, id: number): number {
    if (number < this.#components) return id;
    const { shown } = this.#at(number);
    const known = shown.shownIds[id] ?? 0;
    return known === 0 ? this.#learn(shown, id) : known - 1;
  }

  value(number: number, id: number): Value {
    return this.#at(number).shown.values[id]!;
  }

  #at(number: number): Aspect {
    return this.#aspects[number - this.#components]!;
  }

  #view(show: Show, more: readonly Value[]): View {
    let views = this.#views.get(show);
    if (views === undefined) {
      if (this.#views.size === showsMax) {
        throw new ModelError("project needs the same function each time: define it outside of the action");
      }
      this.#views.set(show, (views = new Map()));
    }
    const key = more.length === 0 ? "" : more.map(canonical).join(" ");
    let view = views.get(key);
    if (view === undefined) views.set(key, (view = { shown: new Map(), numbers: new Map() }));
    return view;
  }

  #shownOf(view: View, component: number, show: Show, more: readonly Value[]): Shown {
    const variable = this.#layout.components[component]!.variable.index;
    let shown = view.shown.get(variable);
    if (shown === undefined) {
      shown = { variable, show, more, values: [], ids: new Map(), shownIds: new Int32Array(16) };
      view.shown.set(variable, shown);
    }
    return shown;
  }

  #learn(shown: Shown, id: number): number {
    const value = shown.show(this.#store.value(shown.variable, id), ...shown.more);
    const key = canonical(value);
    let number = shown.ids.get(key);
    if (number === undefined) {
      number = shown.values.push(freeze(value)) - 1;
      shown.ids.set(key, number);
    }
    shown.shownIds = withRoom(shown.shownIds, id + 1);
    shown.shownIds[id] = number + 1;
    return number;
  }
}
