import type { Zxid } from "../../../model/zxid.ts";

/*
 * The replay often knows the order of an inferred transaction, but not its zxid. Such a transaction gets a
 * fractional zxid, which sorts correctly and equals no real one. For example, a read at zxid 8 shows /a/b,
 * whose creation nobody acknowledged. The replay creates /a/b at 7.5, and its missing parent at 7.25.
 */

const inferredOffset = 0.5;
const prerequisiteOffset = 0.25;

/** The position between a real zxid and the previous one. */
export function halfBefore(zxid: Zxid): Zxid {
  return zxid - inferredOffset;
}

/** The position between a real zxid and the next one. */
export function halfAfter(zxid: Zxid): Zxid {
  return zxid + inferredOffset;
}

/** The position of a transaction that the inferred transaction at `zxid` depends on. */
export function prerequisiteZxid(zxid: Zxid): Zxid {
  return zxid - prerequisiteOffset;
}

/** A position after the previous real zxid, and before the transactions inferred at `halfBefore(zxid)`. */
export function beforeInferred(zxid: Zxid): Zxid {
  return prerequisiteZxid(halfBefore(zxid));
}
