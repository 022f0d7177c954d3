import { createHash } from "node:crypto";
import { FiniteSet, isCollection, ModelError, type Value } from "../../../../model/specification/index.ts";

/*
 * The audit handles values with its own code, so that it shares no mistake with the engine's hashes, ids and
 * layouts.
 */

export type Fields = Record<string, Value>;

/** Replaces the identities in a text. */
export type Rename = (text: string) => string;

export const unchanged: Rename = (text) => text;

/** Renames identities, such as `<s1>`, by pairs of old and new name. It also finds them in a longer text. */
export function makeRename(pairs: Iterable<readonly [unknown, unknown]>): Rename {
  const images = new Map(pairs as Iterable<readonly [string, string]>);
  return (text) =>
    images.get(text) ??
    (text.includes("<") ? text.replaceAll(/<[^<>]+>/g, (each) => images.get(each) ?? each) : text);
}

/**
 * The items in the order with this number. The numbers below `items.length!` give all orders (Lehmer's code).
 */
export function nthPermutation<T>(items: readonly T[], number: number): T[] {
  const rest = [...items];
  let digits = number;
  return items.map(() => {
    // Each digit picks one of the remaining items. For a, b, c the number 4 picks b (4 % 3), then c, then a.
    const at = digits % rest.length;
    digits = Math.floor(digits / rest.length);
    return rest.splice(at, 1)[0]!;
  });
}

/**
 * A longer text is replaced by its digest. Otherwise a value whose parts are shared could have a text of
 * exponential length.
 */
const textMax = 4000;

/**
 * Writes values as texts that two values share exactly when they are equal after a renaming. Fields and the
 * members of sets are sorted: `{ b: [2, 1], a: setOf(2, 1) }` becomes `(a:{1,2},b:[2,1])`.
 */
export class ValueTexts {
  readonly rename: Rename;
  /** The objects that were written. States before and after a step have most parts in common. */
  readonly textCache: Map<object, string> = new Map();

  constructor(rename: Rename = unchanged) {
    this.rename = rename;
  }

  readonly textOf = (value: Value): string => {
    if (typeof value === "string") return JSON.stringify(this.rename(value));
    if (typeof value === "bigint") return `${value}n`;
    if (typeof value !== "object" || value === null) return Object.is(value, -0) ? "-0" : String(value);
    let text = this.textCache.get(value);
    if (text !== undefined) return text;
    text = this.#ofObject(value);
    if (text.length > textMax) text = createHash("sha1").update(text).digest("hex");
    this.textCache.set(value, text);
    return text;
  };

  #ofObject(value: Value & object): string {
    rejectUnstorableKeys(value);
    if (Array.isArray(value)) return `[${[...(value as Value[])].map(this.textOf).join()}]`;
    if (value instanceof FiniteSet) return `{${[...value].map(this.textOf).sort().join()}}`;
    // A Map or a Set is not sorted, because its order of insertion is part of its value.
    if (isCollection(value)) return `${value.constructor.name}(${[...value].map(this.textOf).join()})`;
    const fields = Object.keys(value).map(
      (name) => `${this.rename(name)}:${this.textOf((value as Fields)[name]!)}`,
    );
    return `(${fields.sort().join()})`;
  }
}

function rejectUnstorableKeys(value: object): void {
  // The keys of a list begin with its indices, so a further key is a property.
  const extra = Array.isArray(value) ? Object.keys(value)[value.length] : undefined;
  if (extra !== undefined)
    throw new ModelError(
      `makes a list with the property '${extra}', which a state cannot keep: use a record`,
    );
  if (Object.getOwnPropertySymbols(value).length > 0)
    throw new ModelError("uses a symbol as a key, which a state cannot keep: use a string");
}

/** The keys of a state that hold tables, as a tree: each maps to the keys of its nested tables. */
export type Tables = ReadonlyMap<string, Tables>;

/**
 * The tables of a state: variables, and entries of tables, whose keys are all identities. `depthOf` limits
 * their nesting.
 */
export function tablesOf(state: Fields, depthOf: (key: string) => number): Tables {
  const isTable = (value: Value): boolean => {
    const keys = typeof value === "object" && value !== null ? Object.keys(value) : [];
    return keys.length > 0 && keys.every((key) => /^<[^<>]+>$/.test(key));
  };
  const inner = Object.entries(state).filter(([key, value]) => depthOf(key) !== 0 && isTable(value));
  return new Map(inner.map(([key, table]) => [key, tablesOf(table as Fields, () => depthOf(key) - 1)]));
}

/**
 * Returns a function that makes drafts. A draft is the `next` that an action assigns to: a copy of the state
 * that has its own tables, and shares all other values.
 */
export function draftFactory(state: Fields, tables: Tables): () => Fields {
  const inner = [...tables].map(([key, nested]) => ({
    key,
    draft: draftFactory(state[key] as Fields, nested),
  }));
  // V8 copies an object much faster if it was made in one piece.
  const original = Object.fromEntries(Object.entries(state));
  return () => {
    const draft = { ...original };
    for (const each of inner) draft[each.key] = each.draft();
    return draft;
  };
}

/** The entries that differ between two states, each as `path=value`, in any order. */
export function changesOf(
  before: Fields,
  after: Fields,
  tables: Tables,
  texts: ValueTexts,
  path = "",
): string[] {
  const changes: string[] = [];
  for (const key in before) {
    const old: Value = before[key]!;
    const value: Value = after[key]!;
    if (Object.is(old, value)) continue;
    const name = path === "" ? key : `${path}[${texts.rename(key)}]`;
    // A draft has its own copy of each table, so a table is always a new object. Its entries decide.
    const inner = tables.get(key);
    if (inner !== undefined) changes.push(...changesOf(old as Fields, value as Fields, inner, texts, name));
    else if (texts.textOf(old) !== texts.textOf(value)) changes.push(`${name}=${texts.textOf(value)}`);
  }
  return changes;
}
