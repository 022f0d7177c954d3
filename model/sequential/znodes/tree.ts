import type { Zxid } from "../../zxid.ts";
import { readAcl } from "./acl.ts";
import { countFrom } from "./counters.ts";
import { byteLength, nodeDigest } from "./digest.ts";
import { bareNode, newNode, ownerOf, restoredNode } from "./new-node.ts";
import type { Acl, ErrorCode, SubResult, ZnodeResult } from "./operations.ts";
import { OwnerIndex } from "./owner-index.ts";
import { nodeName, parentPath } from "./paths.ts";
import {
  type Applied,
  type CreateBody,
  type SubTransactionBody,
  type TransactionBody,
  type TransactionHeader,
  type RefusedPart,
  refusalIn,
} from "./transactions.ts";
import { type Znode, type PersistedZnode, statOf } from "./znode.ts";

/**
 * Is notified of changes, in the order in which ZooKeeper triggers watches. It gets the ACLs because some
 * releases hide an event from a client that may not read the znode.
 */
export interface TreeListener {
  created(path: string, parent: string, zxid: Zxid, acl: readonly Acl[], parentAcl: readonly Acl[]): void;
  deleted(path: string, parent: string, zxid: Zxid, acl: readonly Acl[], parentAcl: readonly Acl[]): void;
  dataChanged(path: string, zxid: Zxid, acl: readonly Acl[]): void;
}

export interface TreeOptions {
  readonly listener?: TreeListener;
  /** Keeps ZooKeeper's tree digest up to date, at a cost of three CRCs per write. */
  readonly digests?: boolean;
  /** The text of /zookeeper/config. */
  readonly config?: string;
}

/** The node that a transaction created or wrote, or why it failed. It is undefined for any other success. */
type ApplyOutcome = Znode | ErrorCode | undefined;

/** As in DataTree, the root is stored under this path, too. */
const rootAlias = "";
/** A create transaction has this `parentCversion` if it does not carry the parent's count of creates. */
const noCversion = -1;

/**
 * The tree of one server: ZooKeeper's DataTree as a deterministic state machine. `apply` takes transactions
 * in zxid order; two trees that applied the same ones are equal (`key`).
 *
 * The leader has checked versions and ACLs before, so the tree does not. But a snapshot is *fuzzy*: it is
 * written while transactions go on. A log that is replayed over it may create a node that exists, or delete
 * one that is gone. That is why a parent's counters are compared before they are set.
 *
 * Differs: quotas are not kept (the counters under /zookeeper/quota, which servers update without a
 * transaction). The count of creates wraps around, although some releases fail to do that (counters.ts).
 */
export class ZnodeTree {
  #nodes = new Map<string, Znode>();
  #owners = new OwnerIndex();
  #sessions = new Map<string, number>();
  #lastZxid: Zxid = 0;
  /** The sum of the digests of all nodes. */
  #digest = 0;
  readonly #keepsDigest: boolean;
  #listener: TreeListener | undefined;

  constructor(options: TreeOptions = {}) {
    this.#keepsDigest = options.digests ?? false;
    this.#listener = options.listener;

    const root = this.#addNode("/", bareNode(""));
    this.#nodes.set(rootAlias, root);
    const zookeeper = this.#addNode("/zookeeper", bareNode(""));
    root.children = new Set(["zookeeper"]);
    zookeeper.children = new Set(["quota", "config"]);
    this.#addNode("/zookeeper/quota", bareNode(""));
    const config = this.#addNode("/zookeeper/config", bareNode(options.config ?? ""));
    config.acl = readAcl;
    config.aversion = -1;
  }

  get lastProcessedZxid(): Zxid {
    return this.#lastZxid;
  }

  /** ZooKeeper's own digest of the tree (see digest.ts); only kept with `digests`. */
  get digest(): number {
    return this.#digest;
  }

  get size(): number {
    // `rootAlias` does not count.
    return this.#nodes.size - 1;
  }

  node(path: string): Readonly<Znode> | undefined {
    return this.#nodes.get(path);
  }

  /** Paths with their nodes, in no particular order. */
  *entries(): Generator<readonly [string, Readonly<Znode>]> {
    for (const entry of this.#nodes) {
      const [path] = entry;
      if (path !== rootAlias) yield entry;
    }
  }

  ephemeralsOf(session: string): ReadonlySet<string> {
    return this.#owners.ephemeralsOf(session);
  }

  /**
   * The open sessions with their timeouts in ms (ZKDatabase's sessionsWithTimeouts, which snapshots hold,
   * too).
   */
  get sessions(): ReadonlyMap<string, number> {
    return this.#sessions;
  }

  get containers(): ReadonlySet<string> {
    return this.#owners.containers;
  }

  get ttls(): ReadonlySet<string> {
    return this.#owners.ttls;
  }

  /** Applies the next transaction and answers as the server does (DataTree.processTxn). */
  apply(header: TransactionHeader, body: TransactionBody): Applied {
    const zxid = header.zxid;
    if (body.type === "multi") {
      const response = this.#applyMulti(header, body.transactions);
      this.#advanceZxid(zxid);
      return response;
    }
    const outcome = this.#applyOne(header, body);
    this.#advanceZxid(zxid);
    if (typeof outcome === "string") return { error: outcome, zxid };
    return { error: null, zxid, result: resultOf(body, outcome) };
  }

  /** Applies the next transaction without building a response. */
  applyWithoutResponse(header: TransactionHeader, body: TransactionBody): void {
    if (body.type !== "multi") {
      this.#applyOne(header, body);
    } else if (body.transactions.every((part) => part.type !== "error")) {
      for (const part of body.transactions) this.#applyOne(header, part);
    }
    this.#advanceZxid(header.zxid);
  }

  /**
   * Builds the tree that a snapshot holds, with its digest. In `nodes`, parents must come before their
   * children. `sessions` has the timeout of each session in ms.
   */
  static restore(
    nodes: Iterable<readonly [path: string, node: PersistedZnode, ...rest: unknown[]]>,
    sessions: ReadonlyMap<string, number>,
    lastProcessedZxid: Zxid,
    digests: boolean = true,
  ): ZnodeTree {
    const tree = new ZnodeTree({ digests });
    // The snapshot has its own root and /zookeeper, so those of the constructor are dropped.
    tree.#nodes.clear();
    tree.#digest = 0;
    for (const [path, persisted] of nodes) {
      const node = tree.#addNode(path, restoredNode(persisted));
      tree.#owners.add(path, node.ephemeralOwner);
      if (path === "/") tree.#nodes.set(rootAlias, node);
      else addChild(tree.#nodes.get(parentPath(path))!, path);
    }
    tree.#sessions = new Map(sessions);
    tree.#lastZxid = lastProcessedZxid;
    return tree;
  }

  /**
   * A copy that shares no mutable state, for a server synchronised by SNAP. The copy has its own listener.
   */
  copy(listener?: TreeListener): ZnodeTree {
    const copy = new ZnodeTree({
      digests: this.#keepsDigest,
      ...(listener === undefined ? {} : { listener }),
    });
    copy.#nodes = new Map();
    for (const [path, node] of this.entries()) {
      const children = node.children === undefined ? undefined : new Set(node.children);
      copy.#nodes.set(path, { ...node, children });
    }
    const root = copy.#nodes.get("/");
    if (root !== undefined) copy.#nodes.set(rootAlias, root);

    copy.#owners = this.#owners.copy();
    copy.#sessions = new Map(this.#sessions);
    copy.#lastZxid = this.#lastZxid;
    copy.#digest = this.#digest;
    return copy;
  }

  /**
   * A text that is equal for equal trees only: the sessions, and every node with data, ACL and Stat, in order
   * of paths.
   */
  key(): string {
    const paths = [...this.#nodes.keys()].filter((path) => path !== rootAlias).sort();
    const nodes = paths.map((path) => {
      const node = this.#nodes.get(path)!;
      return [path, node.data, node.acl, Object.values(statOf(node)), node.creates, node.ephemeralOwner];
    });
    return JSON.stringify([[...this.#sessions].sort(), nodes]);
  }

  #advanceZxid(zxid: Zxid): void {
    if (zxid > this.#lastZxid) this.#lastZxid = zxid;
  }

  #applyOne(header: TransactionHeader, body: Exclude<TransactionBody, { type: "multi" }>): ApplyOutcome {
    switch (body.type) {
      case "create":
      case "createContainer":
      case "createTTL":
        return this.#create(header, body);
      case "delete":
      case "deleteContainer":
        return this.#delete(body.path, header.zxid) ? undefined : "NoNode";
      case "setData":
      case "reconfig":
        return this.#setData(header, body.path, body.data, body.version);
      case "setACL":
        return this.#setAcl(body.path, body.acl, body.version);
      case "closeSession":
        this.#closeSession(header, body.paths);
        return undefined;
      case "error":
        return body.error;
      case "createSession":
        this.#sessions.set(header.session, body.timeoutMs);
        return undefined;
      case "check":
        return undefined;
    }
  }

  #applyMulti(header: TransactionHeader, transactions: readonly SubTransactionBody[]): Applied {
    // If the leader has refused one part, no part is applied.
    const refusal = refusalIn({ type: "multi", transactions });
    if (refusal !== undefined) {
      return { error: refusal.error, zxid: header.zxid, results: failedResults(transactions, refusal) };
    }

    // A part can still fail here, in a replay over a fuzzy snapshot. The other parts are applied anyway.
    const results: SubResult[] = [];
    let error: ErrorCode | null = null;
    for (const body of transactions) {
      const outcome = this.#applyOne(header, body);
      if (typeof outcome === "string") error ??= outcome;
      results.push(subResult(body, outcome));
    }
    if (error !== null) return { error, zxid: header.zxid, results };
    return { error: null, zxid: header.zxid, result: { results } };
  }

  #create(header: TransactionHeader, body: CreateBody): Znode | ErrorCode {
    const { path } = body;
    const zxid = header.zxid;
    const parentName = parentPath(path);
    const parent = this.#nodes.get(parentName);
    if (parent === undefined) return "NoNode";

    const existing = this.#nodes.get(path);
    if (existing !== undefined) {
      // Only while a log is replayed over a fuzzy snapshot, which may hold the node already. A snapshot
      // begins with its table of ACLs, so it may lack the ACL of such a node (ZOOKEEPER-4846).
      existing.acl = body.acl;
      // The replay may have deleted the parent and created it again, without children.
      addChild(parent, path);
      this.#countCreate(parentName, parent, body.parentCversion, zxid);
      return "NodeExists";
    }

    // The count overflows like a Java int.
    const creates = body.parentCversion === noCversion ? (parent.creates + 1) | 0 : body.parentCversion;
    this.#countCreate(parentName, parent, creates, zxid);
    addChild(parent, path);

    const owner = ownerOf(header.session, body);
    const node = this.#addNode(path, newNode(body, owner, zxid, header.timeMs));
    this.#owners.add(path, owner);
    this.#listener?.created(path, parentName, zxid, body.acl, parent.acl);
    return node;
  }

  /** Updates a parent for a new child, unless a fuzzy snapshot has counted that child already. */
  #countCreate(parentName: string, parent: Znode, creates: number, zxid: Zxid): void {
    if (countFrom(parent.creates, creates) <= 0) return;
    parent.creates = creates;
    parent.pzxid = zxid;
    this.#updateDigest(parentName, parent);
  }

  #delete(path: string, zxid: Zxid): boolean {
    const parentName = parentPath(path);
    const parent = this.#nodes.get(parentName);
    if (parent === undefined) return false;
    // The parent is updated even if the node is missing. A fuzzy snapshot may have saved the parent before
    // this deletion, and have reached the node only after it.
    parent.children?.delete(nodeName(path));
    if (zxid > parent.pzxid) {
      parent.pzxid = zxid;
      this.#updateDigest(parentName, parent);
    }

    const node = this.#nodes.get(path);
    if (node === undefined) return false;
    this.#removeNode(path, node);
    this.#listener?.deleted(path, parentName, zxid, node.acl, parent.acl);
    return true;
  }

  #setData(header: TransactionHeader, path: string, data: string | null, version: number): Znode | ErrorCode {
    const node = this.#nodes.get(path);
    if (node === undefined) return "NoNode";
    node.data = data;
    node.dataLength = byteLength(data);
    node.mtime = header.timeMs;
    node.mzxid = header.zxid;
    node.version = version;
    this.#updateDigest(path, node);
    this.#listener?.dataChanged(path, header.zxid, node.acl);
    return node;
  }

  #setAcl(path: string, acl: readonly Acl[], version: number): Znode | ErrorCode {
    const node = this.#nodes.get(path);
    if (node === undefined) return "NoNode";
    node.aversion = version;
    node.acl = acl;
    this.#updateDigest(path, node);
    return node;
  }

  /** Deletes the paths that the transaction lists, and then any other ephemeral node of the session. */
  #closeSession(header: TransactionHeader, paths: readonly string[] | null): void {
    this.#sessions.delete(header.session);
    const remaining = this.#owners.removeSession(header.session);
    for (const path of paths ?? []) {
      this.#delete(path, header.zxid);
      remaining?.delete(path);
    }
    for (const path of remaining ?? []) this.#delete(path, header.zxid);
  }

  #addNode(path: string, node: Znode): Znode {
    this.#nodes.set(path, node);
    this.#updateDigest(path, node);
    return node;
  }

  #removeNode(path: string, node: Znode): void {
    this.#nodes.delete(path);
    this.#digest -= node.digest;
    this.#owners.remove(path, node.ephemeralOwner);
  }

  /**
   * Call this after each change of a node. It replaces the node's old share of the sum by the new one. The
   * share does not depend on `acl` or `children`, so a change of only those fields needs no call.
   */
  #updateDigest(path: string, node: Znode): void {
    if (!this.#keepsDigest) return;
    const digest = nodeDigest(path, node);
    this.#digest += digest - node.digest;
    node.digest = digest;
  }
}

function addChild(parent: Znode, path: string): void {
  parent.children ??= new Set();
  parent.children.add(nodeName(path));
}

const emptyResult: ZnodeResult = {};

/** In a failed multi, operations before the culprit are "ok", and those after it are RuntimeInconsistency. */
export function failedResults(parts: readonly unknown[], { error, at }: RefusedPart): SubResult[] {
  return parts.map((_, i) => {
    if (i === at) return { op: "error", error };
    return { op: "error", error: i < at ? "ok" : "RuntimeInconsistency" };
  });
}

function resultOf(body: TransactionBody, node: Znode | undefined): ZnodeResult {
  if (node === undefined) return emptyResult;
  const stat = statOf(node);
  return isCreate(body) ? { path: body.path, stat } : { stat };
}

function subResult(body: SubTransactionBody, outcome: ApplyOutcome): SubResult {
  if (typeof outcome === "string") return { op: "error", error: outcome };
  if (outcome === undefined) return body.type === "check" ? { op: "check" } : { op: "delete" };
  const stat = statOf(outcome);
  return isCreate(body) ? { op: "create", path: body.path, stat } : { op: "setData", stat };
}

function isCreate(body: TransactionBody): body is CreateBody {
  return "parentCversion" in body;
}
