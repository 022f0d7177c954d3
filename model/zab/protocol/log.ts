/** A transaction's name: the epoch of its leader, and its number within that epoch, from 1. */
export type ZabZxid = readonly [epoch: number, counter: number];

/** A write. Its value is the number of the client's request, so no two writes are equal. */
export type Transaction = { readonly zxid: ZabZxid; readonly value: number };

/**
 * A sequence of transactions: the paper's "history". It is an array in explorations. Real runs are too long
 * to copy one at each step, so they use `SharedLog`.
 */
export interface Log extends Iterable<Transaction> {
  readonly length: number;
  /** As for an array: -1 is the last transaction. */
  at(index: number): Transaction | undefined;
  /** The first `end` transactions. Only prefixes can be taken. */
  slice(start: 0, end: number): Log;
  /** A longer log. This one stays as it is. */
  concat(transactions: readonly Transaction[]): Log;
}

export const emptyLog: Log = [] as Transaction[];

/** 0:0 for an empty log. */
export function lastZxid(log: Log): ZabZxid {
  return log.at(-1)?.zxid ?? [0, 0];
}

export function isLater([epoch, counter]: ZabZxid, than: ZabZxid): boolean {
  return epoch > than[0] || (epoch === than[0] && counter > than[1]);
}

export function isSameZxid(one: ZabZxid, other: ZabZxid): boolean {
  return one[0] === other[0] && one[1] === other[1];
}

export function isSameTransaction(one: Transaction, other: Transaction | undefined): boolean {
  return one.value === other?.value && isSameZxid(one.zxid, other.zxid);
}

/** The length of the longest prefix that two logs share. */
export function commonLength(one: Log, other: Log): number {
  let length = 0;
  while (length < one.length && isSameTransaction(one.at(length)!, other.at(length))) length++;
  return length;
}

/**
 * Continues `log` with the rest of `other`: [a b] and [a b c] give [a b c]. If `other` does not have the last
 * transaction of `log` at the same position, as with [a] or [a x c], the result is `log`.
 */
export function extended(log: Log, other: Log): Log {
  if (log.length > 0 && !isSameTransaction(log.at(-1)!, other.at(log.length - 1))) return log;
  return log.concat(Array.from({ length: other.length - log.length }, (_, at) => other.at(log.length + at)!));
}

/** "2:1" */
export function showZxid([epoch, counter]: ZabZxid): string {
  return `${epoch}:${counter}`;
}
