import type { Stat } from "../../history/events.ts";
import type { Zxid } from "../../zxid.ts";
import type { Acl } from "./operations.ts";

/** The ephemeralOwner of ordinary nodes. */
export const noOwner = "0x0";
/** The ephemeralOwner of container nodes: Long.MIN_VALUE. */
export const containerOwner = "0x8000000000000000";

/** The ephemeralOwner of a TTL node: the high byte set, the time to live in the lower five bytes. */
export function ttlOwner(ttlMs: number): string {
  return `0xff${ttlMs.toString(16).padStart(14, "0")}`;
}

/** The time to live in such an owner, in ms. */
export function ttlOf(ephemeralOwner: string): number {
  return Number.parseInt(ephemeralOwner.slice(8), 16);
}

export type OwnerKind = "none" | "session" | "container" | "ttl";

export function ownerKind(ephemeralOwner: string): OwnerKind {
  if (ephemeralOwner === noOwner) return "none";
  if (ephemeralOwner === containerOwner) return "container";
  return ephemeralOwner.length === 18 && ephemeralOwner.startsWith("0xff0000") ? "ttl" : "session";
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
  children: Set<string> | undefined;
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
