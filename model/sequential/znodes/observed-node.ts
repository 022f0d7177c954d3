import type { Stat } from "../../history/events.ts";
import { openAcl } from "./acl.ts";
import { countFrom } from "./counters.ts";
import { noOwner, ownerKind, type Znode } from "./znode.ts";

/** Builds a node from what a client saw. What the client could not see is taken from the `old` node. */
export function observedNode(stat: Stat, data: string | null | undefined, old: Znode | undefined): Znode {
  const { czxid, mzxid, pzxid, ctime, mtime, version, aversion, dataLength } = stat;
  return {
    data: data === undefined ? (old?.data ?? null) : data,
    dataLength,
    acl: old?.acl ?? openAcl,
    czxid,
    mzxid,
    pzxid,
    ctime,
    mtime,
    version,
    creates: createsShown(stat, old?.creates),
    aversion,
    ephemeralOwner: observedOwner(stat, old),
    children: old?.children,
    digest: 0,
  };
}

/** A Stat does not show the special owner of a container or a TTL node, so such an owner is kept. */
function observedOwner(stat: Stat, old: Znode | undefined): string {
  if (stat.ephemeralOwner !== noOwner || old === undefined) return stat.ephemeralOwner;
  return ownerKind(old.ephemeralOwner) === "session" ? noOwner : old.ephemeralOwner;
}

const topBit = 1 << 31;

/**
 * The count of creates that a Stat shows. `cversion` is creates + deletes, and `numChildren` is creates -
 * deletes, so their sum is twice the count. In 32 bits that loses the count's top bit, so two counts are
 * possible. Picks the one closer to the previously known count, or else the positive one.
 */
function createsShown({ cversion, numChildren }: Stat, known: number | undefined): number {
  const one = (cversion + numChildren) >> 1;
  const other = one ^ topBit;
  if (known === undefined) return Math.max(one, other);
  return Math.abs(countFrom(known, one)) < Math.abs(countFrom(known, other)) ? one : other;
}
