import type { Event } from "../../../../model/history/index.ts";
import { fieldsOf } from "../../../../model/index.ts";
import { type Json, isRecord } from "../../../../model/json.ts";
import { formatZxid } from "../../../../model/zxid.ts";

/* Requests and responses as people read them: without braces, and never cut in the middle of a value. */

/** The name of a field, and its value as text. */
export type Field = readonly [name: string, value: string];

/** A value by the name of its field: a zxid is "1:10", and an entry of an ACL is "world:anyone:31". */
export function showValue(name: string, value: Json | undefined): string {
  if (value === undefined) return "none";
  if (typeof value === "number")
    return /zxid(?:Seen)?$/i.test(name) && value >= 2 ** 32 ? formatZxid(value) : String(value);
  // Data may be empty, or look like a number or like null.
  if (typeof value === "string") return name === "data" || value === "" ? JSON.stringify(value) : value;
  if (Array.isArray(value)) return `[${value.map((each: Json) => showValue(name, each)).join(", ")}]`;
  if (!isRecord(value)) return String(value);
  const { scheme, id, permissions } = fieldsOf(value);
  if (scheme !== undefined && permissions !== undefined)
    return [scheme, id, permissions].map((each) => (each === "" ? "" : showValue("", each))).join(":");
  return `(${showFields(value)})`;
}

/** "/a data="x" version=3". */
function showFields(value: Json): string {
  if (!isRecord(value)) return showValue("", value);
  const { op, path, ...others } = fieldsOf(value);
  return [
    ...[op, path].flatMap((each) => (each === undefined ? [] : [showValue("", each)])),
    ...Object.entries(others).map(([name, field]) => `${name}=${showValue(name, field)}`),
  ].join(" ");
}

/** One operation of a multi or a multiRead, or a whole operation that has no parts. */
export interface Part {
  readonly request: Json;
  /** Undefined without a response. */
  readonly result: Json | undefined;
}

/** Undefined for an operation without parts. A response repeats the parts of its request. */
export function partsOf({ value }: Event): readonly Part[] | undefined {
  const { operations, results, reads = results } = fieldsOf(value);
  if (!Array.isArray(operations)) return undefined;
  return operations.map((request: Json, at) => ({
    request,
    result: Array.isArray(reads) ? (reads[at] as Json | undefined) : undefined,
  }));
}

/** What a result adds to its request, whose fields it repeats. The fields of its Stat come last. */
export function resultFields({ request, result }: Part): readonly Field[] {
  const asked = fieldsOf(request);
  const { stat, op: _, ...own } = fieldsOf(result);
  const added = Object.entries(own).filter(
    ([name, value]) => JSON.stringify(value) !== JSON.stringify(asked[name]),
  );
  return [...added, ...Object.entries(fieldsOf(stat))].map(([name, value]) => [name, showValue(name, value)]);
}

/** The arguments of a request, or the value of an event that is no operation. "" for a multi. */
export function describeRequest(event: Event): string {
  return event.value === null || partsOf(event) !== undefined ? "" : showFields(event.value);
}

/** A response in short: its error, or its data and version. "" for a multi that has succeeded. */
export function describeResponse(request: Event | undefined, response: Event): string {
  if (response.error !== undefined) return response.error;
  if (response.type !== "ok" || partsOf(response) !== undefined) return "";
  return describeResult({ request: request?.value ?? null, result: response.value });
}

/** "setData /a data="x" → version=3". */
export function describePart(part: Part): string {
  const request = showFields(part.request);
  return part.result === undefined ? request : `${request} → ${describeResult(part) || "ok"}`;
}

/** Of a Stat, only the version is shown. A click on the operation shows the rest. */
function describeResult({ request, result = null }: Part): string {
  if (!isRecord(result)) return result === null && isRecord(request) ? "" : showValue("", result);
  const { stat, ...own } = fieldsOf(result);
  const { version } = fieldsOf(stat);
  return resultFields({ request, result: version === undefined ? own : { ...own, stat: { version } } })
    .map(([name, value]) => (name === "path" || name === "error" ? value : `${name}=${value}`))
    .join(" ");
}
