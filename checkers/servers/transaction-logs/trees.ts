import { type SnapshotFile, type TreeDigest, ZnodeTree, type Zxid } from "../../../model/index.ts";
import { maxBy } from "../../support/collections.ts";
import type { TreeDifference } from "../../verdicts/sentences/index.ts";
import type { LoggedEnsemble } from "./ensemble.ts";
import { recordLocation, type DiskFinding, type LoggedRecord, referToRecord } from "./findings.ts";
import { type RebuiltTree, rebuild } from "./rebuilt-tree.ts";
import { reachedZxid, type ServerLog } from "./server-log.ts";
import { mostVisibleDifference, stateDifferences, treeDifferences } from "./tree-difference.ts";

/**
 * Rebuilds the trees of all servers, and compares them with each other and with the digests in logs and
 * snapshots.
 */
export function compareTrees({ servers }: LoggedEnsemble): {
  readonly trees: readonly RebuiltTree[];
  readonly findings: readonly DiskFinding[];
} {
  // Servers end at different zxids. Each such end is compared with all servers that have come that far.
  const ends = new Set(servers.map(reachedZxid));
  const trees = servers.map((server) => rebuild(server, ends));
  const findings = [
    ...trees.flatMap((rebuilt) => [...unexplainedDigest(rebuilt, trees), ...rebuilt.wrongSnapshots]),
    ...[...ends].flatMap((zxid) => differingTrees(trees, zxid)),
    ...differingDigests(servers),
    ...differingSnapshots(servers),
  ];
  return { trees, findings };
}

/**
 * If a server's log does not explain a digest but another server's log does, the first log has missing or
 * extra records. If no log explains it, all logs may be wrong, or the leader's digest.
 */
function unexplainedDigest({ server, mismatch }: RebuiltTree, trees: readonly RebuiltTree[]): DiskFinding[] {
  if (mismatch === undefined) return [];
  const witness = trees.find((other) => confirmsDigest(other, mismatch));
  const severity = witness === undefined ? "undecided" : "violation";
  const details = {
    server: server.name,
    record: referToRecord(mismatch),
    witness: witness?.server.name,
  };
  return [{ kind: "digest-unexplained", severity, ...recordLocation(server.name, mismatch), details }];
}

function confirmsDigest({ server, confirmedZxids }: RebuiltTree, { zxid, record }: LoggedRecord): boolean {
  const hasSameDigest = server.byZxid.get(zxid)?.record.digest?.value === record.digest?.value;
  return hasSameDigest && confirmedZxids.includes(zxid);
}

/** All servers that have reached `zxid` have equal trees at that zxid. */
function differingTrees(trees: readonly RebuiltTree[], zxid: Zxid): DiskFinding[] {
  const reaching = trees.filter(({ digests }) => digests.has(zxid));
  const countEqual = (one: RebuiltTree): number =>
    reaching.filter((other) => other.digests.get(zxid) === one.digests.get(zxid)).length;
  // The most common digest serves as the reference. It may still be the wrong one, so a finding names both
  // servers.
  const majority = maxBy(reaching, countEqual);
  if (majority === undefined) return [];
  return reaching.flatMap((other): DiskFinding[] => {
    // Only the final trees are kept, so a znode can be named only if both servers end here.
    const bothEndHere = [majority, other].every((rebuilt) => reachedZxid(rebuilt.server) === zxid);
    const hasSameDigest = other.digests.get(zxid) === majority.digests.get(zxid);
    const findDifference = hasSameDigest ? differenceBeyondDigest : differenceInZnodes;
    const difference = bothEndHere && other !== majority ? findDifference(majority, other) : undefined;
    if (hasSameDigest && difference === undefined) return [];
    return [
      {
        kind: "trees-differ",
        severity: "violation",
        server: other.server.name,
        otherServer: majority.server.name,
        zxid,
        details: { servers: [other.server.name, majority.server.name], zxid, difference },
      },
    ];
  });
}

function differenceInZnodes(one: RebuiltTree, other: RebuiltTree): TreeDifference | undefined {
  return mostVisibleDifference(namedTree(one), namedTree(other));
}

/** A digest covers neither ACLs nor sessions. */
function differenceBeyondDigest(one: RebuiltTree, other: RebuiltTree): TreeDifference | undefined {
  // A logged digest shows that a tree is no longer fuzzy. Servers without digests store uncommitted sessions.
  const hasExactSessions = [one, other].every(
    ({ server, confirmedZxids }) =>
      server.entries[0]?.record.digest !== undefined && confirmedZxids.at(-1) === reachedZxid(server),
  );
  return stateDifferences(namedTree(other), namedTree(one)).find(
    ({ field }) => field === "ACL" || (field === "session" && hasExactSessions),
  );
}

function namedTree({ server, tree }: RebuiltTree): { name: string; tree: ZnodeTree } {
  return { name: server.name, tree: tree ?? new ZnodeTree() };
}

/**
 * All digests of the tree after one transaction are equal: those in the logs, which come from the leader, and
 * those at the end of snapshots, which come from the server's memory (3.6 and later).
 */
function differingDigests(servers: readonly ServerLog[]): DiskFinding[] {
  const findings: DiskFinding[] = [];
  for (const [index, { name: server, byZxid, snapshots }] of servers.entries()) {
    // Each pair of logs is compared only once.
    const earlierServers = servers.slice(0, index);
    for (const { zxid, record, file } of byZxid.values()) {
      const { digest } = record;
      if (digest !== undefined)
        findings.push(...compareDigest({ server, file: file.path, zxid, digest }, earlierServers));
    }
    for (const { digest, path } of snapshots) {
      // A snapshot's digest is independent of the server's own log, so that log can be the reference, too.
      if (digest !== undefined)
        findings.push(...compareDigest({ server, file: path, zxid: digest.zxid, digest }, servers));
    }
  }
  return findings;
}

interface StoredDigest {
  readonly server: string;
  readonly file: string;
  readonly zxid: Zxid;
  readonly digest: TreeDigest;
}

function compareDigest(
  { server, file, zxid, digest }: StoredDigest,
  logs: readonly ServerLog[],
): DiskFinding[] {
  const reference = logs.find(({ byZxid }) => byZxid.get(zxid)?.record.digest !== undefined);
  if (reference === undefined) return [];
  const entry = reference.byZxid.get(zxid)!;
  const expected = entry.record.digest!;
  // Digests of different versions are computed differently, so they cannot be compared.
  if (expected.version !== digest.version || BigInt(expected.value) === BigInt(digest.value)) return [];
  return [
    {
      kind: "digests-differ",
      severity: "violation",
      server,
      otherServer: reference.name,
      zxid,
      file,
      details: {
        servers: [reference.name, server],
        digests: [expected.value, digest.value],
        record: referToRecord(entry),
        file,
      },
    },
  ];
}

/**
 * The fields in which two snapshots of one zxid must agree. A later write that changed one of them would also
 * have left its own zxid in the znode. The snapshot would then count as fuzzy, and not be compared.
 */
const datedFields: readonly string[] = ["data", "mzxid", "version", "czxid"];

interface ServerSnapshot {
  readonly server: string;
  readonly snapshot: SnapshotFile;
}

/** Snapshots of the same zxid hold the same znodes on every server, unless they are fuzzy. */
function differingSnapshots(servers: readonly ServerLog[]): DiskFinding[] {
  const snapshotsByZxid = new Map<Zxid, readonly ServerSnapshot[]>();
  const findings: DiskFinding[] = [];
  for (const { name: server, snapshots } of servers) {
    for (const snapshot of snapshots) {
      const isFuzzy = snapshot.newestZxid > snapshot.zxid;
      if (isFuzzy || snapshot.treeDigest === undefined) continue;

      const earlierSnapshots = snapshotsByZxid.get(snapshot.zxid) ?? [];
      findings.push(...compareSnapshot({ server, snapshot }, earlierSnapshots));
      snapshotsByZxid.set(snapshot.zxid, [...earlierSnapshots, { server, snapshot }]);
    }
  }
  return findings;
}

/**
 * Reports the first of the other snapshots that contradicts this one. One comparison is not enough, because
 * the first of them may be too large to read, or lack the znode on which the rest disagree.
 */
function compareSnapshot(
  ownSnapshot: ServerSnapshot,
  otherSnapshots: readonly ServerSnapshot[],
): DiskFinding[] {
  const { server } = ownSnapshot;
  const { path: file, zxid, treeDigest } = ownSnapshot.snapshot;
  for (const other of otherSnapshots) {
    // An equal snapshot has been through these comparisons already.
    if (other.snapshot.treeDigest === treeDigest) break;
    const difference = findDatedDifference(other, ownSnapshot);
    if (difference === undefined) continue;

    const otherServer = other.server;
    const details = { servers: [server, otherServer], file, difference } as const;
    return [{ kind: "snapshots-differ", severity: "violation", server, otherServer, file, zxid, details }];
  }
  return [];
}

/**
 * A missing znode proves nothing: one that is deleted while the snapshot is written may be left out, though
 * the deletion comes later. So only `datedFields` count.
 */
function findDatedDifference(one: ServerSnapshot, other: ServerSnapshot): TreeDifference | undefined {
  const tree = one.snapshot.readTree?.();
  const otherTree = other.snapshot.readTree?.();
  if (tree === undefined || otherTree === undefined) return undefined;
  const differences = treeDifferences({ name: one.server, tree }, { name: other.server, tree: otherTree });
  return [...differences].find(({ field }) => datedFields.includes(field));
}
