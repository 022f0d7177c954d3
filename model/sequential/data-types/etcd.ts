import { compareNumbers, isLongInteger } from "../../history/long-integers.ts";
import { type Json, isRecord } from "../../json.ts";
import { type Sum, withProjections } from "../projections.ts";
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
  /** Older revisions than this one are gone. At first it is -1, because etcd lets a client compact 0. */
  readonly compacted: number;
  readonly keys: { readonly [key: string]: Entry };
  readonly leases: readonly LeaseId[];
}

const requestTypes = ["range", "txn", "leaseGrant", "leaseRevoke", "defragment", "compact"];
const readOnlyTypes = ["range", "defragment"];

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
 * A `compact` forgets older revisions. For a read of an older one, only the revision of the response is
 * compared, because the state has no past.
 */
export function etcd(): SequentialSpecification<EtcdState> {
  return {
    name: "etcd",
    forms: { hasOwnKeys: true },
    initial: { revision: 1, compacted: -1, keys: {}, leases: [] },
    key: (state) =>
      JSON.stringify([state.revision, state.compacted, Object.entries(state.keys).sort(byKey), state.leases]),
    step: withProjections(stepOfEtcd, revisions),
    readOnly: (call) => readOnlyTypes.includes(call.f) || isReadOnlyTxn(call),
    refuse: (call) => refusal(call, requestTypes) ?? refuseOtherForm(call),
    describeState: (state) =>
      `revision ${String(state.revision)}, ${String(Object.keys(state.keys).length)} keys`,
  };
}

/** The state after the call, or no state if the recorded response is impossible here. */
function stepOfEtcd(state: EtcdState, call: Call): readonly EtcdState[] {
  if (!requestTypes.includes(call.f)) return [];
  const { next, allows } = applyRequest(state, call);
  return call.result === undefined || allows(asFields(call.result)) ? [next] : [];
}

const revisions: Sum<EtcdState> = {
  kind: "sum",
  what: "the revision",
  valueIn: ({ revision }) => revision,
  changeBy: (call) => Number(call.f === "leaseRevoke" || (call.f === "txn" && !isReadOnlyTxn(call))),
  isOptional: true,
  seenBy({ f, result }) {
    const revision = f === "range" || f === "txn" ? asNumber(asFields(result)["Revision"]) : 0;
    return revision < 1 ? undefined : [revision, revision];
  },
};

/** Other systems have a `txn` too. Since a missing field counts as zero, their values would fit any state. */
function refuseOtherForm({ f, argument, result }: Call): string | undefined {
  const other = [argument, result].find(
    (value) =>
      value !== undefined && value !== null && !(isRecord(value) && Object.keys(value).every(isFieldOfGo)),
  );
  return other === undefined
    ? undefined
    : `${f} needs the fields of etcd's report, not ${JSON.stringify(other)}`;
}

const isFieldOfGo = (name: string): boolean => /^[A-Z]/.test(name) || name === "member-id";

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

interface Transition {
  readonly next: EtcdState;
  /** Whether etcd can give this response. It compares only what the report has recorded. */
  readonly allows: (response: Fields) => boolean;
}

function applyRequest(state: EtcdState, call: Call): Transition {
  const request = asFields(call.argument);
  switch (call.f) {
    case "range":
      return { next: state, allows: (response) => allowsRead(state, request, response) };
    case "txn":
      return applyTransaction(state, request);
    case "leaseGrant":
      return withEmptyResponse(grantLease(state, asLease(request["LeaseID"])));
    case "leaseRevoke":
      return withEmptyResponse(revokeLease(state, asLease(request["LeaseID"])));
    case "compact":
      return applyCompaction(state, asNumber(request["Revision"]));
    default:
      return { next: state, allows: () => true };
  }
}

/** Revisions begin at 1, so a lower number means that none was recorded. */
function hasRevision(response: Fields, { revision }: EtcdState): boolean {
  const recorded = asNumber(response["Revision"]);
  return recorded < 1 || recorded === revision;
}

/** The response's part of this name. A partial response has just a revision. */
function bodyOf(response: Fields, name: "Range" | "Txn"): Fields | undefined {
  const body = response[name];
  return response["PartialResponse"] !== true && isRecord(body) ? body : undefined;
}

function allowsRead(state: EtcdState, request: Fields, response: Fields): boolean {
  const revision = asNumber(request["Revision"]) || state.revision;
  if (revision > state.revision || revision < state.compacted || !hasRevision(response, state)) return false;
  const range = bodyOf(response, "Range");
  return revision < state.revision || range === undefined || matchesRange(range, readRange(state, request));
}

function applyCompaction(state: EtcdState, revision: number): Transition {
  const refusedWith = (words: string): Transition => ({
    next: state,
    allows: (response) => asText(response["ClientError"]).includes(words),
  });
  if (revision <= state.compacted) return refusedWith("has been compacted");
  if (revision > state.revision) return refusedWith("is a future revision");
  return {
    next: { ...state, compacted: revision },
    allows: (response) => asText(response["ClientError"]) === "",
  };
}

function withEmptyResponse(next: EtcdState): Transition {
  return { next, allows: (response) => hasRevision(response, next) };
}

function grantLease(state: EtcdState, lease: LeaseId): EtcdState {
  // A client that got no response knows no id.
  if (lease === noLease) return state;
  return { ...state, leases: [...state.leases, lease].sort(compareNumbers) };
}

function revokeLease(state: EtcdState, lease: LeaseId): EtcdState {
  const kept = Object.entries(state.keys).filter(([, entry]) => entry.lease !== lease);
  const deletesKeys = kept.length < Object.keys(state.keys).length;
  return {
    ...state,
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
  const results: OperationResult[] = [];
  for (const operation of operations) {
    if (operation["Type"] === "put-operation") {
      next = applyPut(next, asFields(operation["Put"]), newRevision);
      results.push(nothingRead);
    } else if (operation["Type"] === "delete-operation") {
      const key = asText(asFields(operation["Delete"])["Key"]);
      results.push({ ...nothingRead, deleted: Object.hasOwn(next.keys, key) ? 1 : 0 });
      next = applyDelete(next, key);
    } else {
      results.push(readRange(next, asFields(operation["Range"])));
    }
  }

  if (hasChangedKeys(state, next)) next = { ...next, revision: newRevision };
  const allows = (response: Fields): boolean => {
    const txn = bodyOf(response, "Txn");
    return hasRevision(response, next) && (txn === undefined || matchesTransaction(txn, hasFailed, results));
  };
  return { next, allows };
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

function readRange(state: EtcdState, options: Fields): OperationResult {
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
  return {
    entries: isKeysOnly ? shown.map(([key, entry]) => [key, { ...entry, value: noContent }]) : shown,
    count: entries.length,
    deleted: 0,
  };
}

/** The result of a range, or of one operation in a transaction. */
interface OperationResult {
  readonly entries: readonly (readonly [key: string, entry: Entry])[];
  /** The number of keys in the range, which a limit does not reduce. */
  readonly count: number;
  readonly deleted: number;
}

const nothingRead: OperationResult = { entries: [], count: 0, deleted: 0 };

function matchesRange(recorded: Fields, { entries, count, deleted }: OperationResult): boolean {
  const pairs = asList(recorded["KVs"]);
  return (
    asNumber(recorded["Count"]) === count &&
    asNumber(recorded["Deleted"]) === deleted &&
    pairs.length === entries.length &&
    entries.every(([key, entry], at) => matchesEntry(pairs[at]!, key, entry))
  );
}

function matchesEntry(recorded: Fields, key: string, { value, modRevision, version }: Entry): boolean {
  return (
    asText(recorded["Key"]) === key &&
    contentOf(recorded["Value"]) === value &&
    asNumber(recorded["ModRevision"]) === modRevision &&
    // Older reports have no versions.
    (asNumber(recorded["Version"]) || version) === version
  );
}

function matchesTransaction(
  recorded: Fields,
  hasFailed: boolean,
  results: readonly OperationResult[],
): boolean {
  const recordedResults = asList(recorded["Results"]);
  return (
    (recorded["Failure"] === true) === hasFailed &&
    recordedResults.length === results.length &&
    results.every((result, at) => matchesRange(recordedResults[at]!, result))
  );
}

function isReadOnlyTxn(call: Call): boolean {
  if (call.f !== "txn") return false;
  const request = asFields(call.argument);
  const operations = [...asList(request["OperationsOnSuccess"]), ...asList(request["OperationsOnFailure"])];
  return operations.every((operation) => operation["Type"] === "range-operation");
}
