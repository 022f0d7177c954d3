/** A transaction id: epoch * 2^32 + counter, a safe integer (epochs below 2^21). */
export type Zxid = number;

const countersPerEpoch = 2 ** 32;

/** The last counter of an epoch. Instead of proposing the next one, a leader resigns: the *rollover*. */
export const lastCounter: number = countersPerEpoch - 2;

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

/**
 * The first transaction in the epoch of `zxid`: 2:1 for 2:7. Leaders count from `firstCounter`, which only
 * their setting `testingonly.initialZxid` changes. A standalone server, in the epoch 0, ignores that setting.
 */
export function firstInEpochOf(zxid: Zxid, firstCounter: number = 1): Zxid {
  const epoch = epochOf(zxid);
  return makeZxid(epoch, epoch === 0 ? 1 : firstCounter);
}

/** True for the first transaction of a leader, such as 2:1. */
export function isFirstInEpoch(zxid: Zxid, firstCounter?: number): boolean {
  return zxid === firstInEpochOf(zxid, firstCounter);
}

/**
 * The transaction that must follow `previous` in a log that reaches `later`. One log does not show where
 * an epoch has ended, so any transaction may be its last.
 */
export function successorOf(previous: Zxid, later: Zxid, firstCounter?: number): Zxid {
  return Math.max(previous + 1, firstInEpochOf(later, firstCounter));
}

/** A zxid as every sentence and every picture writes it, epoch and counter: "1:10". */
export function formatZxid(zxid: Zxid): string {
  return zxid < 0 ? String(zxid) : `${epochOf(zxid)}:${counterOf(zxid)}`;
}

/** A zxid as ZooKeeper logs it, for files and JSON: "0x10000000a". */
export function hexZxid(zxid: Zxid): string {
  return `0x${zxid.toString(16)}`;
}

/** Both forms, for operators who compare a sentence with a server's log: "1:10 (0x10000000a)". */
export function formatLoggedZxid(zxid: Zxid): string {
  return `${formatZxid(zxid)} (${hexZxid(zxid)})`;
}

/** Reads what `formatZxid` or `hexZxid` wrote; NaN for anything else. */
export function parseZxid(text: string): Zxid {
  const zxid = /^0x[0-9a-f]+$/i.test(text) ? Number(text) : parseEpochAndCounter(text);
  return Number.isSafeInteger(zxid) ? zxid : Number.NaN;
}

function parseEpochAndCounter(text: string): number {
  const [, epoch, counter] = /^(\d+):(\d+)$/.exec(text) ?? [];
  if (epoch === undefined || Number(counter) >= countersPerEpoch) return Number.NaN;
  return makeZxid(Number(epoch), Number(counter));
}
