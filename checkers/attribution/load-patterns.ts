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
 *
 * This file returns *patterns*. Each names a trigger, the situation that a defect needs, and has a test for
 * the findings that it explains. The server's log names each load, even if the snapshot's file is gone.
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

/** The valid file that shows most closely what was loaded; undefined if there is none. */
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
 * The triggers by which a load may have lost an ACL. The more evidence is left, the fewer znodes they fit:
 *
 *     the replayed transactions   the snapshot's ACLs   the znodes that count as harmed
 *     purged                      -                     all
 *     in the logs                 unknown               an estimate (`pathsWithAclAtRisk`)
 *     in the logs                 in the file           those that a simulated replay leaves without an ACL
 */
function lostAclPatterns(
  load: LoadedSnapshot,
  acls: SnapshotAcls | undefined,
  committed: CommittedChanges,
): readonly ReplayPattern[] {
  const isReplayPurged = load.zxid < committed.after;
  if (isReplayPurged)
    return [
      { kind: "acl-replaced-in-replay", fits: isAboutAcl },
      { kind: "acl-released-in-replay", fits: isAboutAcl },
    ];

  const replayed = committed.changes.filter((change) => change.zxid > load.zxid);
  const harmed =
    acls === undefined ? pathsWithAclAtRisk(load, committed) : new AclReplay(acls, replayed).pathsWithoutAcl;
  if (harmed.length === 0) return [];
  const concernsHarmed = concernsSubtrees(harmed);
  return [
    { kind: "acl-replaced-in-replay", fits: concernsHarmed },
    { kind: "acl-released-in-replay", fits: (finding) => isAboutAcl(finding) && concernsHarmed(finding) },
  ];
}

/**
 * If the snapshot's fuzzy changes replace the ACL of a znode, any znode to which they give one can lose it.
 */
function pathsWithAclAtRisk(
  { zxid, finishedAt }: LoadedSnapshot,
  committed: CommittedChanges,
): readonly string[] {
  // Deletions and changes of ACLs leave no zxid in a snapshot, so `fuzzyEnd` may be too early for them.
  const changes = fuzzyChanges(committed, zxid, finishedAt ?? zxid + unseenMax);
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
    // A difference in a session has no path. It counts only if the subtree is the whole tree.
    if (difference !== undefined) return roots.some((root) => isInSubtree(difference.path ?? "/", root));
    const { path } = finding;
    return path === undefined || roots.some((root) => isInSubtree(path, root) || isInSubtree(root, path));
  };
}
