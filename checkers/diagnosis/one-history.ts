import { type Finding, epochOf } from "../../model/index.ts";
import { names, namesOf } from "../names-of.ts";
import { describeFinding } from "../sentences/index.ts";
import { type Verdict, outcomeOfSeverity, violatedWith } from "../verdict.ts";
import { type Branch, replacedBranches } from "./branches.ts";
import type { DiskReplica, Replicas } from "./replicas.ts";

/*
 * Finds writes that one disk has and that other servers have lost. A server that is merely behind is normal,
 * and so is one that has dropped an uncommitted write. Each rule here therefore needs more than a difference.
 *
 * A *branch* is one history on a disk: the current one, or an older one that a leader's snapshot has
 * replaced. In all functions, `own` is the branch that has the writes, and `other` is suspected of lacking
 * them. `replicas.lineage(own, other)` compares the two:
 *
 *     own:    1:1 create /a    1:2 create /b
 *     other:  1:1 create /a                     2:1 create /c
 *
 * Their `common` history ends at 1:1; 0 would mean that nothing links them. /b is `unmatched`: `other` is not
 * known to have its last change. It is `skipped` if there is proof that `other` went on without that change.
 * That is a loss if 1:2 was committed. `hasConflict` means that one zxid names two different transactions.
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
  /** The first of them that exists. The holder has deleted the others before it. */
  readonly example: string | undefined;
  /** The servers that lack them. */
  readonly lacking: readonly string[];
}

/** Compares every history on every disk with the current one of each server. The gravest comes first. */
export function findDivergences(replicas: Replicas): readonly DiskDivergence[] {
  const found: DiskDivergence[] = [];
  for (const { branch, disk } of replicas.all) {
    found.push(...findDivergence(branch, replicas));
    for (const { before, after } of replacedBranches(disk, branch)) {
      const isKept = replicas.all.some((other) => replicas.contains(other.branch, before));
      if (!isKept) found.push(...findDivergence(before, replicas, after));
    }
  }
  return found.toSorted((a, b) => kinds.indexOf(a.kind) - kinds.indexOf(b.kind));
}

/**
 * The gravest way in which other servers lack a part of the branch `own`; empty if there is none.
 * `successor` is the snapshot that has replaced this branch. It shows a loss even if the znode was
 * overwritten since.
 */
function findDivergence(own: Branch, replicas: Replicas, successor?: Branch): readonly DiskDivergence[] {
  const isReplaced = successor !== undefined;
  const isLostBySnapshot =
    isReplaced && hasLost({ branch: successor, epoch: epochOf(successor.zxid) }, own, replicas);
  const others = replicas.all.filter(({ branch }) => !replicas.contains(branch, own));
  const stale = others.filter((other) => isStale(other, own, replicas));
  const lackingByKind = {
    "began-again": others.filter((other) => beganAgain(other, own, replicas)),
    "stale-quorum": !isReplaced && replicas.isQuorum(stale) ? stale : [],
    "znodes-lost": others.filter(
      (other) => hasLost(other, own, replicas) || (isLostBySnapshot && other.name === own.server),
    ),
    "unrelated-disks": others.filter(({ branch }) => !isReplaced && isUnrelated(branch, own, replicas)),
    "writes-dropped": isReplaced && hasDroppedSnapshot(successor, own, replicas) ? others : [],
  };

  const kind = kinds.find((kind) => lackingByKind[kind].length > 0);
  if (kind === undefined) return [];
  const lacking = lackingByKind[kind];
  const znodes = replicas.lineage(own, lacking[0]!.branch).unmatched;
  const example = znodes.find((path) => own.tree?.node(path) !== undefined);
  return [
    {
      kind,
      holder: own.server,
      isReplaced,
      files: own.files,
      znodes,
      example,
      lacking: names(lacking).toSorted(),
    },
  ];
}

/** True if `other` has a history of its own, which began after that of `own`. */
function beganAgain({ branch: other }: DiskReplica, own: Branch, replicas: Replicas): boolean {
  const { common, hasConflict, skipped } = replicas.lineage(own, other);
  if (common > 0 || other.newest === 0 || firstTimeMs(other) < firstTimeMs(own)) return false;
  return hasConflict || skipped.length > 0 || replicas.lineage(other, own).skipped.length > 0;
}

function firstTimeMs({ times }: Branch): number {
  return [...times.values()].reduce((first, timeMs) => Math.min(first, timeMs), Infinity);
}

/** Disks are copied one after the other, so one may lack what was written in this much time. */
const copyingMsMax = 3_600_000;

/**
 * True if `other` cannot have been in the quorum with which `own` wrote. Any two quorums overlap, so a whole
 * quorum of such servers must have lost data.
 */
function isStale({ branch: other, epoch }: DiskReplica, own: Branch, replicas: Replicas): boolean {
  const mayLackZnodes = own.tree === undefined || replicas.lineage(own, other).unmatched.length > 0;
  const isEmpty = other.newest === 0;
  const hasMissedEpoch = epoch < epochOf(own.newest);
  return mayLackZnodes && (isEmpty || hasMissedEpoch || lagMs(other, own) > copyingMsMax);
}

/** The time from the first to the last transaction of `own` that is newer than all of `other`. */
function lagMs(other: Branch, own: Branch): number {
  const timesMs = [...own.times]
    .filter(([zxid]) => zxid > other.newest)
    .map(([, timeMs]) => timeMs)
    .toSorted((a, b) => a - b);
  return (timesMs.at(-1) ?? 0) - (timesMs[0] ?? 0);
}

/** True if `other` has continued without a write that was committed. */
function hasLost(
  { branch: other, epoch }: Pick<DiskReplica, "branch" | "epoch">,
  own: Branch,
  replicas: Replicas,
): boolean {
  const { common, unmatched, skipped, hasConflict } = replicas.lineage(own, other);
  const hasForked = hasConflict || jumpsOverCommit(other, own, common);
  if (hasForked && unmatched.length > 0) return true;

  // A deleted znode has no mzxid, so it never counts as committed here.
  const mzxidOf = (path: string): number => own.tree?.node(path)?.mzxid ?? Infinity;
  const isCommitted = (path: string): boolean => mzxidOf(path) <= own.committed;
  // A server enters an epoch only after it has received all that earlier epochs have committed.
  const isMissingInLaterEpoch = (path: string): boolean =>
    mzxidOf(path) > other.newest && epochOf(mzxidOf(path)) < epoch;
  return skipped.some(isCommitted) || unmatched.filter(isMissingInLaterEpoch).some(isCommitted);
}

/**
 * True if the log of `other` goes from the common history straight to a new epoch, such as from 1:1 to 2:1,
 * although `own` has committed 1:2. This also finds a lost deletion, which leaves no mzxid in the tree.
 */
function jumpsOverCommit(other: Branch, own: Branch, common: number): boolean {
  const hasCommittedNext = own.times.has(common + 1) && own.committed > common;
  return hasCommittedNext && other.jumps.some(({ from, to }) => from === common && to > own.committed);
}

/**
 * True if `successor` has skipped writes of which only a snapshot is left. That happens when a quorum loses
 * its logs. It is no proof of a loss: a new leader sends its snapshot before that is committed, and may fail.
 */
function hasDroppedSnapshot(successor: Branch, own: Branch, replicas: Replicas): boolean {
  return !own.hasRecords && replicas.lineage(own, successor).skipped.length > 0;
}

/** True if nothing links the two histories, and `other` is not merely behind. */
function isUnrelated(other: Branch, own: Branch, replicas: Replicas): boolean {
  const { common, unmatched } = replicas.lineage(own, other);
  return common === 0 && unmatched.length > 0 && other.newest >= own.newest;
}

/** `servers` also counts those whose disks were not given whole. */
export function checkOneHistory(
  divergences: readonly DiskDivergence[],
  replicas: Replicas,
  servers: number,
): Verdict {
  const examined = replicas.all.filter(({ branch }) => branch.tree !== undefined).length;
  const findings = divergences.map(asFinding);
  const common = {
    name: "one-history",
    meaning: "All disks have one history, and every quorum has its writes.",
    findings,
    coverage: { examined, skipped: servers - examined },
  };
  const [first] = findings;
  if (first?.severity === "violation") return { ...common, ...violatedWith(describeFinding(first)) };
  if (first !== undefined)
    return { ...common, verdict: outcomeOfSeverity[first.severity], detail: describeFinding(first) };
  return examined < 2
    ? { ...common, verdict: "holds", vacuous: true, detail: "there are no two trees to compare" }
    : {
        ...common,
        verdict: "holds",
        detail: `the znodes of ${examined} servers fit one history${describeTails(replicas)}`,
      };
}

/**
 * Writes that the next leader lacks are no finding unless they were committed, but nobody should overlook
 * them.
 */
function describeTails(replicas: Replicas): string {
  const leader = replicas.all[0]!;
  const others = replicas.all.filter(({ branch }) => !replicas.contains(leader.branch, branch));
  return others.length === 0
    ? ""
    : `; ${leader.name} may lack the last writes of ${namesOf(others)}, which may never have been committed`;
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
