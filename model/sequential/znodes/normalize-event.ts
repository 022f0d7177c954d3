import { type Json, isRecord } from "../../json.ts";
import { fieldKinds, isWrittenSession, readInteger, readSession, readStat } from "./field-kinds.ts";
import { operationNamed } from "./history-fields.ts";
import { watchesProcess } from "./history-form.ts";
import {
  type Field,
  compounds,
  reportFields,
  requestFields,
  responseFields,
  watchEventFields,
} from "./history-tables.ts";
import type { ClientRequest, ErrorCode } from "./operations.ts";
import { eventTypeSpellings } from "./spellings.ts";
import { errorNamed, notUnderstood, partErrorSpellings } from "./error-spellings.ts";
import { outcomeOfFailure } from "./failures.ts";

type Fields = Record<string, Json | undefined>;

/** A client raises these by itself, also for a request that a server may have got. */
const clientErrors: ReadonlySet<Json | undefined> = new Set<ErrorCode>([
  "ConnectionLoss",
  "OperationTimeout",
  "RequestTimeout",
  "SessionExpired",
]);

/**
 * Rewrites a freshly parsed event of a ZooKeeper history in place, from what clients give to the form that
 * zabcheck writes. It refuses nothing, because the type of the history is not known yet. What it does not
 * understand stays as it is, for the validation (history-fields.ts).
 */
export function normalizeEvent(parsed: unknown): void {
  if (!isRecord(parsed)) return;
  const event = parsed as Fields;
  const { process, f, value } = event;
  const { session } = event;
  if (session !== undefined && !isWrittenSession(session))
    setOrDelete(event, "session", readSession(session));
  if (!isRecord(value)) return;

  const op = typeof f === "string" ? operationNamed(f) : undefined;
  if (op !== undefined) normalizeOperation(event, op, value);
  else if (process === watchesProcess) normalizeWatchEvent(event, value);
  else if (typeof process === "string") normalizeFields(value, reportFields.get(process)?.get(f as string));
}

function normalizeOperation(event: Fields, op: ClientRequest["op"], value: Fields): void {
  normalizeEvidence(event);
  const compound = op === "multi" || op === "multiRead" ? compounds[op] : undefined;
  if (event["type"] === "invoke") {
    normalizeFields(value, requestFields[op]);
    for (const part of recordsIn(compound && value["operations"]))
      normalizeFields(
        part,
        compound!.parts.includes(part["op"] as typeof op)
          ? requestFields[part["op"] as typeof op]
          : undefined,
      );
    return;
  }

  // Clients return null where the server has sent an error.
  if (op === "exists" && event["type"] === "ok" && value["stat"] === null) {
    event["type"] = "fail";
    event["error"] ??= "NoNode";
  }
  normalizeFields(value, responseFields(op));
  for (const result of recordsIn(compound && value[compound.resultsField]))
    normalizeFields(result, compound!.results.get(result["op"] as string));
  if (event["error"] !== undefined || event["type"] === "fail") normalizeError(event, event["error"] ?? null);
}

function normalizeError(event: Fields, given: Json): void {
  const error = errorNamed(given);
  const isNone =
    given === null || (event["type"] === "ok" && partErrorSpellings.get(given as string) === "ok");
  setOrDelete(event, "error", isNone ? null : (error ?? (typeof given === "number" ? String(given) : given)));

  if (event["type"] !== "fail") return;

  const { zxid, xid, session } = event;
  // Only the reply's header shows that a server has sent such an error, and a client does not reveal its xid.
  const isFromServer = zxid !== undefined && (xid !== undefined || given === "SessionExpired");
  // Other data types have a `create` or `delete` too. There, `fail` means what it says.
  const isOfZookeeper = session !== undefined || zxid !== undefined;
  const isUnknown = clientErrors.has(error)
    ? !isFromServer
    : isOfZookeeper && outcomeOfFailure(event["error"], Number(zxid ?? -1)) === "unknown";
  if (!isUnknown) return;
  event["type"] = "info";
  delete event["zxid"];
  if (error === undefined) event["error"] = notUnderstood + JSON.stringify(given);
}

function normalizeWatchEvent(event: Fields, value: Fields): void {
  normalizeEvidence(event);
  event["f"] = eventTypeSpellings.get(event["f"] as string) ?? event["f"];
  value["watchZxid"] ??= event["zxid"] ?? -1;
  normalizeFields(value, watchEventFields);
}

function normalizeEvidence(event: Fields): void {
  const { zxid, xid, server, stat } = event;
  if (zxid !== undefined && typeof zxid !== "number") setOrDelete(event, "zxid", readInteger(zxid));
  if (xid !== undefined && typeof xid !== "number") setOrDelete(event, "xid", readInteger(xid));
  if (server === null) delete event["server"];
  if (stat !== undefined) setOrDelete(event, "stat", readStat(stat));
}

function normalizeFields(value: Fields, fields: readonly Field[] | undefined): void {
  for (const { 0: name, 1: kind, 2: presence } of fields ?? []) {
    const given = value[name];
    if (given === undefined) continue;
    const { is, read } = fieldKinds[kind];
    const normal = read === undefined ? given : read(given);
    if (given === null && presence === "optional" && !is(null)) delete value[name];
    else if (normal !== given) value[name] = normal;
  }
}

/** Many recorders write null for a field that they do not know. */
function setOrDelete(fields: Fields, name: string, value: Json): void {
  if (value === null) delete fields[name];
  else fields[name] = value;
}

const noRecords: readonly Fields[] = [];

function recordsIn(list: Json | undefined): readonly Fields[] {
  return Array.isArray(list) ? (list.filter((each) => isRecord(each)) as Fields[]) : noRecords;
}
