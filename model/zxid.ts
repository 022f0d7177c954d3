/** A transaction id: epoch * 2^32 + counter, a safe integer (epochs below 2^21). */
export type Zxid = number;

const countersPerEpoch = 2 ** 32;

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

/** A zxid as ZooKeeper logs it: "0x100000003". */
export function formatZxid(zxid: Zxid): string {
  return `0x${zxid.toString(16)}`;
}
