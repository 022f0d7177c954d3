import type { Zxid } from "../../zxid.ts";
import { openAcl } from "./acl.ts";
import { byteLength } from "./digest.ts";
import type { CreateBody } from "./transactions.ts";
import { containerOwner, noOwner, ttlOwner, type PersistedZnode, type Znode } from "./znode.ts";

/** A node that nobody created: the root, and those that a server starts with. */
export function bareNode(data: string): Znode {
  return {
    data,
    dataLength: byteLength(data),
    acl: openAcl,
    czxid: 0,
    mzxid: 0,
    pzxid: 0,
    ctime: 0,
    mtime: 0,
    version: 0,
    creates: 0,
    aversion: 0,
    ephemeralOwner: noOwner,
    children: undefined,
    digest: 0,
  };
}

/** The node that a transaction creates. */
export function newNode(body: CreateBody, ephemeralOwner: string, zxid: Zxid, timeMs: number): Znode {
  return {
    data: body.data,
    dataLength: byteLength(body.data),
    acl: body.acl,
    czxid: zxid,
    mzxid: zxid,
    pzxid: zxid,
    ctime: timeMs,
    mtime: timeMs,
    version: 0,
    creates: 0,
    aversion: 0,
    ephemeralOwner,
    children: undefined,
    digest: 0,
  };
}

/** The node that a snapshot holds. A spread would take much longer, which counts in a large tree. */
export function restoredNode(node: PersistedZnode): Znode {
  return {
    data: node.data,
    dataLength: byteLength(node.data),
    acl: node.acl,
    czxid: node.czxid,
    mzxid: node.mzxid,
    pzxid: node.pzxid,
    ctime: node.ctime,
    mtime: node.mtime,
    version: node.version,
    creates: node.creates,
    aversion: node.aversion,
    ephemeralOwner: node.ephemeralOwner,
    children: undefined,
    digest: 0,
  };
}

/** The ephemeralOwner of a node that a session creates. */
export function ownerOf(session: string, body: CreateBody): string {
  if (body.type === "createContainer") return containerOwner;
  if (body.type === "createTTL") return ttlOwner(body.ttlMs ?? 0);
  return body.ephemeral ? session : noOwner;
}
