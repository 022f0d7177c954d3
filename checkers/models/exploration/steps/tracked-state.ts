import { inspect } from "node:util";
import {
  FiniteSet,
  isCollection,
  isFrozen,
  mapCollection,
  updating,
  type Value,
} from "../../../../model/specification/index.ts";
import type { FieldPair } from "../states/field-orders.ts";
import { forEachEntry, forEachTable, swappedEntries, type Shape, type TableShape } from "../states/layout.ts";
import { describeChangedKeys, facadeFor, forwardingProperty } from "./clonable-facade.ts";
import {
  describeReadOnlyWrite,
  describeReshaping,
  describeStaleUse,
  describeUnknownKey,
  isMistakenRead,
  isMistakenTest,
} from "./state-misuse.ts";

/*
 * The engine remembers what a model's function does by the values that it has read. So the function gets
 * proxies in place of states. For `next.epoch[s1] = now.epoch[s2] + 1`:
 *
 *     now.epoch             hands out a proxy for the table, and reads nothing yet
 *     now.epoch[s2]         calls `Tracker.read`
 *     next.epoch[s1] = ...  keeps the value; `reportWrites` later calls `Tracker.write`
 *
 * A missed read would make the search unsound. None can be missed, because these objects do not have the
 * stored state: `Tracker.read` is their only way to a value of it.
 */

/** Learns what a function of the model does with the states that it was given. */
export interface Tracker {
  /** The number of the running call. It changes when the call ends. */
  readonly call: number;
  /** True if `structuredClone` must be able to copy tracked states. That makes them ten times slower. */
  readonly isClonable: boolean;
  /** `offset` says which of several states is read. */
  read(component: number, offset: number): Value;
  /** Called by `reportWrites` for an assigned component, and not at the moment of the assignment. */
  write(component: number, value: Value): void;
  /** Called for each table of the result, so that one object under two names can be refused. */
  noteTable(table: Value, name: string): void;
  /** Notes that a table was assigned with these keys in another order. */
  reordered(pairs: readonly FieldPair[]): void;
  /** Runs the function of an `update`, which may read this variable even if it is a ghost. */
  runUpdate<T>(variable: number, run: () => T): T;
  /**
   * Called if the action reads a ghost that it has assigned. After an `update`, that would leak its old
   * value.
   */
  checkAssigned(variable: number): void;
  /** Throws ModelError. The call then fails, even if the model catches the error. */
  refuse(message: string): never;
}

/** The key under which a tracked object returns its `TrackedObject`. */
const self: unique symbol = Symbol("tracked");

/** For an `update` of a name that the state lacks. It then permits the read of no ghost. */
const noVariable = -1;

/**
 * A state or one of its tables, for one call of a model's function. `object` behaves like a plain object, and
 * reports which entries are read. Each call gets new objects, so a cache that is keyed by `now` or by a table
 * cannot hide a read.
 *
 * A draft (`next` and its tables) keeps what is assigned to it by reference, as any object does. So tables
 * can be swapped, saved, or filled after they were assigned. `reportWrites` looks at the result only when the
 * action has returned.
 *
 * A shape says which keys a table has. The whole state is treated as a table, too.
 */
export class TrackedObject {
  readonly object: Record<string, Value>;
  readonly #shape: TableShape;
  readonly #tracker: Tracker;
  /** The call for which this object was made. */
  readonly #call: number;
  /** Where this state's ids begin among those of the call. A step property reads two states. */
  readonly #offset: number;
  readonly #access: "draft" | "read-only";
  /**
   * What a plain object would hold, for the entries that this call has touched: an assigned value, or a
   * nested table that was handed out. An action may assign undefined, so untouched positions are holes.
   */
  #slots: Value[] | undefined;

  constructor(shape: TableShape, tracker: Tracker, access: "draft" | "read-only", offset: number = 0) {
    this.#shape = shape;
    this.#tracker = tracker;
    this.#call = tracker.call;
    this.#offset = offset;
    this.#access = access;

    // The proxy's target is this instance, so that one static handler can serve all tracked objects.
    const proxy = new Proxy(this, TrackedObject.#handler) as unknown as Record<string, Value>;
    this.object = tracker.isClonable ? facadeFor(proxy, shape, [self, updating]) : proxy;
  }

  static readonly #handler: ProxyHandler<TrackedObject> = {
    get: (target, key) => target.#get(key),
    set: (target, key, value: Value) => target.#set(key, value),
    has: (target, key) => target.#has(key),
    ownKeys: (target) => [...target.#shape.entries.keys()],
    getOwnPropertyDescriptor: (target, key) =>
      target.#shape.entries.has(key as string) ? forwardingProperty(target.object, key as string) : undefined,
    getPrototypeOf: () => Object.prototype,
    defineProperty: (target) => target.#refuseChange(),
    deleteProperty: (target) => target.#refuseChange(),
    preventExtensions: (target) => target.#refuseChange(),
    setPrototypeOf: (target) => target.#refuseChange(),
  };

  static {
    // `console.log` bypasses the traps of a proxy. It calls this method with the proxy as `this`.
    Object.assign(this.prototype, {
      [inspect.custom](this: object): object {
        return { ...this };
      },
    });
  }

  /**
   * Reports the entries that the action has assigned. `#reportTableWrites` calls it for each nested draft.
   */
  reportWrites(): void {
    if (this.#tracker.isClonable) {
      const mistake = describeChangedKeys(this.object, this.#shape);
      if (mistake !== undefined) this.#tracker.refuse(mistake);
    }
    const slots = this.#slots;
    if (slots === undefined) return;
    for (const shape of this.#shape.entries.values()) {
      if (!(shape.position in slots)) continue;
      const value = slots[shape.position];
      if (shape.kind === "entry") this.#tracker.write(shape.component, untracked(value));
      else this.#reportTableWrites(shape, value);
    }
  }

  #reportTableWrites(shape: TableShape, table: Value): void {
    const tracked = trackedOf(table);
    // If the slot has a tracked table for this very place, only what was assigned in it has changed.
    const isOwnTable = tracked !== undefined && tracked.#shape === shape && tracked.#call === this.#call;
    if (isOwnTable) {
      this.#tracker.noteTable(table, shape.name);
      return tracked.reportWrites();
    }
    // The action has put another table here, so every entry is written.
    forEachEntry(shape, table, (component, entry) => this.#tracker.write(component, untracked(entry)));
    this.#tracker.reordered(swappedEntries(shape, table));
    forEachTable(shape, table, (each, name) => {
      this.#tracker.noteTable(each, name);
      // A table that an action assigns may be a constant. If a later call changes it, that call must fail.
      if (trackedOf(each) === undefined) Object.freeze(each);
    });
  }

  #get(key: string | symbol): unknown {
    if (key === self) return this;
    this.#checkCall();
    const shape = this.#shape.entries.get(key as string);
    if (shape === undefined) return this.#getOtherKey(key);

    // A kept value does not come from the stored state, so returning it does not count as a read.
    if (this.#slots !== undefined && shape.position in this.#slots) {
      const keptValue = this.#slots[shape.position];
      const isAssignedGhost = shape.isGhost && trackedOf(keptValue) === undefined;
      if (isAssignedGhost) this.#tracker.checkAssigned(shape.variable);
      return keptValue;
    }

    if (shape.kind === "entry") return this.#tracker.read(shape.component, this.#offset);
    const table = new TrackedObject(shape, this.#tracker, this.#access, this.#offset);
    return this.#keep(shape, table.object);
  }

  #set(key: string | symbol, value: Value): true {
    this.#checkCall();
    const shape = this.#shape.entries.get(key as string) ?? this.#refuseName(String(key));
    if (this.#access === "read-only") this.#tracker.refuse(describeReadOnlyWrite(this.#shape, shape));
    this.#keep(shape, value);
    return true;
  }

  #keep({ position }: Shape, value: Value): Value {
    this.#slots ??= Array<Value>(this.#shape.entries.size);
    this.#slots[position] = value;
    return value;
  }

  #has(key: string | symbol): boolean {
    if (this.#shape.entries.has(key as string) || key in Object.prototype) return true;
    if (typeof key === "string" && isMistakenTest(this.#shape, key)) this.#refuseName(key);
    return false;
  }

  /** Reads a key that is no entry: the hook for `update`, a member of all objects, or a mistake. */
  #getOtherKey(key: string | symbol): unknown {
    if (key === updating) {
      return (name: string, run: () => Value): Value =>
        this.#tracker.runUpdate(this.#shape.entries.get(name)?.variable ?? noVariable, run);
    }
    if (typeof key === "string" && isMistakenRead(this.#shape, key)) this.#refuseName(key);
    return Reflect.get(Object.prototype, key, this.object);
  }

  #checkCall(): void {
    if (this.#call !== this.#tracker.call) this.#tracker.refuse(describeStaleUse(this.#shape));
  }

  #refuseName(key: string): never {
    return this.#tracker.refuse(describeUnknownKey(this.#shape, key));
  }

  #refuseChange(): never {
    return this.#tracker.refuse(describeReshaping(this.#shape));
  }
}

function trackedOf(value: Value): TrackedObject | undefined {
  return (value as { readonly [self]?: TrackedObject } | null)?.[self];
}

/**
 * Replaces the tracked objects in a value by plain records with their contents. Returns the value itself if
 * it has none.
 */
export function untracked(value: Value): Value {
  if (!hasTracked(value)) return value;
  if (Array.isArray(value) || value instanceof FiniteSet) return (value as readonly Value[]).map(untracked);
  if (value instanceof Map || value instanceof Set) return mapCollection(value, untracked);
  return Object.fromEntries(
    Object.entries(value as object).map(([name, entry]) => [name, untracked(entry as Value)]),
  );
}

function hasTracked(value: Value): boolean {
  if (typeof value !== "object" || value === null || isFrozen(value)) return false;
  if (Array.isArray(value) || value instanceof FiniteSet) return (value as readonly Value[]).some(hasTracked);
  if (trackedOf(value) !== undefined) return true;
  if (isCollection(value)) return [...value.values()].some(hasTracked);
  // An instance of a class is not a value. The store will refuse it.
  if (Object.getPrototypeOf(value) !== Object.prototype && Object.getPrototypeOf(value) !== null)
    return false;
  const record = value as { readonly [name: string]: Value };
  for (const name in record) if (hasTracked(record[name]!)) return true;
  return false;
}
