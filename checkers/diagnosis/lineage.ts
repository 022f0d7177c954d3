import { type Znode, type ZnodeTree, type Zxid, epochOf } from "../../model/index.ts";
import { ownerKind, parentPath } from "../../model/sequential/znodes/index.ts";
import type { Branch } from "./branches.ts";

/** How much of one branch another one has. Znodes are those that outlive their sessions. */
export interface Lineage {
  /** Both have the same history up to this zxid; 0 if nothing links them. */
  readonly common: Zxid;
  /** True if one zxid names different transactions. */
  readonly hasConflict: boolean;
  /** The paths whose last change, which may be a deletion, is not known to be in the other branch. */
  readonly unmatched: readonly string[];
  /**
   * The unmatched paths that the other branch provably lacks: it has passed the zxid of their last change, or
   * of a sibling's, without applying it.
   */
  readonly skipped: readonly string[];
  /** True if there is proof that the other branch can replace this one. */
  readonly isContained: boolean;
}

/**
 * Finds out how much of the branch `own` is in `other`. O(znodes x depth + records).
 *
 * Logs get purged, so this compares the trees. A znode that differs is harmless if it was last written in
 * the common past, and `other` has changed it since. Otherwise it is *unmatched*. It is also *skipped* if
 * `other` has passed the zxid of that write without applying it.
 */
export function compareBranches(own: Branch, other: Branch): Lineage {
  const { common, hasConflict } = commonPast(own, other);
  const isPrefix = common >= own.newest;
  const ours = own.tree;
  const theirs = other.tree;
  if (ours === undefined || theirs === undefined)
    return { common, hasConflict, unmatched: [], skipped: [], isContained: isPrefix };

  const unmatched: string[] = [];
  const skipped = new Set<string>();
  // A shared transaction says nothing about the znodes that another history has left.
  const commonToTrees = own.isMixed || other.isMixed ? 0 : Math.min(common, own.zxid, other.zxid);
  for (const [path, node] of persistentZnodes(ours)) {
    const counterpart = theirs.node(path);
    const hasAcl = hasAclOf(node, counterpart, isPrefix);
    if (hasAcl && hasContentOf(node, counterpart)) continue;
    const theirChange = lastChange(theirs, path);
    const isOverwritten = hasAcl && node.mzxid <= commonToTrees && theirChange > commonToTrees;
    if (isOverwritten) continue;

    unmatched.push(path);
    const isBetweenTheirEpochs =
      node.mzxid > common && other.jumps.some(({ from, to }) => from < node.mzxid && node.mzxid < to);
    const isPassedWithoutEffect = hasAcl && node.mzxid <= other.zxid && theirChange <= node.mzxid;
    if (isBetweenTheirEpochs || isPassedWithoutEffect) skipped.add(path);
  }

  // `other` may have deleted a znode that it lacks, but the parent's Stat limits how many.
  const passed = Math.min(own.committed, other.zxid);
  const absent = unmatched.filter(
    (path) => theirs.node(path) === undefined && ours.node(path)!.czxid <= passed,
  );
  for (const path of moreThanDeleted(absent, ours, theirs)) skipped.add(path);

  // Znodes of the common past that only `own` has deleted.
  for (const [path, { czxid }] of persistentZnodes(theirs))
    if (czxid <= commonToTrees && ours.node(path) === undefined) unmatched.push(path);
  const isContained = unmatched.length === 0 && (isPrefix || own.zxid === own.newest);
  return {
    common,
    hasConflict,
    unmatched: unmatched.toSorted(),
    skipped: [...skipped].toSorted(),
    isContained,
  };
}

/** The znodes that clients have written, without the ephemeral ones. */
function persistentZnodes(tree: ZnodeTree): readonly (readonly [string, Readonly<Znode>])[] {
  return [...tree.entries()].filter(([path, { mzxid, ephemeralOwner }]) => {
    const isServerManaged = mzxid === 0 || path === "/zookeeper/config" || path.endsWith("/zookeeper_stats");
    return !isServerManaged && ownerKind(ephemeralOwner) !== "session";
  });
}

/**
 * Two servers with the same transaction agree on all before it, and had the same leader for the rest of its
 * epoch.
 */
function commonPast(own: Branch, other: Branch): Pick<Lineage, "common" | "hasConflict"> {
  const inBoth = [...own.times.keys()].filter((zxid) => other.times.has(zxid)).toSorted((a, b) => a - b);
  const conflict = inBoth.findIndex((zxid) => own.times.get(zxid) !== other.times.get(zxid));
  if (conflict !== -1) return { common: inBoth[conflict - 1] ?? 0, hasConflict: true };
  const shared = inBoth.at(-1) ?? 0;
  const epoch = epochOf(shared);
  // Every standalone server writes in epoch 0.
  const common = epoch === 0 ? shared : Math.min(lastIn(own, epoch), lastIn(other, epoch));
  return { common, hasConflict: false };
}

function lastIn({ times, newest }: Branch, epoch: number): Zxid {
  if (epochOf(newest) === epoch) return newest;
  return [...times.keys()].reduce((last, zxid) => (epochOf(zxid) === epoch ? Math.max(last, zxid) : last), 0);
}

function isSameZnode(one: Znode, other: Znode): boolean {
  return one.czxid === other.czxid && one.ctime === other.ctime;
}

/** An operator who brings a znode back gives it a new Stat, so only its data and ACL count. */
function hasContentOf(node: Znode, other: Znode | undefined): boolean {
  return other?.data === node.data && (isSameZnode(node, other) || aclText(node) === aclText(other));
}

/**
 * A change of an ACL leaves no zxid in the Stat. So another ACL is only a later one if the whole history is
 * shared.
 */
function hasAclOf(node: Znode, other: Znode | undefined, isPrefix: boolean): boolean {
  if (other === undefined || !isSameZnode(node, other)) return true;
  return aclText(node) === aclText(other) || (isPrefix && other.aversion > node.aversion);
}

function aclText({ acl }: Znode): string {
  return JSON.stringify(acl.map(({ scheme, id, permissions }) => [scheme, id, permissions]));
}

/** The newest zxid at which this path can have been written or deleted. */
function lastChange(tree: ZnodeTree, path: string): Zxid {
  const node = tree.node(path);
  if (node !== undefined) return node.mzxid;
  let ancestor = parentPath(path);
  while (ancestor !== "/" && tree.node(ancestor) === undefined) ancestor = parentPath(ancestor);
  const { czxid, pzxid } = tree.node(ancestor)!;
  return deletionsUnder(tree, ancestor) === 0 ? czxid : pzxid;
}

/** How many children of this znode were ever deleted. */
function deletionsUnder(tree: ZnodeTree, path: string): number {
  const { creates, children } = tree.node(path)!;
  // No transaction has created /zookeeper.
  const living = (children?.size ?? 0) - (path === "/" ? 1 : 0);
  return creates - living;
}

/** The absent znodes whose parent lacks more children in `theirs` than it has ever deleted there. */
function moreThanDeleted(absent: readonly string[], ours: ZnodeTree, theirs: ZnodeTree): readonly string[] {
  const counts = new Map<string, number>();
  for (const parent of absent.map(parentPath)) counts.set(parent, (counts.get(parent) ?? 0) + 1);
  return absent.filter((path) => {
    const parent = parentPath(path);
    const counterpart = theirs.node(parent);
    if (counterpart === undefined || !isSameZnode(ours.node(parent)!, counterpart)) return false;
    return counts.get(parent)! > deletionsUnder(theirs, parent);
  });
}
