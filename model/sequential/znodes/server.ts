import type { Zxid } from "../../zxid.ts";
import { digestIdentity, isPermitted, maskedAcl, permission } from "./acl.ts";
import type {
  Acl,
  AuthId,
  QueryRequest,
  ReadResult,
  SubRead,
  WatchEvent,
  WatcherKind,
  ZnodeResponse,
  ZnodeRequest,
  ClientRequest,
} from "./operations.ts";
import type { WriteRequest } from "./prepare.ts";
import { countBelow, ephemeralsBelow, shownIdentities } from "./queries.ts";
import { latestFeatures, type ServerFeatures } from "./server-version.ts";
import type { Applied, TransactionBody, TransactionHeader } from "./transactions.ts";
import { type TreeListener, ZnodeTree } from "./tree.ts";
import { WatchManager, watchesOfKind } from "./watches.ts";
import { statOf, type Znode, ttlOf } from "./znode.ts";

/** What a server answers from its own tree, without a transaction. */
export type LocalRequest = Exclude<ZnodeRequest, WriteRequest> | QueryRequest;

export interface ZnodeServerOptions<Watcher> {
  readonly features?: ServerFeatures;
  /** Called for each event, before `apply` or `respond` returns. */
  readonly deliver: (watcher: Watcher, event: WatchEvent) => void;
  /** The identities of a connection; none if absent. */
  readonly identities?: (watcher: Watcher) => readonly AuthId[];
  /** The session of a connection, for getEphemerals; none if absent. */
  readonly session?: (watcher: Watcher) => string;
  readonly tree?: ZnodeTree;
}

export function isWrite(request: ClientRequest): request is WriteRequest {
  switch (request.op) {
    case "create":
    case "delete":
    case "setData":
    case "check":
    case "setACL":
    case "multi":
    case "reconfig":
    case "closeSession":
      return true;
    default:
      return false;
  }
}

/**
 * One server above the log: its tree and its watches, as FinalRequestProcessor and DataTree use them. A
 * `Watcher` is a connection, and you must call `disconnect` when it closes.
 */
export class ZnodeServer<Watcher> implements TreeListener {
  readonly features: ServerFeatures;
  #tree: ZnodeTree;
  readonly #dataWatches: WatchManager<Watcher>;
  readonly #childWatches: WatchManager<Watcher>;
  readonly #deliver: (watcher: Watcher, event: WatchEvent) => void;
  readonly #identities: (watcher: Watcher) => readonly AuthId[];
  readonly #session: (watcher: Watcher) => string;

  constructor(options: ZnodeServerOptions<Watcher>) {
    this.features = options.features ?? latestFeatures;
    this.#deliver = options.deliver;
    this.#identities = options.identities ?? (() => []);
    this.#session = options.session ?? (() => "");
    this.#dataWatches = new WatchManager(this.#notify, this.features);
    this.#childWatches = new WatchManager(this.#notify, this.features);
    this.#tree = options.tree === undefined ? new ZnodeTree({ listener: this }) : options.tree.copy(this);
  }

  get tree(): ZnodeTree {
    return this.#tree;
  }

  /** How many (path, watcher) pairs are watched. */
  get watchCount(): number {
    return this.#dataWatches.size + this.#childWatches.size;
  }

  apply(header: TransactionHeader, body: TransactionBody): Applied {
    return this.#tree.apply(header, body);
  }

  /** Replaces the tree by a copy of another's, as SNAP does; watches stay, and none fire. */
  restore(tree: ZnodeTree): void {
    this.#tree = tree.copy(this);
  }

  disconnect(watcher: Watcher): void {
    this.#dataWatches.removeWatcher(watcher);
    this.#childWatches.removeWatcher(watcher);
  }

  /** Answers from the tree as it is now, and registers watches for the connection. */
  respond(request: LocalRequest, watcher: Watcher): ZnodeResponse {
    const zxid = this.#tree.lastProcessedZxid;
    switch (request.op) {
      case "exists":
        return this.#exists(request, watcher);
      case "getData":
        return this.#read(request.path, watcher, permission.read, (node) => {
          if (request.watch === true) this.#dataWatches.add(request.path, watcher);
          return { error: null, zxid, result: { data: node.data, stat: statOf(node) } };
        });
      case "getChildren":
        return this.#read(request.path, watcher, permission.read, (node) => {
          if (request.watch === true) this.#childWatches.add(request.path, watcher);
          const children = node.children === undefined ? [] : [...node.children];
          return { error: null, zxid, result: { children, stat: statOf(node) } };
        });
      case "getACL":
        return this.#getAcl(request.path, watcher);
      case "sync":
        return { error: null, zxid, result: { path: request.path } };
      case "addWatch":
        return this.#addWatch(request, watcher);
      case "removeWatches":
        if (!this.features.extendedOperations) return { error: "Unimplemented", zxid };
        if (!this.#removeWatches(request.path, request.kind, watcher)) return { error: "NoWatcher", zxid };
        return { error: null, zxid, result: {} };
      case "setWatches":
        this.#setWatches(request, watcher);
        return { error: null, zxid, result: {} };
      case "addAuth": {
        const known = request.scheme === "digest" || request.scheme === "ip";
        return known ? { error: null, zxid: 0, result: {} } : { error: "AuthFailed", zxid: 0 };
      }
      case "multiRead": {
        const reads = request.operations.map((read) => this.#readOne(read, watcher));
        return { error: null, zxid, result: { reads } };
      }
      case "getEphemerals": {
        const ephemerals = ephemeralsBelow(this.#tree, this.#session(watcher), request.prefix);
        return { error: null, zxid, result: { ephemerals } };
      }
      case "getAllChildrenNumber":
        return this.#read(request.path, watcher, permission.read, () => {
          return { error: null, zxid, result: { count: countBelow(this.#tree, request.path) } };
        });
      case "checkWatches":
        if (!this.#hasWatch(request.path, request.kind, watcher)) return { error: "NoWatcher", zxid };
        return { error: null, zxid, result: {} };
      case "whoAmI":
        return { error: null, zxid, result: { identities: shownIdentities(this.#identities(watcher)) } };
    }
  }

  // The tree calls the next three methods, as its `TreeListener`, while it applies a transaction.

  created(path: string, parent: string, zxid: Zxid, acl: readonly Acl[], parentAcl: readonly Acl[]): void {
    this.#dataWatches.trigger({ type: "NodeCreated", path, zxid }, acl);
    this.#childWatches.trigger({ type: "NodeChildrenChanged", path: parent, zxid }, parentAcl);
  }

  deleted(path: string, parent: string, zxid: Zxid, acl: readonly Acl[], parentAcl: readonly Acl[]): void {
    // A connection with both kinds of watches on the path gets only one NodeDeleted.
    const notified = this.#dataWatches.trigger({ type: "NodeDeleted", path, zxid }, acl);
    this.#childWatches.trigger({ type: "NodeDeleted", path, zxid }, acl, notified);
    this.#childWatches.trigger({ type: "NodeChildrenChanged", path: parent, zxid }, parentAcl);
  }

  dataChanged(path: string, zxid: Zxid, acl: readonly Acl[]): void {
    this.#dataWatches.trigger({ type: "NodeDataChanged", path, zxid }, acl);
  }

  /** Delivers an event, unless this release hides it from a client that may not read the znode. */
  readonly #notify = (watcher: Watcher, event: WatchEvent, acl: readonly Acl[] | undefined): void => {
    const hidden =
      this.features.eventsNeedRead &&
      acl !== undefined &&
      !isPermitted(acl, permission.read, this.#identities(watcher));
    if (!hidden) this.#deliver(watcher, event);
  };

  /** Answers one part of a multiRead, like the same read on its own. */
  #readOne({ op, path }: SubRead, watcher: Watcher): ReadResult {
    const response = this.respond({ op, path }, watcher);
    if (response.error !== null) return { op: "error", error: response.error };
    const { data = null, stat, children = [] } = response.result;
    return op === "getData" && stat !== undefined ? { op, data, stat } : { op: "getChildren", children };
  }

  /** Calls `respond` if the node exists, and the connection has the permission `wanted`. */
  #read(
    path: string,
    watcher: Watcher,
    wanted: number,
    respond: (node: Readonly<Znode>) => ZnodeResponse,
  ): ZnodeResponse {
    const node = this.#tree.node(path);
    const zxid = this.#tree.lastProcessedZxid;
    if (node === undefined) return { error: "NoNode", zxid };
    if (!isPermitted(node.acl, wanted, this.#identities(watcher))) return { error: "NoAuth", zxid };
    return respond(node);
  }

  #getAcl(path: string, watcher: Watcher): ZnodeResponse {
    const node = this.#tree.node(path);
    const zxid = this.#tree.lastProcessedZxid;
    if (node === undefined) return { error: "NoNode", zxid };
    const may = (wanted: number): boolean =>
      !this.features.guardsAcls || isPermitted(node.acl, wanted, this.#identities(watcher));
    // Either permission is enough to get the list. Without ADMIN, its password hashes are masked.
    if (!may(permission.read | permission.admin)) return { error: "NoAuth", zxid };
    const acl = may(permission.admin) ? node.acl : maskedAcl(node.acl);
    return { error: null, zxid, result: { acl, stat: statOf(node) } };
  }

  /** Unlike other reads, this also sets its watch on a node that does not exist. */
  #exists(
    { path, watch }: { readonly path: string; readonly watch?: boolean | undefined },
    watcher: Watcher,
  ): ZnodeResponse {
    const zxid = this.#tree.lastProcessedZxid;
    if (path.includes("\0")) return { error: "BadArguments", zxid };
    const node = this.#tree.node(path);
    // The releases that hide events also check the ACL here. In the others, anybody may call exists.
    if (node !== undefined && this.features.eventsNeedRead) {
      if (!isPermitted(node.acl, permission.read, this.#identities(watcher)))
        return { error: "NoAuth", zxid };
    }
    if (watch === true) this.#dataWatches.add(path, watcher);
    if (node === undefined) return { error: "NoNode", zxid };
    return { error: null, zxid, result: { stat: statOf(node) } };
  }

  #addWatch(request: Extract<ZnodeRequest, { op: "addWatch" }>, watcher: Watcher): ZnodeResponse {
    const zxid = this.#tree.lastProcessedZxid;
    if (!this.features.persistentWatches) return { error: "Unimplemented", zxid };
    const mode = request.mode === "persistent" ? "persistent" : "recursive";
    this.#dataWatches.add(request.path, watcher, mode);
    // A recursive watch reports no NodeChildrenChanged, so it needs no child watch. Older releases register
    // one all the same, and filter its events out.
    if (mode === "persistent" || !this.features.watchModesCoexist) {
      this.#childWatches.add(request.path, watcher, mode);
    }
    return { error: null, zxid, result: {} };
  }

  #hasWatch(path: string, kind: WatcherKind, watcher: Watcher): boolean {
    return this.#managersOf(kind).some((manager) => manager.has(path, watcher, watchesOfKind[kind].mode));
  }

  #removeWatches(path: string, kind: WatcherKind, watcher: Watcher): boolean {
    // All removals must run, so `some` does not make them.
    const removals = this.#managersOf(kind).map((manager) =>
      manager.remove(path, watcher, watchesOfKind[kind].mode),
    );
    return removals.includes(true);
  }

  #managersOf(kind: WatcherKind): readonly WatchManager<Watcher>[] {
    return watchesOfKind[kind].managers.map((name) =>
      name === "data" ? this.#dataWatches : this.#childWatches,
    );
  }

  /**
   * What a client sends after a reconnection (DataTree.setWatches): missed changes fire now, without a zxid.
   * `relativeZxid` is the last zxid that the client has seen. It has missed a change if the last change of
   * the data (`mzxid`) or of the children (`pzxid`) is newer. Persistent watches are only set again.
   */
  #setWatches(request: Extract<ZnodeRequest, { op: "setWatches" }>, watcher: Watcher): void {
    const notifyMissed = (type: WatchEvent["type"], path: string): void => {
      const acl = this.features.missedEventsNeedRead ? this.#tree.node(path)?.acl : undefined;
      this.#notify(watcher, { type, path, zxid: -1 }, acl);
    };
    for (const path of request.data) {
      const node = this.#tree.node(path);
      if (node === undefined) notifyMissed("NodeDeleted", path);
      else if (node.mzxid > request.relativeZxid) notifyMissed("NodeDataChanged", path);
      else this.#dataWatches.add(path, watcher);
    }
    for (const path of request.exists) {
      if (this.#tree.node(path) !== undefined) notifyMissed("NodeCreated", path);
      else this.#dataWatches.add(path, watcher);
    }
    for (const path of request.children) {
      const node = this.#tree.node(path);
      if (node === undefined) notifyMissed("NodeDeleted", path);
      else if (node.pzxid > request.relativeZxid) notifyMissed("NodeChildrenChanged", path);
      else this.#childWatches.add(path, watcher);
    }
    for (const path of request.persistent) {
      this.#childWatches.add(path, watcher, "persistent");
      this.#dataWatches.add(path, watcher, "persistent");
    }
    for (const path of request.persistentRecursive) {
      this.#dataWatches.add(path, watcher, "recursive");
      if (!this.features.watchModesCoexist) this.#childWatches.add(path, watcher, "recursive");
    }
  }
}

/**
 * The identity that an addAuth gives its connection; undefined where the scheme is unknown (AuthFailed, and
 * the server hangs up).
 */
export function authenticate(scheme: string, auth: string, address = "127.0.0.1"): AuthId | undefined {
  if (scheme === "digest") return digestIdentity(auth);
  return scheme === "ip" ? { scheme: "ip", id: address } : undefined;
}

/**
 * The nodes that the leader may delete by itself now: containers that had children and have none, and
 * childless TTL nodes unchanged for longer than their time (ContainerManager).
 */
export function expiredNodes(tree: ZnodeTree, nowMs: number): readonly string[] {
  const expired: string[] = [];
  for (const path of tree.containers) {
    const node = tree.node(path);
    if (node !== undefined && (node.children?.size ?? 0) === 0 && node.creates > 0) expired.push(path);
  }
  for (const path of tree.ttls) {
    const node = tree.node(path);
    if (node === undefined || (node.children?.size ?? 0) > 0) continue;
    const ttlMs = ttlOf(node.ephemeralOwner);
    if (ttlMs !== 0 && nowMs - node.mtime > ttlMs) expired.push(path);
  }
  return expired;
}
