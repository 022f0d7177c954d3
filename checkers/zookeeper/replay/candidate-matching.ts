import { byteLength, noOwner, parentPath, type SubRequest } from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { isUnknownSession, anyVersion } from "../history/steps.ts";
import type { ImpliedChange, ImpliedTransaction } from "./implied-transactions.ts";
import type { TransactionPosition } from "./inference.ts";
import { type UnansweredWrite, createsPath, type UnansweredWrites } from "./unanswered-writes.ts";

/*
 * A response can imply a change that no acknowledged write has made: a read shows /a with the data "x" and
 * mzxid 1:5, but nobody got a reply for 1:5. The unanswered writes are then the *candidates* for that change.
 * This file says which of them fit, and in which order the replay tries them.
 */

/** True if the request can have created the node, with that data if it is known. */
export function mayCreate(request: SubRequest, path: string, data: string | null | undefined): boolean {
  if (request.op !== "create" || !createsPath(request, path)) return false;
  return data === undefined || request.data === data;
}

/** True if the write would cause the change that was seen. */
export function explains(candidate: UnansweredWrite, change: ImpliedChange): boolean {
  return candidate.requests.some((request) => causes(request, candidate.step.session, change));
}

function causes(request: SubRequest, session: string, change: ImpliedChange): boolean {
  const { path } = change;
  switch (change.type) {
    case "created":
      if (request.op !== "create" || !createsPath(request, path)) return false;
      return showsData(request, change) && showsOwner(request.mode, session, change);
    case "data":
      return request.op === "setData" && request.path === path && showsData(request, change);
    case "deleted":
      return request.op === "delete" && request.path === path;
    case "children":
      // All that is known is that the children of `path` have changed.
      return (request.op === "create" || request.op === "delete") && parentPath(request.path) === path;
  }
}

/** True if the znode's owner, as far as it was seen, fits a creation in this mode by this session. */
function showsOwner(mode: string, session: string, { owner }: ImpliedChange): boolean {
  if (owner === undefined) return true;
  if (!mode.startsWith("ephemeral")) return owner === noOwner;
  // If the history does not name the request's session, that may be any owner.
  return owner === session || (isUnknownSession(session) && owner !== noOwner);
}

/** True if the data fit the request, as far as they were seen. A Stat alone gives only their length. */
function showsData(request: { readonly data: string | null }, { data, dataLength }: ImpliedChange): boolean {
  if (data !== undefined) return request.data === data;
  return dataLength === undefined || byteLength(request.data) === dataLength;
}

/** How likely an explanation is. The replay tries lower ranks first. */
export const ranks = {
  /** A write that expects a version, and so fits nowhere else. */
  conditional: 0,
  ordinary: 1,
  /** A multi at an observed zxid. Unlike a single write, it makes events due on other paths, too. */
  observedMulti: 2,
  /** A write that would take effect after a later write of its session. */
  outOfOrder: 3,
  /** An explanation that needs further assumptions. */
  speculative: 4,
} as const;

type Rank = (typeof ranks)[keyof typeof ranks];

/** Ranks a write as the explanation of a change of `path` at or after the zxid `earliestZxid`. */
export function rankCandidate(
  candidate: UnansweredWrite,
  earliestZxid: Zxid,
  path: string,
  position: TransactionPosition,
): Rank {
  // The next write of its session has already happened by then.
  if (candidate.nextWriteZxid <= earliestZxid) return ranks.outOfOrder;
  if (position.precision === "observed" && candidate.requests.length > 1) return ranks.observedMulti;
  const isConditional = candidate.requests.some(
    (part) => part.path === path && "version" in part && part.version !== anyVersion,
  );
  return isConditional ? ranks.conditional : ranks.ordinary;
}

/**
 * If the data in a response, or their length, fit only one unanswered write, that write has made the change.
 * This maps each such write to the zxid of its change. A write happens at most once, so the replay must not
 * spend it on another change.
 */
export function reservedCandidates(
  transactions: readonly ImpliedTransaction[],
  unansweredWrites: UnansweredWrites,
): ReadonlyMap<UnansweredWrite, Zxid> {
  const reserved = new Map<UnansweredWrite, Zxid>();
  for (const { zxid, changes } of transactions) {
    for (const change of changes) {
      const { type, path, data, dataLength, seenAt } = change;
      // The replay tries every create, but only one of several setDatas. So those need the length, too.
      const hasEvidence = data !== undefined || (type === "data" && dataLength !== undefined);
      if (!hasEvidence) continue;
      const kind = type === "created" ? "create" : "setData";
      const writers = unansweredWrites
        .find(kind, path, zxid, seenAt)
        .filter((candidate) => explains(candidate, change));
      const [only] = writers;
      if (only !== undefined && writers.length === 1) reserved.set(only, zxid);
    }
  }
  return reserved;
}
