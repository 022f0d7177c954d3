import { type Finding, blamedServers, diskKinds } from "../../model/index.ts";
import { names } from "../names-of.ts";
import type { MissingFiles, RepairStep } from "../sentences/repairs.ts";
import type { DiskDivergence } from "./one-history.ts";
import type { RefusalName } from "./refusals.ts";
import { type DiskReplica, type Replicas, byVote, hasOnlyMyid } from "./replicas.ts";

/** What the checks have found. */
export interface RepairEvidence {
  readonly divergences: readonly DiskDivergence[];
  readonly violations: readonly Finding[];
  readonly missing: readonly MissingFiles[];
}

/** Another server's data cure these refusals to start. */
const dataRefusals: ReadonlySet<RefusalName> = new Set([
  "no-snapshot",
  "bad-snapshots",
  "empty-log",
  "bad-log",
  "hole",
  "replay",
  "epoch",
]);

/** With these, we cannot tell which servers form a quorum, or whether the newest data were given at all. */
const blockingKinds: ReadonlySet<Finding["kind"]> = new Set([
  "duplicate-id",
  "configurations-differ",
  "split-brain",
  "transactions-forgotten",
]);

/** The steps that repair the disks without losing a znode (README.md); none if no disk is broken. */
export function planRepair(replicas: Replicas, evidence: RepairEvidence): readonly RepairStep[] {
  const { divergences, violations, missing } = evidence;
  const losses = divergences.filter(({ kind }) => kind !== "unrelated-disks");
  const damaged = replicas.all.filter((replica) => isDamaged(replica, violations));
  if (damaged.length === 0 && losses.length === 0) return [];
  const steps: RepairStep[] = [{ kind: "copy" }];
  for (const { isReplaced, holder, files, znodes } of losses)
    if (isReplaced) steps.push({ kind: "extract", server: holder, files, znodes });
  const current = losses.filter(({ isReplaced }) => !isReplaced);
  if (damaged.length === 0 && current.length === 0) return steps;

  const repair = chooseRepair(replicas, damaged, current, evidence);
  // An order in which to start the servers changes no disk, so it need not wait for the logs of an empty one.
  const isOnlyOrder = repair.every(({ kind }) => kind === "stop" || kind === "start");
  const empty = isOnlyOrder ? names(replicas.all.filter(hasOnlyMyid)) : [];
  const needed = missing.filter((files) => !("server" in files && empty.includes(files.server)));
  return steps.concat(needed.length > 0 ? { kind: "collect", missing: needed } : repair);
}

/**
 * Looks for a *source*, whose disk has everything. The *targets* are the servers that must give up their
 * disks and copy its data. Without a source, no disk is touched.
 */
function chooseRepair(
  replicas: Replicas,
  damaged: readonly DiskReplica[],
  losses: readonly DiskDivergence[],
  evidence: RepairEvidence,
): readonly RepairStep[] {
  const source = replicas.all.find(
    (replica) => !damaged.includes(replica) && isSource(replica, replicas, evidence),
  );
  if (source === undefined) return salvage(replicas, damaged);
  const stale = new Set(losses.flatMap(({ lacking }) => lacking));
  const targets = replicas.all.filter(
    (replica) =>
      replica !== source &&
      (damaged.includes(replica) || stale.has(replica.name) || !canFollow(replica, source, replicas)),
  );
  return resynchronize(source, targets, replicas);
}

function isDamaged({ name, start }: DiskReplica, violations: readonly Finding[]): boolean {
  if (start?.starts === "no" && dataRefusals.has(start.kind)) return true;
  return violations.some(
    ({ kind, blame }) => kind in diskKinds && "all" in blame && blame.all.includes(name),
  );
}

/** True if it can lead, and provably has what every other disk has. */
function isSource(
  { name, start, branch, isVoter }: DiskReplica,
  replicas: Replicas,
  { violations }: RepairEvidence,
): boolean {
  if (!isVoter || start?.starts !== "yes" || start.zxid !== branch.newest) return false;
  if (violations.some(({ kind }) => blockingKinds.has(kind))) return false;
  // Of two disks that contradict each other, either may be wrong, unless they are two histories.
  const isSuspect = violations.some(
    ({ kind, blame }) => kind in diskKinds && blamedServers(blame).includes(name),
  );
  const isSplit = replicas.all.some((other) => replicas.lineage(other.branch, branch).hasConflict);
  return (!isSuspect || isSplit) && replicas.all.every((other) => replicas.contains(branch, other.branch));
}

/**
 * A leader sends only what follows a server's last zxid, so that server must have the same history up to
 * there.
 */
function canFollow(replica: DiskReplica, source: DiskReplica, replicas: Replicas): boolean {
  const { common, hasConflict } = replicas.lineage(replica.branch, source.branch);
  const sourceWinsElection = byVote(source, replica) <= 0;
  const isEmpty = replica.branch.times.size === 0;
  return sourceWinsElection && !hasConflict && (common > 0 || isEmpty);
}

function resynchronize(
  source: DiskReplica,
  targets: readonly DiskReplica[],
  replicas: Replicas,
): readonly RepairStep[] {
  // A server that serves can have acknowledged writes since its files were collected.
  const serving = targets.filter(isServing);
  if (serving.length > 0) return [{ kind: "stop", servers: names(serving) }, { kind: "diagnose" }];

  const kept = replicas.all.filter((replica) => replica !== source && !targets.includes(replica));
  const withData = targets.filter((replica) => !hasOnlyMyid(replica));
  // Exactly a quorum starts first, so that no leader is elected without the source.
  const candidates = [source, ...kept, ...targets].filter(({ isVoter }) => isVoter);
  const first = candidates.slice(0, replicas.quorum);
  const later = replicas.all.filter((replica) => !first.includes(replica));
  const steps: readonly (RepairStep & { readonly servers: readonly string[] })[] = [
    { kind: "stop", servers: names(targets) },
    { kind: "move-aside", servers: names(withData), source: source.name },
    { kind: "start", servers: names(first) },
    { kind: "start", servers: names(later) },
  ];
  return steps.filter(({ servers }) => servers.length > 0);
}

function isServing({ status }: DiskReplica): boolean {
  return status?.role !== undefined && status.role !== "none";
}

/**
 * No disk can replace the others. The history that most servers share stays, and the znodes of the others are
 * read from copies.
 */
function salvage(replicas: Replicas, damaged: readonly DiskReplica[]): readonly RepairStep[] {
  const support = (replica: DiskReplica): number =>
    damaged.includes(replica)
      ? 0
      : replicas.all.filter(({ branch }) => replicas.contains(replica.branch, branch)).length;
  const main = replicas.all.toSorted((a, b) => support(b) - support(a))[0]!;
  const holders = replicas.all.filter(({ branch }) => !replicas.contains(main.branch, branch));
  const steps: RepairStep[] = [{ kind: "keep", servers: names(holders.length > 0 ? holders : replicas.all) }];
  for (const { name, branch } of holders) {
    const znodes = replicas.lineage(branch, main.branch).unmatched;
    if (znodes.length > 0) steps.push({ kind: "extract", server: name, files: branch.files, znodes });
  }
  return steps.length > 1 ? [...steps, { kind: "diagnose" }] : steps;
}
