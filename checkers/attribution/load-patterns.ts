import type { Finding } from "../../model/findings/index.ts";
import type { ServerDisk, SnapshotAcls, SnapshotFile, Zxid } from "../../model/index.ts";
import { parentPath } from "../../model/sequential/znodes/index.ts";
import { AclReplay } from "../restores/acl-replay.ts";
import { type LoggedChange, orphansOf } from "../restores/changes.ts";
import type { LoadedSnapshot } from "../server-logs/loaded-snapshots.ts";
import { lastShown, unseenMax } from "../transaction-logs/fuzzy-range.ts";
import { type ReplayPattern, differenceIn, isAboutAcl, isInSubtree } from "./replay-patterns.ts";

/*
 * In a *load*, a server starts from a snapshot, or receives one from its leader, and replays later
 * transactions over it. The snapshot is *fuzzy*: it already has some of those changes, which are then applied
 * twice. Known defects can then leave two kinds of damage:
 * - orphans (`orphansOf`): the replay creates a parent again, and it loses children that the file had;
 * - ACLs (`AclReplay`): a znode refers to its ACL by an id, and is *harmed* if that ACL goes missing.
 */

/** The changes that the logs hold without a gap. */
export interface CommittedChanges {
  /** The changes begin after this zxid. */
  readonly after: Zxid;
  readonly changes: readonly LoggedChange[];
}

/**
 * The triggers in a server's own load of a snapshot. There is no file after a purge, or if the leader
 * sent the snapshot. Then the committed log alone decides.
 */
export function loadPatterns(
  load: LoadedSnapshot,
  { snapshots }: ServerDisk,
  committed: CommittedChanges,
): readonly ReplayPattern[] {
  const { zxid, isReceived, lacksAcl } = load;
  const file = fileOf(load, snapshots);
  // The learner wrote its file after the load, so that file does not show the ACLs as they were received.
  const acls = isReceived ? undefined : file?.readAcls?.();
  // Without the file, any znode may have been in the snapshot.
  const wasInSnapshot = (path: string): boolean => acls?.idByPath.has(path) ?? true;
  const repeatedChanges = fuzzyChanges(committed, zxid, fuzzyEnd(load, file));
  const parents = orphansOf(repeatedChanges, wasInSnapshot).map(parentPath);

  const patterns: ReplayPattern[] = [];
  if (parents.length > 0)
    patterns.push({ kind: "parent-recreated-in-replay", fits: concernsSubtrees(parents) });
  if (lacksAcl === true)
    patterns.push(
      { kind: "snapshot-lacks-acl", fits: isAboutAcl },
      ...lostAclPatterns(load, acls, committed),
    );
  return patterns;
}

function fileOf(
  { zxid, isReceived }: LoadedSnapshot,
  snapshots: readonly SnapshotFile[],
): SnapshotFile | undefined {
  const validFiles = snapshots.filter(({ invalid }) => invalid === undefined);
  // A learner writes what it has received to its disk at once. If that file is lost, the next one still gives
  // an upper bound for the changes that it had.
  return validFiles.find((file) => (isReceived ? file.zxid >= zxid : file.zxid === zxid));
}

/**
 * The changes that may be applied twice. A snapshot can also hold a part of the transaction after `lastHeld`.
 */
function fuzzyChanges(
  { changes }: CommittedChanges,
  snapshotZxid: Zxid,
  lastHeld: Zxid,
): readonly LoggedChange[] {
  return changes.filter(({ zxid }) => snapshotZxid < zxid && zxid <= lastHeld + 1);
}

/** The last transaction that a loaded snapshot is taken to hold. */
function fuzzyEnd({ zxid, isReceived, finishedAt }: LoadedSnapshot, file: SnapshotFile | undefined): Zxid {
  if (finishedAt !== undefined) return finishedAt;
  if (file === undefined) return zxid;
  // For a received snapshot, the file may be a much later one. So the range is limited to `unseenMax`
  // transactions, or it would excuse damage that this load cannot have done.
  return isReceived ? Math.min(lastShown(file), zxid + unseenMax) : lastShown(file);
}

/**
 * The triggers by which a load may have lost an ACL. The more evidence is left, the fewer znodes they fit.
 */
function lostAclPatterns(
  { zxid, finishedAt }: LoadedSnapshot,
  acls: SnapshotAcls | undefined,
  committed: CommittedChanges,
): readonly ReplayPattern[] {
  // The replayed transactions are no longer in the logs, so any ACL may be affected.
  if (zxid < committed.after)
    return [
      { kind: "acl-replaced-in-replay", fits: isAboutAcl },
      { kind: "acl-released-in-replay", fits: isAboutAcl },
    ];

  const replayed = committed.changes.filter((change) => change.zxid > zxid);
  // With the file's ACLs, a simulated replay gives the exact znodes. Without them, we can only estimate.
  const harmed =
    acls === undefined
      ? pathsWithAclAtRisk(fuzzyChanges(committed, zxid, finishedAt ?? zxid + unseenMax))
      : new AclReplay(acls, replayed).pathsWithoutAcl;
  if (harmed.length === 0) return [];
  const concernsHarmed = concernsSubtrees(harmed);
  return [
    { kind: "acl-replaced-in-replay", fits: concernsHarmed },
    { kind: "acl-released-in-replay", fits: (finding) => isAboutAcl(finding) && concernsHarmed(finding) },
  ];
}

/** If these changes replace the ACL of a znode, any znode to which they give one can lose it. */
function pathsWithAclAtRisk(changes: readonly LoggedChange[]): readonly string[] {
  const pathsWithAcl = changes.filter((change) => "acl" in change).map(({ path }) => path);
  const replacesAcl = ({ type, path }: LoggedChange, index: number): boolean => {
    if (type !== "delete") return type === "setACL";
    // A deletion counts if the path is used again later.
    return changes.findLastIndex((change) => change.path === path) > index;
  };
  return changes.some(replacesAcl) ? pathsWithAcl : [];
}

/**
 * A test for findings about these subtrees, or about no znode. A difference between two trees must lie inside
 * a subtree. Other findings may also name an ancestor, because a request there can count or watch
 * descendants.
 */
function concernsSubtrees(roots: readonly string[]): (finding: Finding) => boolean {
  return (finding) => {
    const difference = differenceIn(finding);
    if (difference !== undefined) return roots.some((root) => isInSubtree(difference.path ?? "", root));
    const { path } = finding;
    return path === undefined || roots.some((root) => isInSubtree(path, root) || isInSubtree(root, path));
  };
}
