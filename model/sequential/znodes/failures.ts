import { errorNumbers } from "./codes.ts";
import { saysNotSent } from "./error-spellings.ts";
import type { ErrorCode } from "./operations.ts";

/** Errors that the leader returns when it prepares a write. Such a write has its own transaction. */
const leaderErrors: ReadonlySet<string> = new Set<ErrorCode>([
  "BadArguments",
  "BadVersion",
  "InvalidACL",
  "NoAuth",
  "NoChildrenForEphemerals",
  "NoNode",
  "NodeExists",
  "NotEmpty",
  "QuotaExceeded",
  "RuntimeInconsistency",
]);

/**
 * True for the errors that a server finds in its tree. With any other, such as ThrottledOp, it refuses a
 * request without looking.
 */
export function isErrorOfTree(error: string): boolean {
  return leaderErrors.has(error);
}

/**
 * What a `fail` says about its request. A client can raise any other error than those of the tree after it
 * has sent the request, so such an error needs the zxid of a reply.
 */
export function outcomeOfFailure(error: unknown, zxid: number): "rejected" | "unsent" | "unknown" {
  if (typeof error !== "string") return "unknown";
  if (isErrorOfTree(error) || (zxid >= 0 && Object.hasOwn(errorNumbers, error))) return "rejected";
  return zxid < 0 && saysNotSent(error) ? "unsent" : "unknown";
}
