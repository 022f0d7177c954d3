import { type Json, type JsonObject, fieldsOf, isRecord } from "../../json.ts";

/*
 * Migrations run before validation, so they may get any JSON. These edits leave alone what has another shape
 * than they expect, and the schema then reports it.
 */

/** What a migration needs from the reader of its file. */
export interface MigrationContext {
  /** Is told what could not be carried over, and what the user can do about it. */
  readonly note: (sentence: string) => void;
  /** `withIncidents` of checkers/, which this module may not import. */
  readonly withIncidents: Edit;
}

/** Turns one form of a file into the next. It does not change its argument. */
export type Migration = (content: Json, context: MigrationContext) => Json;

export type Edit = (value: Json) => Json;

/** Edits those of these fields that an object has. */
export function inFields(edits: { readonly [name: string]: Edit }): Edit {
  return (value) => {
    if (!isRecord(value)) return value;
    const present = Object.entries(edits).filter(([name]) => value[name] !== undefined);
    return { ...value, ...Object.fromEntries(present.map(([name, edit]) => [name, edit(value[name]!)])) };
  };
}

/** Edits each item of a list. */
export function inItems(edit: Edit): Edit {
  return (value) => (Array.isArray(value) ? value.map((item: Json) => edit(item)) : value);
}

/** Renames fields in their places. A field stays if its new name is taken, so that no value is lost. */
export function renaming(names: { readonly [from: string]: string }): Edit {
  return (value) => {
    if (!isRecord(value)) return value;
    const nameOf = (name: string): string =>
      Object.hasOwn(names, name) && !Object.hasOwn(value, names[name]!) ? names[name]! : name;
    return Object.fromEntries(Object.entries(value).map(([name, field]) => [nameOf(name), field]));
  };
}

export function inTurn(...edits: readonly Edit[]): Edit {
  return (value) => edits.reduce((edited, edit) => edit(edited), value);
}

export function itemsOf(value: Json | undefined): readonly Json[] {
  return Array.isArray(value) ? (value as readonly Json[]) : [];
}

export function objectsOf(value: Json | undefined): readonly JsonObject[] {
  return itemsOf(value).map(fieldsOf);
}

export function stringsOf(value: Json | undefined): readonly string[] {
  return itemsOf(value).filter((item) => typeof item === "string");
}
