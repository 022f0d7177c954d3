import type { Stat } from "../../../model/history/index.ts";
import { childPath, clientOwner, cversionOf, type Znode } from "../../../model/sequential/znodes/index.ts";
import type { ResponsePart } from "../../sentences/index.ts";
import type { Step } from "../history/steps.ts";

/*
 * The replay applies a history's writes to a model tree, in the order of their zxids. These functions compare
 * what that tree predicts (`expected`) with a read or a Stat (`found`). Each returns the first difference,
 * or undefined. The caller decides whether an unanswered write explains it.
 */

/** How the response to a read differs from the tree. */
export interface ReadDifference {
  readonly path: string;
  /** A "missing" znode is only in the tree, and an "extra" one only in the response. "node" is its Stat. */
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

export type Mismatch = { readonly expected: ResponsePart; readonly found: ResponsePart };

/**
 * True if the node agrees with a Stat, apart from its children. This is the common case, and it needs no new
 * Stat.
 */
export function matchesNode(node: Readonly<Znode>, seenStat: Stat): boolean {
  return (
    node.mzxid === seenStat.mzxid &&
    node.version === seenStat.version &&
    node.czxid === seenStat.czxid &&
    node.aversion === seenStat.aversion &&
    node.dataLength === seenStat.dataLength &&
    // The tree encodes containers and TTLs in the owner, but a client sees no owner for them.
    (node.ephemeralOwner === seenStat.ephemeralOwner ||
      clientOwner(node.ephemeralOwner) === seenStat.ephemeralOwner)
  );
}

/** Like `matchesNode`, for the fields about children. */
export function matchesChildren(node: Readonly<Znode>, seenStat: Stat): boolean {
  const count = node.children === undefined ? 0 : node.children.size;
  return (
    node.pzxid === seenStat.pzxid &&
    count === seenStat.numChildren &&
    cversionOf(node.creates, count) === seenStat.cversion
  );
}

const nodeFields = ["czxid", "mzxid", "version", "aversion", "ephemeralOwner", "dataLength"] as const;
const childrenFields = ["numChildren", "cversion", "pzxid"] as const;

export function nodeDifference(replayed: Stat, seenStat: Stat): Mismatch | undefined {
  return fieldDifference(replayed, seenStat, nodeFields);
}

export function childrenDifference(replayed: Stat, seenStat: Stat): Mismatch | undefined {
  return fieldDifference(replayed, seenStat, childrenFields);
}

/**
 * Compares the counts of children, if all creates are known but some deletions may not be. The Stat may then
 * have fewer children than the node, but not more. Its cversion must fit the creates and its own count.
 */
export function countsDifference(node: Readonly<Znode>, seenStat: Stat): Mismatch | undefined {
  const { numChildren, cversion } = seenStat;
  const count = node.children?.size ?? 0;
  if (numChildren > count)
    return {
      expected: { field: "numChildren", value: count, isBound: true },
      found: { field: "numChildren", value: numChildren },
    };
  const expected = cversionOf(node.creates, numChildren);
  return expected === cversion ? undefined : fieldMismatch("cversion", expected, cversion);
}

function fieldDifference(
  replayed: Stat,
  seenStat: Stat,
  fields: readonly (keyof Stat)[],
): Mismatch | undefined {
  for (const field of fields) {
    if (replayed[field] === seenStat[field]) continue;
    // An inferred write whose zxid is unknown gets a fractional one, such as 7.5. That only stands in for the
    // real zxid in the response, so the difference does not count.
    if (typeof replayed[field] === "number" && !Number.isInteger(replayed[field])) continue;
    return fieldMismatch(field, replayed[field], seenStat[field]);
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
  // This is only a shortcut. A list in any other order is just as right, and is compared as a set below.
  if (replayed !== undefined && listsInOrder(replayed, names)) return undefined;
  const listed = new Set(names);
  if (listed.size < names.length)
    return { path, kind: "children", expected: { children: "distinct" }, found: { children: names } };

  for (const name of names) {
    if (replayed?.has(name) !== true) return childDifference(childPath(path, name), "extra");
  }
  for (const name of replayed ?? []) {
    if (!listed.has(name)) return childDifference(childPath(path, name), "missing");
  }
  return undefined;
}

function childDifference(child: string, kind: "extra" | "missing"): ReadDifference {
  const isListed = kind === "extra";
  return { path: child, kind, expected: { child, isListed: !isListed }, found: { child, isListed } };
}

/** True if the names are the children in the order of their creation. This check needs no set. */
function listsInOrder(children: ReadonlySet<string>, names: readonly string[]): boolean {
  if (children.size !== names.length) return false;
  let index = 0;
  for (const child of children) {
    if (child !== names[index]) return false;
    index += 1;
  }
  return true;
}

/** A difference in one field of a Stat. */
export function fieldMismatch(
  field: keyof Stat,
  expected: number | string,
  found: number | string,
): Mismatch {
  return { expected: { field, value: expected }, found: { field, value: found } };
}

/** The outcome of an operation, with the data and the version that it shows. */
export function responseOf({ op, error, data = null, stat }: Step): ResponsePart {
  if (error !== undefined) return { outcome: error };
  return { outcome: "ok", data: op === "getData" ? data : undefined, version: stat?.version };
}
