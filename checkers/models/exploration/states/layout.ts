import { isRecord } from "../../../../model/json.ts";
import {
  equal,
  isTable,
  ModelError,
  nameOf,
  type Identity,
  type Model,
  type Value,
} from "../../../../model/specification/index.ts";
import { swappedKeys, type FieldPair } from "./field-orders.ts";

/*
 * Maps a model's nested state to a flat row. A *table* is a record whose keys are identities, such as
 * servers. Tables are taken apart. Any other value is an *entry*, and has one *component* of the row:
 *
 *     state        { epoch: 1, log: { s1: [7, 8], s2: [] } }
 *     components   0: epoch    1: log[s1]    2: log[s2]
 *
 * The *shape* is the tree of tables, with the components as its leaves. All states have the same shape.
 */

/** What all parts of a state's structure have. */
interface Part {
  /** "msgs[s1]"; "" for the whole state. */
  readonly name: string;
  /** Its place in the table or state that contains it. */
  readonly position: number;
  /** The number of its variable; -1 for the whole state. */
  readonly variable: number;
  readonly isGhost: boolean;
}

/** A table with an entry (or another table) for each identity. The whole state is a table of variables. */
export interface TableShape extends Part {
  readonly kind: "table";
  /** `msgs` is a table at depth 0 of its variable, and `msgs[s1]` is one at depth 1. */
  readonly nesting: "whole-state" | { readonly variableName: string; readonly depth: number };
  readonly entries: ReadonlyMap<string, Shape>;
  /** All members of the sets of identities that its keys come from. */
  readonly domain: readonly unknown[];
}

/** A variable's structure: a single entry, or a table. */
export type Shape = TableShape | (Part & { readonly kind: "entry"; readonly component: number });

export interface Variable {
  readonly name: string;
  readonly index: number;
  /** No action may read it. */
  readonly isGhost: boolean;
  /** A view leaves it out of the state's identity. */
  readonly isHidden: boolean;
}

/**
 * One entry of one variable, such as `msgs[s1][s2]`. Components are read and written as a whole. A state is a
 * row of the ids of their values.
 */
export interface Component {
  readonly index: number;
  readonly variable: Variable;
  readonly path: readonly Identity[];
  /** "msgs[s1][s2]" */
  readonly name: string;
}

/** How a model's states are laid out as rows. */
export interface Layout {
  readonly shape: TableShape;
  readonly variables: readonly Variable[];
  readonly components: readonly Component[];
}

/**
 * How many levels of a variable are tables. Below them it is one entry. Tables have fixed keys, so if a step
 * adds or removes one, the error carries a smaller depth, and the search starts again with it. With
 * `{ msgs: 1 }`, `msgs[s1]` is one entry. Variables that are not listed have no limit.
 */
export type TableDepths = { readonly [variable: string]: number };

/** The key under which a model that is being explored has its `TableDepths`. */
export const tableDepths: unique symbol = Symbol("tableDepths");

export function tableDepthsOf(model: Model<unknown>): TableDepths {
  return (model as { readonly [tableDepths]?: TableDepths })[tableDepths] ?? {};
}

/**
 * The depths with which an error would not have happened; undefined if no change of a table's keys has caused
 * it.
 */
export function depthsAvoiding(error: unknown): TableDepths | undefined {
  if (!(error instanceof ModelError)) return undefined;
  const cause = error.cause as { readonly tableDepths?: TableDepths } | undefined;
  // The error of `otherKeysError` may have been wrapped several times, so this follows the chain of causes.
  return cause?.tableDepths ?? depthsAvoiding(cause);
}

/**
 * The layout of a model's states, taken from the first initial state. A `view` hides the ghosts. Throws
 * ModelError if there is no initial state.
 */
export function layoutOf(model: Model<unknown>, view: boolean = false): Layout {
  const first = model.initial[0];
  if (typeof first !== "object" || first === null) throw new ModelError("the model has no initial state");

  const components: Component[] = [];
  // Appends each leaf to `components`, so they are numbered depth first.
  const shapeOf = (variable: Variable, path: readonly Identity[], position: number, value: Value): Shape => {
    const name = componentName(variable.name, path);
    const part = { name, position, variable: variable.index, isGhost: variable.isGhost };
    const isEntry = !isTable(value) || path.length === tableDepthsOf(model)[variable.name];
    if (isEntry) {
      const index = components.length;
      components.push({ index, variable, path, name });
      return { kind: "entry", ...part, component: index };
    }
    const entries = new Map<string, Shape>();
    for (const [key, entry] of Object.entries(value)) {
      entries.set(key, shapeOf(variable, [...path, key as unknown as Identity], entries.size, entry));
    }
    // A table may have entries for only some members of a set. Its domain is the whole set all the same.
    const sets = model.identities.filter(({ members }) => members.some((member) => member in value));
    return {
      kind: "table",
      ...part,
      nesting: { variableName: variable.name, depth: path.length },
      entries,
      domain: sets.flatMap(({ members }) => members),
    };
  };

  const variables = Object.keys(first).map((name, index): Variable => {
    const isGhost = model.ghosts?.includes(name as never) === true;
    return { name, index, isGhost, isHidden: isGhost && view };
  });
  if (variables.length === 0) throw new ModelError("the model's state has no variables");
  const values = Object.values(first) as Value[];
  const entries = new Map(
    variables.map((variable, index) => [variable.name, shapeOf(variable, [], index, values[index]!)]),
  );
  const shape = {
    kind: "table",
    name: "",
    position: 0,
    variable: -1,
    isGhost: false,
    nesting: "whole-state",
    entries,
    domain: [],
  } as const;
  return { shape, variables, components };
}

export function componentName(variable: string, path: readonly Identity[]): string {
  return variable + path.map((identity) => `[${nameOf(identity)}]`).join("");
}

/**
 * Calls `visit` with each entry of a state or a table. Throws ModelError if the value's tables differ from
 * those of the first initial state.
 */
export function forEachEntry(
  shape: Shape,
  value: Value,
  visit: (component: number, entry: Value) => void,
): void {
  if (shape.kind === "entry") {
    visit(shape.component, value);
    return;
  }
  if (!hasKeysOf(shape, value)) throw otherKeysError(shape, value);
  for (const [key, inner] of shape.entries) forEachEntry(inner, value[key], visit);
}

/** True if a value has exactly the keys of a table. */
export function hasKeysOf({ entries }: TableShape, value: unknown): value is Record<string, Value> {
  const keys = isRecord(value) ? Object.keys(value) : [];
  return keys.length === entries.size && keys.every((key) => entries.has(key));
}

function otherKeysError({ name, nesting }: TableShape, value: Value): ModelError {
  if (nesting === "whole-state") return new ModelError("initial states must all have the same variables");
  // Another table or an empty value means that the keys are meant to vary, so the search may start again with
  // a smaller depth. Anything else is probably a forgotten index: `next.role = "leader"`.
  const isIntended = isTable(value) || equal(value ?? {}, {});
  return new ModelError(
    `${name} must have an entry for each of its identities, as in the initial state: give absent ones the entry null, or use a Map`,
    isIntended ? { cause: { tableDepths: { [nesting.variableName]: nesting.depth } } } : {},
  );
}

/** Calls `visit` with a state or a table, and with each table inside it. The value must have this shape. */
export function forEachTable(shape: Shape, value: Value, visit: (table: Value, name: string) => void): void {
  if (shape.kind === "entry") return;
  visit(value, shape.name);
  for (const [key, inner] of shape.entries)
    if (inner.kind !== "entry") forEachTable(inner, (value as Record<string, Value>)[key]!, visit);
}

/**
 * The pairs of keys that a table, or a table inside it, has in another order than the first initial state.
 */
export function swappedEntries(shape: Shape, value: Value): FieldPair[] {
  if (shape.kind === "entry") return [];
  const table = value as Record<string, Value>;
  const inside = [...shape.entries].flatMap(([key, inner]) =>
    inner.kind === "table" ? swappedEntries(inner, table[key]!) : [],
  );
  return [...swappedKeys(Object.keys(table), [...shape.entries.keys()]), ...inside];
}

/** The entries of a whole state in the order of components. */
export function entriesOf(layout: Layout, state: unknown): Value[] {
  const entries: Value[] = [];
  forEachEntry(layout.shape, state as Value, (component, entry) => {
    entries[component] = entry;
  });
  return entries;
}

/** Builds a state, as models read it, from the value of each component. */
export function stateOf(layout: Layout, entry: (component: number) => Value): unknown {
  const build = (shape: Shape): Value => {
    if (shape.kind === "entry") return entry(shape.component);
    const table: Record<string, Value> = {};
    for (const [key, inner] of shape.entries) table[key] = build(inner);
    return table;
  };
  return build(layout.shape);
}

/** A packed state: the ids of its components in bit fields of 32-bit words, then its fingerprints. */
export type Row = Int32Array;

/** The ids of a state's components, one in each element. */
export type Ids = Int32Array;

const wordBits = 32;
/** The widest field, in bits: ids stay below 2^30. */
export const fieldBitsMax = 30;
/** The initial number of bits for each variable: room for four values. */
const firstBits = 2;

/**
 * Thrown if a value's id does not fit into its field. The rows are then packed with wider fields, and the
 * work starts again.
 */
export class PackingOutgrown extends Error {}

/**
 * The places of components in a row. Each has a field that is as wide as its variable's values need. Small
 * fields of one identity share a word, so that one look at the word answers most of what guards ask about
 * that server.
 *
 * A packing never changes. If a variable gets more values than its fields can hold, a wider packing follows.
 * Rows of earlier packings are converted when they are read.
 */
export class Packing {
  /**
   * For each component: its word, how far the field is shifted in that word, and the field's mask before the
   * shift.
   */
  readonly wordIndex: Int32Array;
  readonly shift: Int32Array;
  readonly mask: Int32Array;
  /** The number of words in a row, without fingerprints. */
  readonly wordCount: number;
  /** For each variable: the number of bits in its fields. */
  readonly bits: readonly number[];

  constructor(layout: Layout, bits: readonly number[]) {
    const { components } = layout;
    this.bits = bits;
    this.wordIndex = new Int32Array(components.length);
    this.shift = new Int32Array(components.length);
    this.mask = new Int32Array(components.length);

    let wordCount = 0;
    for (const group of wordGroups(components)) {
      // Each group begins a new word.
      let freeBits = 0;
      for (const component of group.toSorted((a, b) => bitsOf(bits, a) - bitsOf(bits, b))) {
        const width = bitsOf(bits, component);
        if (width > freeBits) {
          wordCount++;
          freeBits = wordBits;
        }
        this.wordIndex[component.index] = wordCount - 1;
        this.shift[component.index] = wordBits - freeBits;
        this.mask[component.index] = 2 ** width - 1;
        freeBits -= width;
      }
    }
    this.wordCount = wordCount;
  }

  get componentCount(): number {
    return this.wordIndex.length;
  }

  /** True if an id fits into a component's field. */
  fits(component: number, id: number): boolean {
    return id <= this.mask[component]!;
  }

  /** Which word of a row has a component's field. */
  wordOf(component: number): number {
    return this.wordIndex[component]!;
  }

  /** An id, shifted into a component's field. */
  fieldBits(component: number, id: number): number {
    return id << this.shift[component]!;
  }

  /** A mask for a component's field within its word. */
  fieldMask(component: number): number {
    return this.fieldBits(component, this.mask[component]!);
  }

  /** Extracts a component's id from the bits of its word. */
  idInWord(component: number, bits: number): number {
    return (bits >>> this.shift[component]!) & this.mask[component]!;
  }

  /** The id of one component of a row. */
  idAt(component: number, rows: Row, rowStart: number): number {
    return this.idInWord(component, rows[rowStart + this.wordOf(component)]!);
  }

  unpack(rows: Row, rowStart: number, ids: Ids): void {
    for (let component = 0; component < this.componentCount; component++) {
      ids[component] = this.idAt(component, rows, rowStart);
    }
  }

  pack(ids: Ids, rows: Row, rowStart: number = 0): void {
    rows.fill(0, rowStart, rowStart + this.wordCount);
    for (let component = 0; component < this.componentCount; component++) {
      rows[rowStart + this.wordOf(component)]! |= this.fieldBits(component, ids[component]!);
    }
  }
}

/** The initial number of bits for each variable, from the number of its values. */
export function firstPacking(valueCounts: readonly number[]): number[] {
  return valueCounts.map((count) => Math.max(firstBits, bitsFor(count)));
}

/** A packing that never gets too narrow: one word for each component. */
export function widestPacking(layout: Layout): Packing {
  return new Packing(
    layout,
    layout.variables.map(() => fieldBitsMax),
  );
}

/**
 * The number of bits for each variable after one of them got too narrow. There is room for several times the
 * present values, because a new packing loses everything that was learnt with the old one. Variables that
 * still have few values keep their size: they may never grow.
 */
export function widenFields(bits: readonly number[], valueCounts: readonly number[]): number[] {
  return bits.map((width, variable) => {
    const count = valueCounts[variable]!;
    if (count <= 2 ** firstBits) return width;

    const wantedWidth = Math.max(width, bitsFor(growth * count));
    return Math.min(fieldBitsMax, wantedWidth);
  });
}

/** A widened field has room for this many times the present values. */
const growth = 8;

/** The number of bits needed for this many values. */
function bitsFor(count: number): number {
  return Math.max(1, Math.ceil(Math.log2(count)));
}

function bitsOf(bits: readonly number[], { variable }: Component): number {
  return bits[variable.index]!;
}

/** Groups of components that share words: those of one server or client, those of pairs, and global ones. */
function wordGroups(components: readonly Component[]): Component[][] {
  const groups = new Map<unknown, Component[]>();
  for (const component of components) {
    // The path of `msgs[s1][s2]` is [s1, s2], and that of a plain variable is empty.
    const { path } = component;
    const key = path.length === 1 ? path[0] : path.length;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [component]);
    else group.push(component);
  }
  return [...groups.values()];
}
