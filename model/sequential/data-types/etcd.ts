import { compareNumbers, isLongInteger } from "../../history/long-integers.ts";
import type { Json } from "../../json.ts";
import type { Call, SequentialSpecification } from "../specification.ts";
import { refusal } from "./refusal.ts";

type Fields = { readonly [name: string]: Json };

/** 64-bit values, which often do not fit into a JavaScript number. */
type LeaseId = number | string;
const noLease: LeaseId = 0;

interface Entry {
  readonly value: string;
  readonly modRevision: number;
  readonly version: number;
  readonly lease: LeaseId;
}

export interface EtcdState {
  readonly revision: number;
  readonly keys: { readonly [key: string]: Entry };
  readonly leases: readonly LeaseId[];
}

const requestTypes = ["range", "txn", "leaseGrant", "leaseRevoke", "defragment", "compact"];

/**
 * etcd's key-value store as etcd's robustness tests record it: calls are named by the request's type, the
 * argument is that type's request and the result the whole response, with the field names of the report.
 * Modelled after the deterministic model of those tests (github.com/etcd-io/etcd, tests/robustness/model).
 *
 * The store has one *revision*, which each request that changes a key raises by one. A key has the revision
 * of its last put (`modRevision`), the number of its puts (`version`), and perhaps a *lease*, with which it
 * is deleted. A `txn` tests conditions, and then runs one of two lists of operations. Every put is in a
 * `txn`.
 *
 * Differs: reads of an older revision, defragmentation and compaction may return anything.
 */
export function etcd(): SequentialSpecification<EtcdState> {
  return {
    name: "etcd",
    initial: { revision: 1, keys: {}, leases: [] },
    key: (state) => JSON.stringify([state.revision, Object.entries(state.keys).sort(byKey), state.leases]),
    step: (state, call) => {
      if (!requestTypes.includes(call.f)) return [];
      const { next, response } = applyRequest(state, call);
      if (call.result === undefined || response === undefined) return [next];
      return matchesRecorded(response, call.result as Fields) ? [next] : [];
    },
    readOnly: (call) =>
      call.f === "range" || call.f === "defragment" || call.f === "compact" || isReadOnlyTxn(call),
    refuse: (call) => refusal(call, requestTypes),
    describeState: (state) =>
      `revision ${String(state.revision)}, ${String(Object.keys(state.keys).length)} keys`,
  };
}

const byKey = (a: readonly [string, unknown], b: readonly [string, unknown]): number =>
  a[0] < b[0] ? -1 : 1;

// Reports are written by Go, so a missing field has the zero value of its type.
const asFields = (value: Json | undefined): Fields =>
  typeof value === "object" && value !== null ? (value as Fields) : {};
const asList = (value: Json | undefined): readonly Fields[] =>
  Array.isArray(value) ? (value as readonly Fields[]) : [];
const asText = (value: Json | undefined): string => (typeof value === "string" ? value : "");
const asNumber = (value: Json | undefined): number => (typeof value === "number" ? value : 0);
const asLease = (value: Json | undefined): LeaseId => (isLongInteger(value) ? value : asNumber(value));
/** Reports contain long values as their hash. */
const contentOf = (value: Json | undefined): string => {
  const { Value, Hash } = asFields(value);
  return asNumber(Hash) === 0 ? `=${asText(Value)}` : `#${String(Hash)}`;
};

/** For a range request that asked for keys only. */
const noContent: string = contentOf({});

interface ExpectedResponse {
  readonly revision: number;
  /** The results as a canonical text. A recorded response is converted to the same form for comparison. */
  readonly body: string;
}

/** The next state, and the response that etcd must give; undefined if any response is allowed. */
function applyRequest(
  state: EtcdState,
  call: Call,
): { readonly next: EtcdState; readonly response: ExpectedResponse | undefined } {
  const request = asFields(call.argument);
  if (call.f === "range") {
    const readsLatestRevision = asNumber(request["Revision"]) === 0;
    if (!readsLatestRevision) return { next: state, response: undefined };
    return { next: state, response: { revision: state.revision, body: readRange(state, request) } };
  }
  if (call.f === "txn") return applyTransaction(state, request);
  if (call.f === "leaseGrant") {
    const next = { ...state, leases: [...state.leases, asLease(request["LeaseID"])].sort(compareNumbers) };
    return { next, response: { revision: state.revision, body: "" } };
  }
  if (call.f === "leaseRevoke") {
    const next = revokeLease(state, asLease(request["LeaseID"]));
    return { next, response: { revision: next.revision, body: "" } };
  }
  return { next: state, response: undefined };
}

function revokeLease(state: EtcdState, lease: LeaseId): EtcdState {
  const kept = Object.entries(state.keys).filter(([, entry]) => entry.lease !== lease);
  const deleted = kept.length < Object.keys(state.keys).length;
  return {
    revision: state.revision + (deleted ? 1 : 0),
    keys: Object.fromEntries(kept),
    leases: state.leases.filter((other) => other !== lease),
  };
}

function applyTransaction(
  state: EtcdState,
  request: Fields,
): { readonly next: EtcdState; readonly response: ExpectedResponse } {
  const hasFailed = !asList(request["Conditions"]).every((condition) => isMet(condition, state));

  let next = state;
  const results: string[] = [];
  for (const operation of asList(request[hasFailed ? "OperationsOnFailure" : "OperationsOnSuccess"])) {
    if (operation["Type"] === "put-operation") {
      next = applyPut(next, asFields(operation["Put"]), state.revision + 1);
      results.push(resultText(nothingRead, 0));
    } else if (operation["Type"] === "delete-operation") {
      const key = asText(asFields(operation["Delete"])["Key"]);
      results.push(resultText(nothingRead, Object.hasOwn(next.keys, key) ? 1 : 0));
      const { [key]: _deleted, ...keys } = next.keys;
      next = { ...next, keys };
    } else results.push(resultText(readRange(next, asFields(operation["Range"])), 0));
  }

  // All writes of a transaction share one new revision.
  if (next.keys !== state.keys && hasChangedKeys(state, next))
    next = { ...next, revision: state.revision + 1 };
  return { next, response: { revision: next.revision, body: transactionText(hasFailed, results) } };
}

/** A condition expects a version, or else a modRevision. Both are 0 for a key that does not exist. */
function isMet(condition: Fields, state: EtcdState): boolean {
  const entry = state.keys[asText(condition["Key"])];
  const version = asNumber(condition["ExpectedVersion"]);
  if (version > 0) return (entry?.version ?? 0) === version;
  return (entry?.modRevision ?? 0) === asNumber(condition["ExpectedRevision"]);
}

function applyPut(state: EtcdState, options: Fields, revision: number): EtcdState {
  const key = asText(options["Key"]);
  const lease = asLease(options["LeaseID"]);
  if (lease !== noLease && !state.leases.includes(lease)) return state;
  const version = (state.keys[key]?.version ?? 0) + 1;
  const entry: Entry = { value: contentOf(options["Value"]), modRevision: revision, version, lease };
  return { ...state, keys: { ...state.keys, [key]: entry } };
}

/** Deleting nothing creates a new object, but not a new revision. */
function hasChangedKeys(before: EtcdState, after: EtcdState): boolean {
  const old = Object.keys(before.keys);
  const now = Object.keys(after.keys);
  return old.length !== now.length || now.some((key) => before.keys[key] !== after.keys[key]);
}

function readRange(state: EtcdState, options: Fields): string {
  const start = asText(options["Start"]);
  const end = asText(options["End"]);
  const limit = asNumber(options["Limit"]);
  const entries = Object.entries(state.keys).filter(([key]) =>
    end === "" ? key === start : key >= start && key < end,
  );
  entries.sort(byKey);
  const limited = limit > 0 ? entries.slice(0, limit) : entries;
  const shown = options["CountOnly"] === true ? [] : limited;
  const isKeysOnly = options["KeysOnly"] === true;
  return rangeText(
    shown.map(([key, entry]) => [key, isKeysOnly ? noContent : entry.value, entry.modRevision]),
    entries.length,
  );
}

function rangeText(
  entries: readonly (readonly [key: string, content: string, modRevision: number])[],
  count: number,
): string {
  return JSON.stringify([entries, count]);
}

const nothingRead = rangeText([], 0);

/** The canonical text of one operation in a transaction: what it has read, and how many keys it deleted. */
function resultText(range: string, deleted: number): string {
  return `${range}-${String(deleted)}`;
}

function transactionText(hasFailed: boolean, results: readonly string[]): string {
  return `${String(hasFailed)} ${results.join(" ")}`;
}

function recordedRange(response: Fields): string {
  const entries = asList(response["KVs"]).map(
    (pair) => [asText(pair["Key"]), contentOf(pair["Value"]), asNumber(pair["ModRevision"])] as const,
  );
  return rangeText(entries, asNumber(response["Count"]));
}

/** Compares only what the report has recorded: a partial response has just a revision. */
function matchesRecorded(response: ExpectedResponse, recorded: Fields): boolean {
  const revision = asNumber(recorded["Revision"]);
  if (revision > 0 && revision !== response.revision) return false;
  if (recorded["PartialResponse"] === true) return true;

  const { Range: range, Txn: txn } = recorded;
  if (typeof range === "object" && range !== null) return response.body === recordedRange(range as Fields);
  if (typeof txn !== "object" || txn === null) return true;
  const { Failure: hasFailed, Results: results } = txn as Fields;
  const texts = asList(results).map((result) =>
    resultText(recordedRange(result), asNumber(result["Deleted"])),
  );
  return response.body === transactionText(hasFailed === true, texts);
}

function isReadOnlyTxn(call: Call): boolean {
  if (call.f !== "txn") return false;
  const request = asFields(call.argument);
  const operations = [...asList(request["OperationsOnSuccess"]), ...asList(request["OperationsOnFailure"])];
  return operations.every((operation) => operation["Type"] === "range-operation");
}
