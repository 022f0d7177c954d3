import type { Stat } from "../../history/events.ts";
import type { Zxid } from "../../zxid.ts";
import type { Acl } from "./operations.ts";

/*
 * A znode's `ephemeralOwner` is a 64-bit number in hex. It also says what kind of znode this is:
 *
 *     0x0                   an ordinary znode
 *     0x8000000000000000    a container
 *     0xff000000000003e8    a TTL znode: `ttlPrefix`, then five bytes with the time to live (1000 ms)
 *     any other             an ephemeral znode of the session with this id
 */

/** The ephemeralOwner of ordinary nodes. */
export const noOwner = "0x0";
/** The ephemeralOwner of container nodes: Long.MIN_VALUE. */
export const containerOwner = "0x8000000000000000";

const ttlPrefix = "0xff0000";
const ttlDigits = 10;

/** The ephemeralOwner of a TTL node. */
export function ttlOwner(ttlMs: number): string {
  // The two zero bytes of `ttlPrefix` come from the padding.
  return `0xff${ttlMs.toString(16).padStart(4 + ttlDigits, "0")}`;
}

/** The time to live in such an owner, in ms. */
export function ttlOf(ephemeralOwner: string): number {
  return Number.parseInt(ephemeralOwner.slice(ttlPrefix.length), 16);
}

export type OwnerKind = "none" | "session" | "container" | "ttl";

export function ownerKind(ephemeralOwner: string): OwnerKind {
  if (ephemeralOwner === noOwner) return "none";
  if (ephemeralOwner === containerOwner) return "container";
  const isTtl =
    ephemeralOwner.length === ttlPrefix.length + ttlDigits && ephemeralOwner.startsWith(ttlPrefix);
  return isTtl ? "ttl" : "session";
}

/** A node as the server keeps it. Mutable: only the tree changes it, readers take a Stat. */
export interface Znode {
  data: string | null;
  /** In bytes. */
  dataLength: number;
  acl: readonly Acl[];
  readonly czxid: Zxid;
  mzxid: Zxid;
  pzxid: Zxid;
  readonly ctime: number;
  mtime: number;
  version: number;
  /** How many children were ever created here. The Stat shows twice that minus the current children. */
  creates: number;
  aversion: number;
  readonly ephemeralOwner: string;
  /** The children's names. The set is created with the first child. */
  children: Set<string> | undefined;
  /** The node's share of the tree's digest (digest.ts); 0 in a tree that keeps none. */
  digest: number;
}

/** A node as a snapshot holds it. */
export type PersistedZnode = Omit<Znode, "dataLength" | "children" | "digest">;

/**
 * The owner that clients see: that of container and TTL nodes is hidden (DataNode.getClientEphemeralOwner).
 */
export function clientOwner(ephemeralOwner: string): string {
  return ownerKind(ephemeralOwner) === "session" ? ephemeralOwner : noOwner;
}

/** The cversion that clients see: creates and deletions of children, in 32 bits. */
export function cversionOf(creates: number, numChildren: number): number {
  return (creates * 2 - numChildren) | 0;
}

/** The Stat that clients see. */
export function statOf(node: Znode): Stat {
  const numChildren = node.children === undefined ? 0 : node.children.size;
  return {
    czxid: node.czxid,
    mzxid: node.mzxid,
    pzxid: node.pzxid,
    ctime: node.ctime,
    mtime: node.mtime,
    version: node.version,
    cversion: cversionOf(node.creates, numChildren),
    aversion: node.aversion,
    ephemeralOwner: clientOwner(node.ephemeralOwner),
    dataLength: node.dataLength,
    numChildren,
  };
}
