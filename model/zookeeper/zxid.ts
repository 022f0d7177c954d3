/**
 * A zxid as one number, whose last digit is the counter: 21 is the first transaction of epoch 2, and 20 its
 * start.
 */
export type Zxid = number;

/** Transactions, by their zxids, in the order in which they were applied or written. */
export type Transactions = readonly Zxid[];

const countersPerEpoch = 10;
/** The most transactions that one epoch can have. */
export const counterMax: number = countersPerEpoch - 1;

/** `ZxidUtils.makeZxid` */
export function makeZxid(epoch: number, counter: number): Zxid {
  return epoch * countersPerEpoch + counter;
}

/** `ZxidUtils.getEpochFromZxid` */
export function epochOf(zxid: Zxid): number {
  return Math.floor(zxid / countersPerEpoch);
}

/** `ZxidUtils.getCounterFromZxid` */
export function counterOf(zxid: Zxid): number {
  return zxid % countersPerEpoch;
}

/** `(zxid & 0xffffffffL) == 0`: no transaction has such a zxid. A leader starts its epoch with it. */
export function isStartOfEpoch(zxid: Zxid): boolean {
  return counterOf(zxid) === 0;
}

/** "2:1", as ZooKeeper's developers write 0x200000001. */
export function describeZxid(zxid: Zxid): string {
  return `${epochOf(zxid)}:${counterOf(zxid)}`;
}
