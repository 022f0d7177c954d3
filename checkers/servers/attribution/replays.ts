import type { Finding, PlannedRestore, ServerDisk, Transaction, TriggerKind } from "../../../model/index.ts";
import { planRestores } from "../restores/index.ts";
import { startOfTime } from "../../support/time-units.ts";
import type { Facts } from "./facts.ts";
import type { MetTrigger } from "./triggers.ts";
import { parentPath } from "../../../model/sequential/znodes/index.ts";
import { AclReplay, type LoggedChange, changesOf, orphansOf } from "../restores/replay.ts";
import type { TreeDifference } from "../../verdicts/sentences/index.ts";

/** A trigger that the replay of a log over a snapshot may have met, with a test for what it explains. */
interface ReplayPattern {
  readonly kind: TriggerKind;
  readonly fits: (finding: Finding) => boolean;
}

/** These compare two replays of the same files, so nothing that happened earlier explains them. */
function isReplayFinding({ kind }: Finding): boolean {
  return ["restore-failed", "restore-differs", "cannot-start"].includes(kind);
}

/** True if a missing ACL can cause the finding. */
function isAboutAcl(finding: Finding): boolean {
  if (differenceIn(finding)?.field === "ACL") return true;
  return ["acl-missing", "refuses-missing-acl", "restore-failed"].includes(finding.kind);
}

function differenceIn({ kind, details }: Finding): TreeDifference | undefined {
  const hasOne = kind === "restore-differs" || kind === "snapshot-differs-from-log";
  return hasOne ? (details?.["difference"] as TreeDifference | undefined) : undefined;
}

/** True also for the root itself. */
function isInSubtree(path: string, root: string): boolean {
  return root === "/" || `${path}/`.startsWith(`${root}/`);
}

/*
 * In a restore, zabcheck has the build load a snapshot and replay the log over it. The snapshot already has
 * some of those changes, so they are applied twice. Known defects can then leave three kinds of damage:
 * - orphans (`orphansOf`): the replay creates a parent again, and it loses children that the file had;
 * - ACLs (`AclReplay`): a znode refers to its ACL by an id, and is *harmed* if that ACL goes missing;
 * - stale pzxids: a replayed deletion finds its znode gone, and does not update the parent.
 */

function restorePatterns({ snapshot, transactions }: PlannedRestore): readonly ReplayPattern[] {
  const acls = snapshot.readAcls?.();
  if (acls === undefined) return [];
  const changes = transactions.flatMap(changesOf);
  const orphans = orphansOf(changes, (path) => acls.idByPath.has(path));
  const aclReplay = new AclReplay(acls, changes);
  // What is harmed before any change is replayed was already wrong in the file.
  const lacksAcl = new AclReplay(acls, []).pathsWithoutAcl.length > 0;

  const patterns: readonly ReplayPattern[] = [
    { kind: "parent-recreated-in-replay", fits: (finding) => showsOrphan(finding, orphans) },
    { kind: "acl-replaced-in-replay", fits: (finding) => showsLostAcl(finding, aclReplay) },
    { kind: "snapshot-lacks-acl", fits: (finding) => lacksAcl && isAboutAcl(finding) },
  ];
  return patterns.map(({ kind, fits }) => ({
    kind,
    fits: (finding) => isReplayFinding(finding) && fits(finding),
  }));
}

/** A lost orphan shows as a missing subtree, or as a difference in its parent. */
function showsOrphan(finding: Finding, orphans: readonly string[]): boolean {
  const { path, field } = differenceIn(finding) ?? {};
  if (path === undefined || field === "ACL") return false;
  if (field === "missing") return orphans.some((orphan) => isInSubtree(path, orphan));
  return orphans.some((orphan) => path === parentPath(orphan));
}

/** A lost ACL either makes the replay fail, or shows as a difference in a harmed znode. */
function showsLostAcl(finding: Finding, { failure, pathsWithoutAcl }: AclReplay): boolean {
  const difference = differenceIn(finding);
  if (difference === undefined) return failure !== undefined && finding.zxid === failure.zxid;
  return difference.field === "ACL" && pathsWithoutAcl.includes(difference.path);
}

/**
 * The triggers about stale pzxids. A pzxid is the zxid of the last change to a znode's list of children. If
 * it is 5 after the restore but should be 8, then transaction 8 was *missed*: its replay had no effect.
 */
function stalePzxidPatterns({ snapshot }: PlannedRestore, { logs }: ServerDisk): readonly ReplayPattern[] {
  const missedTransactions = (finding: Finding): readonly Transaction[] => {
    const difference = differenceIn(finding);
    if (difference?.field !== "pzxid") return [];
    const [, expectedPzxid] = difference.values;
    const loggedTransactions = logs.flatMap(({ records }) => records.map(({ transaction }) => transaction));
    return loggedTransactions.filter(
      ({ header: { zxid } }) => zxid > snapshot.zxid && zxid === expectedPzxid,
    );
  };
  const deletesAbsent = ({ type, path }: LoggedChange): boolean =>
    type === "delete" && snapshot.readTree?.().node(path) === undefined;
  // Such a record does not list the session's ephemeral znodes, so its replay skips those that are gone.
  const endsSessionWithoutPaths = ({ body }: Transaction): boolean =>
    body.type === "closeSession" && body.paths === null;

  return [
    {
      kind: "delete-in-replay",
      fits: (finding) => missedTransactions(finding).flatMap(changesOf).some(deletesAbsent),
    },
    {
      kind: "session-end-in-replay",
      fits: (finding) => missedTransactions(finding).some(endsSessionWithoutPaths),
    },
  ];
}

/**
 * The triggers in the restores. Each explains only findings about its own snapshot. If the server has loaded
 * that snapshot too, it has lost the same znodes or ACLs from then on.
 */
export function restoreTriggers(findings: readonly Finding[], facts: Facts): readonly MetTrigger[] {
  const files = new Set(findings.filter(({ severity }) => severity !== "warning").map(({ file }) => file));
  if (files.size === 0) return [];
  return facts.disks.flatMap((disk) =>
    planRestores(disk)
      .filter(({ snapshot }) => files.has(snapshot.path))
      .flatMap((plan) => {
        const loadedNs = facts.firstLoad(disk.name, plan.snapshot.zxid);
        return [
          ...restorePatterns(plan).map((pattern) => asTrigger(pattern, plan, loadedNs)),
          ...stalePzxidPatterns(plan, disk).map((pattern) => asTrigger(pattern, plan)),
        ];
      }),
  );
}

function asTrigger({ kind, fits }: ReplayPattern, plan: PlannedRestore, loadedNs?: number): MetTrigger {
  const concerns = (finding: Finding): boolean => finding.file === plan.snapshot.path && fits(finding);
  const trigger = { kind, server: plan.server, concerns, timeNs: loadedNs ?? startOfTime };
  return loadedNs === undefined ? { ...trigger, isInCopy: true } : trigger;
}
