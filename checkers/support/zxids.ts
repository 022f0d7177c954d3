import type { Zxid } from "../../model/zxid.ts";

/** The zxid of a new server, before any transaction. */
export const initialZxid: Zxid = 0;

/** An upper bound that is after every transaction. */
export const afterAllZxids: Zxid = Infinity;

/** The first leader of an ensemble begins epoch 1, so only a standalone server writes in this epoch. */
export const standaloneEpoch = 0;

/** The greatest of the zxids; `initialZxid` if there are none. */
export function newestOf(zxids: Iterable<Zxid>): Zxid {
  let newest = initialZxid;
  for (const zxid of zxids) newest = Math.max(newest, zxid);
  return newest;
}

/** True if a response or an event names a point in the order of transactions. Otherwise it has -1 or 0. */
export function hasZxid({ zxid }: { readonly zxid: Zxid }): boolean {
  return zxid > initialZxid;
}
