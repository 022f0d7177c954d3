import type {
  Finding,
  PlannedRestore,
  ServerDisk,
  SnapshotFile,
  Transaction,
  TriggerKind,
  Zxid,
} from "../../model/index.ts";
import { parentPath } from "../../model/sequential/znodes/index.ts";
import { AclReplay } from "../restores/acl-replay.ts";
import { type LoggedChange, changesOf, orphansOf } from "../restores/changes.ts";
import { planRestores } from "../restores/index.ts";
import type { TreeDifference } from "../sentences/index.ts";
import type { LoadedSnapshot } from "../server-logs/loaded-snapshots.ts";
import { lastShown, unseenMax } from "../transaction-logs/fuzzy-range.ts";
import { unbrokenLog } from "../transaction-logs/index.ts";
import type { Facts } from "./facts.ts";
import type { MetTrigger } from "./triggers.ts";

/*
 * A snapshot is *fuzzy*: the server keeps applying transactions while it writes the file, so the file holds
 * some changes after its zxid. A *replay* applies those transactions a second time, and several known defects
 * strike there. A replay happens in a *restore*, which zabcheck has the build perform after a run, and in a
 * *load*, in which a server starts from a snapshot or receives one from its leader.
 *
 * A *trigger* is the situation that a defect needs. This file finds those that each replay may have met, and
 * says which findings they can explain. There are three families:
 * - orphans (`orphansOf`): the replay creates a parent again, and it loses children that the file had;
 * - ACLs (`AclReplay`): a znode refers to its ACL by an id, and is *harmed* if that ACL goes missing;
 * - stale pzxids: a replayed deletion finds its znode gone, and does not update the parent.
 */

/** The changes that the logs hold without a gap. */
interface CommittedLog {
  /** The changes begin after this zxid. */
  readonly after: Zxid;
  readonly changes: readonly LoggedChange[];
}

/** A trigger that a replay may have met, with a test for the findings that it explains. */
interface Pattern {
  readonly kind: TriggerKind;
  readonly fits: (finding: Finding) => boolean;
}

/** The triggers in all restores and loads (README.md). */
export function replayTriggers(findings: readonly Finding[], facts: Facts): readonly MetTrigger[] {
  if (findings.every(({ severity }) => severity === "warning")) return [];
  const filesWithFindings = new Set(findings.map(({ file }) => file));
  const { records, after = Infinity } = unbrokenLog(facts.disks);
  const committed = { after, changes: records.flatMap(({ transaction }) => changesOf(transaction)) };
  return facts.disks.flatMap((disk) => {
    const plans = planRestores(disk).filter(({ snapshot }) => filesWithFindings.has(snapshot.path));
    return [...plans.flatMap((plan) => restoreTriggers(plan, disk)), ...loadTriggers(disk, committed, facts)];
  });
}

/** A restore explains only findings about its own snapshot, whatever their time. */
function restoreTriggers(plan: PlannedRestore, disk: ServerDisk): readonly MetTrigger[] {
  return [...restorePatterns(plan), ...stalePzxidPatterns(plan, disk)].map(({ kind, fits }) => ({
    kind,
    server: disk.name,
    timeNs: -Infinity,
    concerns: (finding) => finding.file === plan.snapshot.path && fits(finding),
  }));
}

/** A load explains what its server did afterwards. */
function loadTriggers(
  disk: ServerDisk,
  committed: CommittedLog,
  { logs, clock }: Facts,
): readonly MetTrigger[] {
  const { name: server, snapshots } = disk;
  // Without its log, the server may have started from any of its snapshots.
  const loads =
    logs.find((log) => log.server === server)?.loaded ??
    snapshots.map(({ zxid }) => ({ zxid, timeMs: undefined, isReceived: false }));
  return loads.flatMap((load) =>
    loadPatterns(load, disk, committed).map(({ kind, fits }): MetTrigger => {
      const concerns = (finding: Finding): boolean =>
        !isReplayFinding(finding) && (finding.zxid ?? Infinity) > load.zxid && fits(finding);
      return { kind, server, timeNs: clock(server, load.timeMs) ?? -Infinity, concerns };
    }),
  );
}

/** These compare two replays of the same files, so nothing that happened earlier explains them. */
function isReplayFinding({ kind }: Finding): boolean {
  return kind === "restore-failed" || kind === "restore-differs" || kind === "cannot-start";
}

function restorePatterns({ snapshot, transactions }: PlannedRestore): readonly Pattern[] {
  const acls = snapshot.readAcls?.();
  if (acls === undefined) return [];
  const changes = transactions.flatMap(changesOf);
  const orphans = orphansOf(changes, (path) => acls.idByPath.has(path));
  const { failure, harmed } = new AclReplay(acls, changes);
  // What is harmed before any change is replayed was already wrong in the file.
  const lacksAcl = new AclReplay(acls, []).harmed.length > 0;

  // A lost orphan shows as a missing subtree, or as a difference in its parent.
  const isOrphaned = (finding: Finding): boolean => {
    const { path = "", field } = differenceIn(finding) ?? {};
    return orphans.some((orphan) =>
      field === "missing" ? isBelow(path, orphan) : field !== "ACL" && path === parentPath(orphan),
    );
  };
  const isHarmed = (finding: Finding): boolean => {
    const difference = differenceIn(finding);
    if (difference === undefined) return failure !== undefined && finding.zxid === failure.zxid;
    return difference.field === "ACL" && harmed.includes(difference.path);
  };

  return [
    {
      kind: "parent-recreated-in-replay",
      fits: (finding) => isReplayFinding(finding) && isOrphaned(finding),
    },
    { kind: "acl-replaced-in-replay", fits: (finding) => isReplayFinding(finding) && isHarmed(finding) },
    {
      kind: "snapshot-lacks-acl",
      fits: (finding) => isReplayFinding(finding) && lacksAcl && isAboutAcl(finding),
    },
  ];
}

/** The pzxid that a znode should have names the transaction whose replay had no effect. */
function stalePzxidPatterns({ snapshot }: PlannedRestore, { logs }: ServerDisk): readonly Pattern[] {
  const missed = (finding: Finding): readonly Transaction[] => {
    const difference = differenceIn(finding);
    if (difference?.field !== "pzxid") return [];
    const [, expectedPzxid] = difference.values;
    const logged = logs.flatMap(({ records }) => records.map(({ transaction }) => transaction));
    return logged.filter(({ header: { zxid } }) => zxid > snapshot.zxid && zxid === expectedPzxid);
  };
  const deletesAbsent = ({ type, path }: LoggedChange): boolean =>
    type === "delete" && snapshot.readTree?.().node(path) === undefined;
  return [
    { kind: "delete-in-replay", fits: (finding) => missed(finding).flatMap(changesOf).some(deletesAbsent) },
    {
      kind: "session-end-in-replay",
      fits: (finding) =>
        missed(finding).some(({ body }) => body.type === "closeSession" && body.paths === null),
    },
  ];
}

/**
 * The triggers in a server's own load of a snapshot. There is no file after a purge, or if the leader
 * sent the snapshot. Then the committed log alone decides.
 */
function loadPatterns(
  load: LoadedSnapshot,
  { snapshots }: ServerDisk,
  committed: CommittedLog,
): readonly Pattern[] {
  const { zxid, isReceived, lacksAcl } = load;
  // A learner writes what it has received to its disk at once. If that file is lost, the next one bounds the
  // range.
  const file = snapshots.find(
    (snapshot) =>
      snapshot.invalid === undefined && (isReceived ? snapshot.zxid >= zxid : snapshot.zxid === zxid),
  );
  const acls = isReceived ? undefined : file?.readAcls?.();
  const parents = orphansOf(
    fuzzyChanges(committed, zxid, fuzzyEnd(load, file)),
    // Without the file, any znode may have been in the snapshot.
    (path) => acls?.idByPath.has(path) ?? true,
  ).map(parentPath);

  const patterns: Pattern[] = [];
  if (parents.length > 0)
    patterns.push({ kind: "parent-recreated-in-replay", fits: concernsSubtrees(parents) });
  if (lacksAcl === true)
    patterns.push(
      { kind: "snapshot-lacks-acl", fits: isAboutAcl },
      ...lostAclPatterns(load, acls, committed),
    );
  return patterns;
}

type SnapshotAcls = ReturnType<NonNullable<SnapshotFile["readAcls"]>>;

/**
 * The triggers by which a load may have lost an ACL. The more evidence is left, the fewer znodes they fit.
 */
function lostAclPatterns(
  { zxid, finishedAt }: LoadedSnapshot,
  acls: SnapshotAcls | undefined,
  committed: CommittedLog,
): readonly Pattern[] {
  // The replayed transactions are no longer in the logs, so any ACL may be affected.
  if (zxid < committed.after)
    return [
      { kind: "acl-replaced-in-replay", fits: isAboutAcl },
      { kind: "acl-released-in-replay", fits: isAboutAcl },
    ];

  const replayed = committed.changes.filter((change) => change.zxid > zxid);
  const harmed =
    acls === undefined
      ? pathsWithAclAtRisk(fuzzyChanges(committed, zxid, finishedAt ?? zxid + unseenMax))
      : new AclReplay(acls, replayed).harmed;
  if (harmed.length === 0) return [];
  const concernsHarmed = concernsSubtrees(harmed);
  return [
    { kind: "acl-replaced-in-replay", fits: concernsHarmed },
    { kind: "acl-released-in-replay", fits: (finding) => isAboutAcl(finding) && concernsHarmed(finding) },
  ];
}

/**
 * The changes that may be applied twice. A snapshot can also hold a part of the transaction after `lastHeld`.
 */
function fuzzyChanges(
  { changes }: CommittedLog,
  snapshotZxid: Zxid,
  lastHeld: Zxid,
): readonly LoggedChange[] {
  return changes.filter(({ zxid }) => snapshotZxid < zxid && zxid <= lastHeld + 1);
}

/** The last transaction that a loaded snapshot is taken to hold. */
function fuzzyEnd({ zxid, isReceived, finishedAt }: LoadedSnapshot, file: SnapshotFile | undefined): Zxid {
  if (finishedAt !== undefined) return finishedAt;
  if (file === undefined) return zxid;
  // For a received snapshot, the file may be a much later one.
  return isReceived ? Math.min(lastShown(file), zxid + unseenMax) : lastShown(file);
}

/** If these changes replace the ACL of a znode, any znode to which they give one can lose it. */
function pathsWithAclAtRisk(changes: readonly LoggedChange[]): readonly string[] {
  const pathsWithAcl = changes.filter((change) => "acl" in change).map(({ path }) => path);
  // A deletion counts if the path is used again later.
  const replaces = changes.some(
    ({ type, path }, at) =>
      type === "setACL" ||
      (type === "delete" && changes.findLastIndex((change) => change.path === path) > at),
  );
  return replaces ? pathsWithAcl : [];
}

/**
 * A test for findings about these subtrees, or about no znode. A response about an ancestor can count or
 * watch them.
 */
function concernsSubtrees(roots: readonly string[]): (finding: Finding) => boolean {
  return (finding) => {
    const difference = differenceIn(finding);
    if (difference !== undefined) return roots.some((root) => isBelow(difference.path ?? "", root));
    const { path } = finding;
    return path === undefined || roots.some((root) => isBelow(path, root) || isBelow(root, path));
  };
}

function isAboutAcl(finding: Finding): boolean {
  const { kind } = finding;
  return (
    differenceIn(finding)?.field === "ACL" ||
    kind === "acl-missing" ||
    kind === "refuses-missing-acl" ||
    kind === "restore-failed"
  );
}

function differenceIn({ kind, details }: Finding): TreeDifference | undefined {
  const hasOne = kind === "restore-differs" || kind === "snapshot-differs-from-log";
  return hasOne ? (details?.["difference"] as TreeDifference | undefined) : undefined;
}

/** True also for the root itself. */
function isBelow(path: string, root: string): boolean {
  return root === "/" || `${path}/`.startsWith(`${root}/`);
}
