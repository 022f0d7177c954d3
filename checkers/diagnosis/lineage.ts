import { type Znode, type ZnodeTree, type Zxid, epochOf } from "../../model/index.ts";
import { ownerKind, parentPath } from "../../model/sequential/znodes/index.ts";
import type { Branch } from "./branches.ts";

/*
 * Before `diagnose` advises to wipe a disk, it must know that another disk has everything on it. A *branch*
 * is the history on one disk: a tree of znodes, and what its files still show of the transactions. Logs get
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

/** Two branches whose trees could be read. */
interface Comparison {
  readonly own: Branch;
  readonly other: Branch;
  readonly ours: ZnodeTree;
  readonly theirs: ZnodeTree;
  /** The end of the common past. */
  readonly common: Zxid;
  /** True if all of `own` is in the common past. */
  readonly isPrefix: boolean;
  /** Both trees are known to have applied every transaction up to this one. */
  readonly appliedByBoth: Zxid;
}

/** Finds out how much of the branch `own` is in `other`. O(znodes x depth + records). */
export function compareBranches(own: Branch, other: Branch): Lineage {
  const { common, hasConflict } = commonPast(own, other);
  const isPrefix = common >= own.newest;
  if (own.tree === undefined || other.tree === undefined)
    return { common, hasConflict, unmatched: [], skipped: [], isContained: isPrefix };

  // A damaged log can stop a tree before the common past ends. A mixed tree has applied one history on top
  // of another, so a shared transaction does not imply that it has the earlier ones.
  const appliedByBoth = own.isMixed || other.isMixed ? 0 : Math.min(common, own.zxid, other.zxid);
  const comparison = { own, other, ours: own.tree, theirs: other.tree, common, isPrefix, appliedByBoth };

  const writes = persistentPaths(own.tree).filter((path) => !isMatched(comparison, path));
  const unmatched = [...writes, ...unmatchedDeletions(comparison)];
  const skipped = new Set([
    ...writes.filter((path) => isSkipped(comparison, path)),
    ...tooManyToBeDeleted(comparison, writes),
  ]);

  // The trees say nothing about transactions that `own` has but could not replay. If there are any, they
  // must be in the common past.
  const isFullyReplayed = own.zxid === own.newest;
  const isContained = unmatched.length === 0 && (isFullyReplayed || isPrefix);
  return {
    common,
    hasConflict,
    unmatched: unmatched.toSorted(),
    skipped: [...skipped].toSorted(),
    isContained,
  };
}

/** True if their tree has the content of our znode, or had it and has changed it since. */
function isMatched(comparison: Comparison, path: string): boolean {
  const { ours, theirs, appliedByBoth } = comparison;
  if (mayLackAclChange(comparison, path)) return false;
  const node = ours.node(path)!;
  const isOverwritten = node.mzxid <= appliedByBoth && lastChange(theirs, path) > appliedByBoth;
  return isOverwritten || hasContentOf(node, theirs.node(path));
}

/** True if `other` has provably gone past the last write of this unmatched znode. */
function isSkipped(comparison: Comparison, path: string): boolean {
  const { other, ours, theirs, common } = comparison;
  const written = ours.node(path)!.mzxid;
  // In the example, their log jumps from 1:2 to 2:1, over 1:3.
  if (written > common && other.jumps.some(({ from, to }) => from < written && written < to)) return true;
  // The ACL may have changed after `written`, at a zxid that they have not reached.
  if (mayLackAclChange(comparison, path)) return false;
  // They have reached that zxid, and no later change can have hidden the write.
  return written <= other.zxid && lastChange(theirs, path) <= written;
}

/** The znodes that both trees once had, and that only ours has deleted. */
function unmatchedDeletions({ ours, theirs, appliedByBoth }: Comparison): readonly string[] {
  return persistentPaths(theirs).filter(
    (path) => theirs.node(path)!.czxid <= appliedByBoth && ours.node(path) === undefined,
  );
}

/** The znodes that clients have written, without the ephemeral ones. */
function persistentPaths(tree: ZnodeTree): readonly string[] {
  return [...tree.entries()].flatMap(([path, { mzxid, ephemeralOwner }]) => {
    const isServerManaged = mzxid === 0 || path === "/zookeeper/config" || path.endsWith("/zookeeper_stats");
    return isServerManaged || ownerKind(ephemeralOwner) === "session" ? [] : [path];
  });
}

/**
 * Where the common past ends. A zxid with the same time in both branches is the same transaction, and ZAB
 * then guarantees the same history before it. An epoch has one leader, which sends one sequence to everybody.
 * So the branches also agree on the rest of that epoch, as far as both have it.
 */
function commonPast(own: Branch, other: Branch): Pick<Lineage, "common" | "hasConflict"> {
  const inBoth = [...own.times.keys()].filter((zxid) => other.times.has(zxid)).toSorted((a, b) => a - b);
  const conflict = inBoth.findIndex((zxid) => own.times.get(zxid) !== other.times.get(zxid));
  if (conflict !== -1) return { common: inBoth[conflict - 1] ?? 0, hasConflict: true };
  const shared = inBoth.at(-1) ?? 0;
  const epoch = epochOf(shared);
  // That argument fails for epoch 0, in which every standalone server writes.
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
 * True if both trees have this very znode, and their ACL may be older than ours. A change of an ACL leaves no
 * zxid in the Stat. So a higher ACL version is only a later one if they have our whole history.
 */
function mayLackAclChange({ ours, theirs, isPrefix }: Comparison, path: string): boolean {
  const node = ours.node(path)!;
  const counterpart = theirs.node(path);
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
  // No transaction has created /zookeeper.
  const living = (children?.size ?? 0) - (path === "/" ? 1 : 0);
  return creates - living;
}

/**
 * A znode that their tree lacks may have been created and deleted there. But a parent counts its deletions.
 * If five of its children are absent and it has deleted two, some were skipped. This returns all five.
 */
function tooManyToBeDeleted(
  { own, other, ours, theirs }: Comparison,
  unmatched: readonly string[],
): readonly string[] {
  // They need only have the creates that were committed, and that their tree has reached.
  const dueUpTo = Math.min(own.committed, other.zxid);
  const absent = unmatched.filter(
    (path) => theirs.node(path) === undefined && ours.node(path)!.czxid <= dueUpTo,
  );
  const counts = new Map<string, number>();
  for (const parent of absent.map(parentPath)) counts.set(parent, (counts.get(parent) ?? 0) + 1);
  return absent.filter((path) => {
    const parent = parentPath(path);
    const counterpart = theirs.node(parent);
    if (counterpart === undefined || !isSameZnode(ours.node(parent)!, counterpart)) return false;
    return counts.get(parent)! > deletionsUnder(theirs, parent);
  });
}
