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
