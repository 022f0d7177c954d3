import {
  isFrozen,
  isIdentity,
  ModelError,
  nameOf,
  projecting,
  updating,
  type Identity,
  type Value,
} from "../../../model/specification/index.ts";
import { forEachEntry, type Layout, type Shape } from "../states/layout.ts";

/** Reads and writes of components by one evaluation of a model's function. */
export interface Access {
  read(component: number): Value;
  write(component: number, value: Value): void;
  /** Replaces the entry by a function of its old value. */
  update(component: number, change: ChangeBy, more: readonly Value[]): void;
  /** Reads the entry through a function. */
  project(component: number, show: Show, more: readonly Value[]): Value;
}

export type ChangeBy = (entry: Value, ...more: readonly Value[]) => Value;
export type Show = (entry: Value, ...more: readonly Value[]) => Value;

/** A function from an entry's old value to its new one. Changes with the same key are the same function. */
export interface EntryUpdate {
  readonly key: string;
  readonly apply: (entry: Value) => Value;
  /** The function that the model's author wrote. */
  readonly author: ChangeBy;
}

/**
 * A state as a model's function sees it: variables as properties, tables indexed by identities. Both behave like ordinary
 * objects. Each access goes to `access`, so that the engine learns what a function depends on. A name that a state or a
 * table does not have is an error, never `undefined`. Without `write` it is read-only.
 */
export function stateView(layout: Layout, access: ViewAccess): unknown {
  const shapes = new Map(layout.declared.map(({ name, shape }) => [name, shape]));
  return view(shapes, "", access);
}

type ViewAccess = Pick<Access, "read"> & Partial<Access>;
type Shapes = ReadonlyMap<string, Shape>;

const views = new WeakSet();

/** A view of a table, or of the whole state, whose name is "". */
function view(shapes: Shapes, name: string, access: ViewAccess): object {
  const made = Object.create(prototypeOf(shapes, name, access));
  for (const [key, shape] of shapes) {
    const label = name === "" ? key : `${name}[${nameOf(key as unknown as Identity)}]`;
    Object.defineProperty(made, key, { ...accessorsOf(shape, label, access), enumerable: true });
  }
  views.add(made);
  return Object.preventExtensions(made);
}

function accessorsOf(shape: Shape, name: string, access: ViewAccess): PropertyDescriptor {
  const set = (value: Value): void => {
    if (access.write === undefined) throw new ModelError(`${name} was written outside of an action`);
    forEachEntry(shape, value, name, access.write);
  };
  if (shape.kind === "entry") return { get: () => access.read(shape.component), set };
  const table = view(shape.entries as unknown as Shapes, name, access);
  return { get: () => table, set };
}

/** What views inherit: how they are updated and projected, and errors for names that they do not have. */
function prototypeOf(shapes: Shapes, name: string, { update, project }: ViewAccess): object {
  type View = Record<string, Value>;
  const prototype = Object.create(refusing(shapes, name));
  if (update !== undefined) {
    const value = function (this: View, key: string, change: ChangeBy, more: readonly Value[]): void {
      const shape = shapes.get(key);
      if (shape?.kind === "entry") update(shape.component, change, more);
      else this[key] = change(this[key]!, ...more);
    };
    Object.defineProperty(prototype, updating, { value });
  }
  if (project !== undefined) {
    const value = function (this: View, key: string, show: Show, more: readonly Value[]): Value {
      const shape = shapes.get(key);
      return shape?.kind === "entry" ? project(shape.component, show, more) : show(this[key]!, ...more);
    };
    Object.defineProperty(prototype, projecting, { value });
  }
  return prototype;
}

/** Names that JavaScript itself looks up: when it awaits a value, and when it converts one to JSON. */
const lookedUp: readonly string[] = ["then", "toJSON"];

/** The end of each view's prototype chain. It is asked for a name only if the view does not have it. */
function refusing(shapes: Shapes, name: string): object {
  const refuse = (key: string): never => {
    const names = [...shapes.keys()].map((each) => (isIdentity(each) ? nameOf(each) : each)).join(", ");
    const wanted = isIdentity(key) ? nameOf(key) : `'${key}'`;
    throw new ModelError(
      name === ""
        ? `the state has no variable ${wanted}; it has: ${names}`
        : `${name} has no entry for ${wanted}; it has one for each of these identities: ${names}`,
    );
  };
  const isInherited = (key: string | symbol): key is symbol =>
    typeof key === "symbol" || lookedUp.includes(key) || key in Object.prototype;
  return new Proxy(Object.create(null) as object, {
    get: (_, key, view) => (isInherited(key) ? Reflect.get(Object.prototype, key, view) : refuse(key)),
    set: (_, key) => refuse(String(key)),
    // A table that is asked for the name "s1" has no such entry, but the model's author surely means the identity.
    has: (_, key) =>
      isInherited(key) ? key in Object.prototype : name !== "" && !isIdentity(key) && refuse(key),
  });
}

/** Replaces views within a value by plain records with their present contents. Returns the value itself if it has none. */
export function withoutViews(value: Value): Value {
  if (!hasView(value)) return value;
  if (Array.isArray(value)) return value.map(withoutViews);
  return Object.fromEntries(
    Object.entries(value as object).map(([name, entry]) => [name, withoutViews(entry as Value)]),
  );
}

/** True if a value is the view of a table or of a state, or contains one. */
export function hasView(value: Value): boolean {
  if (typeof value !== "object" || value === null || isFrozen(value)) return false;
  if (Array.isArray(value)) return value.some(hasView);
  if (Object.getPrototypeOf(value) !== Object.prototype) return views.has(value);
  const record = value as { readonly [name: string]: Value };
  for (const name in record) if (hasView(record[name]!)) return true;
  return false;
}
