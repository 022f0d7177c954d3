import {
  isTable,
  ModelError,
  nameOf,
  type Identity,
  type Model,
  type Value,
} from "../../../model/specification/index.ts";

/** A variable's structure: a single entry, or a table with an entry (or another table) for each identity. */
export type Shape =
  | { readonly kind: "entry"; readonly component: number }
  | { readonly kind: "table"; readonly entries: ReadonlyMap<Identity, Shape> };

export interface Variable {
  readonly name: string;
  readonly index: number;
  readonly shape: Shape;
  /** No action may read it. */
  readonly isGhost: boolean;
  /** A view leaves it out of the state's identity. */
  readonly isHidden: boolean;
}

/**
 * One entry of one variable, such as `msgs[s1][s2]`. Components are read and written as a whole. A state is a row of
 * the ids of their values.
 */
export interface Component {
  readonly index: number;
  readonly variable: Variable;
  readonly path: readonly Identity[];
  /** "msgs[s1][s2]" */
  readonly name: string;
  /** The components that hold the elements of a short list (see `SplitList`); usually none. */
  readonly elements: readonly number[];
}

/** How a model's states are laid out as rows. */
export interface Layout {
  /** The model's own variables. */
  readonly declared: readonly Variable[];
  /** The same, followed by one variable for each element of a split list. */
  readonly variables: readonly Variable[];
  readonly components: readonly Component[];
}

/**
 * The layout of a model's states, taken from the first initial state. A `view` hides the ghosts. `split` names the
 * lists that are stored element by element. Throws ModelError if there is no initial state.
 */
export function layoutOf(
  model: Model<unknown>,
  view: boolean = false,
  split: readonly string[] = [],
): Layout {
  const first = model.initial[0];
  if (typeof first !== "object" || first === null) throw new ModelError("the model has no initial state");
  const components: Component[] = [];
  const declared = Object.entries(first as Record<string, Value>).map(([name, value], index) => {
    const shapeAt = (entry: Value, path: readonly Identity[]): Shape => {
      if (!isTable(entry)) {
        const component = components.length;
        components.push({ index: component, variable, path, name: componentName(name, path), elements: [] });
        return { kind: "entry", component };
      }
      const entries = Object.entries(entry) as unknown as [Identity, Value][];
      return {
        kind: "table",
        entries: new Map(entries.map(([key, inner]) => [key, shapeAt(inner, [...path, key])])),
      };
    };
    const isGhost = model.ghosts?.includes(name as never) === true;
    const variable: { -readonly [K in keyof Variable]: Variable[K] } = {
      name,
      index,
      shape: { kind: "entry", component: -1 },
      isGhost,
      isHidden: isGhost && view,
    };
    variable.shape = shapeAt(value, []);
    return variable;
  });
  if (components.length === 0) throw new ModelError("the model's state has no variables");
  const variables: Variable[] = [...declared];
  for (const { name, shape } of declared) {
    if (shape.kind === "table" || !split.includes(name)) continue;
    const list = (first as Record<string, readonly Value[]>)[name]!;
    const elements = list.map((_, i) => addElement(`${name}[${i}]`, variables, components));
    components[shape.component] = { ...components[shape.component]!, elements };
  }
  return { declared, variables, components };
}

/** Adds a variable with one component. Returns the number of the component. */
function addElement(name: string, variables: Variable[], components: Component[]): number {
  const shape = { kind: "entry", component: components.length } as const;
  const variable = { name, index: variables.length, shape, isGhost: false, isHidden: false };
  variables.push(variable);
  components.push({ index: shape.component, variable, path: [], name, elements: [] });
  return shape.component;
}

export function componentName(variable: string, path: readonly Identity[]): string {
  return variable + path.map((identity) => `[${nameOf(identity)}]`).join("");
}

/**
 * Calls `visit` with each entry of a variable's value. Throws ModelError if the value's tables differ from those of the
 * first initial state.
 */
export function forEachEntry(
  shape: Shape,
  value: Value,
  name: string,
  visit: (component: number, entry: Value) => void,
): void {
  if (shape.kind === "entry") {
    visit(shape.component, value);
    return;
  }
  const table = (typeof value === "object" && value !== null ? value : {}) as Record<Identity, Value>;
  const keys = Object.keys(table) as unknown as readonly Identity[];
  if (keys.length !== shape.entries.size || !keys.every((key) => shape.entries.has(key))) {
    throw new ModelError(`${name} must have an entry for each of its identities, as in the initial state`);
  }
  for (const [key, inner] of shape.entries) {
    forEachEntry(inner, table[key], `${name}[${nameOf(key)}]`, visit);
  }
}

/** The entries of a whole state in the order of components. Lists are not split. */
export function entriesOf(layout: Layout, state: unknown): Value[] {
  const entries: Value[] = [];
  const record = state as { readonly [name: string]: Value };
  const names = Object.keys(record);
  const unknown = names.find((name) => !layout.declared.some((variable) => variable.name === name));
  if (unknown !== undefined || names.length !== layout.declared.length) {
    throw new ModelError("initial states must all have the same variables");
  }
  for (const { name, shape } of layout.declared) {
    forEachEntry(shape, record[name]!, name, (component, entry) => {
      entries[component] = entry;
    });
  }
  return entries;
}

/** Builds a state, as models read it, from the value of each component. */
export function stateOf(layout: Layout, entry: (component: number) => Value): unknown {
  const build = (shape: Shape): Value => {
    if (shape.kind === "entry") return entry(shape.component);
    return Object.fromEntries([...shape.entries].map(([key, inner]) => [key, build(inner)]));
  };
  return Object.fromEntries(layout.declared.map(({ name, shape }) => [name, build(shape)]));
}
