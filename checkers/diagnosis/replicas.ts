import { type ServerDisk, counterOf, epochOf } from "../../model/index.ts";
import type { MissingFiles } from "../sentences/repairs.ts";
import { configuredVoters, runsOf } from "../transaction-logs/index.ts";
import { type Branch, currentBranch } from "./branches.ts";
import { type Lineage, compareBranches } from "./lineage.ts";
import type { ExaminedServer } from "./server.ts";

/** A server whose whole disk was given. */
export interface DiskReplica extends ExaminedServer {
  readonly disk: ServerDisk;
  readonly branch: Branch;
  /** The epoch with which it votes. */
  readonly epoch: number;
  readonly isVoter: boolean;
}

/** The disks of an ensemble, and how their histories relate. */
export class Replicas {
  /** The winner of an election comes first. */
  readonly all: readonly DiskReplica[];
  readonly quorum: number;
  /** The files that the operator has not given, and that a repair needs. */
  readonly missing: readonly MissingFiles[];
  /** The cached results of `lineage`. */
  readonly #lineages = new WeakMap<Branch, Map<Branch, Lineage>>();

  /** `voters` are their names; by default the newest configuration on the disks decides. */
  constructor(servers: readonly ExaminedServer[], voters: readonly string[] | undefined) {
    const ids = configuredVoters(servers.flatMap(({ disk }) => disk ?? []));
    // A server counts as a voter unless something shows that it is not one.
    const votes = ({ name, id }: ExaminedServer): boolean =>
      voters?.includes(name) ?? (id === undefined || ids === undefined || ids.has(id));
    const size = voters?.length ?? ids?.size ?? (isStandalone(servers) ? 1 : undefined);
    const missing = servers.flatMap((server) => missingFilesOf(server) ?? []);
    if (size === undefined) missing.push({ part: "configuration" });
    else if (servers.filter(votes).length < size) missing.push({ part: "voters" });
    this.missing = missing;
    this.quorum = Math.floor((size ?? servers.length) / 2) + 1;

    this.all = servers
      .filter((server) => missingFilesOf(server) === undefined || hasOnlyMyid(server))
      .map((server): DiskReplica => {
        const disk = server.disk!;
        const branch = currentBranch(disk);
        const epoch = Math.max(disk.currentEpoch?.epoch ?? 0, epochOf(branch.newest));
        return { ...server, disk, branch, epoch, isVoter: votes(server) };
      })
      .toSorted(byVote);
  }

  /** What `other` has of `own`. */
  lineage(own: Branch, other: Branch): Lineage {
    const known = this.#lineages.get(own) ?? new Map<Branch, Lineage>();
    this.#lineages.set(own, known);
    if (!known.has(other)) known.set(other, compareBranches(own, other));
    return known.get(other)!;
  }

  /** True if there is proof that `source` can replace `target`. */
  contains(source: Branch, target: Branch): boolean {
    return source === target || this.lineage(target, source).isContained;
  }

  isQuorum(replicas: readonly DiskReplica[]): boolean {
    return replicas.filter(({ isVoter }) => isVoter).length >= this.quorum;
  }
}

/**
 * Negative if `one` wins an election against `other` by its data (FastLeaderElection.totalOrderPredicate).
 */
export function byVote(one: DiskReplica, other: DiskReplica): number {
  return other.epoch - one.epoch || other.branch.newest - one.branch.newest;
}

/** For servers whose files name no members. */
function isStandalone([only, ...others]: readonly ExaminedServer[]): boolean {
  return others.length === 0 && only?.newest !== undefined && only.newest > 0 && epochOf(only.newest) === 0;
}

/** Such a server starts empty. If its logs were only left out, it refuses to start, which does no harm. */
export function hasOnlyMyid({ disk, status }: ExaminedServer): boolean {
  if (disk?.id === undefined || status?.zxid !== undefined) return false;
  const hasData = runsOf(disk).length > 0 || disk.snapshots.length > 0;
  return !hasData && disk.currentEpoch === undefined && disk.acceptedEpoch === undefined;
}

/** The folder of a server that seems to have been left out; undefined if its whole disk was given. */
function missingFilesOf({
  name: server,
  disk,
  start,
  status,
  newest = 0,
  hasEmptyFolder,
}: ExaminedServer): MissingFiles | undefined {
  if (disk === undefined || (start?.starts === "unknown" && start.needsSetting !== true))
    return { part: "dataDir", server };
  if (disk.logs.length > 0 || disk.skimmed !== undefined) return undefined;
  // Without a log, something must show that the server has none.
  const { zxid } = status ?? {};
  const settings = (disk.configurations ?? []).join("\n");
  const hasOneFolder = /^\s*dataDir\b/m.test(settings) && !/^\s*dataLogDir\b/m.test(settings);
  const seemsToHaveNoLog = hasEmptyFolder === true || hasOneFolder || zxid === newest;
  // A zxid with the counter 0 only begins an epoch, and is in no log.
  const isAheadOfFiles = zxid !== undefined && zxid > newest && counterOf(zxid) > 0;
  return seemsToHaveNoLog && !isAheadOfFiles ? undefined : { part: "dataLogDir", server };
}
