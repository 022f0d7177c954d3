import { isLater, type Log, type ZabZxid } from "../../../model/zab/index.ts";
import { firstThat } from "../../../model/ascending.ts";

/** Splits a hexadecimal zxid into epoch and counter. The last 8 digits are the counter. */
export function parseZxid(hex: string): ZabZxid {
  return [Number.parseInt(hex.slice(0, -8) || "0", 16), Number.parseInt(hex.slice(-8), 16)];
}

/** It comes before every transaction. */
export const zeroZxid: ZabZxid = [0, 0];

export function epochPart([epoch]: ZabZxid): number {
  return epoch;
}

/** A zxid with the counter 0 stands for an epoch, and not for a transaction. */
export function isEpochStart([, counter]: ZabZxid): boolean {
  return counter === 0;
}

/** The number of transactions in a log that are not later than this zxid. */
export function lengthUpTo(log: Log, zxid: ZabZxid): number {
  return firstThat(log.length, (at) => isLater(log.at(at)!.zxid, zxid));
}
