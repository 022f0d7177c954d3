import { EventError } from "../../errors.ts";
import type { Event } from "../../history/events.ts";
import { type Json, type JsonObject, fieldsOf, isRecord } from "../../json.ts";
import { type FieldKind, fieldKinds, wrongStatField } from "./field-kinds.ts";
import {
  type Field,
  compounds,
  operationFieldNames,
  reportFields,
  requestFields,
  responseFields,
} from "./history-tables.ts";
import type { ClientRequest, WatchEventType } from "./operations.ts";
import { eventTypeSpellings } from "./spellings.ts";

/*
 * Validates the fields of a history of znode operations (history-tables.ts). A history can come from
 * anywhere, so malformed events are refused before a checker sees them.
 */

type Op = ClientRequest["op"];

export const syncedPrefix = "sync+";

/** Whether `f` names a sync followed by a read. */
export function isSynced(f: string): boolean {
  return f.startsWith(syncedPrefix);
}

const operationsByName: ReadonlyMap<string, Op> = new Map(
  (Object.keys(requestFields) as Op[]).flatMap((op) => [
    [op, op],
    [syncedPrefix + op, op],
  ]),
);

/** getData for `getData` and `sync+getData`; undefined if `f` is not a ZooKeeper operation. */
export function operationNamed(f: string): Op | undefined {
  return operationsByName.get(f);
}

/**
 * The operation of an invocation, after checking that its value has the required fields. Undefined if `f` is
 * not a ZooKeeper operation. Throws InputError if a field is missing or has the wrong type.
 */
export function checkedOperation(event: Event): Op | undefined {
  const op = operationNamed(event.f);
  if (op === undefined) return undefined;
  const fields = objectOf(event);
  checkNames(event, fields);
  checkFields(event, fields, requestFields[op]);
  if (op !== "multi" && op !== "multiRead") return op;

  const { parts } = compounds[op];
  for (const operation of fields["operations"] as readonly Json[]) {
    const part = fieldsOf(operation);
    const partOp = parts.find((each) => each === part["op"]);
    if (partOp === undefined)
      throw unusable(event, `every sub-operation of a ${op} to be a ${alternatives(parts)}`);
    checkNames(event, part);
    checkFields(event, part, requestFields[partOp]);
  }
  return op;
}

function alternatives(names: readonly string[]): string {
  return `${names.slice(0, -1).join(", ")} or ${names.at(-1)}`;
}

/** Throws InputError for a success that names an error. */
export function checkError(completion: Event): void {
  if (completion.type === "ok" && completion.error !== undefined)
    throw unusable(completion, "error to be absent, or the type fail");
}

/** Checks that a server's response has the right form for its operation. Throws InputError if it does not. */
export function checkResponse(completion: Event, op: Op): void {
  const isOk = completion.type === "ok";
  // An error has no fields to check. Only a failed multi may have some: the result of each part.
  if (!isOk && op !== "multi") return;
  const fields = objectOf(completion);
  if (!isOk && fields["results"] === undefined) return;
  checkNames(completion, fields);
  checkFields(completion, fields, responseFields(op));
  if (op !== "multi" && op !== "multiRead") return;

  const { resultsField, results } = compounds[op];
  for (const each of (fields[resultsField] ?? []) as readonly Json[]) {
    const result = fieldsOf(each);
    const expected = results.get(result["op"] as string);
    if (expected === undefined)
      throw unusable(
        completion,
        `every result of a ${op} to have its op: ${alternatives([...results.keys()])}`,
      );
    checkFields(completion, result, expected, ` in a result of the ${op}`);
  }
}

/** Checks the value of an event that `reportFields` lists. Throws InputError if it has the wrong form. */
export function checkReport(event: Event): void {
  const byName = typeof event.process === "string" ? reportFields.get(event.process) : undefined;
  if (byName === undefined) return;
  const fields = byName.get(event.f);
  if (fields === undefined) throw unusable(event, `f to be ${alternatives([...byName.keys()])}`);
  checkFields(event, objectOf(event), fields);
}

/** The type of a watch event. Throws InputError if ZooKeeper has no such type. */
export function checkedEventType(event: Event): WatchEventType {
  const type = eventTypeSpellings.get(event.f);
  if (type === undefined) throw unusable(event, "f to be the type of a watch event, such as NodeDeleted");
  return type;
}

/** An event's value as an object. Throws InputError if it is not one. */
export function objectOf(event: Event): JsonObject {
  if (!isRecord(event.value)) throw unusable(event, "its value to be an object with the request's fields");
  return event.value;
}

function checkNames(event: Event, value: JsonObject): void {
  for (const name in value)
    if (!operationFieldNames.has(name))
      throw unusable(event, `only fields of ZooKeeper's operations${butIs(name, "one")}`);
}

function checkFields(event: Event, value: JsonObject, fields: readonly Field[], place = ""): void {
  for (const { 0: name, 1: kind, 2: presence } of fields) {
    if (presence !== "optional" || value[name] !== undefined) checkField(event, value, name, kind, place);
  }
}

function checkField(event: Event, fields: JsonObject, name: string, kind: FieldKind, place = ""): void {
  const value = fields[name];
  if (fieldKinds[kind].is(value)) return;
  const inner = kind === "whole" && isRecord(value) ? wrongStatField(value) : undefined;
  const found = inner === undefined ? butIs(value) : butIs(fieldsOf(value)[inner], `${name}.${inner}`);
  throw unusable(event, `${name}${place} to be ${kind}${found}`);
}

const shownCharactersMax = 40;

function butIs(value: Json | undefined, subject = "it"): string {
  const shown = JSON.stringify(value) ?? "missing";
  return `, but ${subject} is ${shown.length <= shownCharactersMax ? shown : `${shown.slice(0, shownCharactersMax)}...`}`;
}

export function text(event: Event, fields: JsonObject, name: string): string {
  checkField(event, fields, name, "text");
  return fields[name] as string;
}

export function integer(event: Event, fields: JsonObject, name: string): number {
  checkField(event, fields, name, "integer");
  return fields[name] as number;
}

function unusable(event: Event, expected: string): EventError {
  return new EventError(
    event.index,
    `${event.type} ${event.f} of ${event.process}: expected ${expected}`,
    "docs/zookeeper-history.md has the format; for another type of history, use --as",
  );
}
