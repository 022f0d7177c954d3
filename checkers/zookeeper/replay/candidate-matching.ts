import { byteLength, noOwner, parentPath, type SubRequest } from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { isUnknownSession } from "../history/steps.ts";
import type { ImpliedChange, ImpliedTransaction } from "./implied-transactions.ts";
import { type UnansweredWrite, createsPath, type UnansweredWrites } from "./unanswered-writes.ts";

/* Which observations an unanswered write can explain, and how likely it is the explanation. */

/** True if the request can have created the node, with that data if it is known. */
export function mayCreate(request: SubRequest, path: string, data: string | null | undefined): boolean {
  return (
    createsPath(request, path) && request.op === "create" && (data === undefined || request.data === data)
  );
}

/** True if the write would cause the change that was seen. */
export function explains(candidate: UnansweredWrite, change: ImpliedChange): boolean {
  const { type, path } = change;
  return candidate.requests.some((request) => {
    if (type === "created") {
      if (!createsPath(request, path) || request.op !== "create") return false;
      if (!showsData(request, change)) return false;
      if (change.owner === undefined) return true;
      const { session } = candidate.step;
      if (!request.mode.startsWith("ephemeral")) return change.owner === noOwner;
      return change.owner === session || (isUnknownSession(session) && change.owner !== noOwner);
    }
    if (type === "data")
      return request.op === "setData" && request.path === path && showsData(request, change);
    if (type === "deleted") return request.op === "delete" && request.path === path;
    return (request.op === "create" || request.op === "delete") && parentPath(request.path) === path;
  });
}

function showsData(request: { readonly data: string | null }, { data, dataLength }: ImpliedChange): boolean {
  if (data !== undefined) return request.data === data;
  return dataLength === undefined || byteLength(request.data) === dataLength;
}

/** How likely an explanation is. The replay tries lower ranks first. */
export const ranks = {
  /** A write that expects a version, and so fits nowhere else. */
  conditional: 0,
  ordinary: 1,
  /** A write that would take effect after a later write of its session. */
  outOfOrder: 2,
  /** An explanation that needs further assumptions. */
  speculative: 3,
} as const;

/** Ranks a write as the explanation of a change of `path` at or after the zxid `since`. */
export function rankCandidate(candidate: UnansweredWrite, since: Zxid, path: string): number {
  if (candidate.below <= since) return ranks.outOfOrder;
  const isConditional = candidate.requests.some(
    (part) => part.path === path && "version" in part && part.version !== -1,
  );
  return isConditional ? ranks.conditional : ranks.ordinary;
}

/** Unanswered writes whose data was read, with the zxid at which it was written. */
export function reservedCandidates(
  groups: readonly ImpliedTransaction[],
  unanswered: UnansweredWrites,
): ReadonlyMap<UnansweredWrite, Zxid> {
  const reserved = new Map<UnansweredWrite, Zxid>();
  for (const { zxid, changes } of groups) {
    for (const change of changes) {
      const { type, path, data, seenAt } = change;
      if (data === undefined || (type !== "created" && type !== "data")) continue;
      const kind = type === "created" ? "create" : "setData";
      const writers = unanswered
        .find(kind, path, zxid, seenAt)
        .filter((candidate) => explains(candidate, change));
      const [only] = writers;
      if (only !== undefined && writers.length === 1) reserved.set(only, zxid);
    }
  }
  return reserved;
}
