import { type Znode, type ZnodeTree, type Zxid, epochOf } from "../../../model/index.ts";
import { ownerKind, parentPath } from "../../../model/sequential/znodes/index.ts";
import { initialZxid, newestOf, standaloneEpoch } from "../../support/zxids.ts";
import type { Branch } from "./branches.ts";
import { isWrittenByServer } from "../transaction-logs/index.ts";

/*
 * Before `diagnose` advises to wipe a disk, it must know that another disk has everything on it. Logs get
 * purged, so two branches are compared by their trees.
 *
 *                                   +-- 1:3 create /b                      own
 *     1:1 create /a -- 1:2 set /a --+
 *                                   +-- 2:1 set /a -- 2:2 create /c        other
 *
 * Here the common past ends at 1:2. Both /a and /b differ:
 *
 * - `own` last wrote /a in the common past, and `other` has written it since. So `other` had that write, and
 *   nothing is lost.
 * - Nothing shows that `other` ever had /b, so /b is *unmatched*. If `other` ended at 1:2, it might only lag.
 *   But it has gone past 1:3, so /b is also *skipped*: the branches have diverged.
 */

/** How much of one branch another one has. Ephemeral znodes are ignored. */
export interface Lineage {
  /** Both have the same history up to this zxid; `initialZxid` if nothing links them. */
  readonly commonZxid: Zxid;
  /** True if one zxid names different transactions. */
  readonly hasConflict: boolean;
  /** The paths whose last change, which may be a deletion, is not known to be in the other branch. */
  readonly unmatchedPaths: readonly string[];
  /**
   * The unmatched paths that the other branch provably lacks: it has passed the zxid of their last change, or
   * of a sibling's, without applying it.
   */
  readonly skipped: readonly string[];
  /** True if there is proof that the other branch can replace this one. */
  readonly isContained: boolean;
}

/** Two branches whose trees could be read. In comments, "we" are `own`, and "they" are `other`. */
interface Comparison {
  readonly own: Branch;
  readonly other: Branch;
  readonly ownTree: ZnodeTree;
  readonly otherTree: ZnodeTree;
  /** The end of the common past. */
  readonly commonZxid: Zxid;
  /** True if all of `own` is in the common past. */
  readonly isPrefix: boolean;
  /** Both trees are known to have applied every transaction up to this one. */
  readonly appliedByBoth: Zxid;
}

/** Finds out how much of the branch `own` is in `other`. O(znodes x depth + records). */
export function compareBranches(own: Branch, other: Branch): Lineage {
  const { commonZxid, hasConflict } = commonPast(own, other);
  const isPrefix = commonZxid >= own.newestZxid;
  // Without both trees we cannot name any znode. Empty lists prove nothing here, so only the zxids decide.
  if (own.tree === undefined || other.tree === undefined)
    return { commonZxid, hasConflict, unmatchedPaths: [], skipped: [], isContained: isPrefix };

  // A damaged log can stop a tree before the common past ends. A mixed tree has applied one history on top
  // of another, so a shared transaction does not imply that it has the earlier ones.
  const appliedByBoth =
    own.isMixed || other.isMixed ? initialZxid : Math.min(commonZxid, own.zxid, other.zxid);
  const comparison = {
    own,
    other,
    ownTree: own.tree,
    otherTree: other.tree,
    commonZxid,
    isPrefix,
    appliedByBoth,
  };

  const unmatchedWrites = persistentPaths(own.tree).filter((path) => !isMatched(comparison, path));
  const unmatched = [...unmatchedWrites, ...unmatchedDeletions(comparison)];
  const skipped = new Set([
    ...unmatchedWrites.filter((path) => isSkipped(comparison, path)),
    ...tooManyToBeDeleted(comparison, unmatchedWrites),
  ]);

  // The trees say nothing about transactions that `own` has but could not replay. If there are any, they
  // must be in the common past.
  const isFullyReplayed = own.zxid === own.newestZxid;
  const isContained = unmatched.length === 0 && (isFullyReplayed || isPrefix);
  return {
    commonZxid,
    hasConflict,
    unmatchedPaths: unmatched.toSorted(),
    skipped: [...skipped].toSorted(),
    isContained,
  };
}

/**
 * Where the common past ends. A zxid with the same time in both branches is the same transaction, and ZAB
 * then guarantees the same history before it. An epoch has one leader, which sends one sequence to everybody.
 * So the branches also agree on the rest of that epoch, as far as both have it.
 */
function commonPast(ownBranch: Branch, other: Branch): Pick<Lineage, "commonZxid" | "hasConflict"> {
  const zxidsInBoth = [...ownBranch.times.keys()].filter((zxid) => other.times.has(zxid));
  let lastShared = initialZxid;
  for (const zxid of zxidsInBoth.toSorted((a, b) => a - b)) {
    if (ownBranch.times.get(zxid) !== other.times.get(zxid))
      return { commonZxid: lastShared, hasConflict: true };
    lastShared = zxid;
  }

  // All standalone servers write in the same epoch, so the rest of that one can differ.
  const epoch = epochOf(lastShared);
  if (epoch === standaloneEpoch) return { commonZxid: lastShared, hasConflict: false };
  return {
    commonZxid: Math.min(lastInEpoch(ownBranch, epoch), lastInEpoch(other, epoch)),
    hasConflict: false,
  };
}

function lastInEpoch({ times, newestZxid }: Branch, epoch: number): Zxid {
  if (epochOf(newestZxid) === epoch) return newestZxid;
  return newestOf([...times.keys()].filter((zxid) => epochOf(zxid) === epoch));
}

function persistentPaths(tree: ZnodeTree): readonly string[] {
  const paths: string[] = [];
  for (const [path, { mzxid, ephemeralOwner }] of tree.entries()) {
    const isBuiltIn = mzxid === initialZxid;
    if (isBuiltIn || isWrittenByServer(path)) continue;
    if (ownerKind(ephemeralOwner) !== "session") paths.push(path);
  }
  return paths;
}

/** True if their tree has the content of our znode, or had it and has changed it since. */
function isMatched(comparison: Comparison, path: string): boolean {
  const { ownTree, otherTree, appliedByBoth } = comparison;
  if (mayLackAclChange(comparison, path)) return false;
  const node = ownTree.node(path)!;
  // Both trees have applied our last write, and theirs has changed or deleted the znode afterwards.
  const isOverwritten = node.mzxid <= appliedByBoth && lastChange(otherTree, path) > appliedByBoth;
  return isOverwritten || hasContentOf(node, otherTree.node(path));
}

/** True if `other` has provably gone past the last write of this unmatched znode. */
function isSkipped(comparison: Comparison, path: string): boolean {
  const { other, ownTree, otherTree, commonZxid } = comparison;
  const writeZxid = ownTree.node(path)!.mzxid;
  // In the example, their log jumps from 1:2 to 2:1, over 1:3.
  const isJumpedOver = other.jumps.some(({ from, to }) => from < writeZxid && writeZxid < to);
  if (writeZxid > commonZxid && isJumpedOver) return true;
  // The ACL may have changed after `writeZxid`, at a zxid that they have not reached.
  if (mayLackAclChange(comparison, path)) return false;
  // They have reached that zxid, and no later change can have hidden the write.
  return writeZxid <= other.zxid && lastChange(otherTree, path) <= writeZxid;
}

/** The znodes that both trees once had, and that only ours has deleted. */
function unmatchedDeletions({ ownTree, otherTree, appliedByBoth }: Comparison): readonly string[] {
  return persistentPaths(otherTree).filter(
    (path) => otherTree.node(path)!.czxid <= appliedByBoth && ownTree.node(path) === undefined,
  );
}

function isSameZnode(one: Znode, other: Znode): boolean {
  return one.czxid === other.czxid && one.ctime === other.ctime;
}

/** An operator who brings a znode back gives it a new Stat, so only its data and ACL count. */
function hasContentOf(node: Znode, other: Znode | undefined): boolean {
  if (other === undefined || other.data !== node.data) return false;
  // If it is the very same znode, `mayLackAclChange` has compared the ACLs already.
  return isSameZnode(node, other) || aclText(node) === aclText(other);
}

/**
 * True if both trees have this very znode, and their ACL may be older than ours. A change of an ACL leaves no
 * zxid in the Stat. So a higher ACL version is only a later one if they have our whole history.
 */
function mayLackAclChange({ ownTree, otherTree, isPrefix }: Comparison, path: string): boolean {
  const node = ownTree.node(path)!;
  const counterpart = otherTree.node(path);
  if (counterpart === undefined || !isSameZnode(node, counterpart)) return false;
  const isTheirsLater = isPrefix && counterpart.aversion > node.aversion;
  return aclText(node) !== aclText(counterpart) && !isTheirsLater;
}

function aclText({ acl }: Znode): string {
  return JSON.stringify(acl.map(({ scheme, id, permissions }) => [scheme, id, permissions]));
}

/** The newest zxid at which this path can have been written or deleted. */
function lastChange(tree: ZnodeTree, path: string): Zxid {
  const node = tree.node(path);
  if (node !== undefined) return node.mzxid;
  // The znode is absent. Its nearest ancestor in the tree limits when it can have been deleted.
  let ancestor = parentPath(path);
  while (ancestor !== "/" && tree.node(ancestor) === undefined) ancestor = parentPath(ancestor);
  const { czxid, pzxid } = tree.node(ancestor)!;
  // Deleting the path's subtree would have set this pzxid. If the ancestor never lost a child, the path can
  // only have existed before the ancestor itself was created.
  return deletionsUnder(tree, ancestor) === 0 ? czxid : pzxid;
}

/** How many children of this znode were ever deleted. */
function deletionsUnder(tree: ZnodeTree, path: string): number {
  const { creates, children } = tree.node(path)!;
  // No transaction has created /zookeeper, so `creates` of the root does not count it.
  const builtInChildren = path === "/" ? 1 : 0;
  const remainingChildren = (children?.size ?? 0) - builtInChildren;
  return creates - remainingChildren;
}

/**
 * A znode that their tree lacks may have been created and deleted there. But a parent counts its deletions.
 * If five of its children are absent and it has deleted two, some were skipped. This returns all five.
 */
function tooManyToBeDeleted(
  { own, other, ownTree, otherTree }: Comparison,
  unmatched: readonly string[],
): readonly string[] {
  // They need only have the creates that were committed, and that their tree has reached.
  const dueUpTo = Math.min(own.committedZxid, other.zxid);
  const absent = unmatched.filter(
    (path) => otherTree.node(path) === undefined && ownTree.node(path)!.czxid <= dueUpTo,
  );

  return [...Map.groupBy(absent, parentPath)].flatMap(([parent, absentChildren]) => {
    const counterpart = otherTree.node(parent);
    // A parent that was created again counts from zero, so its count says nothing about our children.
    if (counterpart === undefined || !isSameZnode(ownTree.node(parent)!, counterpart)) return [];
    return absentChildren.length > deletionsUnder(otherTree, parent) ? absentChildren : [];
  });
}
