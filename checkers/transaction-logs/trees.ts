import { type SnapshotFile, type TreeDigest, ZnodeTree, type Zxid } from "../../model/index.ts";
import type { LoggedEnsemble } from "./ensemble.ts";
import { recordLocation, type DiskFinding, type LoggedRecord, referToRecord } from "./findings.ts";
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
 * extra records. If no log explains it, that is only a warning, because some releases compute digests
 * incorrectly.
 */
function unexplainedDigest({ server, mismatch }: RebuiltTree, trees: readonly RebuiltTree[]): DiskFinding[] {
  if (mismatch === undefined) return [];
  const witness = trees.find((other) => confirmsDigest(other, mismatch));
  const severity = witness === undefined ? "warning" : "violation";
  const details = {
    server: server.name,
    record: referToRecord(mismatch),
    witness: witness?.server.name,
    followsRepeat: followsRepeatedRecord(server, mismatch) ? (true as const) : undefined,
  };
  return [{ kind: "digest-unexplained", severity, ...recordLocation(server.name, mismatch), details }];
}

/** True if this server has logged the same digest, and its own log explains all digests up to there. */
function confirmsDigest(
  { server, compared, mismatch }: RebuiltTree,
  { zxid, record }: LoggedRecord,
): boolean {
  const isRightUpToThere = compared > 0 && (mismatch === undefined || mismatch.zxid > zxid);
  return isRightUpToThere && server.byZxid.get(zxid)?.record.digest?.value === record.digest?.value;
}

/** True if the record before this one has a zxid that is in the log twice. `byZxid` has the other copy. */
function followsRepeatedRecord({ entries, byZxid }: ServerLog, entry: LoggedRecord): boolean {
  const before = entries[entries.indexOf(entry) - 1];
  return before !== undefined && byZxid.get(before.zxid) !== before;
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
  for (const [index, { name: server, byZxid, snapshots }] of servers.entries()) {
    // Each pair of logs is compared only once.
    const earlierServers = servers.slice(0, index);
    for (const {
      zxid,
      record: { digest },
      file,
    } of byZxid.values()) {
      if (digest !== undefined)
        findings.push(...compareDigest({ server, file: file.path, zxid, digest }, earlierServers));
    }
    for (const { digest, path } of snapshots) {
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

/** Compares a digest with the first of these logs that has one for the same zxid. */
function compareDigest(
  { server, file, zxid, digest }: StoredDigest,
  logs: readonly ServerLog[],
): DiskFinding[] {
  const reference = logs.find(({ byZxid }) => byZxid.get(zxid)?.record.digest !== undefined);
  if (reference === undefined) return [];
  const entry = reference.byZxid.get(zxid)!;
  const expected = entry.record.digest!;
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
 * A later change of these fields would leave a newer zxid in the znode, and so mark the snapshot as fuzzy.
 */
const datedFields: readonly string[] = ["data", "mzxid", "version", "czxid"];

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
      const difference = [...differences].find(({ field }) => datedFields.includes(field));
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
