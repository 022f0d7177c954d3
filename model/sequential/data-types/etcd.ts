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
const readOnlyTypes = ["range", "defragment", "compact"];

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
    // Returns the state after the call, or no state if the recorded response is impossible here.
    step: (state, call) => {
      if (!requestTypes.includes(call.f)) return [];
      const { next, response } = applyRequest(state, call);
      // There is nothing to compare if the call was not answered, or if the model allows any response.
      if (call.result === undefined || response === undefined) return [next];
      return matchesRecorded(response, call.result as Fields) ? [next] : [];
    },
    readOnly: (call) => readOnlyTypes.includes(call.f) || isReadOnlyTxn(call),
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
/** A value as "=text", or as "#123" if the report has only its hash. The prefixes keep the two apart. */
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

interface Transition {
  readonly next: EtcdState;
  /** The response that etcd must give; undefined if any response is allowed. */
  readonly response: ExpectedResponse | undefined;
}

function applyRequest(state: EtcdState, call: Call): Transition {
  const request = asFields(call.argument);
  switch (call.f) {
    case "range": {
      const readsLatestRevision = asNumber(request["Revision"]) === 0;
      if (!readsLatestRevision) return { next: state, response: undefined };
      return { next: state, response: { revision: state.revision, body: readRange(state, request) } };
    }
    case "txn":
      return applyTransaction(state, request);
    case "leaseGrant":
      return withEmptyResponse(grantLease(state, asLease(request["LeaseID"])));
    case "leaseRevoke":
      return withEmptyResponse(revokeLease(state, asLease(request["LeaseID"])));
    default:
      return { next: state, response: undefined };
  }
}

function withEmptyResponse(next: EtcdState): Transition {
  return { next, response: { revision: next.revision, body: "" } };
}

function grantLease(state: EtcdState, lease: LeaseId): EtcdState {
  return { ...state, leases: [...state.leases, lease].sort(compareNumbers) };
}

function revokeLease(state: EtcdState, lease: LeaseId): EtcdState {
  const kept = Object.entries(state.keys).filter(([, entry]) => entry.lease !== lease);
  const deletesKeys = kept.length < Object.keys(state.keys).length;
  return {
    revision: state.revision + (deletesKeys ? 1 : 0),
    keys: Object.fromEntries(kept),
    leases: state.leases.filter((other) => other !== lease),
  };
}

function applyTransaction(state: EtcdState, request: Fields): Transition {
  const hasFailed = !asList(request["Conditions"]).every((condition) => isMet(condition, state));
  const operations = asList(request[hasFailed ? "OperationsOnFailure" : "OperationsOnSuccess"]);
  // All writes of a transaction share one new revision.
  const newRevision = state.revision + 1;

  let next = state;
  const results: string[] = [];
  for (const operation of operations) {
    if (operation["Type"] === "put-operation") {
      next = applyPut(next, asFields(operation["Put"]), newRevision);
      results.push(resultText({}));
    } else if (operation["Type"] === "delete-operation") {
      const key = asText(asFields(operation["Delete"])["Key"]);
      results.push(resultText({ deleted: Object.hasOwn(next.keys, key) ? 1 : 0 }));
      next = applyDelete(next, key);
    } else {
      results.push(resultText({ range: readRange(next, asFields(operation["Range"])) }));
    }
  }

  if (hasChangedKeys(state, next)) next = { ...next, revision: newRevision };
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
  // A put with a lease that was never granted, or has been revoked, changes nothing.
  if (lease !== noLease && !state.leases.includes(lease)) return state;
  const version = (state.keys[key]?.version ?? 0) + 1;
  const entry: Entry = { value: contentOf(options["Value"]), modRevision: revision, version, lease };
  return { ...state, keys: { ...state.keys, [key]: entry } };
}

function applyDelete(state: EtcdState, key: string): EtcdState {
  const { [key]: _deleted, ...keys } = state.keys;
  return { ...state, keys };
}

/**
 * `applyDelete` copies `keys` even if it deletes nothing, so two different objects prove no change. Entries
 * can be compared by identity, because only a put creates a new one.
 */
function hasChangedKeys(before: EtcdState, after: EtcdState): boolean {
  if (before.keys === after.keys) return false;
  const old = Object.keys(before.keys);
  const now = Object.keys(after.keys);
  return old.length !== now.length || now.some((key) => before.keys[key] !== after.keys[key]);
}

function readRange(state: EtcdState, options: Fields): string {
  const start = asText(options["Start"]);
  const end = asText(options["End"]);
  const limit = asNumber(options["Limit"]);
  // A range without an end is a single key.
  const isInRange = (key: string): boolean => (end === "" ? key === start : key >= start && key < end);
  const entries = Object.entries(state.keys).filter(([key]) => isInRange(key));
  entries.sort(byKey);

  const limited = limit > 0 ? entries.slice(0, limit) : entries;
  const shown = options["CountOnly"] === true ? [] : limited;
  const isKeysOnly = options["KeysOnly"] === true;
  return rangeText(
    shown.map(([key, entry]) => [key, isKeysOnly ? noContent : entry.value, entry.modRevision]),
    entries.length,
  );
}

type RangeEntry = readonly [key: string, content: string, modRevision: number];

/** `count` is the number of keys in the range, which a limit does not reduce. */
function rangeText(entries: readonly RangeEntry[], count: number): string {
  return JSON.stringify([entries, count]);
}

const nothingRead = rangeText([], 0);

/** The result of one operation in a transaction. A put has neither field. */
interface OperationResult {
  /** What the operation has read, as a `rangeText`. */
  readonly range?: string;
  /** The number of keys that it has deleted. */
  readonly deleted?: number;
}

function resultText({ range = nothingRead, deleted = 0 }: OperationResult): string {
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
function matchesRecorded(response: ExpectedResponse, recordedFields: Fields): boolean {
  const revision = asNumber(recordedFields["Revision"]);
  // Revisions begin at 1, so 0 means that none was recorded.
  if (revision > 0 && revision !== response.revision) return false;
  if (recordedFields["PartialResponse"] === true) return true;

  const { Range: range, Txn: txn } = recordedFields;
  if (typeof range === "object" && range !== null) return response.body === recordedRange(range as Fields);
  if (typeof txn === "object" && txn !== null) return response.body === recordedTransaction(txn as Fields);
  return true;
}

function recordedTransaction(response: Fields): string {
  const results = asList(response["Results"]).map((result) =>
    resultText({ range: recordedRange(result), deleted: asNumber(result["Deleted"]) }),
  );
  return transactionText(response["Failure"] === true, results);
}

function isReadOnlyTxn(call: Call): boolean {
  if (call.f !== "txn") return false;
  const request = asFields(call.argument);
  const operations = [...asList(request["OperationsOnSuccess"]), ...asList(request["OperationsOnFailure"])];
  return operations.every((operation) => operation["Type"] === "range-operation");
}
