import {
  canonical,
  ModelError,
  type Action,
  type Now,
  type Value,
} from "../../../model/specification/index.ts";
import { LentLists } from "./lent-lists.ts";
import { behind, hasListView, listView } from "./list-views.ts";
import type { Aspects } from "./projected-reads.ts";
import {
  stateView,
  withoutViews,
  type Access,
  type EntryUpdate,
  type ChangeBy,
  type Show,
} from "./state-view.ts";
import type { Layout } from "../states/layout.ts";
import { splitListsOf, type SplitList } from "../states/split-lists.ts";
import { isLent, type ValueStore } from "../states/value-store.ts";
import type { Ids } from "../states/packing.ts";

const viewWritten = new Error("a view of a list was written");

type Mode = "idle" | "reading" | "reading through" | "writing";

/** Runs a model's functions on states and records which components they read and write, in order. */
export class Recorder {
  /**
   * The components and aspects that the last evaluation read in the state before, in order and without duplicates;
   * and their ids.
   */
  readonly reads: number[] = [];
  readonly ids: number[] = [];
  /** The components that were written, in order and without duplicates. */
  readonly written: number[] = [];
  /**
   * The components whose new value is a function of the old one, in order and without duplicates; and these
   * functions.
   */
  readonly updated: number[] = [];
  readonly changes: EntryUpdate[] = [];
  /** The state as functions read it, and the draft that effects write. */
  readonly now: unknown;
  readonly next: unknown;
  readonly #layout: Layout;
  readonly #store: ValueStore;
  readonly #aspects: Aspects;
  /** The number of the evaluation that last read a component or aspect. It can pass 2^31. */
  readonly #readIn: number[];
  readonly #writtenIn: Float64Array;
  readonly #pending: Value[] = [];
  readonly #updatedIn: Float64Array;
  readonly #change: EntryUpdate[] = [];
  readonly #changeNumbers: WeakMap<ChangeBy, number> = new WeakMap();
  /** For each component: the number of its variable. */
  readonly #variableOf: Int32Array;
  readonly #lent: LentLists = new LentLists();
  #lends = true;
  readonly #lists: readonly (SplitList | undefined)[];
  /** True if the current function gets views of split lists. Otherwise it gets plain lists, and reads all their elements. */
  #showsViews = false;
  /** The split lists of which the current function has got a view, and these views. */
  readonly #viewed: SplitList[] = [];
  readonly #views: (readonly Value[])[] = [];
  /** What the current views call. */
  #noteElement: (component: number) => void = () => {};
  /** True if the current function has assigned a split list. */
  #hasAssignedList = false;
  #changesMet = 0;
  /** The arguments of `write`. A closure for each call would cost a tenth of a direct action's time. */
  #action: Action<unknown> | undefined;
  #parameters: readonly Value[] = [];
  #state: Ids = new Int32Array(0);
  #evaluation = 0;
  #mode: Mode = "idle";
  /** True while a function runs that may read ghosts. */
  #seesGhosts = false;

  constructor(layout: Layout, store: ValueStore, aspects: Aspects) {
    this.#layout = layout;
    this.#store = store;
    this.#aspects = aspects;
    this.#variableOf = Int32Array.from(layout.components, ({ variable }) => variable.index);
    this.#lists = splitListsOf(layout, store);
    this.#readIn = layout.components.map(() => 0);
    this.#writtenIn = new Float64Array(layout.components.length);
    this.now = stateView(layout, {
      read: (component) => this.#read(component),
      project: (component, show, more) => this.#project(component, show, more),
    });
    this.#updatedIn = new Float64Array(layout.components.length);
    const draft: Access = {
      read: (component) => this.#readDraft(component),
      write: (component, value) => this.#write(component, value),
      update: (component, change, more) => this.#update(component, this.#changeOf(change, more)),
      project: (component, show, more) => show(this.#readDraft(component), ...more),
    };
    this.next = stateView(layout, draft);
  }

  /**
   * Evaluates a function of the state. Afterwards `reads` and `ids` say what its result depended on. Properties may
   * read ghosts, but the constraint may not. A direct function runs faster, but `reads` may then contain more than it has read.
   */
  read<T>(state: Ids, isDirect: boolean, seesGhosts: boolean, run: () => T): T {
    this.#seesGhosts = seesGhosts;
    try {
      return this.#run("reading", state, !isDirect, run);
    } finally {
      this.#seesGhosts = false;
    }
  }

  /** The same, but `reads` may contain aspects. */
  readThrough<T>(state: Ids, run: () => T): T {
    return this.#run("reading through", state, false, run);
  }

  /** Evaluates an effect. Afterwards `written` and `updated` say what it changed. */
  write(state: Ids, isDirect: boolean, action: Action<unknown>, parameters: readonly Value[]): unknown {
    this.#action = action;
    this.#parameters = parameters;
    return this.#run("writing", state, !isDirect, this.#runAction);
  }

  readonly #runAction = (): unknown => {
    const result = this.#action!.effect(this.now as Now<unknown>, this.next, ...this.#parameters);
    if (this.updated.length > 0) this.#settleUpdates();
    if (this.#hasAssignedList) this.#settleLists();
    if (this.#views.length > 0) this.#settleViews();
    return result;
  };

  /** The id of the value that was written to a component. Throws ModelError if it is not a valid value. */
  writtenId(component: number): number {
    return this.idOf(component, this.#pending[component]!);
  }

  /** The id of a component's value. Throws ModelError if it is not a valid value. */
  idOf(component: number, value: Value): number {
    try {
      return this.#store.id(this.#variableOf[component]!, value);
    } catch (error) {
      if (error instanceof ModelError)
        throw new ModelError(`${this.#name(component)}: ${error.message}`, { cause: error });
      throw error;
    }
  }

  #run<T>(mode: Mode, state: Ids, showsViews: boolean, run: () => T): T {
    this.#begin(mode, state, showsViews);
    try {
      const result = showsViews ? this.#withViews(run) : run();
      return this.#mustRepeat() ? this.#run(mode, state, showsViews, run) : result;
    } finally {
      this.#mode = "idle";
    }
  }

  /** A function that fails on views runs again on plain lists. For example, `structuredClone` refuses a view. */
  #withViews<T>(run: () => T): T {
    try {
      return run();
    } catch (error) {
      if (this.#views.length === 0) throw error;
    }
    // The first reads stay, so that the order of reads depends only on the values that were read.
    const [reads, ids] = [this.reads.slice(), this.ids.slice()];
    this.#begin(this.#mode, this.#state, false);
    for (const [i, read] of reads.entries()) this.#note(read, ids[i]!);
    return run();
  }

  /** True if the function has changed a lent list. It is then repeated on frozen lists, and fails at the line that does it. */
  #mustRepeat(): boolean {
    if (this.#lent.areIntact) return false;
    this.#lends = false;
    return true;
  }

  #begin(mode: Mode, state: Ids, showsViews: boolean): void {
    this.#state = state;
    this.#showsViews = showsViews;
    this.#hasAssignedList = false;
    empty(this.#viewed);
    empty(this.#views);
    this.#evaluation++;
    this.#lent.reset();
    empty(this.reads);
    empty(this.ids);
    empty(this.written);
    empty(this.updated);
    empty(this.changes);
    this.#mode = mode;
  }

  #read(component: number): Value {
    if (this.#mode === "idle")
      throw new TypeError(`${this.#name(component)} was read outside of an evaluation`);
    const id = this.#state[component]!;
    if (this.#readIn[component] !== this.#evaluation) {
      this.#refuseGhost(component);
      this.#note(component, id);
    }
    const value = this.#store.kept(this.#variableOf[component]!, id);
    if (!isLent(value)) return value;
    const list = this.#lists[component];
    if (list?.isSplit(value) === true) return this.#showsViews ? this.#viewOf(list) : this.#readAll(list);
    return this.#lends ? this.#lent.lend(value) : this.#store.value(this.#variableOf[component]!, id);
  }

  /** Adds a component or an aspect to `reads`, unless it is there already. */
  #note(read: number, id: number): void {
    if (this.#readIn[read] === this.#evaluation) return;
    this.#readIn[read] = this.#evaluation;
    this.reads.push(read);
    this.ids.push(id);
  }

  #readAll(list: SplitList): readonly Value[] {
    for (const element of list.elements) this.#note(element, this.#state[element]!);
    const joined = list.join(this.#state);
    return this.#lends ? this.#lent.lend(joined) : Object.freeze(joined);
  }

  #viewOf(list: SplitList): readonly Value[] {
    const known = this.#viewed.indexOf(list);
    if (known >= 0) return this.#views[known]!;
    if (this.#views.length === 0) {
      const evaluation = this.#evaluation;
      // A model may keep a view. In later evaluations it is an ordinary list.
      this.#noteElement = (element) => {
        if (evaluation === this.#evaluation) this.#note(element, this.#state[element]!);
      };
    }
    const view = listView(list.join(this.#state).slice(), list.elements, this.#noteElement);
    this.#viewed.push(list);
    this.#views.push(view);
    return view;
  }

  /** For properties, `reads` contains only components. */
  #project(component: number, show: Show, more: readonly Value[]): Value {
    const isRead = this.#readIn[component] === this.#evaluation;
    if (this.#mode === "reading" || this.#mode === "idle" || isRead || this.#lists[component] !== undefined) {
      return show(this.#read(component), ...more);
    }
    this.#refuseGhost(component);
    const aspect = this.#aspects.number(component, show, more);
    const id = this.#aspects.idOf(aspect, this.#state[component]!);
    this.#note(aspect, id);
    return this.#aspects.value(aspect, id);
  }

  #refuseGhost(component: number): void {
    const { variable } = this.#layout.components[component]!;
    if (this.#seesGhosts || !variable.isGhost) return;
    throw new ModelError(
      `reads ${variable.name}, which the model declares a ghost: only properties may read it (an action may write it, or change it with update)`,
    );
  }

  #changeOf(change: ChangeBy, more: readonly Value[]): EntryUpdate {
    return {
      key: [this.#numberOf(change), ...more.map(canonical)].join(" "),
      apply: (entry) => change(entry, ...more),
      author: change,
    };
  }

  #numberOf(change: ChangeBy): number {
    let number = this.#changeNumbers.get(change);
    if (number === undefined) {
      number = this.#changesMet++;
      this.#changeNumbers.set(change, number);
    }
    return number;
  }

  #write(component: number, value: Value): void {
    if (this.#mode !== "writing")
      throw new TypeError(`${this.#name(component)} was written outside of an action`);
    if (this.#writtenIn[component] !== this.#evaluation) {
      this.#writtenIn[component] = this.#evaluation;
      this.written.push(component);
    }
    this.#pending[component] = withoutViews(value);
    if (this.#lists[component] !== undefined) this.#hasAssignedList = true;
  }

  #readDraft(component: number): Value {
    if (this.#writtenIn[component] === this.#evaluation) return this.#pending[component]!;
    const entry = this.#read(component);
    if (this.#updatedIn[component] !== this.#evaluation) return entry;
    const changed = this.#change[component]!.apply(entry);
    this.#write(component, changed);
    return changed;
  }

  #update(component: number, change: EntryUpdate): void {
    const isUpdated = this.#updatedIn[component] === this.#evaluation;
    if (this.#writtenIn[component] === this.#evaluation || this.#lists[component] !== undefined) {
      this.#write(component, change.apply(this.#readDraft(component)));
    } else if (isUpdated) {
      const first = this.#change[component]!;
      this.#change[component] = {
        key: `${first.key}; ${change.key}`,
        apply: (entry) => change.apply(first.apply(entry)),
        author: change.author,
      };
    } else {
      if (this.#mode !== "writing")
        throw new TypeError(`${this.#name(component)} was written outside of an action`);
      this.#updatedIn[component] = this.#evaluation;
      this.updated.push(component);
      this.#change[component] = change;
    }
  }

  /** A component that was both updated and read counts as written. */
  #settleUpdates(): void {
    let kept = 0;
    for (const component of this.updated) {
      if (this.#writtenIn[component] === this.#evaluation) continue;
      const change = this.#change[component]!;
      if (this.#readIn[component] === this.#evaluation) {
        this.#write(component, change.apply(this.#read(component)));
      } else {
        this.updated[kept++] = component;
        this.changes.push(change);
      }
    }
    this.updated.length = kept;
  }

  /** Replaces each assignment of a split list by writes of the components that it may change. */
  #settleLists(): void {
    for (const component of this.written.splice(0)) {
      const list = this.#lists[component];
      if (list === undefined) this.written.push(component);
      else this.#settleList(component, list);
    }
  }

  #settleList(component: number, list: SplitList): void {
    const value = this.#pending[component]!;
    const isSplit = list.isSplit(value);
    const isRead = this.#readIn[component] === this.#evaluation;
    const wasSplit = list.isSplit(this.#store.kept(this.#variableOf[component]!, this.#state[component]!));
    const keepsForm = isRead && isSplit === wasSplit;
    if (!isSplit || !keepsForm) this.#add(component, isSplit ? list.nulls : value);
    if (!isSplit && keepsForm) return;
    const values = isSplit ? value : list.nulls;
    const view = behind(values);
    const sources = view?.note === this.#noteElement && this.#views.length > 0 ? view.sources : undefined;
    for (let i = 0; i < list.elements.length; i++) {
      const element = list.elements[i]!;
      if (sources?.[i] === element) continue;
      const after = values[i]!;
      const isKnown = this.#readIn[element] === this.#evaluation;
      if (!isKnown || after !== this.#store.value(this.#variableOf[element]!, this.#state[element]!))
        this.#add(element, after);
    }
  }

  #add(component: number, value: Value): void {
    this.written.push(component);
    this.#pending[component] = value;
  }

  /** Makes sure that nothing depends on a view after the evaluation. */
  #settleViews(): void {
    // States hold only plain values. The error makes the action run again on plain lists.
    if (this.written.some((component) => hasListView(this.#pending[component]!))) throw viewWritten;
    // The function of an update runs later, and may then look at a view.
    if (this.updated.length > 0) for (const list of this.#viewed) this.#readAll(list);
  }

  #name(component: number): string {
    return this.#layout.components[component]?.name ?? "?";
  }
}

/** Empties a list. Setting its length to 0 would also take away its memory, and the next entry would need new memory. */
function empty(list: unknown[]): void {
  while (list.length > 0) list.pop();
}
