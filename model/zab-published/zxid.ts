import { at, type FiniteSet, type Server } from "../specification/index.ts";

/** A zxid as the published specification writes it. */
export type ZabZxid = readonly [epoch: number, counter: number];

export type ZabTransaction = {
  readonly zxid: ZabZxid;
  readonly value: number;
  /** The servers that acknowledged it, as its leader knows. */
  readonly ackSid: FiniteSet<Server>;
  readonly epoch: number;
};

export type History = readonly ZabTransaction[];

export const zxidZero: ZabZxid = [0, 0];

/** `ZxidCompare`: whether the first is greater. */
export function zxidGreater([epoch, counter]: ZabZxid, [otherEpoch, otherCounter]: ZabZxid): boolean {
  return epoch > otherEpoch || (epoch === otherEpoch && counter > otherCounter);
}

export function zxidEqual(one: ZabZxid, other: ZabZxid): boolean {
  return one[0] === other[0] && one[1] === other[1];
}

/** `TxnEqual`: equal zxid and equal value. */
export function txnEqual(
  one: { readonly zxid: ZabZxid; readonly value: number },
  other: { readonly zxid: ZabZxid; readonly value: number },
): boolean {
  return zxidEqual(one.zxid, other.zxid) && one.value === other.value;
}

export function lastZxidOfHistory(history: History): ZabZxid {
  return history.at(-1)?.zxid ?? zxidZero;
}

/**
 * `ZxidToIndex`: the position of the transaction with this zxid, from 1. As in Zab.tla, the other cases are
 * numbers outside of the history:
 *
 *     0             the zxid is `zxidZero`
 *     -1            several transactions have this zxid
 *     length + 1    no transaction has it
 */
export function zxidToIndex(history: History, zxid: ZabZxid): number {
  if (zxidEqual(zxid, zxidZero)) return 0;
  const found = history.filter((transaction) => zxidEqual(transaction.zxid, zxid));
  if (found.length > 1) return -1;
  return found.length === 0 ? history.length + 1 : history.indexOf(found[0] as ZabTransaction) + 1;
}

/** `IsNextZxid`: the first of a later epoch, or the next of the same. */
export function isNextZxid([epoch, counter]: ZabZxid, [nextEpoch, nextCounter]: ZabZxid): boolean {
  if (nextCounter === 1) return epoch < nextEpoch;
  return epoch === nextEpoch && counter + 1 === nextCounter;
}

/** `InitAcksid`: the history in which exactly these servers have acknowledged every transaction. */
export function initAcksid(history: History, acknowledged: FiniteSet<Server>): History {
  return history.map((transaction) => ({ ...transaction, ackSid: acknowledged }));
}

/** `UpdateAcksid`: the learner acknowledges every transaction up to this zxid. */
export function updateAcksid(history: History, learner: Server, endZxid: ZabZxid): History {
  const firstLater = history.findIndex((transaction) => zxidGreater(transaction.zxid, endZxid));
  const acknowledgedCount = firstLater === -1 ? history.length : firstLater;
  return history.map((transaction, index) =>
    index < acknowledgedCount ? { ...transaction, ackSid: transaction.ackSid.with(learner) } : transaction,
  );
}

/** `LastAckIndexFromFollower`: the last position, from 1, that the follower acknowledged, if any. */
export function lastAckIndex(history: History, follower: Server): number | undefined {
  const index = history.findLastIndex((transaction) => transaction.ackSid.has(follower));
  return index === -1 ? undefined : index + 1;
}

/**
 * The first `length` transactions. Throws ModelError when there are fewer: an index out of range, as for TLC.
 */
export function prefix(history: History, length: number): History {
  // `at` is called only for its check of the index.
  if (length > 0) at(history, length);
  return history.slice(0, length);
}
