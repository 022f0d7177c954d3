import {
  canonical,
  ModelError,
  type Action,
  type Now,
  type Value,
} from "../../../model/specification/index.ts";
import { LentLists } from "./lent-lists.ts";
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
   * read ghosts, but the constraint may not.
   */
  read<T>(state: Ids, seesGhosts: boolean, run: () => T): T {
    this.#seesGhosts = seesGhosts;
    try {
      return this.#run("reading", state, run);
    } finally {
      this.#seesGhosts = false;
    }
  }

  /** The same, but `reads` may contain aspects. */
  readThrough<T>(state: Ids, run: () => T): T {
    return this.#run("reading through", state, run);
  }

  /** Evaluates an effect. Afterwards `written` and `updated` say what it changed. */
  write(state: Ids, action: Action<unknown>, parameters: readonly Value[]): unknown {
    this.#begin("writing", state);
    try {
      const result = action.effect(this.now as Now<unknown>, this.next, ...parameters);
      if (this.updated.length > 0) this.#settleUpdates();
      return this.#mustRepeat() ? this.write(state, action, parameters) : result;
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

  #run<T>(mode: Mode, state: Ids, run: () => T): T {
    this.#begin(mode, state);
    try {
      const result = run();
      return this.#mustRepeat() ? this.#run(mode, state, run) : result;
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

  #begin(mode: Mode, state: Ids): void {
    this.#state = state;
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
      this.#readIn[component] = this.#evaluation;
      this.reads.push(component);
      this.ids.push(id);
    }
    if (!this.#lends) return this.#store.value(this.#variableOf[component]!, id);
    const value = this.#store.kept(this.#variableOf[component]!, id);
    return isLent(value) ? this.#lent.lend(value) : value;
  }

  /** For properties, `reads` contains only components. */
  #project(component: number, show: Show, more: readonly Value[]): Value {
    if (this.#mode === "reading" || this.#mode === "idle" || this.#readIn[component] === this.#evaluation) {
      return show(this.#read(component), ...more);
    }
    this.#refuseGhost(component);
    const aspect = this.#aspects.number(component, show, more);
    const id = this.#aspects.idOf(aspect, this.#state[component]!);
    if (this.#readIn[aspect] !== this.#evaluation) {
      this.#readIn[aspect] = this.#evaluation;
      this.reads.push(aspect);
      this.ids.push(id);
    }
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
    if (this.#writtenIn[component] === this.#evaluation) {
      this.#write(component, change.apply(this.#pending[component]!));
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

  #name(component: number): string {
    return this.#layout.components[component]?.name ?? "?";
  }
}

/** Empties a list. Setting its length to 0 would also take away its memory, and the next entry would need new memory. */
function empty(list: unknown[]): void {
  while (list.length > 0) list.pop();
}
