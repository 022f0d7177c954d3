import { type ServerDisk, epochOf } from "../../../model/index.ts";
import type { MissingFiles } from "../../verdicts/sentences/repairs.ts";
import { configuredVoters } from "../transaction-logs/index.ts";
import { initialZxid, standaloneEpoch } from "../../support/zxids.ts";
import { type Branch, currentBranch } from "./branches.ts";
import { type Lineage, compareBranches } from "./lineage.ts";
import { type ExaminedServer, hasOnlyMyid, missingFilesOf } from "./server.ts";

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
  /** Undefined if nothing shows their number. */
  readonly voters: number | undefined;
  readonly quorum: number;
  /** The files that the operator has not given, and that a repair needs. */
  readonly missing: readonly MissingFiles[];
  readonly #lineages = new WeakMap<Branch, Map<Branch, Lineage>>();

  /** `voters` are their names; by default the newest configuration on the disks decides. */
  constructor(servers: readonly ExaminedServer[], voters: readonly string[] | undefined) {
    const membership = inferMembership(servers, voters);
    this.voters = membership.size;
    this.missing = listMissingFiles(servers, membership);
    // If the size is unknown, this is a guess. `missing` then asks for the configuration before any repair.
    this.quorum = Math.floor((membership.size ?? servers.length) / 2) + 1;
    this.all = servers.flatMap((server) => asReplica(server, membership) ?? []).toSorted(byVote);
  }

  /** How much of the history `ownBranch` is in the history `other`. */
  lineage(ownBranch: Branch, other: Branch): Lineage {
    const lineagesOfOwn = this.#lineages.getOrInsertComputed(ownBranch, () => new Map<Branch, Lineage>());
    return lineagesOfOwn.getOrInsertComputed(other, () => compareBranches(ownBranch, other));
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
  return other.epoch - one.epoch || other.branch.newestZxid - one.branch.newestZxid;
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

function isStandalone(servers: readonly ExaminedServer[]): boolean {
  if (servers.length !== 1) return false;
  if (servers[0]!.now.role === "standalone") return true;
  const newest = servers[0]?.newestZxid ?? initialZxid;
  return newest > initialZxid && epochOf(newest) === standaloneEpoch;
}

function listMissingFiles(servers: readonly ExaminedServer[], { size, isVoter }: Membership): MissingFiles[] {
  const missing = servers.flatMap((server) => missingFilesOf(server) ?? []);
  if (size === undefined) missing.push({ part: "configuration" });
  else if (servers.filter(isVoter).length < size) missing.push({ part: "voters" });
  return missing;
}

/** Undefined if a part of the server's disk seems to have been left out. */
function asReplica(server: ExaminedServer, { isVoter }: Membership): DiskReplica | undefined {
  const { disk } = server;
  const isWhole = missingFilesOf(server) === undefined || hasOnlyMyid(server);
  if (disk === undefined || !isWhole) return undefined;

  const branch = currentBranch(disk);
  // The file currentEpoch can be ahead of the log, if the epoch has no transaction yet. It can also be
  // missing.
  const epoch = Math.max(disk.currentEpoch?.epoch ?? 0, epochOf(branch.newestZxid));
  return { ...server, disk, branch, epoch, isVoter: isVoter(server) };
}
