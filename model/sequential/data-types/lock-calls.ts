import { type Json, isRecord } from "../../json.ts";
import type { Call, RecordedCall } from "../specification.ts";

/*
 * Histories of locks come from many tools, and have no common form. In `acquire "a"`, the "a" may name the
 * lock, its owner, or just this call. A refusal may be `false`, "timeout" or nil. This file reads these forms
 * as `LockCall`s.
 */

/** What a call on a lock means. */
export interface LockCall {
  readonly action: "acquire" | "release";
  /** The lock mode; undefined if the function does not say, which for an acquire means writing. */
  readonly mode: "read" | "write" | undefined;
  /** The lock's name as JSON; "null" where there is one lock only. */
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

/** "acquire", "tryLock", "unlock-read". The groups are the verb and the mode. */
const lockNames = /^(?:try-?)?(acquire|lock|release|unlock)(?:-(read|write))?$/i;
/** Words for a refusal, also as Clojure keywords: "busy", "timed-out", ":not-held". */
const refusals =
  /^:?(?:false|fail(?:ed|ure)?|timed?-?out|busy|denied|refused|rejected|unavailable|in-use|already-(?:held|taken|locked)|not-(?:acquired|held|owner))$/i;

/** Common names for the fields of a call, in lower case and without separators. */
const fieldNames = {
  lock: ["lock", "name", "key", "resource", "path", "mutex", "lockname", "lockid", "lockkey"],
  owner: ["owner", "client", "holder", "ownerid", "clientid", "holderid"],
  fence: ["fence", "token", "fencingtoken"],
  permits: ["permits", "count"],
  success: ["acquired", "granted", "locked", "released", "success", "ok"],
} as const;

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
  const match = lockNames.exec(f);
  if (match === null) return undefined;
  const action = /^(?:acquire|lock)$/i.test(match[1] as string) ? "acquire" : "release";
  return { action, mode: match[2]?.toLowerCase() as LockCall["mode"] };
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
  const sources = [fieldsOf(call.result), fieldsOf(call.argument)];
  const field = (meaning: keyof typeof fieldNames): Json | undefined =>
    sources
      .flatMap((fields) => fieldNames[meaning].map((name) => fields[name]))
      .find((value) => value !== undefined);
  const plain = isPlain(call.argument) ? JSON.stringify(call.argument) : undefined;
  const nameFor = (role: "lock" | "owner"): string | undefined => {
    const value = field(role);
    if (value !== undefined) return JSON.stringify(value);
    return valuesName === role ? plain : undefined;
  };

  const fence = field("fence");
  const permits = field("permits");
  return {
    ...actionAndMode,
    lock: nameFor("lock") ?? "null",
    owner: nameFor("owner"),
    isRefused: isRefusal(call.result),
    // Hazelcast's locks have 0 for "no token".
    fence: (typeof fence === "number" || typeof fence === "string") && fence !== 0 ? fence : undefined,
    permits: typeof permits === "number" && permits > 0 ? permits : 1,
  };
}

/** Whether a response says that nothing was done: false, a word such as "timeout", or {acquired: false}. */
export function isRefusal(result: Json | undefined): boolean {
  if (result === false || (typeof result === "string" && refusals.test(result))) return true;
  const fields = fieldsOf(result);
  return fieldNames.success.some((name) => fields[name] === false);
}

/**
 * The calls, with `false` for each response that is a refusal only in the light of other answers: nil if some
 * acquire was answered true or "OK", and 0 if one was answered 1, as Redis does.
 */
export function withPlainRefusals<Recorded extends RecordedCall>(
  calls: readonly Recorded[],
): readonly Recorded[] {
  const responses = new Set(
    calls
      .filter(({ f, argument, result }) => lockFunction(f)?.action === "acquire" && argument !== result)
      .map(({ result }) => result),
  );
  const refused = new Set<Json>();
  if (responses.has(true) || responses.has("OK")) refused.add(null);
  if (responses.has(1)) refused.add(0);
  return calls.map((call) => {
    const { f, argument, result } = call;
    if (result === undefined || !refused.has(result) || lockFunction(f)?.action !== "acquire") return call;
    // A response may just repeat its argument, as in `acquire 0` -> 0.
    const isEcho = result !== null && result === argument;
    return isEcho ? call : { ...call, result: false };
  });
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
  const uses = calls.flatMap(({ f, argument, process }) => {
    const action = lockFunction(f)?.action;
    return action !== undefined && isPlain(argument)
      ? [{ action, process, value: JSON.stringify(argument) }]
      : [];
  });
  const acquired = new Set(uses.filter(({ action }) => action === "acquire").map(({ value }) => value));
  const releases = uses.filter(({ action }) => action === "release");
  if (releases.length > 0 && releases.every(({ value }) => !acquired.has(value))) return "call";

  const values = [...new Set(uses.map(({ value }) => value))];
  // The values are JSON, so a path begins with a quote and a slash.
  const looksLikeLock = (value: string): boolean => /lock|mutex|^"\//i.test(value);
  if (values.length < 2 || values.some(looksLikeLock)) return "lock";
  return areOwnerNames(uses) ? "owner" : "lock";
}

type Process = RecordedCall["process"];

/**
 * True if each process uses one value, and no longer does once another process has taken that value over. An
 * owner can change its process, because a client gets a new process number after an unanswered call.
 */
function areOwnerNames(uses: readonly { readonly process: Process; readonly value: string }[]): boolean {
  const lastUserByValue = new Map<string, Process>();
  const seen = new Set<Process>();
  for (const { process, value } of uses) {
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
 * Whether the plain values may name locks even though `valuesNameIn` decides otherwise. This happens in an
 * excerpt, which shows few values, and when the values are numbers other than their process numbers.
 */
export function mayNameLocks(calls: readonly RecordedCall[], isExcerpt: boolean = false): boolean {
  const named = calls.filter(({ f, argument }) => lockFunction(f) !== undefined && isPlain(argument));
  const valuesName = named.length === 0 ? "lock" : valuesNameIn(calls);
  if (valuesName === "lock") return false;
  if (isExcerpt) return true;
  const isForeign = ({ argument, process }: RecordedCall): boolean =>
    typeof argument === "number" && argument !== process;
  return valuesName === "owner" && named.some(isForeign);
}

function isPlain(value: Json): boolean {
  return value !== null && typeof value !== "object";
}

/** An object's fields by name, in lower case and without separators. */
function fieldsOf(value: Json | undefined): { readonly [name: string]: Json } {
  if (!isRecord(value)) return {};
  const fields = Object.entries(value as { readonly [name: string]: Json });
  return Object.fromEntries(
    fields.map(([name, each]) => [name.replaceAll(/[^a-z]/gi, "").toLowerCase(), each]),
  );
}
