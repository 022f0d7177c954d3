import {
  type LogFile,
  type ServerDisk,
  type SnapshotFile,
  type Transaction,
  ZnodeTree,
  type Zxid,
  counterOf,
  digestVersion,
  epochOf,
  makeZxid,
} from "../../model/index.ts";
import { lastShown } from "../transaction-logs/fuzzy-range.ts";
import { runsOf } from "../transaction-logs/index.ts";
import { newestOnDisk } from "./server.ts";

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
  /** The zxid of `tree`. It is below `newest` if a log is damaged, or has a hole. */
  readonly zxid: Zxid;
  /** The newest zxid that its files name. */
  readonly newest: Zxid;
  /** The disk itself shows that the transactions up to this one were committed. */
  readonly committed: Zxid;
  /**
   * The leader's clock at each transaction that a record or a Stat still shows, in ms. An ensemble that has
   * lost its disks uses the same zxids again, but at other times.
   */
  readonly times: ReadonlyMap<Zxid, number>;
  /**
   * True if its tree is not the one that its last leader had, as when that leader took another history for
   * its own.
   */
  readonly isMixed: boolean;
  /** Where its log changes the epoch. It has no transaction between these two. */
  readonly jumps: readonly { readonly from: Zxid; readonly to: Zxid }[];
  /** False if only a snapshot is left of it. */
  readonly hasRecords: boolean;
  /** The snapshot and the logs that build `tree`. */
  readonly files: readonly string[];
}

/** The history with which the server would continue, as far as it can be read. */
export function currentBranch(disk: ServerDisk): Branch {
  return { ...branchBefore(disk, Infinity), newest: newestOnDisk(disk) };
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
    if (before.tree !== undefined && before.zxid > 0) yield { before, after: branchBefore(disk, zxid + 1) };
  }
  if (!current.isMixed) return;
  // The transactions of another history can have overwritten what any of its own snapshots has.
  for (const { zxid } of validSnapshots(disk).toReversed()) {
    const before = branchBefore(disk, zxid + 1);
    if (before.tree !== undefined && !before.isMixed && zxid > 0) yield { before, after: current };
  }
}

function validSnapshots({ snapshots }: ServerDisk): readonly SnapshotFile[] {
  return snapshots.filter(({ invalid, unread }) => invalid === undefined && unread === undefined);
}

/** A server's own snapshot has the zxid of a record in its log. */
function receivedSnapshots(disk: ServerDisk): readonly SnapshotFile[] {
  const runs = runsOf(disk).flatMap((log) => log.runs);
  return validSnapshots(disk).filter(
    ({ zxid }) => zxid > 0 && !runs.some(({ from, to }) => from <= zxid && zxid <= to),
  );
}

/** The history that the disk's snapshots and records below `end` describe. */
function branchBefore(disk: ServerDisk, end: Zxid): Branch {
  const snapshots = validSnapshots(disk).filter(({ zxid }) => zxid < end);
  // Earlier records may belong to another history. A purge can have deleted the snapshot that would show
  // that.
  const first = receivedSnapshots(disk).findLast(({ zxid }) => zxid < end) ?? snapshots[0];
  const begin = first?.zxid ?? 0;
  const transactions = disk.logs
    .flatMap((log) => log.records.concat(log.end.behind?.records ?? []))
    .map(({ transaction }) => transaction)
    .filter(({ header }) => begin <= header.zxid && header.zxid < end);
  const { tree, zxid, files } = replay(disk, snapshots.at(-1), end);

  const oldestTree = begin < zxid ? first?.readTree?.() : undefined;
  const { times, hasConflict } = collectTimes(transactions, [oldestTree, tree]);
  const isMixed = hasWrongDigest(disk, tree, snapshots.at(-1)) || hasConflict;

  const committed = lastCommitted(zxid, snapshots, transactions);
  // Only a complete log proves that there was no transaction between two epochs.
  const isComplete =
    disk.skimmed === undefined &&
    disk.strange === undefined &&
    snapshots.length > 0 &&
    !disk.logs.some(hidesRecords);
  const jumps = isComplete ? jumpsIn(transactions, begin) : [];
  const hasRecords = transactions.length > 0;
  return { server: disk.name, tree, zxid, newest: zxid, committed, times, isMixed, jumps, hasRecords, files };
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
    for (const [zxid, timeMs] of timesIn(tree)) {
      if (times.has(zxid) && times.get(zxid) !== timeMs) hasConflict = true;
      times.set(zxid, timeMs);
    }
  }
  return { times, hasConflict };
}

/** The zxids in the Stats of a tree, each with its time. */
function* timesIn(tree: ZnodeTree | undefined): Generator<readonly [Zxid, number]> {
  for (const [path, { czxid, ctime, mzxid, mtime }] of tree?.entries() ?? []) {
    if (czxid > 0) yield [czxid, ctime];
    // Each server writes its configuration there by itself.
    if (mzxid > 0 && path !== "/zookeeper/config") yield [mzxid, mtime];
  }
}

/**
 * Compares the tree with the digest that the leader logged last, unless the snapshot is still fuzzy there.
 */
function hasWrongDigest(
  { logs }: ServerDisk,
  tree: ZnodeTree | undefined,
  snapshot: SnapshotFile | undefined,
): boolean {
  if (tree === undefined || snapshot === undefined || tree.lastProcessedZxid <= lastShown(snapshot))
    return false;
  const last = logs
    .flatMap(({ records }) => records)
    .findLast(({ transaction }) => transaction.header.zxid === tree.lastProcessedZxid);
  return last?.digest?.version === digestVersion && Number(last.digest.value) !== tree.digest;
}

function hidesRecords({ end }: LogFile): boolean {
  return end.kind === "damaged" || end.kind === "unread" || end.behind !== undefined;
}

function jumpsIn(transactions: readonly Transaction[], begin: Zxid): Branch["jumps"] {
  return transactions
    .map(({ header }, at) => ({ from: transactions[at - 1]?.header.zxid ?? begin, to: header.zxid }))
    .filter(({ to }) => counterOf(to) === 1);
}

/** Applies the log to a snapshot, up to `end` or the first transaction that is missing. */
function replay(
  disk: ServerDisk,
  snapshot: SnapshotFile | undefined,
  end: Zxid,
): Pick<Branch, "tree" | "zxid" | "files"> {
  const { logs, skimmed = [] } = disk;
  let zxid = snapshot?.zxid ?? 0;
  const files = new Set(snapshot === undefined ? [] : [snapshot.path]);
  const isSkimmed = skimmed.some(({ runs }) => runs.some(({ to }) => to > zxid));
  const lacksBeginning = snapshot === undefined && (logs[0]?.firstZxid ?? 0) > makeZxid(1, 1);
  if (isSkimmed || lacksBeginning) return { tree: undefined, zxid, files: [] };
  const tree = snapshot === undefined ? new ZnodeTree() : snapshot.readTree?.();

  // True after damage or a hole. These can hide the end of an epoch, so the next epoch may not follow them.
  let isBroken = false;
  for (const log of logs) {
    for (const { header, body } of log.records.map(({ transaction }) => transaction)) {
      // This log overlaps what was applied, so earlier damage has hidden nothing.
      if (header.zxid === zxid) isBroken = false;
      if (header.zxid <= zxid || header.zxid >= end) continue;
      const isNext = header.zxid === zxid + 1;
      const beginsNextEpoch: boolean = !isBroken && counterOf(header.zxid) === 1;
      isBroken = !isNext && !beginsNextEpoch;
      if (isBroken) continue;
      tree?.applyWithoutResponse(header, body);
      zxid = header.zxid;
      files.add(log.path);
    }
    isBroken ||= hidesRecords(log);
  }
  return { tree, zxid, files: [...files] };
}

/** A leader without a quorum gives up after syncLimit, which is usually 10 s. */
const uncommittedMsMax = 600_000;

/**
 * The newest zxid that was surely committed. The end of a log may have proposals that never were, and no log
 * records a commit. But commits come in order, so each sign of one is a lower bound, and the greatest counts.
 */
function lastCommitted(
  last: Zxid,
  snapshots: readonly SnapshotFile[],
  transactions: readonly Transaction[],
): Zxid {
  // A standalone server needs no quorum.
  if (epochOf(last) === 0) return last;
  // A new leader writes a snapshot of its whole log before it has a quorum, so only a later transaction
  // confirms one.
  const applied = snapshots.findLast(({ zxid }) => zxid < last)?.zxid ?? 0;
  // A leader proposes only after a quorum has accepted all that came before its epoch.
  const epochStart = makeZxid(epochOf(last), 0);
  return Math.max(applied, epochStart, lastOldTransaction(transactions), lastUsedSession(transactions));
}

/** The newest transaction after which the log goes on for longer than a leader lasts without a quorum. */
function lastOldTransaction(transactions: readonly Transaction[]): Zxid {
  const lastMs = transactions.at(-1)?.header.timeMs ?? 0;
  return transactions
    .filter(({ header }) => lastMs - header.timeMs > uncommittedMsMax)
    .reduce((newest, { header }) => Math.max(newest, header.zxid), 0);
}

/**
 * The newest createSession whose client went on to write. A client waits for its session, so that was
 * committed. An ephemeral znode proves nothing: a local session becomes global together with it.
 */
function lastUsedSession(transactions: readonly Transaction[]): Zxid {
  let newest: Zxid = 0;
  const unusedSince = new Map<string, Zxid>();
  for (const { header, body } of transactions) {
    const hasWaited =
      body.type === "setData" || body.type === "delete" || (body.type === "create" && !body.ephemeral);
    if (hasWaited) newest = Math.max(newest, unusedSince.get(header.session) ?? 0);
    if (body.type === "createSession") unusedSince.set(header.session, header.zxid);
    else unusedSince.delete(header.session);
  }
  return newest;
}
