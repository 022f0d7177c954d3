import {
  canonical,
  ModelError,
  type Action,
  type Now,
  type Value,
} from "../../../model/specification/index.ts";
import { LentLists } from "./lent-lists.ts";
import { ListViews, noSource, plainCopy } from "./list-views.ts";
import type { Aspects } from "./projected-reads.ts";
import {
  hasView,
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
  #showsListViews = false;
  /** The views that the current function has received. */
  readonly #shownLists: Map<SplitList, readonly Value[]> = new Map();
  readonly #listViews: ListViews = new ListViews((element) => this.#noteComponent(element));
  /** True if the current function has assigned a split list. */
  #hasAssignedList = false;
  #changesMet = 0;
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
   * read ghosts, but the constraint may not. A direct function gets plain lists, which are faster. It counts as reading all their elements.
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
    this.#begin("writing", state, !isDirect);
    try {
      const result = action.effect(this.now as Now<unknown>, this.next, ...parameters);
      if (this.updated.length > 0) this.#settleUpdates();
      if (this.#hasAssignedList) this.#settleLists();
      if (this.#shownLists.size > 0) this.#settleListViews();
      return this.#mustRepeat() ? this.write(state, isDirect, action, parameters) : result;
    } finally {
      this.#mode = "idle";
    }
  }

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

  #run<T>(mode: Mode, state: Ids, showsListViews: boolean, run: () => T): T {
    this.#begin(mode, state, showsListViews);
    try {
      const result = run();
      return this.#mustRepeat() ? this.#run(mode, state, showsListViews, run) : result;
    } finally {
      this.#mode = "idle";
    }
  }

  /** True if the function has changed a lent list. It is then repeated on frozen lists, and fails at the line that does it. */
  #mustRepeat(): boolean {
    if (this.#lent.areIntact) return false;
    this.#lends = false;
    return true;
  }

  #begin(mode: Mode, state: Ids, showsListViews: boolean): void {
    this.#state = state;
    this.#showsListViews = showsListViews;
    this.#hasAssignedList = false;
    if (this.#shownLists.size > 0) {
      this.#shownLists.clear();
      this.#listViews.expire();
    }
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
      this.#noteComponent(component);
    }
    const value = this.#store.kept(this.#variableOf[component]!, id);
    if (!isLent(value)) return value;
    const list = this.#lists[component];
    if (list?.isSplit(value) === true) return this.#showsListViews ? this.#viewOf(list) : this.#readAll(list);
    return this.#lends ? this.#lent.lend(value) : this.#store.value(this.#variableOf[component]!, id);
  }

  /** Adds a component or an aspect to `reads`, unless it is there already. */
  #note(read: number, id: number): void {
    if (this.#readIn[read] === this.#evaluation) return;
    this.#readIn[read] = this.#evaluation;
    this.reads.push(read);
    this.ids.push(id);
  }

  #noteComponent(component: number): void {
    this.#note(component, this.#state[component]!);
  }

  #readAll(list: SplitList): readonly Value[] {
    for (const element of list.elements) this.#noteComponent(element);
    const joined = list.join(this.#state);
    return this.#lends ? this.#lent.lend(joined) : Object.freeze(joined);
  }

  #viewOf(list: SplitList): readonly Value[] {
    let view = this.#shownLists.get(list);
    if (view === undefined) {
      view = Object.freeze(this.#listViews.of(list.join(this.#state), list.elements));
      this.#shownLists.set(list, view);
    }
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
    // Looking for tables must not count as reading the elements of a list.
    this.#pending[component] = this.#listViews.unnoticed(hasView, value) ? withoutViews(value) : value;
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
    // An effect may rely on the old form only if it has read the variable.
    const keepsForm = isRead && isSplit === wasSplit;
    if (!isSplit || !keepsForm) this.#addWrite(component, isSplit ? list.nulls : value);
    if (!isSplit && keepsForm) return;
    const values = isSplit ? value : list.nulls;
    for (let i = 0; i < list.elements.length; i++) {
      const element = list.elements[i]!;
      const after = this.#listViews.peek(values, i);
      const source = this.#listViews.peeked;
      if (source === element) continue;
      if (source !== noSource) this.#noteComponent(source);
      const isKnown = this.#readIn[element] === this.#evaluation;
      if (!isKnown || after !== this.#store.value(this.#variableOf[element]!, this.#state[element]!))
        this.#addWrite(element, after);
    }
  }

  #addWrite(component: number, value: Value): void {
    this.written.push(component);
    this.#pending[component] = value;
  }

  /** Reads all elements of views that outlive the evaluation: views in written values, and views that an update may use. */
  #settleListViews(): void {
    for (const component of this.written) this.#pending[component] = plainCopy(this.#pending[component]!);
    if (this.updated.length > 0) for (const list of this.#shownLists.keys()) this.#readAll(list);
  }

  #name(component: number): string {
    return this.#layout.components[component]?.name ?? "?";
  }
}

/** Empties a list. Setting its length to 0 would also take away its memory, and the next entry would need new memory. */
function empty(list: unknown[]): void {
  while (list.length > 0) list.pop();
}
