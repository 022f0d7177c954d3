import { EventError } from "../../errors.ts";
import { type Event, isStat } from "../../history/events.ts";
import { type Json, type JsonObject, isRecord } from "../../json.ts";
import type { ClientRequest } from "./operations.ts";

/*
 * Validates the fields of a history of znode operations (history-form.ts). A history can come from anywhere,
 * so malformed events are refused before a checker sees them.
 */

export const syncedPrefix = "sync+";

/** Whether `f` names a sync followed by a read. */
export function isSynced(f: string): boolean {
  return f.startsWith(syncedPrefix);
}

/** Each is worded so that it completes an error: "expected path to be text". */
type FieldKind =
  | "text"
  | "text or null"
  | "integer"
  | "a list of text"
  | "a list of entries {permissions, scheme, id}"
  | "a list of entries {scheme, id}"
  | "a list of results"
  | "a list of operations"
  | "a create mode";

const path = ["path", "text"] as const;
const version = ["version", "integer"] as const;
const neededFields: { readonly [op in ClientRequest["op"]]: readonly (readonly [string, FieldKind])[] } = {
  create: [path, ["data", "text or null"], ["mode", "a create mode"]],
  delete: [path, version],
  setData: [path, ["data", "text or null"], version],
  check: [path, version],
  exists: [path],
  getData: [path],
  getChildren: [path],
  getACL: [path],
  setACL: [path, ["acl", "a list of entries {permissions, scheme, id}"], version],
  sync: [path],
  multi: [["operations", "a list of operations"]],
  addWatch: [path, ["mode", "text"]],
  removeWatches: [path, ["kind", "text"]],
  setWatches: [
    ["relativeZxid", "integer"],
    ["data", "a list of text"],
    ["exists", "a list of text"],
    ["children", "a list of text"],
    ["persistent", "a list of text"],
    ["persistentRecursive", "a list of text"],
  ],
  addAuth: [
    ["scheme", "text"],
    ["auth", "text"],
  ],
  reconfig: [],
  closeSession: [],
  multiRead: [["operations", "a list of operations"]],
  getEphemerals: [],
  getAllChildrenNumber: [path],
  checkWatches: [path],
  whoAmI: [],
};

export const createModes: ReadonlySet<Json> = new Set([
  "persistent",
  "persistent-sequential",
  "ephemeral",
  "ephemeral-sequential",
  "container",
  "persistent-ttl",
  "persistent-sequential-ttl",
]);

const kinds: { readonly [kind in FieldKind]: (value: Json | undefined) => boolean } = {
  text: (value) => typeof value === "string",
  "text or null": (value) => typeof value === "string" || value === null,
  integer: (value) => Number.isSafeInteger(value),
  "a list of text": (value) => Array.isArray(value) && value.every((each) => typeof each === "string"),
  "a list of entries {permissions, scheme, id}": (value) => Array.isArray(value) && value.every(isAclEntry),
  "a list of entries {scheme, id}": (value) => Array.isArray(value) && value.every(isIdentity),
  "a list of results": (value) =>
    Array.isArray(value) && value.every((each) => isRecord(each) && typeof each["op"] === "string"),
  "a list of operations": (value) => Array.isArray(value),
  "a create mode": (value) => value !== undefined && createModes.has(value),
};

function isIdentity(value: Json): value is JsonObject {
  return isRecord(value) && typeof value["scheme"] === "string" && typeof value["id"] === "string";
}

function isAclEntry(value: Json): boolean {
  return isIdentity(value) && Number.isSafeInteger(value["permissions"]);
}

/**
 * The operation of an invocation (getData for `sync+getData`), after checking that its value has the required
 * fields. Undefined if `f` is not a ZooKeeper operation. Throws InputError if a field is missing or has the
 * wrong type.
 */
export function checkedOperation(event: Event): ClientRequest["op"] | undefined {
  // `f` can be any text. It is an operation only if `neededFields` lists it.
  const op = (isSynced(event.f) ? event.f.slice(syncedPrefix.length) : event.f) as ClientRequest["op"];
  if (!Object.hasOwn(neededFields, op)) return undefined;
  const fields = objectOf(event);
  checkRequest(event, op, fields);
  if (op !== "multi" && op !== "multiRead") return op;
  for (const operation of fields["operations"] as readonly Json[]) {
    // A part that is not an object has no `op`, and so fails the test below.
    const sub = isRecord(operation) ? operation : {};
    const subOp = sub["op"];
    if (typeof subOp !== "string" || !partsOf[op].includes(subOp))
      throw unusable(
        event,
        `every sub-operation of a ${op} to be a ${partsOf[op].join(", ").replace(/, (?=\w+$)/, " or ")}`,
      );
    checkRequest(event, subOp as ClientRequest["op"], sub);
  }
  return op;
}

const partsOf = { multi: ["create", "delete", "setData", "check"], multiRead: ["getData", "getChildren"] };

function checkRequest(event: Event, op: ClientRequest["op"], fields: JsonObject): void {
  for (const [name, kind] of neededFields[op]) checkField(event, fields, name, kind);
  if (op !== "create") return;
  checkOptional(event, fields, "acl", "a list of entries {permissions, scheme, id}");
  checkOptional(event, fields, "ttlMs", "integer");
}

/** Checks that a server's response has the right form for its operation. Throws InputError if it does not. */
export function checkResponse(completion: Event, op: ClientRequest["op"]): void {
  const isOk = completion.type === "ok";
  // An error has no fields to check. Only a failed multi has some: the result of each part.
  if (!isOk && op !== "multi") return;
  const fields = objectOf(completion);
  if (op === "multi") {
    // Only a multi that failed may lack its results.
    if (isOk || fields["results"] !== undefined) checkResults(completion, fields["results"]);
    return;
  }
  checkResult(completion, op, fields);
}

function checkResult(event: Event, op: Json | undefined, fields: JsonObject): void {
  if (op === "create") checkField(event, fields, "path", "text");
  else if (op === "getData") checkOptional(event, fields, "data", "text or null");
  else if (op === "getChildren") checkOptional(event, fields, "children", "a list of text");
  else if (op === "getACL")
    checkOptional(event, fields, "acl", "a list of entries {permissions, scheme, id}");
  else if (op === "getEphemerals") checkOptional(event, fields, "ephemerals", "a list of text");
  else if (op === "getAllChildrenNumber") checkOptional(event, fields, "count", "integer");
  else if (op === "whoAmI") checkOptional(event, fields, "identities", "a list of entries {scheme, id}");
  else if (op === "error") checkField(event, fields, "error", "text");
  else if (op === "multiRead") {
    checkOptional(event, fields, "reads", "a list of results");
    for (const read of (fields["reads"] ?? []) as readonly JsonObject[]) checkResult(event, read["op"], read);
  }
  if (fields["stat"] !== undefined && !isStat(fields["stat"])) throw unusable(event, "stat to be whole");
}

function checkResults(event: Event, results: Json | undefined): void {
  if (!Array.isArray(results)) throw unusable(event, "results to be a list");
  for (const result of results as readonly Json[]) {
    const fields = isRecord(result) ? result : {};
    if (typeof fields["op"] !== "string") throw unusable(event, "every result of a multi to have its op");
    if (fields["op"] === "create") checkField(event, fields, "path", "text");
    else if (fields["op"] === "error") checkField(event, fields, "error", "text");
    const { stat } = fields;
    // The result of a setData must have a Stat. In other results it is optional, but must be whole.
    const isStatValid = stat === undefined ? fields["op"] !== "setData" : isStat(stat);
    if (!isStatValid) throw unusable(event, "stat in a result of the multi to be whole");
  }
}

/** An event's value as an object. Throws InputError if it is not one. */
export function objectOf(event: Event): JsonObject {
  if (!isRecord(event.value)) throw unusable(event, "its value to be an object with the request's fields");
  return event.value;
}

function checkOptional(event: Event, fields: JsonObject, name: string, kind: FieldKind): void {
  if (fields[name] !== undefined) checkField(event, fields, name, kind);
}

function checkField(event: Event, fields: JsonObject, name: string, kind: FieldKind): void {
  if (!kinds[kind](fields[name])) throw unusable(event, `${name} to be ${kind}`);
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
    "the history is not one of znode operations; choose another --as",
  );
}
