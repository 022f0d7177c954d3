import {
  FiniteSet,
  identityNamed,
  isIdentity,
  nameOf,
  type Value,
} from "../../../model/specification/index.ts";

/** A value as JSON: identities `{"#id": "s1"}`, sets `{"#set": [...]}`, tables of identities `{"#map": [[key, value], ...]}`. */
export type EncodedValue =
  | null
  | boolean
  | number
  | string
  | readonly EncodedValue[]
  | { readonly [name: string]: EncodedValue };

export function encodeValue(value: Value): EncodedValue {
  if (isIdentity(value)) return { "#id": nameOf(value) };
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof FiniteSet) return { "#set": [...value].map(encodeValue) };
  if (Array.isArray(value)) return (value as readonly Value[]).map(encodeValue);
  const result: Record<string, EncodedValue> = {};
  const map: [EncodedValue, EncodedValue][] = [];
  for (const [name, entry] of Object.entries(value as { readonly [name: string]: Value })) {
    if (isIdentity(name)) map.push([encodeValue(name), encodeValue(entry)]);
    else result[name] = encodeValue(entry);
  }
  return map.length === 0 ? result : { ...result, "#map": map };
}

export function decodeValue(encoded: EncodedValue): Value {
  if (typeof encoded !== "object" || encoded === null) return encoded;
  if (Array.isArray(encoded)) return (encoded as readonly EncodedValue[]).map(decodeValue);
  const record = encoded as { readonly [name: string]: EncodedValue };
  if (typeof record["#id"] === "string") return identityNamed(record["#id"]);
  if (Array.isArray(record["#set"])) return new FiniteSet(record["#set"].map(decodeValue));
  const result: Record<string, Value> = {};
  for (const [name, field] of Object.entries(record)) {
    if (name === "#map") {
      for (const [key, entry] of field as [EncodedValue, EncodedValue][]) {
        result[decodeValue(key) as string] = decodeValue(entry);
      }
    } else result[name] = decodeValue(field);
  }
  return result as Value;
}
