import { type Json, fieldsOf } from "../../json.ts";
import type { Call } from "../specification.ts";
import { canonicalJson } from "../../key-order.ts";

/*
 * The calls of a lock, after a history has been read (checkers/histories/linearizability/readings). The argument is
 * `{lock, owner, permits}`, and the response may be `{fence}`. Each field may be missing.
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
  /** Who called, as JSON; undefined if that may be anybody. */
  readonly owner: string | undefined;
  /** The fencing token of an acquire, where its response has one. */
  readonly fence: number | string | undefined;
  readonly permits: number;
}

/** Matches "acquire", "tryLock" and "unlock-read", for example. */
const functionPattern = /^(?:try-?)?(?<verb>acquire|lock|release|unlock)(?:-(?<mode>read|write))?$/i;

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

/** Undefined for a call that is not about a lock. */
export function parseLockCall({ f, argument, result }: Call): LockCall | undefined {
  const actionAndMode = lockFunction(f);
  if (actionAndMode === undefined) return undefined;
  const { lock = null, owner = null, permits } = fieldsOf(argument);
  const { fence } = fieldsOf(result);
  return {
    action: actionAndMode.action,
    mode: actionAndMode.mode,
    lock: lock === null ? unnamedLock : canonicalJson(lock),
    owner: owner === null ? undefined : canonicalJson(owner),
    fence: isFence(fence) ? fence : undefined,
    permits: typeof permits === "number" && permits > 0 ? permits : 1,
  };
}

function isFence(value: Json | undefined): value is number | string {
  // Hazelcast's locks have 0 for "no token".
  return typeof value === "string" || (typeof value === "number" && value !== 0);
}
