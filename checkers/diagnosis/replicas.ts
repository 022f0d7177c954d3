import { type ServerDisk, counterOf, epochOf } from "../../model/index.ts";
import type { MissingFiles } from "../sentences/repairs.ts";
import { configuredVoters, runsOf } from "../transaction-logs/index.ts";
import { type Branch, currentBranch } from "./branches.ts";
import { type Lineage, compareBranches } from "./lineage.ts";
import type { ExaminedServer } from "./server.ts";

/** A server whose whole disk was given. */
export interface DiskReplica extends ExaminedServer {
  readonly disk: ServerDisk;
  /** The current history on its disk. */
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
    const { size, isVoter } = inferMembership(servers, voters);
    const missing = servers.flatMap((server) => missingFilesOf(server) ?? []);
    if (size === undefined) missing.push({ part: "configuration" });
    else if (servers.filter(isVoter).length < size) missing.push({ part: "voters" });
    this.missing = missing;
    this.quorum = Math.floor((size ?? servers.length) / 2) + 1;

    this.all = servers
      .filter((server) => missingFilesOf(server) === undefined || hasOnlyMyid(server))
      .map((server): DiskReplica => {
        const disk = server.disk!;
        const branch = currentBranch(disk);
        const epoch = Math.max(disk.currentEpoch?.epoch ?? 0, epochOf(branch.newest));
        return { ...server, disk, branch, epoch, isVoter: isVoter(server) };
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

interface Membership {
  /** The number of voters, including those that were not given; undefined if nothing shows it. */
  readonly size: number | undefined;
  readonly isVoter: (server: ExaminedServer) => boolean;
}

/** A server counts as a voter unless the list of names or a configuration shows that it is not one. */
function inferMembership(
  servers: readonly ExaminedServer[],
  voters: readonly string[] | undefined,
): Membership {
  if (voters !== undefined) return { size: voters.length, isVoter: ({ name }) => voters.includes(name) };
  const ids = configuredVoters(servers.flatMap(({ disk }) => disk ?? []));
  if (ids !== undefined) return { size: ids.size, isVoter: ({ id }) => id === undefined || ids.has(id) };
  return { size: isStandalone(servers) ? 1 : undefined, isVoter: () => true };
}

/** The first leader of an ensemble begins epoch 1, so only a standalone server writes in epoch 0. */
function isStandalone(servers: readonly ExaminedServer[]): boolean {
  const newest = servers[0]?.newest ?? 0;
  return servers.length === 1 && newest > 0 && epochOf(newest) === 0;
}

/** Such a server starts empty. If its logs were only left out, it refuses to start, which does no harm. */
export function hasOnlyMyid({ disk, status }: ExaminedServer): boolean {
  if (disk?.id === undefined || status?.zxid !== undefined) return false;
  const hasData = runsOf(disk).length > 0 || disk.snapshots.length > 0;
  return !hasData && disk.currentEpoch === undefined && disk.acceptedEpoch === undefined;
}

/** The folder of a server that seems to have been left out; undefined if its whole disk was given. */
function missingFilesOf(server: ExaminedServer): MissingFiles | undefined {
  const { name, disk, start } = server;
  const lacksFilesToPredictStart = start?.starts === "unknown" && start.needsSetting !== true;
  if (disk === undefined || lacksFilesToPredictStart) return { part: "dataDir", server: name };
  const hasLogs = disk.logs.length > 0 || disk.skimmed !== undefined;
  return hasLogs || seemsToHaveNoLog(server, disk) ? undefined : { part: "dataLogDir", server: name };
}

/**
 * No transaction log was given. Either the server has none, or they are in a separate `dataLogDir` that the
 * operator forgot. We assume the second, unless there is a sign of the first.
 */
function seemsToHaveNoLog({ status, newest = 0, hasEmptyFolder }: ExaminedServer, disk: ServerDisk): boolean {
  const reportedZxid = status?.zxid;
  // A zxid with the counter 0 only begins an epoch, and is in no log.
  const isAheadOfFiles = reportedZxid !== undefined && reportedZxid > newest && counterOf(reportedZxid) > 0;
  if (isAheadOfFiles) return false;

  const settings = (disk.configurations ?? []).join("\n");
  const configuresOneFolder = /^\s*dataDir\b/m.test(settings) && !/^\s*dataLogDir\b/m.test(settings);
  return hasEmptyFolder === true || configuresOneFolder || reportedZxid === newest;
}
