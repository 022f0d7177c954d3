import { type Json, isRecord } from "../../json.ts";
import type { Call, RecordedCall } from "../specification.ts";
import { canonicalJson } from "../../key-order.ts";

/*
 * Histories of locks come from many tools, and have no common form. In `acquire "a"`, the "a" may name the
 * lock, its owner, or just this call. A refusal may be `false`, "timeout" or nil. This file reads these forms
 * as `LockCall`s. A *plain value* is an argument that is a text, a number or a boolean, like that "a".
 *
 * `parseLockCall` reads one call. Two questions can be answered only from the whole history, so a caller asks
 * them first: which other responses mean "no" (`withPlainRefusals`), and what the plain values name
 * (`valuesNameIn`).
 */

/** The `LockCall.lock` of a call that names no lock. */
export const unnamedLock = "null";

/** What a call on a lock means. */
export interface LockCall {
  readonly action: "acquire" | "release";
  /** The lock mode; undefined if the function does not say, which for an acquire means writing. */
  readonly mode: "read" | "write" | undefined;
  /** The lock's name as JSON, or `unnamedLock`. */
  readonly lock: string;
  /** Who called, as JSON, where the call says so. */
  readonly owner: string | undefined;
  /** Whether the response says that nothing was acquired or released. */
  readonly isRefused: boolean;
  /** The fencing token of an acquire, where its response has one. */
  readonly fence: number | string | undefined;
  readonly permits: number;
}

/** What the plain values of a history's calls name: the locks, the callers, or the individual calls. */
export type ValuesName = "lock" | "owner" | "call";

/** Matches "acquire", "tryLock" and "unlock-read", for example. */
const functionPattern = /^(?:try-?)?(?<verb>acquire|lock|release|unlock)(?:-(?<mode>read|write))?$/i;

const refusalWords = [
  "false",
  "fail(?:ed|ure)?",
  "timed?-?out",
  "busy",
  "denied",
  "refused",
  "rejected",
  "unavailable",
  "in-use",
  "already-(?:held|taken|locked)",
  "not-(?:acquired|held|owner)",
];
/** Matches one of these words, also as a Clojure keyword such as ":not-held". */
const refusals = new RegExp(`^:?(?:${refusalWords.join("|")})$`, "i");

/** Common names for the fields of a call, in lower case and without separators. */
const fieldNames = {
  lock: ["lock", "name", "key", "resource", "path", "mutex", "lockname", "lockid", "lockkey"],
  owner: ["owner", "client", "holder", "ownerid", "clientid", "holderid"],
  fence: ["fence", "token", "fencingtoken"],
  permits: ["permits", "count"],
  success: ["acquired", "granted", "locked", "released", "success", "ok"],
} as const;

type Meaning = keyof typeof fieldNames;
const meanings = new Map<string, { readonly meaning: Meaning; readonly rank: number }>(
  Object.entries(fieldNames).flatMap(([meaning, names]) =>
    names.map((name, rank) => [name, { meaning: meaning as Meaning, rank }] as const),
  ),
);

/** The functions that `parseLockCall` knows, for messages. */
export const lockFunctions: readonly string[] = [
  "acquire",
  "release",
  "acquire-read",
  "release-read",
  "acquire-write",
  "release-write",
];

/** What a function of a lock does; undefined for any other function. */
export function lockFunction(f: string): Pick<LockCall, "action" | "mode"> | undefined {
  return usualFunctions.get(f) ?? parseFunction(f);
}

const usualFunctions = new Map(lockFunctions.map((f) => [f, parseFunction(f)]));

function parseFunction(f: string): Pick<LockCall, "action" | "mode"> | undefined {
  const parts = functionPattern.exec(f)?.groups;
  if (parts === undefined) return undefined;
  const verb = parts["verb"]!.toLowerCase();
  return {
    action: verb === "acquire" || verb === "lock" ? "acquire" : "release",
    mode: parts["mode"]?.toLowerCase() as LockCall["mode"],
  };
}

/**
 * Reads a call on a lock. Its value may be an object that names the `lock`, the `owner` (or `client`), the
 * `fence` (or `token`) and the `permits`; a plain value names what `valuesNameIn` finds. Undefined for a call
 * that is not about a lock.
 */
export function parseLockCall(call: Call, valuesName: ValuesName): LockCall | undefined {
  const actionAndMode = lockFunction(call.f);
  if (actionAndMode === undefined) return undefined;

  // A field of the response wins over one of the argument.
  const [answered, asked] = [knownFields(call.result), knownFields(call.argument)];
  const field = (meaning: Meaning): Json | undefined => (meaning in answered ? answered : asked)[meaning];
  const plain = isPlain(call.argument) ? canonicalJson(call.argument) : undefined;
  const nameFor = (role: "lock" | "owner"): string | undefined => {
    const value = field(role);
    if (value !== undefined) return canonicalJson(value);
    return valuesName === role ? plain : undefined;
  };

  const fence = field("fence");
  const permits = field("permits");
  return {
    action: actionAndMode.action,
    mode: actionAndMode.mode,
    lock: nameFor("lock") ?? unnamedLock,
    owner: nameFor("owner"),
    isRefused: isRefusal(call.result),
    fence: isFence(fence) ? fence : undefined,
    permits: typeof permits === "number" && permits > 0 ? permits : 1,
  };
}

function isFence(value: Json | undefined): value is number | string {
  // Hazelcast's locks have 0 for "no token".
  return typeof value === "string" || (typeof value === "number" && value !== 0);
}

/** Whether a response says that nothing was done: false, a word such as "timeout", or {acquired: false}. */
export function isRefusal(result: Json | undefined): boolean {
  if (result === false || (typeof result === "string" && refusals.test(result))) return true;
  return (
    isRecord(result) &&
    Object.keys(result).some((name) => result[name] === false && meaningOf(name)?.meaning === "success")
  );
}

/**
 * Replaces the response of an acquire by `false` if other acquires show that this response means "no":
 *
 *     some acquire was answered    then this means "no"
 *     true or "OK"                 null
 *     1, as in Redis               0
 */
export function withPlainRefusals<Recorded extends RecordedCall>(
  calls: readonly Recorded[],
): readonly Recorded[] {
  const refused = impliedRefusals(calls);
  return calls.map((call) => {
    const { argument, result } = call;
    if (result === undefined || !refused.has(result) || !isAcquire(call)) return call;
    // A response may just repeat its argument, as in `acquire 0` -> 0.
    const isEcho = result !== null && result === argument;
    return isEcho ? call : { ...call, result: false };
  });
}

/** The responses that mean "no", judging by how other acquires were told "yes". */
function impliedRefusals(calls: readonly Call[]): ReadonlySet<Json> {
  // A response that repeats its argument, as in `acquire 1` -> 1, does not show how the system says "yes".
  const acquires = calls.filter((call) => isAcquire(call) && call.argument !== call.result);
  const responses = new Set(acquires.map(({ result }) => result));
  const refused = new Set<Json>();
  if (responses.has(true) || responses.has("OK")) refused.add(null);
  if (responses.has(1)) refused.add(0);
  return refused;
}

function isAcquire({ f }: Call): boolean {
  return lockFunction(f)?.action === "acquire";
}

/**
 * What the plain values of a history's calls name; this can be inferred only from all calls together. They
 * name owners if each process has its own value, and never one that another process still uses. They name the
 * calls if no release has the value of an acquire. Otherwise they name the locks.
 *
 *     p1 acquire 17,  p1 release 18                       "call"
 *     p1 acquire "a", p2 acquire "b", p1 release "a"      "owner"
 *     p1 acquire "a", p1 acquire "b", p1 release "a"      "lock"
 */
export function valuesNameIn(calls: readonly RecordedCall[]): ValuesName {
  const uses = calls.flatMap(plainValueUse);
  const acquired = new Set(uses.filter(({ action }) => action === "acquire").map(({ value }) => value));
  const releases = uses.filter(({ action }) => action === "release");
  if (releases.length > 0 && releases.every(({ value }) => !acquired.has(value))) return "call";

  const values = [...new Set(uses.map(({ value }) => value))];
  // The values are JSON, so a path begins with a quote and a slash.
  const looksLikeLock = (value: string): boolean => /lock|mutex|^"\//i.test(value);
  // If all calls have the same value, it is taken for the name of the one lock that they share.
  if (values.length < 2 || values.some(looksLikeLock)) return "lock";
  return areOwnerNames(uses) ? "owner" : "lock";
}

type Process = RecordedCall["process"];

/** A call on a lock whose argument is a plain value. */
interface ValueUse {
  readonly action: LockCall["action"];
  readonly process: Process;
  /** The argument as JSON. */
  readonly value: string;
}

function plainValueUse({ f, argument, process }: RecordedCall): readonly ValueUse[] {
  const action = lockFunction(f)?.action;
  if (action === undefined || !isPlain(argument)) return [];
  return [{ action, process, value: canonicalJson(argument) }];
}

/**
 * True if each process uses one value, and no longer does once another process has taken that value over. An
 * owner can change its process, because a client gets a new process number after an unanswered call.
 */
function areOwnerNames(uses: readonly ValueUse[]): boolean {
  const lastUserByValue = new Map<string, Process>();
  const seen = new Set<Process>();
  for (const { process, value } of uses) {
    // A known process must have been the last to use this value. Otherwise the process has changed its
    // value, or another process has taken the value over.
    if (seen.has(process) && lastUserByValue.get(value) !== process) return false;
    seen.add(process);
    lastUserByValue.set(value, process);
  }
  return true;
}

/** The note for a violation in a history for which `mayNameLocks` is true. */
export const unclearValues: string =
  "the values may name locks, each with a holder of its own: write {lock: ...} or {owner: ...}";

/**
 * Whether the plain values may name locks, although `valuesNameIn` takes them for owners or calls. That guess
 * is doubtful in two cases. An excerpt of a history shows too few values to tell. And a supposed owner that
 * is a number, but not the number of its process, may as well be the number of a lock.
 */
export function mayNameLocks(calls: readonly RecordedCall[], isExcerpt: boolean = false): boolean {
  const namedCalls = calls.filter(({ f, argument }) => lockFunction(f) !== undefined && isPlain(argument));
  if (namedCalls.length === 0) return false;

  const valuesName = valuesNameIn(calls);
  if (valuesName === "lock") return false;
  if (isExcerpt) return true;
  // In "p1 acquire 1", the number is clearly the owner. In "p1 acquire 7", it may as well be a lock.
  const isOtherThanProcessNumber = ({ argument, process }: RecordedCall): boolean =>
    typeof argument === "number" && argument !== process;
  return valuesName === "owner" && namedCalls.some(isOtherThanProcessNumber);
}

function isPlain(value: Json): boolean {
  return value !== null && typeof value !== "object";
}

/** A name may have any case and separators. */
function meaningOf(name: string): ReturnType<typeof meanings.get> {
  return meanings.get(name) ?? meanings.get(name.toLowerCase().replaceAll(/[^a-z]/g, ""));
}

/** The fields of a value by their meanings. Of two with one meaning, the first in `fieldNames` counts. */
function knownFields(value: Json | undefined): { [meaning in Meaning]?: Json } {
  const [fields, ranks]: [{ [meaning in Meaning]?: Json }, { [meaning in Meaning]?: number }] = [{}, {}];
  if (!isRecord(value)) return fields;
  for (const name of Object.keys(value)) {
    const { meaning, rank = 0 } = meaningOf(name) ?? {};
    if (meaning === undefined || rank > (ranks[meaning] ?? Infinity)) continue;
    fields[meaning] = value[name]!;
    ranks[meaning] = rank;
  }
  return fields;
}
