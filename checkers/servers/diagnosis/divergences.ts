import { type Finding, epochOf } from "../../../model/index.ts";
import { names, namesOf } from "../names-of.ts";
import { initialZxid } from "../../support/zxids.ts";
import { type Branch, replacedBranches } from "./branches.ts";
import { type DiskReplica, Replicas } from "./replicas.ts";
import { describeFinding } from "../../verdicts/sentences/index.ts";
import { type Verdict, violatedWith } from "../../verdicts/verdict.ts";
import { sumTolerated } from "../../verdicts/tolerances/index.ts";
import { declared } from "../../verdicts/checks/index.ts";
import { conclude, undecided } from "../../verdicts/conclude.ts";

/*
 * Finds writes that one disk has and that other servers have lost. A server that is merely behind is normal,
 * and so is one that has dropped an uncommitted write. Each rule here therefore needs more than a difference.
 *
 * In all functions, `ownBranch` has the writes, and `other` is suspected of lacking them (see lineage.ts).
 */

/** The gravest comes first. The disks only suggest the last two, so their findings are undecided. */
const kinds = ["began-again", "stale-quorum", "znodes-lost", "unrelated-disks", "writes-dropped"] as const;

/** Znodes that one disk has, and that other servers have lost, or may have. */
export interface DiskDivergence {
  readonly kind: (typeof kinds)[number];
  /** The server whose disk has the znodes. */
  readonly holder: string;
  /** True if the holder has lost them too, and only its older files have them. */
  readonly isReplaced: boolean;
  /** The holder's files that contain them. */
  readonly files: readonly string[];
  readonly znodes: readonly string[];
  /** The first of `znodes` that the holder's tree has. A path that it lacks stands for a lost deletion. */
  readonly example: string | undefined;
  /** The servers that lack them. */
  readonly lacking: readonly string[];
}

/** Compares every history on every disk with the current one of each server. The gravest comes first. */
export function findDivergences(replicas: Replicas): readonly DiskDivergence[] {
  const divergences: DiskDivergence[] = [];
  for (const { branch, disk } of replicas.all) {
    divergences.push(...checkCurrentBranch(branch, replicas));
    for (const { before, after } of replacedBranches(disk, branch)) {
      // Replacing a branch is harmless as long as some server's current history has all of it.
      const isKept = replicas.all.some((other) => replicas.contains(other.branch, before));
      if (!isKept) divergences.push(...checkReplacedBranch(before, after, replicas));
    }
  }
  return divergences.toSorted((a, b) => kinds.indexOf(a.kind) - kinds.indexOf(b.kind));
}

type LackingServers = { readonly [Kind in DiskDivergence["kind"]]?: readonly DiskReplica[] };

function checkCurrentBranch(ownBranch: Branch, replicas: Replicas): readonly DiskDivergence[] {
  const otherReplicas = replicas.all.filter(({ branch }) => !replicas.contains(branch, ownBranch));
  const stale = otherReplicas.filter((other) => isStale(other, ownBranch, replicas));
  const divergence = gravestDivergence(ownBranch, replicas, {
    "began-again": otherReplicas.filter((other) => beganAgain(other, ownBranch, replicas)),
    // A stale minority is only behind. A stale quorum can elect a leader that lacks the writes.
    "stale-quorum": replicas.isQuorum(stale) ? stale : [],
    "znodes-lost": otherReplicas.filter((other) => hasLost(other, ownBranch, replicas)),
    "unrelated-disks": otherReplicas.filter(({ branch }) => isUnrelated(branch, ownBranch, replicas)),
    "writes-dropped": otherReplicas.filter(({ branch }) => hasDroppedSnapshot(branch, ownBranch, replicas)),
  });
  return divergence === undefined ? [] : [{ ...divergence, isReplaced: false }];
}

/** `successor` is the snapshot that has replaced the branch `ownBranch`. */
function checkReplacedBranch(
  ownBranch: Branch,
  successor: Branch,
  replicas: Replicas,
): readonly DiskDivergence[] {
  // A later write can hide a loss in the server's current tree. The snapshot still shows it.
  const isLostBySnapshot = hasLost(
    { branch: successor, epoch: epochOf(successor.zxid) },
    ownBranch,
    replicas,
  );
  const hasLoadedLoss = ({ name }: DiskReplica): boolean => isLostBySnapshot && name === ownBranch.server;

  const otherReplicas = replicas.all.filter(({ branch }) => !replicas.contains(branch, ownBranch));
  const divergence = gravestDivergence(ownBranch, replicas, {
    "began-again": otherReplicas.filter((other) => beganAgain(other, ownBranch, replicas)),
    "znodes-lost": otherReplicas.filter(
      (other) => hasLost(other, ownBranch, replicas) || hasLoadedLoss(other),
    ),
    "writes-dropped": hasDroppedSnapshot(successor, ownBranch, replicas) ? otherReplicas : [],
  });
  return divergence === undefined ? [] : [{ ...divergence, isReplaced: true }];
}

function gravestDivergence(
  ownBranch: Branch,
  replicas: Replicas,
  lackingByKind: LackingServers,
): Omit<DiskDivergence, "isReplaced"> | undefined {
  for (const kind of kinds) {
    const lacking = lackingByKind[kind] ?? [];
    const [firstLacking] = lacking;
    if (firstLacking === undefined) continue;

    const znodes = replicas.lineage(ownBranch, firstLacking.branch).unmatchedPaths;
    const example = znodes.find((path) => ownBranch.tree?.node(path) !== undefined);
    return {
      kind,
      holder: ownBranch.server,
      files: ownBranch.files,
      znodes,
      example,
      lacking: names(lacking).toSorted(),
    };
  }
  return undefined;
}

/** True if `other` has a history of its own, which began after that of `ownBranch`. */
function beganAgain({ branch: other }: DiskReplica, ownBranch: Branch, replicas: Replicas): boolean {
  const { commonZxid, hasConflict, skipped } = replicas.lineage(ownBranch, other);
  const sharesPast = commonZxid > initialZxid;
  if (sharesPast || isEmpty(other)) return false;
  // Each pair is compared in both directions. Only the younger history is the one that began again.
  if (firstTimeMs(other) < firstTimeMs(ownBranch)) return false;

  // A purge can also remove all links between two branches, so they must contradict each other.
  const hasEitherSkipped = skipped.length > 0 || replicas.lineage(other, ownBranch).skipped.length > 0;
  return hasConflict || hasEitherSkipped;
}

function isEmpty({ newestZxid }: Branch): boolean {
  return newestZxid === initialZxid;
}

function firstTimeMs({ times }: Branch): number {
  return [...times.values()].reduce((first, timeMs) => Math.min(first, timeMs), Infinity);
}

/** Disks are copied one after the other, so one may lack what was written in this much time. */
const copyingMsMax = 3_600_000;

/**
 * True if `other` cannot have been in the quorum with which `ownBranch` wrote. Any two quorums overlap, so a
 * whole quorum of such servers must have lost data.
 */
function isStale({ branch: other, epoch }: DiskReplica, ownBranch: Branch, replicas: Replicas): boolean {
  const mayLackZnodes =
    ownBranch.tree === undefined || replicas.lineage(ownBranch, other).unmatchedPaths.length > 0;
  if (!mayLackZnodes) return false;

  const hasMissedEpoch = epoch < epochOf(ownBranch.newestZxid);
  return isEmpty(other) || hasMissedEpoch || lagMs(other, ownBranch) > copyingMsMax;
}

/** The time from the first to the last transaction of `ownBranch` that is newer than all of `other`. */
function lagMs(other: Branch, ownBranch: Branch): number {
  const timesMs = [...ownBranch.times]
    .filter(([zxid]) => zxid > other.newestZxid)
    .map(([, timeMs]) => timeMs)
    .toSorted((a, b) => a - b);
  return (timesMs.at(-1) ?? 0) - (timesMs[0] ?? 0);
}

/** True if `other` has continued without a write that was committed. */
function hasLost(
  { branch: other, epoch }: Pick<DiskReplica, "branch" | "epoch">,
  ownBranch: Branch,
  replicas: Replicas,
): boolean {
  const { commonZxid, unmatchedPaths, skipped, hasConflict } = replicas.lineage(ownBranch, other);
  const hasForked = hasConflict || jumpsOverCommit(other, ownBranch, commonZxid);
  if (hasForked && unmatchedPaths.length > 0) return true;

  // Without a fork, we need a single znode whose last write was committed, and that `other` should have had.
  const skippedPaths = new Set(skipped);
  return unmatchedPaths.some((path) => {
    // A deleted znode has no mzxid, so nothing shows here that its deletion was committed.
    const mzxid = ownBranch.tree?.node(path)?.mzxid;
    if (mzxid === undefined || mzxid > ownBranch.committedZxid) return false;
    // A server enters an epoch only after it has received all that earlier epochs have committed.
    const isMissingInLaterEpoch = mzxid > other.newestZxid && epochOf(mzxid) < epoch;
    return skippedPaths.has(path) || isMissingInLaterEpoch;
  });
}

/**
 * True if the log of `other` goes from the common history straight to a new epoch, such as from 1:1 to 2:1,
 * although `ownBranch` has committed 1:2. This also finds a lost deletion, which leaves no mzxid in the tree.
 */
function jumpsOverCommit(other: Branch, ownBranch: Branch, common: number): boolean {
  const hasCommittedNext = ownBranch.times.has(common + 1) && ownBranch.committedZxid > common;
  return (
    hasCommittedNext && other.jumps.some(({ from, to }) => from === common && to > ownBranch.committedZxid)
  );
}

/**
 * True if `other` has skipped writes of which only a snapshot is left. That happens when a quorum loses
 * its logs. It is no proof of a loss: a new leader sends its snapshot before that is committed, and may fail.
 */
function hasDroppedSnapshot(other: Branch, ownBranch: Branch, replicas: Replicas): boolean {
  const { skipped } = replicas.lineage(ownBranch, other);
  return skipped.some((path) => ownBranch.tree!.node(path)!.mzxid < ownBranch.firstLoggedZxid);
}

/** True if nothing links the two histories, and `other` is not merely behind. */
function isUnrelated(other: Branch, ownBranch: Branch, replicas: Replicas): boolean {
  const { commonZxid, unmatchedPaths } = replicas.lineage(ownBranch, other);
  if (commonZxid > initialZxid) return false;
  return unmatchedPaths.length > 0 && other.newestZxid >= ownBranch.newestZxid;
}

/** The verdict on what `findDivergences` found. `servers` also counts those whose disks were not given. */
export function checkOneHistory(
  divergences: readonly DiskDivergence[],
  replicas: Replicas,
  servers: number,
): Verdict {
  const examined = replicas.all.filter(({ branch }) => branch.tree !== undefined).length;
  const findings = divergences.map(asFinding);
  const report = {
    ...declared("one-history"),
    findings,
    coverage: { examined, skipped: servers - examined },
  };
  const [first] = findings;
  // The other findings do not depend on who can lead.
  if (replicas.unmodelled !== undefined && (first?.kind ?? "stale-quorum") === "stale-quorum") {
    const detail = `which servers can lead depends on ${replicas.unmodelled}, which zabcheck does not model`;
    return conclude({ ...report, findings: [], failure: undecided(detail), detail, covered: examined });
  }
  if (first !== undefined) {
    const detail = describeFinding(first);
    const doubt = first.severity === "undecided" ? undecided(detail) : undefined;
    const failure = first.severity === "violation" ? violatedWith(detail) : doubt;
    return conclude({ ...report, failure, detail, covered: examined });
  }
  if (examined < 2) return conclude({ ...report, detail: "", covered: 0 });

  const ahead = replicas.all.filter(({ branch }) =>
    replicas.isQuorum(replicas.all.filter((other) => !replicas.contains(other.branch, branch))),
  );
  return conclude({
    ...report,
    detail: `the znodes of ${examined} servers fit one history${describeTails(replicas)}`,
    covered: examined,
    ...sumTolerated([{ tolerated: { "disks ahead of a quorum": ahead.length } }]),
  });
}

/**
 * Writes that the next leader lacks are no finding unless they were committed, but nobody should overlook
 * them.
 */
function describeTails(replicas: Replicas): string {
  // The replicas are sorted by their votes, so the first one would win an election.
  const leader = replicas.all[0]!;
  const otherReplicas = replicas.all.filter(({ branch }) => !replicas.contains(leader.branch, branch));
  return otherReplicas.length === 0
    ? ""
    : `; ${leader.name} may lack the last writes of ${namesOf(otherReplicas)}, which may never have been committed`;
}

function asFinding({ kind, holder, isReplaced, files, znodes, example, lacking }: DiskDivergence): Finding {
  const file = isReplaced ? files.at(-1) : undefined;
  return {
    kind,
    severity: kind === "unrelated-disks" || kind === "writes-dropped" ? "undecided" : "violation",
    blame: { all: lacking },
    events: [],
    details: { holder, file, lacking, znode: example, count: example === undefined ? 0 : znodes.length },
  };
}
