import { type SnapshotFile, type TreeDigest, ZnodeTree, type Zxid } from "../../model/index.ts";
import type { LoggedEnsemble } from "./ensemble.ts";
import { recordLocation, type DiskFinding, referToRecord } from "./findings.ts";
import { type RebuiltTree, rebuild } from "./rebuilt-tree.ts";
import { reachedZxid, type ServerLog } from "./server-log.ts";
import { mostVisibleDifference, treeDifferences } from "./tree-difference.ts";

/**
 * Rebuilds the trees of all servers, and compares them with each other and with the digests in logs and
 * snapshots.
 */
export function compareTrees({ servers }: LoggedEnsemble): {
  readonly trees: readonly RebuiltTree[];
  readonly findings: readonly DiskFinding[];
} {
  const marks = new Set(servers.map(reachedZxid));
  const trees = servers.map((server) => rebuild(server, marks));
  const findings = [
    ...trees.flatMap((rebuilt) => [...unexplainedDigest(rebuilt, trees), ...rebuilt.wrongSnapshots]),
    ...[...marks].flatMap((zxid) => differingTrees(trees, zxid)),
    ...differingDigests(servers),
    ...differingSnapshots(servers),
  ];
  return { trees, findings };
}

/**
 * If a server's log does not explain a digest but another server's log does, the first log has missing or
 * extra records. If no log explains it, that is only a warning, because some releases compute digests
 * incorrectly.
 */
function unexplainedDigest({ server, mismatch }: RebuiltTree, trees: readonly RebuiltTree[]): DiskFinding[] {
  if (mismatch === undefined) return [];
  const { zxid, record } = mismatch;
  const witness = trees.find(
    (other) =>
      other.compared > 0 &&
      (other.mismatch?.zxid ?? Infinity) > zxid &&
      other.server.byZxid.get(zxid)?.record.digest?.value === record.digest?.value,
  );
  const severity = witness === undefined ? "warning" : "violation";
  const before = server.entries[server.entries.indexOf(mismatch) - 1];
  const followsRepeat = (before !== undefined && server.byZxid.get(before.zxid) !== before) || undefined;
  const details = {
    server: server.name,
    record: referToRecord(mismatch),
    witness: witness?.server.name,
    followsRepeat,
  };
  return [{ kind: "digest-unexplained", severity, ...recordLocation(server.name, mismatch), details }];
}

/** All servers that have reached `zxid` have equal trees at that zxid. */
function differingTrees(trees: readonly RebuiltTree[], zxid: Zxid): DiskFinding[] {
  const reaching = trees.filter(({ digests }) => digests.has(zxid));
  const countEqual = (one: RebuiltTree): number =>
    reaching.filter((other) => other.digests.get(zxid) === one.digests.get(zxid)).length;
  const majority = reaching.toSorted((a, b) => countEqual(b) - countEqual(a))[0];
  if (majority === undefined) return [];
  return reaching.flatMap((other): DiskFinding[] => {
    if (other.digests.get(zxid) === majority.digests.get(zxid)) return [];
    // Only the final trees are kept, so a znode can be named only if both servers end here.
    const bothEndHere = [majority, other].every((rebuilt) => reachedZxid(rebuilt.server) === zxid);
    const difference = bothEndHere ? mostVisibleDifference(namedTree(majority), namedTree(other)) : undefined;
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

function namedTree({ server, tree }: RebuiltTree): { name: string; tree: ZnodeTree } {
  return { name: server.name, tree: tree ?? new ZnodeTree() };
}

/**
 * All digests of the tree after one transaction are equal: those in the logs, which come from the leader, and
 * those at the end of snapshots, which come from the server's memory (3.6 and later).
 */
function differingDigests(servers: readonly ServerLog[]): DiskFinding[] {
  const findings: DiskFinding[] = [];
  const compare = (
    server: ServerLog,
    zxid: Zxid,
    digest: TreeDigest,
    path: string,
    others: readonly ServerLog[],
  ): void => {
    const holder = others.find(({ byZxid }) => byZxid.get(zxid)?.record.digest !== undefined);
    if (holder === undefined) return;
    const other = holder.byZxid.get(zxid)!;
    const expected = other.record.digest!;
    if (expected.version !== digest.version || BigInt(expected.value) === BigInt(digest.value)) return;
    const otherName = holder.name;
    findings.push({
      kind: "digests-differ",
      severity: "violation",
      server: server.name,
      otherServer: otherName,
      zxid,
      file: path,
      details: {
        servers: [otherName, server.name],
        digests: [expected.value, digest.value],
        record: referToRecord(other),
        file: path,
      },
    });
  };

  for (const [index, server] of servers.entries()) {
    const earlierServers = servers.slice(0, index);
    for (const { zxid, record, file } of server.byZxid.values()) {
      if (record.digest !== undefined) compare(server, zxid, record.digest, file.path, earlierServers);
    }
    for (const { digest, path } of server.snapshots) {
      if (digest !== undefined) compare(server, digest.zxid, digest, path, servers);
    }
  }
  return findings;
}

/**
 * Snapshots of the same zxid hold the same znodes, on every server. A missing node proves nothing: a node
 * that is deleted while the snapshot is written may be left out, though the deletion comes later.
 */
function differingSnapshots(servers: readonly ServerLog[]): DiskFinding[] {
  const first = new Map<Zxid, { readonly server: ServerLog; readonly snapshot: SnapshotFile }>();
  const findings: DiskFinding[] = [];
  for (const server of servers) {
    for (const snapshot of server.snapshots) {
      const { zxid, newestZxid, treeDigest, path } = snapshot;
      const isFuzzy = newestZxid > zxid;
      if (isFuzzy || treeDigest === undefined) continue;
      const other = first.get(zxid);
      if (other === undefined) first.set(zxid, { server, snapshot });
      if (other === undefined || other.snapshot.treeDigest === treeDigest) continue;
      const otherTree = other.snapshot.readTree?.();
      const tree = snapshot.readTree?.();
      if (otherTree === undefined || tree === undefined) continue;
      const differences = treeDifferences(
        { name: other.server.name, tree: otherTree },
        { name: server.name, tree },
      );
      const difference = [...differences].find(({ field }) =>
        ["data", "mzxid", "version", "czxid"].includes(field),
      );
      if (difference === undefined) continue;
      findings.push({
        kind: "snapshots-differ",
        severity: "violation",
        server: server.name,
        otherServer: other.server.name,
        file: path,
        zxid,
        details: { servers: [server.name, other.server.name], file: path, difference },
      });
    }
  }
  return findings;
}
