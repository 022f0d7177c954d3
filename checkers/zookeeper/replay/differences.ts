import type { Stat } from "../../../model/history/index.ts";
import {
  childPath,
  clientOwner,
  cversionOf,
  type ErrorCode,
  type SubRequest,
  type TransactionBody,
  type WriteRequest,
  type Znode,
} from "../../../model/sequential/znodes/index.ts";
import type { ResponsePart } from "../../sentences/index.ts";
import type { Step } from "../history/steps.ts";

/*
 * The replay applies a history's writes to a model tree, in the order of their zxids. These functions compare
 * what that tree predicts (`expected`) with a server's response (`found`). Each returns the first difference,
 * or undefined. The caller decides whether an unanswered write explains it.
 */

/** How the response to a write differs from the transaction that the replay prepares. */
export interface WriteDifference {
  readonly request: SubRequest | { readonly op: "setACL"; readonly path: string; readonly version: number };
  readonly path: string;
  /** The error of the replay's transaction, and that in the response; undefined for a success. */
  readonly predicted: ErrorCode | undefined;
  readonly actual: ErrorCode | undefined;
  /** The version in the response, if it is not the predicted one. */
  readonly version?: number;
  /** The path that a create returned. */
  readonly created?: string;
  readonly expected: ResponsePart;
  readonly found: ResponsePart;
}

/** How the response to a read differs from the tree. */
export interface ReadDifference {
  readonly path: string;
  readonly kind: "missing" | "extra" | "node" | "data" | "children" | "acl";
  readonly expected: ResponsePart;
  readonly found: ResponsePart;
}

/** The Stat of a node that is only known to exist. Its zxids differ from all real ones, and from -1. */
export const unknownStat: Stat = {
  czxid: -2,
  mzxid: -2,
  pzxid: -2,
  ctime: 0,
  mtime: 0,
  version: 0,
  cversion: 0,
  aversion: 0,
  ephemeralOwner: "0x0",
  dataLength: 0,
  numChildren: 0,
};

/** Stands for the data of a node that is older than the history, until a response shows it. */
export const unknownData = "\0unknown";

/** Undefined if the response fits the prepared transaction. */
export function writeDifference(
  step: Step,
  request: WriteRequest,
  body: TransactionBody,
): WriteDifference | undefined {
  if (request.op === "multi") return multiDifference(step, request.operations, body);
  if (request.op === "reconfig" || request.op === "closeSession") return undefined;
  const predicted = body.type === "error" ? body.error : undefined;
  const created = step.created || undefined;
  const answered = created === undefined ? {} : { created };
  const shared = { request, path: request.path, predicted, actual: step.error, ...answered };
  if (predicted !== step.error)
    return { ...shared, expected: { outcome: predicted ?? "ok" }, found: responseOf(step) };
  if (predicted !== undefined) return undefined;
  const isCreate = "parentCversion" in body;
  if (isCreate && created !== undefined && created !== body.path)
    return { ...shared, expected: { created: body.path }, found: { created } };
  const { stat } = step;
  if (body.type === "setData" && stat !== undefined && stat.version !== body.version) {
    return { ...shared, version: stat.version, ...fieldMismatch("version", body.version, stat.version) };
  }
  return undefined;
}

/** Compares each part as `writeDifference` does: its outcome, then the created path or the new version. */
function multiDifference(
  step: Step,
  operations: readonly SubRequest[],
  body: TransactionBody,
): WriteDifference | undefined {
  if (body.type !== "multi") return undefined;
  const { results } = step;
  for (let i = 0; i < operations.length; i++) {
    const request = operations[i] as SubRequest;
    const sub = body.transactions[i];
    const result = results?.[i];
    const predicted = sub?.type === "error" ? sub.error : undefined;
    const answered = result?.op === "error" && result.error !== "ok" ? result.error : undefined;
    // Without results, it is unknown which part failed. The multi's error then counts for the predicted part.
    const actualError = results === undefined && predicted !== undefined ? step.error : answered;
    const created = result?.op === "create" ? { created: result.path } : {};
    const shared = { request, path: request.path, predicted, actual: actualError, ...created };
    const inMulti = (expected: ResponsePart, found: ResponsePart): WriteDifference => ({
      ...shared,
      expected: { op: request.op, path: request.path, result: expected },
      found,
    });
    if (predicted !== actualError) {
      return inMulti({ outcome: predicted ?? "ok" }, { outcome: actualError ?? "ok" });
    }
    // Both fail at this part, so the later ones were not executed.
    if (predicted !== undefined) return undefined;
    if (result?.op === "create" && sub !== undefined && "path" in sub && sub.path !== result.path) {
      return inMulti({ created: sub.path }, { created: result.path });
    }
    if (result?.op === "setData" && sub?.type === "setData" && sub.version !== result.stat.version) {
      const { version } = result.stat;
      const { expected, found } = fieldMismatch("version", sub.version, version);
      return { ...inMulti(expected, found), version };
    }
  }
  return undefined;
}

export type Mismatch = { readonly expected: ResponsePart; readonly found: ResponsePart };

/**
 * True if the node agrees with a Stat, apart from its children. This is the common case, and it needs no new
 * Stat.
 */
export function matchesNode(node: Readonly<Znode>, seen: Stat): boolean {
  return (
    node.mzxid === seen.mzxid &&
    node.version === seen.version &&
    node.czxid === seen.czxid &&
    node.aversion === seen.aversion &&
    node.dataLength === seen.dataLength &&
    (node.ephemeralOwner === seen.ephemeralOwner || clientOwner(node.ephemeralOwner) === seen.ephemeralOwner)
  );
}

/** Like `matchesNode`, for the fields about children. */
export function matchesChildren(node: Readonly<Znode>, seen: Stat): boolean {
  const count = node.children === undefined ? 0 : node.children.size;
  return (
    node.pzxid === seen.pzxid &&
    count === seen.numChildren &&
    cversionOf(node.creates, count) === seen.cversion
  );
}

const nodeFields = ["czxid", "mzxid", "version", "aversion", "ephemeralOwner", "dataLength"] as const;
const childrenFields = ["numChildren", "cversion", "pzxid"] as const;

export function nodeDifference(replayed: Stat, seen: Stat): Mismatch | undefined {
  return fieldDifference(replayed, seen, nodeFields);
}

export function childrenDifference(replayed: Stat, seen: Stat): Mismatch | undefined {
  return fieldDifference(replayed, seen, childrenFields);
}

/**
 * Describes a difference between a node's counts of children and a Stat. Some children may have disappeared
 * with their sessions. That leaves the count of creates unchanged and does not increase the number of
 * children.
 */
export function countsDifference(node: Readonly<Znode>, seen: Stat): Mismatch | undefined {
  const { numChildren, cversion } = seen;
  const count = node.children?.size ?? 0;
  if (numChildren > count)
    return {
      expected: { field: "numChildren", value: count, isBound: true },
      found: { field: "numChildren", value: numChildren },
    };
  const expected = cversionOf(node.creates, numChildren);
  return expected === cversion ? undefined : fieldMismatch("cversion", expected, cversion);
}

function fieldDifference(replayed: Stat, seen: Stat, fields: readonly (keyof Stat)[]): Mismatch | undefined {
  for (const field of fields) {
    if (replayed[field] === seen[field]) continue;
    // The replay gives a write whose zxid is unknown a fractional one, which no response can match.
    if (typeof replayed[field] === "number" && !Number.isInteger(replayed[field])) continue;
    return fieldMismatch(field, replayed[field], seen[field]);
  }
  return undefined;
}

/** How a list of children differs from the node's children. */
export function listDifference(
  node: Readonly<Znode>,
  path: string,
  names: readonly string[],
): ReadDifference | undefined {
  const replayed = node.children;
  if (replayed !== undefined && listsInOrder(replayed, names)) return undefined;
  const listed = new Set(names);
  if (listed.size < names.length)
    return { path, kind: "children", expected: { children: "distinct" }, found: { children: names } };
  for (const name of names) {
    if (replayed?.has(name) === true) continue;
    const child = childPath(path, name);
    return {
      path: child,
      kind: "extra",
      expected: { child, isListed: false },
      found: { child, isListed: true },
    };
  }
  for (const name of replayed ?? []) {
    if (listed.has(name)) continue;
    const child = childPath(path, name);
    return {
      path: child,
      kind: "missing",
      expected: { child, isListed: true },
      found: { child, isListed: false },
    };
  }
  return undefined;
}

/** True if the names are the children in the order of their creation. This check needs no set. */
function listsInOrder(children: ReadonlySet<string>, names: readonly string[]): boolean {
  if (children.size !== names.length) return false;
  let at = 0;
  for (const child of children) if (child !== names[at++]) return false;
  return true;
}

function fieldMismatch(field: keyof Stat, expected: number | string, found: number | string): Mismatch {
  return { expected: { field, value: expected }, found: { field, value: found } };
}

/** The outcome of an operation, with the data and the version that it shows. */
export function responseOf({ op, error, data = null, stat }: Step): ResponsePart {
  if (error !== undefined) return { outcome: error };
  return { outcome: "ok", data: op === "getData" ? data : undefined, version: stat?.version };
}
