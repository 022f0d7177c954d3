import { digestVersion, type SnapshotFile, ZnodeTree, type Zxid, epochOf } from "../../model/index.ts";
import { afterAllZxids, initialZxid, isFirstInEpoch } from "../zxids.ts";
import type { DiskFinding, LoggedRecord } from "./findings.ts";
import { fuzzyEnds, lastShown } from "./fuzzy-range.ts";
import { reachedZxid, type ServerLog } from "./server-log.ts";
import { stateDifferences } from "./tree-difference.ts";

/** The znodes that result from a server's log and snapshots. */
export interface RebuiltTree {
  readonly server: ServerLog;
  /** The tree after the newest transaction; undefined if the beginning is missing. */
  readonly tree: ZnodeTree | undefined;
  /** Digests of the tree at the requested zxids. */
  readonly digests: ReadonlyMap<Zxid, number>;
  /** How many digests that the leader logged were compared. */
  readonly comparedDigestCount: number;
  /** The zxids of the records whose digest is that of the tree. */
  readonly confirmedZxids: readonly Zxid[];
  /** The first record whose digest is not that of the tree. */
  readonly mismatch: LoggedRecord | undefined;
  /** How snapshots differ from the tree that the log builds, at the ends of their fuzzy ranges. */
  readonly wrongSnapshots: readonly DiskFinding[];
}

/** A tree's digest is the sum of its nodes' digests. With more nodes, that sum may not be exact. */
const nodesMax = 2 ** 20;

/** Rebuilds a server's tree, and notes its digest after each transaction in `digestZxids`. */
export function rebuild(server: ServerLog, digestZxids: ReadonlySet<Zxid>): RebuiltTree {
  const rebuilder = new Rebuilder(server);
  const digests = new Map<Zxid, number>();
  const recordDigest = (zxid: Zxid): void => {
    const digest = digestZxids.has(zxid) ? rebuilder.digest(zxid) : undefined;
    if (digest !== undefined) digests.set(zxid, digest);
  };

  // The snapshots and the records are merged by zxid.
  const pendingSnapshots = new Set(server.snapshots.filter(({ unread }) => unread === undefined));
  // The highest zxid that has been applied so far.
  let previous = initialZxid;
  const addSnapshotsBefore = (next: Zxid): void => {
    for (const snapshot of pendingSnapshots) {
      if (snapshot.zxid >= next) break;
      pendingSnapshots.delete(snapshot);
      if (snapshot.zxid >= previous) rebuilder.addSnapshot(snapshot, previous);
    }
  };

  for (const entry of server.entries) {
    addSnapshotsBefore(entry.zxid);
    rebuilder.apply(entry);
    // A record that is logged behind a newer one is applied, too. But its digest describes a tree without the
    // newer one, so that digest is not compared.
    const isOutOfOrder = entry.zxid < previous;
    if (isOutOfOrder) continue;
    rebuilder.checkDigest(entry);
    recordDigest(entry.zxid);
    previous = entry.zxid;
  }
  addSnapshotsBefore(afterAllZxids);
  // The server may end at a snapshot that is newer than its last record.
  recordDigest(reachedZxid(server));
  return rebuilder.result(server, digests);
}

/** What the comparison of the tree with the logged digests has shown so far. */
type DigestState =
  /** The next digest must agree. */
  | { readonly kind: "trusted" }
  /** A fuzzy snapshot has taken over. The first mismatch since then is forgiven if a later digest agrees. */
  | { readonly kind: "unverified"; readonly mismatch?: LoggedRecord }
  /** A trusted tree had a wrong digest. No more digests are compared. */
  | { readonly kind: "wrong"; readonly mismatch: LoggedRecord };

/**
 * Applies a server's log to its initial tree. If a gap in the log contains a snapshot, the snapshot's tree
 * takes over, as it did on the server.
 *
 * Snapshots are fuzzy: they are written while transactions are applied, and may hold some effects of later
 * ones. Applying those again corrects that. So a snapshot's tree is trusted once a digest agrees. Every other
 * snapshot must have the log's tree at the end of its fuzzy range, even if a later one is right: a server
 * could have started from it.
 *
 *     log         1 2 3 4 5 . . . . 10 11
 *     snapshots       A           B
 *
 * A begins at 3, and may show effects of 4 and 5: that is its *fuzzy range*. Both are applied to A's tree
 * too, which must then equal the log's. B begins at 9, which the log lacks, so the replay continues with B's
 * tree.
 */
class Rebuilder {
  /** The tree that the log has built so far; undefined without a starting point, or if it is too large. */
  #tree: ZnodeTree | undefined;
  #digestState: DigestState = { kind: "trusted" };
  /** The newest transaction that shows in the snapshot that took over. */
  #fuzzyTo = initialZxid;
  /** The trees of the snapshots whose fuzzy ranges are being applied. */
  readonly #fuzzyTrees = new Map<SnapshotFile, ZnodeTree>();
  /** Where the fuzzy range of each snapshot ends. */
  readonly #fuzzyEnds: ReadonlyMap<SnapshotFile, Zxid>;
  readonly #wrongSnapshots: DiskFinding[] = [];
  readonly #serverName: string;
  #comparedDigests = 0;
  readonly #confirmedZxids: Zxid[] = [];

  constructor(server: ServerLog) {
    this.#serverName = server.name;
    this.#fuzzyEnds = fuzzyEnds(server);
    if (beginsWithEmptyTree(server)) this.#tree = new ZnodeTree({ digests: true });
  }

  /** The digest of the tree after `zxid`; undefined if the tree may hold effects of later transactions. */
  digest(zxid: Zxid): number | undefined {
    return zxid < this.#fuzzyTo ? undefined : this.#tree?.digest;
  }

  /** A snapshot that was written when `previous` was the newest record in the log. */
  addSnapshot(snapshot: SnapshotFile, previous: Zxid): void {
    // If the log has reached exactly the snapshot's zxid, the snapshot adds nothing, and is only checked.
    // Otherwise it has transactions that the replay lacks.
    const isCoveredByLog = this.#tree !== undefined && snapshot.zxid === previous;
    if (isCoveredByLog) this.#replayBesideLog(snapshot);
    else this.#continueFrom(snapshot);
  }

  #hasSameDigest({ treeDigest }: SnapshotFile): boolean {
    return this.#tree !== undefined && treeDigest === this.#tree.digest;
  }

  /** Keeps the snapshot's tree until the end of its fuzzy range, unless it equals the log's tree already. */
  #replayBesideLog(snapshot: SnapshotFile): void {
    const tree = snapshot.readTree?.();
    if (tree === undefined) return;
    const equalsLog = this.#hasSameDigest(snapshot) && this.#compareWithLog(snapshot, tree).length === 0;
    if (!equalsLog) this.#fuzzyTrees.set(snapshot, tree);
  }

  /** The snapshot takes over. Earlier ones cannot be replayed across the gap, so they are dropped. */
  #continueFrom(snapshot: SnapshotFile): void {
    const tree = snapshot.readTree?.();
    this.#fuzzyTrees.clear();
    if (this.#hasSameDigest(snapshot)) {
      // The znodes are the same, and stay as trusted as they were. But the digest does not cover sessions.
      this.#tree = tree ?? this.#tree;
      return;
    }

    this.#tree = tree;
    this.#fuzzyTo = snapshot.newestZxid;
    // A mismatch of a trusted tree must still be reported, even though the snapshot has replaced that tree.
    if (this.#digestState.kind === "wrong") return;
    // A snapshot that shows no transaction cannot be fuzzy, so it is trusted at once.
    this.#digestState = { kind: snapshot.newestZxid === initialZxid ? "trusted" : "unverified" };
  }

  #compareWithLog(snapshot: SnapshotFile, tree: ZnodeTree): readonly DiskFinding[] {
    if (this.#tree === undefined) return [];
    const server = this.#serverName;
    const { path: file, zxid, digest } = snapshot;
    const differences = stateDifferences({ name: "snapshot", tree }, { name: "log", tree: this.#tree });
    // Before 3.6, which brought digests, a server enters a session into its table before that is committed.
    // So the sessions of a snapshot without a digest may differ from the log's.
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

  /** Applies a record to all trees, and checks the snapshots whose fuzzy ranges end with it. */
  apply(entry: LoggedRecord): void {
    const { transaction } = entry.record;
    this.#tree?.applyWithoutResponse(transaction.header, transaction.body);
    for (const [snapshot, tree] of this.#fuzzyTrees) {
      tree.applyWithoutResponse(transaction.header, transaction.body);
      if (entry.zxid < this.#fuzzyEnds.get(snapshot)!) continue;
      this.#wrongSnapshots.push(...this.#compareWithLog(snapshot, tree));
      this.#fuzzyTrees.delete(snapshot);
    }
  }

  /** Compares the tree with the digest in the record that was applied last, up to the first mismatch. */
  checkDigest(entry: LoggedRecord): void {
    const { digest } = entry.record;
    if (this.#tree === undefined || digest?.version !== digestVersion) return;
    const state = this.#digestState;
    if (state.kind === "wrong") return;
    if (this.#tree.size > nodesMax) {
      this.#tree = undefined;
      return;
    }
    this.#comparedDigests += 1;
    if (Number(digest.value) === this.#tree.digest) {
      this.#confirmedZxids.push(entry.zxid);
      this.#digestState = { kind: "trusted" };
    } else if (state.kind === "trusted") {
      this.#digestState = { kind: "wrong", mismatch: entry };
    } else {
      this.#digestState = { kind: "unverified", mismatch: state.mismatch ?? entry };
    }
  }

  result(server: ServerLog, digests: ReadonlyMap<Zxid, number>): RebuiltTree {
    // The log has ended within these fuzzy ranges. A follower can apply a transaction before it logs it, so a
    // snapshot that is ahead of the log is not wrong, and is left out.
    const comparable = [...this.#fuzzyTrees].filter(([snapshot]) => lastShown(snapshot) <= server.last);
    return {
      server,
      tree: this.#tree,
      digests,
      comparedDigestCount: this.#comparedDigests,
      confirmedZxids: this.#confirmedZxids,
      mismatch: this.#digestState.kind === "trusted" ? undefined : this.#digestState.mismatch,
      wrongSnapshots: [
        ...this.#wrongSnapshots,
        ...comparable.flatMap(([snapshot, tree]) => this.#compareWithLog(snapshot, tree)),
      ],
    };
  }
}

/** True if the log has the ensemble's first transaction, and no snapshot precedes it, as up to 3.4. */
function beginsWithEmptyTree({ zxids, snapshots, purgedTo }: ServerLog): boolean {
  const [firstLogged] = zxids;
  if (firstLogged === undefined || purgedTo > firstLogged) return false;
  const isEnsemblesFirst = epochOf(firstLogged) <= 1 && isFirstInEpoch(firstLogged);
  return isEnsemblesFirst && snapshots.every(({ zxid }) => zxid >= firstLogged);
}
