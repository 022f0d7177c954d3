import { type ZnodeTree, type Zxid, epochOf } from "../../model/index.ts";
import { lastZxid, type HistoryPrefix, type HistoryEntry } from "./zab-state.ts";

/**
 * What a learner receives to make its history equal to the leader's (ZooKeeper's
 * LearnerHandler.syncFollower): the missing transactions, possibly after an order to drop surplus ones, or
 * the whole tree.
 */
export type Synchronization =
  | { readonly kind: "DIFF"; readonly transactions: readonly HistoryEntry[] }
  | { readonly kind: "TRUNC"; readonly zxid: Zxid; readonly transactions: readonly HistoryEntry[] }
  | {
      readonly kind: "SNAP";
      readonly tree: ZnodeTree;
      readonly applied: number;
      readonly history: HistoryPrefix;
    };

/** The tree after the first `applied` transactions of the leader's history, for a SNAP. */
export interface LeaderSnapshot {
  readonly tree: ZnodeTree;
  readonly applied: number;
}

/** Decides how to synchronize a learner whose log ends at `peerLastZxid` with `history`. */
export function planSynchronization(
  history: HistoryPrefix,
  peerLastZxid: Zxid,
  snapshotBeyond: number,
  snapshot: () => LeaderSnapshot,
): Synchronization {
  const common = positionUpTo(history, peerLastZxid);
  const commonZxid = lastZxid({ log: history.log, length: common });
  const snap = (): Synchronization => {
    const { tree, applied } = snapshot();
    return { kind: "SNAP", tree: tree.copy(), applied, history };
  };
  if (history.length - common > snapshotBeyond) return snap();
  const transactions = history.log.slice(common, history.length);
  if (commonZxid === peerLastZxid) return { kind: "DIFF", transactions };
  // Within one epoch, a log has no gaps before its end. Across epochs it may have some, so the learner needs
  // the whole tree ("Cannot send TRUNC to peer, different epoch").
  if (epochOf(commonZxid) === epochOf(peerLastZxid)) return { kind: "TRUNC", zxid: commonZxid, transactions };
  return snap();
}

/**
 * The learner's history after the synchronization. The log is replaced instead of cut, because others may
 * have captured it.
 */
export function applySynchronization(history: HistoryEntry[], sync: Synchronization): HistoryEntry[] {
  switch (sync.kind) {
    case "DIFF":
      history.push(...sync.transactions);
      return history;
    case "TRUNC": {
      const kept = positionUpTo({ log: history, length: history.length }, sync.zxid);
      return [...history.slice(0, kept), ...sync.transactions];
    }
    case "SNAP":
      return sync.history.log.slice(0, sync.history.length);
  }
}

/** The number of transactions in the history with zxids up to this one. */
export function positionUpTo({ log, length }: HistoryPrefix, zxid: Zxid): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (log[middle]!.zxid <= zxid) low = middle + 1;
    else high = middle;
  }
  return low;
}
