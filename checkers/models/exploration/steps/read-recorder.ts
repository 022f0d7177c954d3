import {
  isFrozen,
  ModelError,
  type Action,
  type Now,
  type Value,
} from "../../../../model/specification/index.ts";
import { type Ids, type Layout, entriesOf, forEachTable } from "../states/layout.ts";
import type { ValueStore } from "../states/value-store.ts";
import { TrackedObject, type Tracker } from "./tracked-state.ts";

/**
 * Runs a model's functions on states and records which components (variables, or entries of tables) they read
 * and write. A state is given as the ids of its components' values. The function gets `TrackedObject`
 * objects, which call the methods of `Tracker`. The four lists hold the result until the next call.
 *
 * For `next.epoch[s1] = now.epoch[s2] + 1`, `reads` has the component epoch[s2], and `writes` has epoch[s1].
 * The engine can reuse that result in every state that has the same id for epoch[s2].
 *
 * The recorder also *refuses* two things, with a ModelError:
 *
 * - An action reads a ghost.
 * - A model uses `structuredClone`, and a state has one object in two places (see `#checkSharing`).
 */
export class Recorder implements Tracker {
  /**
   * The positions in the given ids that the last call read, in order and without duplicates; and the ids
   * there.
   */
  readonly reads: number[] = [];
  readonly ids: number[] = [];
  /** The components that the last action wrote, and the ids of their new values. */
  readonly writes: number[] = [];
  readonly writtenIds: number[] = [];
  /** Rises before and after each call, so that a tracked object notices if it outlives its call. */
  call = 0;
  /** True once the model is known to use `structuredClone`. */
  isClonable = false;
  readonly reordered: Tracker["reordered"];
  readonly #layout: Layout;
  readonly #store: ValueStore;

  // The running call. `evaluate` resets these three.
  #state: Ids = new Int32Array(0);
  /** Properties may read all ghosts, and actions none. An `update` may read the variable with this number. */
  #readableGhost: "all" | "none" | number = "none";
  /** The first refusal. It is thrown again at the end, in case the model caught it. */
  #refusal: ModelError | undefined;

  // These two hold values of `call`, which can pass 2^31. They are never reset.
  /** For each position: the call that last read it. */
  readonly #readIn: Float64Array;
  /** For each variable: the call that last updated it. */
  readonly #updatedIn: Float64Array;

  // The evidence for `#checkSharing`. `noteTable` finds a table that is used twice, and `idOf` a row.
  /** The tables of one state: the initial state in `idsOf`, or the successor in `evaluateEffect`. */
  readonly #tables: Value[] = [];
  /**
   * The first variable or entry in which any state has had one table or one row twice. It is never reset,
   * because the model may call `structuredClone` only in a later state.
   */
  #nameWithSharedPart: string | undefined;

  /** `reordered`: see `Tracker`. */
  constructor(layout: Layout, store: ValueStore, reordered: Tracker["reordered"]) {
    this.#layout = layout;
    this.#store = store;
    this.reordered = reordered;
    // A step property reads two states and the instance.
    this.#readIn = new Float64Array(2 * layout.components.length + 1);
    this.#updatedIn = new Float64Array(layout.variables.length);
  }

  /**
   * Evaluates a function of the state. Afterwards `reads` and `ids` say what its result depended on.
   * Properties may read ghosts, but the constraint and the functions of parameter lists may not.
   */
  evaluate<T>(state: Ids, seesGhosts: boolean, run: (now: Now<unknown>) => T): T {
    this.#state = state;
    this.#readableGhost = seesGhosts ? "all" : "none";
    this.#refusal = undefined;
    this.call++;
    for (const list of [this.reads, this.ids, this.writes, this.writtenIds]) empty(list);

    try {
      const result = run(this.trackState());
      if (this.#refusal !== undefined) throw this.#refusal;
      return result;
    } catch (error) {
      // The model may have caught a refusal and thrown something else. The refusal is the real cause.
      if (this.#refusal !== undefined) throw this.#refusal;
      const isCloneError = (error as Error | undefined)?.name === "DataCloneError";
      if (!isCloneError || this.isClonable) throw error;

      // `structuredClone` refuses proxies. The call is repeated with objects that it can copy.
      this.isClonable = true;
      return this.evaluate(state, seesGhosts, run);
    } finally {
      this.call++;
    }
  }

  /**
   * Evaluates an effect, and returns what it returns. Afterwards `writes` and `writtenIds` say what it
   * changed.
   */
  evaluateEffect(state: Ids, action: Action<unknown>, parameters: readonly Value[]): unknown {
    const seesGhosts = false;
    return this.evaluate(state, seesGhosts, (now) => {
      const next = new TrackedObject(this.#layout.shape, this, "draft");
      const result: unknown = action.effect(now, next.object, ...parameters);
      empty(this.#tables);
      // An action that takes a step returns nothing. Reporting its writes calls `write` and `noteTable`, so
      // it must come between emptying `#tables` and checking the sharing.
      if (result === undefined) next.reportWrites();
      this.#checkSharing();
      return result;
    });
  }

  /** The ids of an initial state. Throws ModelError if it is not a valid state. */
  idsOf(state: unknown): number[] {
    const ids = entriesOf(this.#layout, state).map((entry, component) => this.idOf(component, entry));
    empty(this.#tables);
    forEachTable(this.#layout.shape, state as Value, (table, name) => this.noteTable(table, name));
    return ids;
  }

  noteTable(table: Value, name: string): void {
    if (this.#tables.includes(table)) this.#nameWithSharedPart ??= name;
    this.#tables.push(table);
  }

  /**
   * `structuredClone([row, row])` has one new row twice, so in plain JavaScript a write to the first row also
   * changes the second. The engine stores only contents, and could not reproduce that.
   */
  #checkSharing(): void {
    if (!this.isClonable || this.#nameWithSharedPart === undefined) return;
    this.refuse(
      `a state has the same table or row twice (in ${this.#nameWithSharedPart}), and the model uses structuredClone, which keeps them one object: give each place its own copy`,
    );
  }

  /**
   * A read-only state for the running call. A step property reads two states, whose ids follow each other.
   * `offset` is the position of this state's first id.
   */
  trackState(offset: number = 0): Now<unknown> {
    return new TrackedObject(this.#layout.shape, this, "read-only", offset).object;
  }

  /** The id at a position, which counts as read. */
  readId(position: number): number {
    const id = this.#state[position]!;
    // Each call has a new number, so `#readIn` never has to be cleared.
    if (this.#readIn[position] !== this.call) {
      this.#readIn[position] = this.call;
      this.reads.push(position);
      this.ids.push(id);
    }
    return id;
  }

  read(component: number, offset: number): Value {
    const { variable } = this.#layout.components[component]!;
    if (variable.isGhost) this.#checkGhost(variable.index);
    return this.#store.value(variable.index, this.readId(offset + component));
  }

  write(component: number, value: Value): void {
    this.writes.push(component);
    this.writtenIds.push(this.idOf(component, value));
  }

  /** The id of a component's value. Throws ModelError if it is not a valid value. */
  idOf(component: number, value: Value): number {
    const { name, variable } = this.#layout.components[component]!;
    if (this.isClonable && hasRowTwice(value)) this.#nameWithSharedPart ??= name;
    try {
      return this.#store.id(variable.index, value);
    } catch (error) {
      if (error instanceof ModelError) throw new ModelError(`${name}: ${error.message}`, { cause: error });
      throw error;
    }
  }

  /** Runs the function of an `update`, which may read its own variable even if that is a ghost. */
  runUpdate<T>(variable: number, run: () => T): T {
    const before = this.#readableGhost;
    this.#readableGhost = variable;
    this.#updatedIn[variable] = this.call;
    try {
      return run();
    } finally {
      this.#readableGhost = before;
    }
  }

  /** The new value of an updated ghost depends on the old one, so reading it counts as reading the ghost. */
  checkAssigned(variable: number): void {
    if (this.#updatedIn[variable] === this.call) this.#checkGhost(variable);
  }

  refuse(message: string): never {
    this.#refusal ??= new ModelError(message);
    throw this.#refusal;
  }

  #checkGhost(variable: number): void {
    if (this.#readableGhost === "all" || this.#readableGhost === variable) return;
    this.refuse(
      `reads ${this.#layout.variables[variable]!.name}, which the model declares a ghost: only properties may read it (an action may write it, or change it with update)`,
    );
  }
}

/**
 * Empties a list. Setting its length to 0 would also take away its memory, and the next entry would need new
 * memory.
 */
function empty(list: unknown[]): void {
  while (list.length > 0) list.pop();
}

/**
 * True for a matrix such as `Array(3).fill([0, 0])`. A stored row does not count: the store has made equal
 * rows one object.
 */
function hasRowTwice(value: Value): boolean {
  if (!Array.isArray(value) || isFrozen(value)) return false;
  const rows = (value as readonly Value[]).filter((row) => Array.isArray(row) && !isFrozen(row));
  return new Set(rows).size < rows.length;
}
