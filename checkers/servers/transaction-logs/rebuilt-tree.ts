import {
  digestVersion,
  type SnapshotFile,
  type ZnodeTree,
  type Zxid,
  epochOf,
  initialTree,
  isFirstInEpoch,
} from "../../../model/index.ts";
import { afterAllZxids, initialZxid } from "../../support/zxids.ts";
import type { DiskFinding, LoggedRecord } from "./findings.ts";
import { type ServerLog, fuzzyEnds, lastShown, reachedZxid } from "./server-log.ts";
import { stateDifferences } from "./tree-difference.ts";

export interface RebuiltTree {
  readonly server: ServerLog;
  /** The tree after the newest transaction; undefined if the beginning is missing. */
  readonly tree: ZnodeTree | undefined;
  /** Digests of the tree at the requested zxids. */
  readonly digests: ReadonlyMap<Zxid, number>;
  readonly comparedDigestCount: number;
  /** The zxids of the records whose digest is that of the tree. */
  readonly confirmedZxids: readonly Zxid[];
  /** The first record whose digest is not that of the tree. */
  readonly mismatch: LoggedRecord | undefined;
  /** How snapshots differ from the tree that the log builds, at the ends of their fuzzy ranges. */
  readonly wrongSnapshots: readonly DiskFinding[];
  /** How many snapshots differed only within their fuzzy ranges, and how many could not be compared. */
  readonly fuzzySnapshots: number;
  readonly skippedSnapshots: number;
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

  // The snapshots and the records are merged by zxid. The set keeps the snapshots in ascending order.
  const pendingSnapshots = new Set(server.snapshots.filter(({ unread }) => unread === undefined));
  let highestApplied = initialZxid;
  const addSnapshotsBefore = (next: Zxid): void => {
    for (const snapshot of pendingSnapshots) {
      if (snapshot.zxid >= next) break;
      pendingSnapshots.delete(snapshot);
      rebuilder.addSnapshot(snapshot, highestApplied);
    }
  };

  for (const entry of server.entries) {
    addSnapshotsBefore(entry.zxid);
    if (entry.zxid > highestApplied && server.afterDeletedLogs.has(entry.zxid)) rebuilder.loseTree();
    rebuilder.apply(entry);
    // A record that is logged behind a newer one is applied, too. But its digest describes a tree without the
    // newer one, so that digest is not compared.
    const isOutOfOrder = entry.zxid < highestApplied;
    if (isOutOfOrder) continue;
    rebuilder.compareDigest(entry);
    recordDigest(entry.zxid);
    highestApplied = entry.zxid;
  }
  addSnapshotsBefore(afterAllZxids);
  // The server may end at a snapshot that is newer than its last record.
  recordDigest(reachedZxid(server));
  return rebuilder.result(digests);
}

/**
 * Applies a server's log to its initial tree. If a gap in the log contains a snapshot, the snapshot's tree
 * takes over, as it did on the server.
 *
 * Such a tree is trusted once a digest agrees. Every other snapshot must have the log's tree at the end of
 * its fuzzy range, even if a later one is right: a server could have started from it.
 *
 *     log         1 2 3 4 5 . . . . 10 11
 *     snapshots       A           B
 *
 * A begins at 3, and shows effects of 4 and 5. Both are applied to A's tree too, which must then equal the
 * log's. B begins at 9, which the log lacks, so the replay continues with B's tree.
 */
class Rebuilder {
  readonly #server: ServerLog;
  /** The tree that the log has built so far; undefined without a starting point, or if it is too large. */
  #tree: ZnodeTree | undefined;
  /** The newest transaction that shows in the snapshot that took over. */
  #fuzzyTo = initialZxid;
  readonly #digestCheck = new DigestCheck();
  readonly #snapshotCheck: SnapshotCheck;

  constructor(server: ServerLog) {
    this.#server = server;
    this.#snapshotCheck = new SnapshotCheck(server);
    if (beginsWithInitialTree(server)) this.#tree = initialTree(server.disk.initialZnodes, { digests: true });
  }

  /** The digest of the tree after `zxid`; undefined if the tree may hold effects of later transactions. */
  digest(zxid: Zxid): number | undefined {
    return zxid < this.#fuzzyTo ? undefined : this.#tree?.digest;
  }

  /** A snapshot that was written when `highestApplied` was the newest record in the log. */
  addSnapshot(snapshot: SnapshotFile, highestApplied: Zxid): void {
    if (snapshot.zxid < highestApplied) {
      this.#snapshotCheck.skippedCount += 1;
      return;
    }
    // If the log has reached exactly the snapshot's zxid, the snapshot adds nothing, and is only checked.
    // Otherwise it has transactions that the replay lacks.
    if (this.#tree !== undefined && snapshot.zxid === highestApplied)
      this.#snapshotCheck.begin(snapshot, this.#tree);
    else this.#continueFrom(snapshot);
  }

  /** The snapshot takes over. Earlier ones cannot be replayed across the gap, so they are dropped. */
  #continueFrom(snapshot: SnapshotFile): void {
    const tree = snapshot.readTree?.();
    this.#snapshotCheck.dropUnfinished();
    if (this.#tree !== undefined && snapshot.treeDigest === this.#tree.digest) {
      // The znodes are the same, and stay as trusted as they were. But the digest does not cover sessions.
      this.#tree = tree ?? this.#tree;
      return;
    }

    this.#tree = tree;
    this.#fuzzyTo = snapshot.newestZxid;
    this.#digestCheck.restartFrom(snapshot, this.#snapshotCheck.fuzzyEnds.get(snapshot)!);
  }

  /** The tree is unknown until the next snapshot takes over. */
  loseTree(): void {
    this.#tree = undefined;
    this.#snapshotCheck.dropUnfinished();
    this.#digestCheck.forgive();
  }

  apply(entry: LoggedRecord): void {
    const { transaction } = entry.record;
    this.#tree?.applyWithoutResponse(transaction.header, transaction.body);
    this.#snapshotCheck.apply(entry, this.#tree);
  }

  compareDigest(entry: LoggedRecord): void {
    const { digest } = entry.record;
    if (this.#tree === undefined || digest?.version !== digestVersion || this.#digestCheck.hasFailed) return;
    if (this.#tree.size > nodesMax) this.#tree = undefined;
    else if (Number(digest.value) === this.#tree.digest) this.#digestCheck.noteMatch(entry);
    else this.#digestCheck.noteMismatch(entry);
  }

  result(digests: ReadonlyMap<Zxid, number>): RebuiltTree {
    const wrongSnapshots = this.#snapshotCheck.findingsAtEnd(this.#tree);
    // The log ends before the tree could become exact.
    if (this.#server.last < this.#fuzzyTo) this.#digestCheck.forgive();
    return {
      server: this.#server,
      tree: this.#tree,
      digests,
      comparedDigestCount: this.#digestCheck.confirmedZxids.length + (this.#digestCheck.mismatch ? 1 : 0),
      confirmedZxids: this.#digestCheck.confirmedZxids,
      mismatch: this.#digestCheck.mismatch,
      wrongSnapshots,
      fuzzySnapshots: this.#digestCheck.forgivenCount + this.#snapshotCheck.forgivenCount,
      skippedSnapshots: this.#snapshotCheck.skippedCount,
    };
  }
}

/** Decides which mismatch between the rebuilt tree and the logged digests is reported. */
class DigestCheck {
  readonly confirmedZxids: Zxid[] = [];
  mismatch: LoggedRecord | undefined;
  /** True if nothing can excuse `mismatch` any more. */
  hasFailed = false;
  forgivenCount = 0;
  /** From this zxid on, every digest must agree. */
  #exactFrom = initialZxid;

  /** The snapshot's tree has replaced a different one. If it shows no transaction, it cannot be fuzzy. */
  restartFrom(snapshot: SnapshotFile, fuzzyEnd: Zxid): void {
    this.forgive();
    this.#exactFrom = snapshot.newestZxid === initialZxid ? initialZxid : fuzzyEnd;
  }

  noteMatch({ zxid }: LoggedRecord): void {
    this.forgive();
    this.confirmedZxids.push(zxid);
    this.#exactFrom = zxid;
  }

  noteMismatch(entry: LoggedRecord): void {
    this.mismatch ??= entry;
    this.hasFailed = entry.zxid >= this.#exactFrom;
  }

  forgive(): void {
    if (this.mismatch === undefined || this.hasFailed) return;
    this.mismatch = undefined;
    this.forgivenCount += 1;
  }
}

/**
 * Applies each snapshot's fuzzy range to the snapshot's own tree, and then compares that with `logTree`, the
 * tree that the log has built up to the same record.
 */
class SnapshotCheck {
  forgivenCount = 0;
  skippedCount = 0;
  readonly #server: ServerLog;
  readonly fuzzyEnds: ReadonlyMap<SnapshotFile, Zxid>;
  /** The trees of the snapshots whose fuzzy ranges are being applied. */
  readonly #unfinished = new Map<SnapshotFile, ZnodeTree>();
  readonly #findings: DiskFinding[] = [];

  constructor(server: ServerLog) {
    this.#server = server;
    this.fuzzyEnds = fuzzyEnds(server);
  }

  /** Keeps the snapshot's tree until the end of its fuzzy range, unless it equals the log's tree already. */
  begin(snapshot: SnapshotFile, logTree: ZnodeTree): void {
    const tree = snapshot.readTree?.();
    if (tree === undefined) {
      this.skippedCount += 1;
      return;
    }
    const hasSameDigest = snapshot.treeDigest === logTree.digest;
    const equalsLog = hasSameDigest && this.#compare(snapshot, tree, logTree).length === 0;
    if (!equalsLog) this.#unfinished.set(snapshot, tree);
  }

  dropUnfinished(): void {
    this.skippedCount += this.#unfinished.size;
    this.#unfinished.clear();
  }

  /** Applies a record that `logTree` has already, and checks the snapshots whose ranges end with it. */
  apply(entry: LoggedRecord, logTree: ZnodeTree | undefined): void {
    const { transaction } = entry.record;
    for (const [snapshot, tree] of this.#unfinished) {
      tree.applyWithoutResponse(transaction.header, transaction.body);
      if (entry.zxid >= this.fuzzyEnds.get(snapshot)!) this.#finish(snapshot, tree, logTree);
    }
  }

  /** All findings, including those about snapshots within whose fuzzy ranges the log has ended. */
  findingsAtEnd(logTree: ZnodeTree | undefined): readonly DiskFinding[] {
    // A follower can apply a transaction before it logs it, so a snapshot that is ahead of the log is not
    // wrong, and is left out.
    for (const [snapshot, tree] of this.#unfinished)
      if (lastShown(snapshot) <= this.#server.last) this.#finish(snapshot, tree, logTree);
    this.dropUnfinished();
    return this.#findings;
  }

  #finish(snapshot: SnapshotFile, tree: ZnodeTree, logTree: ZnodeTree | undefined): void {
    const findings = logTree && this.#compare(snapshot, tree, logTree);
    if (findings === undefined) this.skippedCount += 1;
    else if (findings.length === 0) this.forgivenCount += 1;
    else this.#findings.push(...findings);
    this.#unfinished.delete(snapshot);
  }

  #compare(snapshot: SnapshotFile, tree: ZnodeTree, logTree: ZnodeTree): readonly DiskFinding[] {
    const server = this.#server.name;
    const { path: file, zxid, digest } = snapshot;
    const differences = stateDifferences({ name: "snapshot", tree }, { name: "log", tree: logTree });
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
}

/** True if the log has the ensemble's first transaction, and no snapshot precedes it, as up to 3.4. */
function beginsWithInitialTree({ zxids, snapshots, purgedTo, disk }: ServerLog): boolean {
  const [firstLogged] = zxids;
  if (firstLogged === undefined || purgedTo > firstLogged) return false;
  const isEnsemblesFirst = epochOf(firstLogged) <= 1 && isFirstInEpoch(firstLogged, disk.firstCounter);
  return isEnsemblesFirst && snapshots.every(({ zxid }) => zxid >= firstLogged);
}
