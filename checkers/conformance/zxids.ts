import { isLater, type Log, type ZabZxid } from "../../model/zab/index.ts";
import { firstThat } from "../ascending.ts";

export function zxidOf(hex: string): ZabZxid {
  return [Number.parseInt(hex.slice(0, -8) || "0", 16), Number.parseInt(hex.slice(-8), 16)];
}

/** The number of transactions in a log that are not later than this zxid. */
export function lengthUpTo(log: Log, zxid: ZabZxid): number {
  return firstThat(log.length, (at) => isLater(log.at(at)!.zxid, zxid));
}
