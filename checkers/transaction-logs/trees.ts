import {
  digestVersion,
  type SnapshotFile,
  type TreeDigest,
  ZnodeTree,
  type Zxid,
  counterOf,
  epochOf,
} from "../../model/index.ts";
import type { LoggedEnsemble } from "./ensemble.ts";
import { recordLocation, type DiskFinding, type LoggedRecord, referToRecord } from "./findings.ts";
import { fuzzyEnds, lastShown } from "./fuzzy-range.ts";
import { reachedZxid, type ServerLog } from "./server-log.ts";
import { mostVisibleDifference, stateDifferences, treeDifferences } from "./tree-difference.ts";

/** The znodes that result from a server's log and snapshots. */
export interface RebuiltTree {
  readonly server: ServerLog;
  /** The tree after the newest transaction; undefined if the beginning is missing. */
  readonly tree: ZnodeTree | undefined;
  /** Digests of the tree at the requested zxids. */
  readonly digests: ReadonlyMap<Zxid, number>;
  /** How many digests that the leader logged were compared. */
  readonly compared: number;
  /** The first record whose digest is not that of the tree. */
  readonly mismatch: LoggedRecord | undefined;
  /** How snapshots differ from the tree that the log builds, at the ends of their fuzzy ranges. */
  readonly wrongSnapshots: readonly DiskFinding[];
}

/** Larger sums of nodes' digests are not exact. */
const nodesMax = 2 ** 20;

/**
 * Applies a server's log to its initial tree. If a gap in the log contains a snapshot, the snapshot's tree
 * takes over, as it did on the server.
 *
 * Snapshots are fuzzy: they are written while transactions are applied, and may hold some effects of later
 * ones. Applying those again corrects that. So a snapshot's tree is trusted once a digest agrees. Every other
 * snapshot must have the log's tree at the end of its fuzzy range, even if a later one is right: a server
 * could have started from it.
 */
class Rebuilder {
  #tree: ZnodeTree | undefined;
  /** False after a snapshot took over, until a digest agrees. */
  #isVerified = true;
  /** The first wrong digest since a snapshot took over. It is reported unless a later digest agrees. */
  #unverifiedMismatch: LoggedRecord | undefined;
  /** The newest transaction that shows in the snapshot that took over. */
  #fuzzyTo: Zxid = 0;
  /** The trees of the snapshots whose fuzzy ranges are being applied. */
  readonly #fuzzy = new Map<SnapshotFile, ZnodeTree>();
  readonly #ends: ReadonlyMap<SnapshotFile, Zxid>;
  readonly #wrongSnapshots: DiskFinding[] = [];
  readonly #name: string;
  #compared = 0;
  #mismatch: LoggedRecord | undefined;

  constructor(server: ServerLog) {
    this.#name = server.name;
    this.#ends = fuzzyEnds(server);
    const first = server.zxids[0] ?? 0;
    const isEnsemblesFirst = epochOf(first) <= 1 && counterOf(first) === 1;
    // Servers up to 3.4 begin without a snapshot.
    const beginsWithLog = (server.snapshots[0]?.zxid ?? first) >= first;
    if (isEnsemblesFirst && beginsWithLog && server.purgedTo <= first) {
      this.#tree = new ZnodeTree({ digests: true });
    }
  }

  /** The digest of the tree after `zxid`; undefined if the tree may hold effects of later transactions. */
  digest(zxid: Zxid): number | undefined {
    return zxid < this.#fuzzyTo ? undefined : this.#tree?.digest;
  }

  /** A snapshot that was written when `previous` was the newest record in the log. */
  addSnapshot(snapshot: SnapshotFile, previous: Zxid): void {
    const tree = snapshot.readTree?.();
    if (this.#tree !== undefined && snapshot.zxid === previous) {
      if (tree !== undefined) this.#fuzzy.set(snapshot, tree);
      if (snapshot.treeDigest === this.#tree.digest && this.#compare(snapshot).length === 0)
        this.#fuzzy.delete(snapshot);
      return;
    }

    this.#fuzzy.clear();
    if (this.#tree !== undefined && snapshot.treeDigest === this.#tree.digest) {
      // The digest does not cover sessions.
      this.#tree = tree ?? this.#tree;
      return;
    }
    this.#tree = tree;
    this.#isVerified = snapshot.newestZxid === 0;
    this.#fuzzyTo = snapshot.newestZxid;
    this.#unverifiedMismatch = undefined;
  }

  #compare(snapshot: SnapshotFile): readonly DiskFinding[] {
    const tree = this.#fuzzy.get(snapshot);
    if (tree === undefined || this.#tree === undefined) return [];
    const server = this.#name;
    const { path: file, zxid, digest } = snapshot;
    const differences = stateDifferences({ name: "snapshot", tree }, { name: "log", tree: this.#tree });
    // Before 3.6, which brought digests, a server enters a session into its table before that is committed.
    return differences
      .filter(({ field }) => field !== "session" || digest !== undefined)
      .map((difference) => ({
        kind: "snapshot-differs-from-log",
        severity: "violation",
        server,
        file,
        zxid,
        details: { server, file, difference },
      }));
  }

  /** `isOutOfOrder` says that the server had logged a later transaction before this one. */
  apply(entry: LoggedRecord, isOutOfOrder: boolean): void {
    const { transaction, digest } = entry.record;
    this.#tree?.applyUnasked(transaction.header, transaction.body);
    for (const [snapshot, tree] of this.#fuzzy) {
      tree.applyUnasked(transaction.header, transaction.body);
      if (entry.zxid < this.#ends.get(snapshot)!) continue;
      this.#wrongSnapshots.push(...this.#compare(snapshot));
      this.#fuzzy.delete(snapshot);
    }

    if (this.#tree === undefined || digest?.version !== digestVersion || isOutOfOrder) return;
    if (this.#mismatch !== undefined) return;
    if (this.#tree.size > nodesMax) {
      this.#tree = undefined;
      return;
    }
    this.#compared += 1;
    if (Number(digest.value) === this.#tree.digest) {
      this.#isVerified = true;
      this.#unverifiedMismatch = undefined;
    } else if (this.#isVerified) this.#mismatch = entry;
    else this.#unverifiedMismatch ??= entry;
  }

  result(server: ServerLog, digests: ReadonlyMap<Zxid, number>): RebuiltTree {
    // A follower can apply a transaction before it logs it.
    const last = [...this.#fuzzy.keys()].filter((snapshot) => lastShown(snapshot) <= server.last);
    return {
      server,
      tree: this.#tree,
      digests,
      compared: this.#compared,
      mismatch: this.#mismatch ?? this.#unverifiedMismatch,
      wrongSnapshots: [...this.#wrongSnapshots, ...last.flatMap((snapshot) => this.#compare(snapshot))],
    };
  }
}

/** Rebuilds a server's tree, and notes its digest after each transaction in `marks`. */
function rebuild(server: ServerLog, marks: ReadonlySet<Zxid>): RebuiltTree {
  const snapshots = server.snapshots.filter(({ unread }) => unread === undefined);
  const rebuilder = new Rebuilder(server);
  const digests = new Map<Zxid, number>();
  const recordDigest = (zxid: Zxid): void => {
    const digest = marks.has(zxid) ? rebuilder.digest(zxid) : undefined;
    if (digest !== undefined) digests.set(zxid, digest);
  };

  let previous = 0;
  let nextSnapshot = 0;
  const addSnapshotsBefore = (next: Zxid): void => {
    for (; (snapshots[nextSnapshot]?.zxid ?? Infinity) < next; nextSnapshot += 1) {
      const snapshot = snapshots[nextSnapshot] as SnapshotFile;
      if (snapshot.zxid >= previous) rebuilder.addSnapshot(snapshot, previous);
    }
  };

  for (const entry of server.entries) {
    addSnapshotsBefore(entry.zxid);
    rebuilder.apply(entry, entry.zxid < previous);
    if (entry.zxid < previous) continue;
    recordDigest(entry.zxid);
    previous = entry.zxid;
  }
  addSnapshotsBefore(Infinity);
  recordDigest(reachedZxid(server));
  return rebuilder.result(server, digests);
}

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
    const difference = [majority, other].every((rebuilt) => reachedZxid(rebuilt.server) === zxid)
      ? mostVisibleDifference(namedTree(majority), namedTree(other))
      : undefined;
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
    others: Holders,
  ): void => {
    const other = others.map(({ byZxid }) => byZxid.get(zxid)).find((entry) => entry?.record.digest);
    const expected = other?.record.digest;
    if (other === undefined || expected === undefined || expected === digest) return;
    if (expected.version !== digest.version || BigInt(expected.value) === BigInt(digest.value)) return;
    const otherName = others.find(({ byZxid }) => byZxid.get(zxid) === other)!.name;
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
    const others = servers.slice(0, index);
    for (const { zxid, record, file } of index === 0 ? [] : server.byZxid.values()) {
      if (record.digest !== undefined) compare(server, zxid, record.digest, file.path, others);
    }
    for (const { digest, path } of server.snapshots) {
      if (digest !== undefined) compare(server, digest.zxid, digest, path, servers);
    }
  }
  return findings;
}

type Holders = readonly ServerLog[];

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
      if (newestZxid > zxid || treeDigest === undefined) continue;
      const other = first.get(zxid);
      if (other === undefined) first.set(zxid, { server, snapshot });
      if (other === undefined || other.snapshot.treeDigest === treeDigest) continue;
      const otherTree = other.snapshot.readTree?.();
      const tree = snapshot.readTree?.();
      if (otherTree === undefined || tree === undefined) continue;
      const difference = [
        ...treeDifferences({ name: other.server.name, tree: otherTree }, { name: server.name, tree: tree }),
      ].find(
        ({ field }) => field === "data" || field === "mzxid" || field === "version" || field === "czxid",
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
