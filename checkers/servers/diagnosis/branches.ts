import {
  type LogFile,
  type ServerDisk,
  type SnapshotFile,
  type Transaction,
  ZnodeTree,
  type Zxid,
  digestVersion,
  epochOf,
  firstInEpochOf,
  isFirstInEpoch,
  makeZxid,
  successorOf,
} from "../../../model/index.ts";
import { lastShown } from "../transaction-logs/server-log.ts";
import { runsOf } from "../transaction-logs/index.ts";
import { afterAllZxids, initialZxid, newestOf, standaloneEpoch } from "../../support/zxids.ts";
import { isDecodedAfter, newestOnDisk } from "./server.ts";

/*
 * A server that receives a snapshot from its leader keeps its older files. So a disk can still show a history
 * that the ensemble has abandoned. With zxids written as epoch:counter:
 *
 *     snapshot 1:0, log 1:1 to 1:9,     snapshot 2:5, log 2:6 to 2:8
 *     ----- replaced branch ------      ------ current branch ------
 *
 * No log has a record 2:5, so that snapshot counts as received. This file rebuilds the tree on each side of
 * such a snapshot. The caller compares them to see what was lost.
 */

/** One history on a disk: the current one, or one that a leader's snapshot has replaced. */
export interface Branch {
  readonly server: string;
  /** Undefined without a valid snapshot, or if the disk is too large. */
  readonly tree: ZnodeTree | undefined;
  /** The zxid of `tree`. It is below `newestZxid` if a log is damaged, or has a hole. */
  readonly zxid: Zxid;
  /** The newest zxid that its files name. */
  readonly newestZxid: Zxid;
  /** The disk itself shows that the transactions up to this one were committed. */
  readonly committedZxid: Zxid;
  /**
   * The leader's clock at each transaction that a record or a Stat still shows, in ms. An ensemble that has
   * lost its disks uses the same zxids again, but at other times.
   */
  readonly times: ReadonlyMap<Zxid, number>;
  /**
   * True if its tree combines two histories. That happens when a leader takes the server's history for its
   * own, and sends only later transactions.
   */
  readonly isMixed: boolean;
  /** Where its log changes the epoch, such as from 1:9 to 2:1. It has no transaction between these two. */
  readonly jumps: readonly { readonly from: Zxid; readonly to: Zxid }[];
  /** Its first record. Only a snapshot is left of earlier writes. `afterAllZxids` if it has no record. */
  readonly firstLoggedZxid: Zxid;
  /** The snapshot and the logs that build `tree`. */
  readonly files: readonly string[];
}

/** The history with which the server would continue, as far as it can be read. */
export function currentBranch(disk: ServerDisk): Branch {
  return { ...branchBefore(disk, afterAllZxids), newestZxid: newestOnDisk(disk) };
}

/**
 * The history before each snapshot that may have come from a leader, and that snapshot. It reads one pair at
 * a time, the newest first.
 */
export function* replacedBranches(
  disk: ServerDisk,
  current: Branch,
): Generator<{ readonly before: Branch; readonly after: Branch }> {
  for (const { zxid } of receivedSnapshots(disk).toReversed()) {
    const before = branchBefore(disk, zxid);
    // A history that cannot be rebuilt cannot be compared, and an empty one has nothing to lose.
    if (before.tree === undefined || before.zxid === initialZxid) continue;
    yield { before, after: branchUpTo(disk, zxid) };
  }

  // In a mixed branch, no snapshot marks where the other history began. Its transactions can have overwritten
  // what any earlier snapshot has, so each snapshot that is not mixed itself counts as a replaced branch.
  if (!current.isMixed) return;
  for (const { zxid } of validSnapshots(disk).toReversed()) {
    if (zxid === initialZxid) continue;
    const before = branchUpTo(disk, zxid);
    if (before.tree !== undefined && !before.isMixed) yield { before, after: current };
  }
}

function validSnapshots({ snapshots }: ServerDisk): readonly SnapshotFile[] {
  return snapshots.filter(({ invalid, unread }) => invalid === undefined && unread === undefined);
}

function receivedSnapshots(disk: ServerDisk): readonly SnapshotFile[] {
  const loggedRanges = runsOf(disk).flatMap((log) => log.runs);
  const isLogged = (zxid: Zxid): boolean => loggedRanges.some(({ from, to }) => from <= zxid && zxid <= to);
  return validSnapshots(disk).filter(({ zxid }) => zxid > initialZxid && !isLogged(zxid));
}

function branchUpTo(disk: ServerDisk, lastZxid: Zxid): Branch {
  return branchBefore(disk, lastZxid + 1);
}

/** The history that the disk's snapshots and records below `end` describe. */
function branchBefore(disk: ServerDisk, end: Zxid): Branch {
  const snapshots = validSnapshots(disk).filter(({ zxid }) => zxid < end);
  const lastSnapshot = snapshots.at(-1);
  const { tree, zxid, files } = replay(disk, lastSnapshot, end);

  // The branch begins at the last received snapshot. If there is none, a purge may have deleted it, so the
  // records before the oldest snapshot are not trusted either.
  const received = receivedSnapshots(disk).findLast((snapshot) => snapshot.zxid < end);
  const firstSnapshot = received ?? snapshots[0];
  const begin = firstSnapshot?.zxid ?? initialZxid;
  const transactions = transactionsBetween(disk, begin, end);
  // An epoch has one leader. So the earlier records of the oldest snapshot's epoch still show its commits.
  const commitEvidence = transactionsBetween(disk, received?.zxid ?? firstInEpochOf(begin), end);

  // Later writes overwrite the times in a znode's Stat. So the branch's first tree can show times that the
  // last tree no longer has. If both have the same zxid, it is not read twice.
  const firstTree = begin < zxid ? firstSnapshot?.readTree?.() : undefined;
  const { times, hasConflict } = collectTimes(transactions, [firstTree, tree]);
  // Only a complete log proves that there was no transaction between two epochs.
  const canProveJumps = snapshots.length > 0 && isLogComplete(disk);
  return {
    server: disk.name,
    tree,
    zxid,
    newestZxid: zxid,
    committedZxid: lastCommitted(zxid, snapshots, commitEvidence),
    times,
    isMixed: hasConflict || hasWrongDigest(disk, tree, lastSnapshot),
    jumps: canProveJumps ? jumpsIn(transactions, begin, disk) : [],
    firstLoggedZxid: commitEvidence[0]?.header.zxid ?? afterAllZxids,
    files,
  };
}

/**
 * Applies the logs to a snapshot, up to `end` or the first transaction that no log has. For example, if the
 * first log ends at 1:5 and the second has the zxids below:
 *
 *     end of the first log   second log     applied
 *     clean                  2:1            2:1, because a new epoch can follow any zxid
 *     damaged                2:1            nothing, because the damage may hide a 1:6
 *     damaged                1:5 2:1        2:1, because this log shows what follows 1:5
 *     clean                  1:8 2:1        nothing, because 1:6 is missing
 */
function replay(
  disk: ServerDisk,
  snapshot: SnapshotFile | undefined,
  end: Zxid,
): Pick<Branch, "tree" | "zxid" | "files"> {
  let zxid = snapshot?.zxid ?? initialZxid;
  const firstLogged = disk.logs[0]?.firstZxid ?? initialZxid;
  // The first leader begins the epoch 1.
  const lacksBeginning = snapshot === undefined && firstLogged > makeZxid(1, disk.firstCounter ?? 1);
  if (lacksBeginning || !isDecodedAfter(disk, zxid)) return { tree: undefined, zxid, files: [] };

  // If the snapshot's tree cannot be read, the loop still finds the branch's zxid and files.
  const tree = snapshot === undefined ? new ZnodeTree() : snapshot.readTree?.();
  const files = new Set(snapshot === undefined ? [] : [snapshot.path]);
  // True if damage or a hole may have hidden the transaction after `zxid`.
  let mayHaveMissedRecords = false;
  for (const log of disk.logs) {
    for (const { transaction } of log.records) {
      const { header, body } = transaction;
      // This log overlaps what was applied, so earlier damage has hidden nothing.
      if (header.zxid === zxid) mayHaveMissedRecords = false;
      if (header.zxid <= zxid || header.zxid >= end) continue;

      const isNext: boolean =
        header.zxid === successorOf(zxid, header.zxid, disk.firstCounter) &&
        (epochOf(header.zxid) === epochOf(zxid) || !mayHaveMissedRecords);
      mayHaveMissedRecords = !isNext;
      // A hole does not end the loop, because a later log may still have the missing transaction.
      if (!isNext) continue;

      tree?.applyWithoutResponse(header, body);
      zxid = header.zxid;
      files.add(log.path);
    }
    if (hidesRecords(log)) mayHaveMissedRecords = true;
  }
  return { tree, zxid, files: [...files] };
}

/** Excludes `end`. Includes intact records after the point at which the server stops reading a log. */
function transactionsBetween({ logs }: ServerDisk, begin: Zxid, end: Zxid): readonly Transaction[] {
  const records = logs.flatMap((log) => log.records.concat(log.end.salvaged?.records ?? []));
  return records
    .map(({ transaction }) => transaction)
    .filter(({ header }) => begin <= header.zxid && header.zxid < end);
}

/**
 * A leader gives each transaction one time. So a zxid with two times (a conflict) comes from two histories.
 */
function collectTimes(
  transactions: readonly Transaction[],
  trees: readonly (ZnodeTree | undefined)[],
): { readonly times: Branch["times"]; readonly hasConflict: boolean } {
  const times = new Map(transactions.map(({ header }) => [header.zxid, header.timeMs]));
  let hasConflict = false;
  for (const tree of trees) {
    for (const { zxid, timeMs } of timesIn(tree)) {
      if (times.has(zxid) && times.get(zxid) !== timeMs) hasConflict = true;
      times.set(zxid, timeMs);
    }
  }
  return { times, hasConflict };
}

function* timesIn(tree: ZnodeTree | undefined): Generator<{ readonly zxid: Zxid; readonly timeMs: number }> {
  for (const [path, { czxid, ctime, mzxid, mtime }] of tree?.entries() ?? []) {
    if (czxid > initialZxid) yield { zxid: czxid, timeMs: ctime };
    // Each server writes its configuration there by itself, so that time need not be a leader's.
    if (mzxid > initialZxid && path !== "/zookeeper/config") yield { zxid: mzxid, timeMs: mtime };
  }
}

/** Compares the tree with the digest that the leader logged with its last transaction. */
function hasWrongDigest(
  { logs }: ServerDisk,
  tree: ZnodeTree | undefined,
  snapshot: SnapshotFile | undefined,
): boolean {
  if (tree === undefined || snapshot === undefined) return false;
  // A snapshot can contain effects of later transactions. Until the replay has passed those, digests differ.
  if (tree.lastProcessedZxid <= lastShown(snapshot)) return false;

  const last = logs
    .flatMap(({ records }) => records)
    .findLast(({ transaction }) => transaction.header.zxid === tree.lastProcessedZxid);
  return last?.digest?.version === digestVersion && Number(last.digest.value) !== tree.digest;
}

function isLogComplete(disk: ServerDisk): boolean {
  if (disk.skimmed !== undefined || disk.malformedFiles !== undefined) return false;
  return !disk.logs.some(hidesRecords);
}

/** True if the file may have more records than `records` lists. */
function hidesRecords({ end }: LogFile): boolean {
  return end.kind === "damaged" || end.kind === "unread" || end.salvaged !== undefined;
}

function jumpsIn(transactions: readonly Transaction[], begin: Zxid, disk: ServerDisk): Branch["jumps"] {
  const jumps = [];
  let previous = begin;
  for (const { header } of transactions) {
    if (isFirstInEpoch(header.zxid, disk.firstCounter)) jumps.push({ from: previous, to: header.zxid });
    previous = header.zxid;
  }
  return jumps;
}

/** A leader without a quorum gives up after syncLimit, which is usually 10 s. */
const uncommittedMsMax = 600_000;

/**
 * The newest zxid that was surely committed. The end of a log may have proposals that never were, and no log
 * records a commit. But commits come in order, so each sign of one is a lower bound, and the greatest counts.
 */
function lastCommitted(
  lastZxid: Zxid,
  snapshots: readonly SnapshotFile[],
  transactions: readonly Transaction[],
): Zxid {
  // A standalone server needs no quorum, so all that it logs is committed.
  if (epochOf(lastZxid) === standaloneEpoch) return lastZxid;

  // A new leader writes a snapshot of its whole log before it has a quorum. So a snapshot proves a commit
  // only if a later transaction follows it.
  const confirmedSnapshot = snapshots.findLast(({ zxid }) => zxid < lastZxid)?.zxid ?? initialZxid;
  // A leader proposes only after a quorum has accepted all that came before its epoch.
  const epochStart = firstInEpochOf(lastZxid) - 1;
  return Math.max(
    confirmedSnapshot,
    epochStart,
    lastOldTransaction(transactions),
    lastUsedSession(transactions),
  );
}

/** The newest transaction after which the log continues for longer than a leader lasts without a quorum. */
function lastOldTransaction(transactions: readonly Transaction[]): Zxid {
  const lastMs = transactions.at(-1)?.header.timeMs;
  if (lastMs === undefined) return initialZxid;
  const oldTransactions = transactions.filter(({ header }) => lastMs - header.timeMs > uncommittedMsMax);
  return newestOf(oldTransactions.map(({ header }) => header.zxid));
}

/**
 * The newest createSession whose client went on to write. A client writes only after it has received its
 * session, so that createSession was committed.
 */
function lastUsedSession(transactions: readonly Transaction[]): Zxid {
  let newest = initialZxid;
  // The createSession of each session that has no later transaction yet.
  const creationZxids = new Map<string, Zxid>();
  for (const { header, body } of transactions) {
    const creationZxid = creationZxids.get(header.session);
    if (creationZxid !== undefined && waitsForSession(body)) newest = Math.max(newest, creationZxid);

    if (body.type === "createSession") creationZxids.set(header.session, header.zxid);
    else creationZxids.delete(header.session);
  }
  return newest;
}

function waitsForSession(body: Transaction["body"]): boolean {
  // A local session becomes global together with its first ephemeral znode, so that create does not wait.
  if (body.type === "create") return !body.ephemeral;
  return body.type === "setData" || body.type === "delete";
}
