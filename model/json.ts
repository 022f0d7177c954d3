/** A value that JSON can carry. */
export type Json = null | boolean | number | string | readonly Json[] | JsonObject;
export type JsonObject = { readonly [key: string]: Json };

/** True for an object that is neither null nor an array. */
export function isRecord(value: Json | undefined): value is JsonObject;
export function isRecord(value: unknown): value is { readonly [key: string]: unknown };
export function isRecord(value: unknown): boolean {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** The fields of an object. Any other value has none. */
export function fieldsOf(value: Json | undefined): JsonObject {
  return isRecord(value) ? value : {};
}

/** An equal string that V8 compares and looks up by its address, as it does the names of properties. */
export function uniqueString(text: string): string {
  return Object.keys({ [text]: null })[0]!;
}
