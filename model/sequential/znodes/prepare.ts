import type { Zxid } from "../../zxid.ts";
import { isPermitted, permission, resolveAcl } from "./acl.ts";
import type {
  Acl,
  AuthId,
  CreateMode,
  CreateRequest,
  ErrorCode,
  SubRequest,
  ZnodeRequest,
} from "./operations.ts";
import {
  createdRecord,
  deletedRecord,
  OutstandingChanges,
  type PreparedTree,
  type ChangeRecord,
} from "./outstanding-changes.ts";
import { isSpecialPath, isValidPath, parentPath, sequenceSuffix } from "./paths.ts";
import { latestFeatures, type ServerFeatures } from "./server-version.ts";
import type { CreateBody, SubTransactionBody, TransactionBody, TransactionHeader } from "./transactions.ts";
import { containerOwner, noOwner, ownerKind, ttlOwner } from "./znode.ts";

/** The requests that become transactions. */
export type WriteRequest = Extract<
  ZnodeRequest,
  { op: "create" | "delete" | "setData" | "check" | "setACL" | "multi" | "reconfig" | "closeSession" }
>;

export interface PrepareOptions {
  readonly features?: ServerFeatures;
  /** zookeeper.extendedTypesEnabled: without it TTL nodes are Unimplemented. */
  readonly extendedTypes?: boolean;
  /** False where sessions are not tracked, as in a replay: every session counts as open. */
  readonly checkSessions?: boolean;
  /**
   * Each transaction is applied or discarded before the next one is prepared, so nothing about it has to be
   * remembered.
   */
  readonly appliesAtOnce?: boolean;
}

interface TrackedSession {
  readonly timeoutMs: number;
  /**
   * The server through which the client is connected, which ZooKeeper calls the session's owner. Requests
   * through another server get SessionMoved.
   */
  server: string | undefined;
  closing: boolean;
}

/** Who sent a request, and which transaction it becomes. */
interface RequestContext {
  readonly header: TransactionHeader;
  readonly identities: readonly AuthId[];
  /** The server that received the request. */
  readonly server: string | undefined;
}

type RequestOf<Op> = Extract<WriteRequest, { op: Op }>;
type PreparationResult = TransactionBody | ErrorCode;
/** The result for an operation that can be part of a multi. */
type PreparedSub = SubTransactionBody | ErrorCode;

/** A request that expects this version accepts every version. */
const anyVersion = -1;
/** A TTL has five bytes. */
const ttlMaxMs = 0xff_ffff_ffff;

/**
 * Turns requests into transactions on the leader: ZooKeeper's PrepRequestProcessor. It sees the tree as it
 * will be once the outstanding transactions are applied, so proposals may overtake commits. Every prepared
 * transaction must be applied to the tree and passed to `onApplied`, in order. Discard this object when the
 * leader steps down.
 *
 * For example, two requests `setData /a` both expect version 3. The first leaves a `ChangeRecord` with
 * version 4. The second finds that record and gets BadVersion, although the tree still has version 3.
 *
 * A request that has several faults gets the error of the first check, so the checks keep ZooKeeper's order.
 */
export class RequestPreparation {
  readonly #outstanding: OutstandingChanges;
  readonly #features: ServerFeatures;
  readonly #extendedTypes: boolean;
  readonly #checkSessions: boolean;
  readonly #appliesAtOnce: boolean;
  readonly #sessions = new Map<string, TrackedSession>();

  constructor(tree: PreparedTree, options: PrepareOptions = {}) {
    this.#outstanding = new OutstandingChanges(tree);
    this.#features = options.features ?? latestFeatures;
    this.#extendedTypes = options.extendedTypes ?? false;
    this.#checkSessions = options.checkSessions ?? true;
    this.#appliesAtOnce = options.appliesAtOnce ?? false;
    for (const [session, timeoutMs] of tree.sessions) {
      this.#sessions.set(session, { timeoutMs, server: undefined, closing: false });
    }
  }

  /** The transaction for a request; a rejected one becomes an `error` transaction with its own zxid. */
  prepare(
    header: TransactionHeader,
    request: WriteRequest,
    identities: readonly AuthId[] = [],
    server?: string,
  ): TransactionBody {
    return asTransaction(this.#prepareRequest(request, { header, identities, server }));
  }

  createSession(header: TransactionHeader, timeoutMs: number, server?: string): TransactionBody {
    this.#sessions.set(header.session, { timeoutMs, server, closing: false });
    return { type: "createSession", timeoutMs };
  }

  /** A session's client has reconnected through another server, which owns the session from now on. */
  moveSession(session: string, server: string): void {
    const tracked = this.#sessions.get(session);
    if (tracked !== undefined) tracked.server = server;
  }

  /**
   * Binds a session that has no server yet to this one, because a new leader does not know where the old
   * sessions are connected. Then returns the error for a request of the session through this server, if there
   * is one (SessionTracker.checkSession). Call it for sync and other requests without a transaction.
   */
  bindAndCheckSession(session: string, server?: string): ErrorCode | undefined {
    if (!this.#checkSessions) return undefined;
    const tracked = this.#sessions.get(session);
    if (tracked === undefined || tracked.closing) return "SessionExpired";
    tracked.server ??= server;
    return server !== undefined && tracked.server !== server ? "SessionMoved" : undefined;
  }

  /** The client's own close, or the expiry by the leader: deletes all ephemeral nodes in one step. */
  closeSession(header: TransactionHeader): TransactionBody {
    const paths = this.#outstanding.ephemeralsOf(header.session);
    for (const path of this.#keepsRecords() ? paths : []) {
      const parent = this.#outstanding.node(parentPath(path));
      if (parent !== undefined) this.#recordDeletion(header.zxid, path, parent);
    }

    // From now on the session's requests are refused, so it cannot create an ephemeral that `paths` lacks.
    const tracked = this.#sessions.get(header.session);
    if (tracked !== undefined) tracked.closing = true;
    return { type: "closeSession", paths: this.#features.closeSessionListsPaths ? [...paths] : null };
  }

  /** The deletion of an empty container or an expired TTL node, which the leader proposes to itself. */
  deleteContainer(header: TransactionHeader, path: string): TransactionBody {
    return asTransaction(this.#deleteContainer(header.zxid, path));
  }

  /** True if a prepared transaction changes this node, and is not applied yet. */
  isChanging(path: string): boolean {
    return this.#outstanding.has(path);
  }

  /** The transaction with this zxid, and all before it, are applied to the tree. */
  onApplied(zxid: Zxid): void {
    this.#outstanding.forgetUpTo(zxid);
  }

  /** The session's closing transaction is applied, so the session is forgotten. */
  forgetSession(session: string): void {
    this.#sessions.delete(session);
  }

  #prepareRequest(request: WriteRequest, context: RequestContext): PreparationResult {
    switch (request.op) {
      case "closeSession":
        return this.closeSession(context.header);
      case "multi":
        return this.#multi(request.operations, context);
      case "reconfig":
        return this.#features.extendedOperations ? "ReconfigDisabled" : "Unimplemented";
      case "setACL":
        return (
          this.bindAndCheckSession(context.header.session, context.server) ?? this.#setAcl(request, context)
        );
      default:
        return this.#prepareOperation(request, context);
    }
  }

  /**
   * Each part sees the records of the parts before it. The first error takes those records back, and all
   * later parts get RuntimeInconsistency.
   */
  #multi(operations: readonly SubRequest[], context: RequestContext): TransactionBody {
    const transactions: SubTransactionBody[] = [];
    this.#outstanding.beginMulti();
    for (const operation of operations) {
      const prepared = this.#prepareOperation(operation, context);
      if (typeof prepared === "string") {
        transactions.push({ type: "error", error: prepared });
        this.#outstanding.rollBack();
        break;
      }
      transactions.push(prepared);
    }
    this.#outstanding.endMulti();

    while (transactions.length < operations.length) {
      transactions.push({ type: "error", error: "RuntimeInconsistency" });
    }
    // Even with `appliesAtOnce`, the parts have left records for each other. Nothing needs them any more.
    if (this.#appliesAtOnce) this.onApplied(context.header.zxid);
    return { type: "multi", transactions };
  }

  #prepareOperation(request: SubRequest, context: RequestContext): PreparedSub {
    if (request.op === "create" && isTtl(request.mode)) {
      const ttlError = this.#checkTtl(request.ttlMs);
      if (ttlError !== undefined) return ttlError;
    }
    const sessionError = this.bindAndCheckSession(context.header.session, context.server);
    if (sessionError !== undefined) return sessionError;

    switch (request.op) {
      case "create":
        return this.#create(request, context);
      case "delete":
        return this.#delete(request, context);
      case "setData":
        return this.#setData(request, context);
      case "check":
        return this.#check(request, context);
    }
  }

  #checkTtl(ttlMs: number | undefined): ErrorCode | undefined {
    if (!this.#extendedTypes || !this.#features.extendedOperations) return "Unimplemented";
    return ttlMs === undefined || ttlMs <= 0 || ttlMs > ttlMaxMs ? "BadArguments" : undefined;
  }

  #create(request: CreateRequest, { header, identities }: RequestContext): PreparedSub {
    const { mode } = request;
    if (mode === "container" && !this.#features.extendedOperations) return "Unimplemented";
    if (isMalformed(request.path)) return "BadArguments";
    const acl = resolveAcl(request.acl, identities, this.#features);
    if (acl === undefined) return "InvalidACL";

    const parent = this.#outstanding.node(parentPath(request.path));
    if (parent === undefined) return "NoNode";
    if (!isPermitted(parent.acl, permission.create, identities)) return "NoAuth";

    // The path is validated with its suffix, because "/queue/" is a valid prefix for a sequential node.
    const path = isSequential(mode) ? request.path + sequenceSuffix(parent.creates) : request.path;
    if (!isValidPath(path)) return "BadArguments";
    if (this.#outstanding.exists(path)) return "NodeExists";
    if (ownerKind(parent.owner) === "session") return "NoChildrenForEphemerals";

    const creates = incrementInt32(parent.creates);
    if (this.#keepsRecords()) {
      this.#outstanding.add({ ...parent, zxid: header.zxid, creates, childCount: parent.childCount + 1 });
      const owner = ownerFor(mode, header.session, request.ttlMs);
      this.#outstanding.add(createdRecord(header.zxid, path, owner, acl));
    }
    return createBody(request, path, acl, creates);
  }

  #setData(request: RequestOf<"setData">, { header, identities }: RequestContext): PreparedSub {
    if (!isValidPath(request.path)) return "BadArguments";
    const node = this.#outstanding.node(request.path);
    if (node === undefined) return "NoNode";
    if (!isPermitted(node.acl, permission.write, identities)) return "NoAuth";
    if (!matchesVersion(request.version, node.version)) return "BadVersion";

    const version = this.#nextVersion(node.version);
    if (this.#keepsRecords()) this.#outstanding.add({ ...node, zxid: header.zxid, version });
    return { type: "setData", path: request.path, data: request.data, version };
  }

  #check(request: RequestOf<"check">, { identities }: RequestContext): PreparedSub {
    if (!isValidPath(request.path)) return "BadArguments";
    const node = this.#outstanding.node(request.path);
    if (node === undefined) return "NoNode";
    if (!isPermitted(node.acl, permission.read, identities)) return "NoAuth";
    if (!matchesVersion(request.version, node.version)) return "BadVersion";

    return { type: "check", path: request.path, version: this.#nextVersion(node.version) };
  }

  #setAcl(request: RequestOf<"setACL">, { header, identities }: RequestContext): PreparationResult {
    if (!isValidPath(request.path)) return "BadArguments";
    const acl = resolveAcl(request.acl, identities, this.#features);
    if (acl === undefined) return "InvalidACL";
    const node = this.#outstanding.node(request.path);
    if (node === undefined) return "NoNode";
    if (!isPermitted(node.acl, permission.admin, identities)) return "NoAuth";
    if (!matchesVersion(request.version, node.aversion)) return "BadVersion";

    const aversion = this.#nextVersion(node.aversion);
    if (this.#keepsRecords()) this.#outstanding.add({ ...node, zxid: header.zxid, aversion, acl });
    return { type: "setACL", path: request.path, acl, version: aversion };
  }

  #delete({ path, version }: RequestOf<"delete">, { header, identities }: RequestContext): PreparedSub {
    if (isMalformed(path) || isSpecialPath(path)) return "BadArguments";
    const parent = this.#outstanding.node(parentPath(path));
    if (parent === undefined) return "NoNode";
    const mayDelete = isPermitted(parent.acl, permission.delete, identities);
    // Releases differ if the znode is missing and the client also lacks the permission: NoAuth or NoNode.
    if (!mayDelete && this.#features.deleteChecksAclFirst) return "NoAuth";

    const node = this.#outstanding.node(path);
    if (node === undefined) return "NoNode";
    if (!mayDelete) return "NoAuth";
    if (!matchesVersion(version, node.version)) return "BadVersion";
    if (node.childCount > 0) return "NotEmpty";

    this.#recordDeletion(header.zxid, path, parent);
    return { type: "delete", path };
  }

  #deleteContainer(zxid: Zxid, path: string): PreparedSub {
    if (isMalformed(path) || isSpecialPath(path)) return "BadArguments";
    const node = this.#outstanding.node(path);
    if (node === undefined) return "NoNode";
    if (node.childCount > 0) return "NotEmpty";
    if (node.owner === noOwner || ownerKind(node.owner) === "session") return "BadVersion";
    const parent = this.#outstanding.node(parentPath(path));
    if (parent === undefined) return "NoNode";

    this.#recordDeletion(zxid, path, parent);
    return { type: "deleteContainer", path };
  }

  #recordDeletion(zxid: Zxid, path: string, parent: ChangeRecord): void {
    if (!this.#keepsRecords()) return;
    this.#outstanding.add({ ...parent, zxid, childCount: parent.childCount - 1 });
    this.#outstanding.add(deletedRecord(zxid, path));
  }

  /** A version that has wrapped around reaches -1, which requests use for "any". Some releases skip it. */
  #nextVersion(current: number): number {
    const next = incrementInt32(current);
    return next === anyVersion && this.#features.versionSkipsMinusOne ? 0 : next;
  }

  /** Records are needed only if another operation can be prepared before this one is applied. */
  #keepsRecords(): boolean {
    return !this.#appliesAtOnce || this.#outstanding.isInMulti;
  }
}

function asTransaction(prepared: PreparationResult): TransactionBody {
  return typeof prepared === "string" ? { type: "error", error: prepared } : prepared;
}

/** The rough check that ZooKeeper makes before it looks for the parent. `isValidPath` is stricter. */
function isMalformed(path: string): boolean {
  return !path.includes("/") || path.includes("\0");
}

function matchesVersion(expected: number, actual: number): boolean {
  return expected === anyVersion || expected === actual;
}

/** Adds 1, and wraps around as a Java int does. */
function incrementInt32(value: number): number {
  return (value + 1) | 0;
}

export function isSequential(mode: CreateMode): boolean {
  return (
    mode === "persistent-sequential" ||
    mode === "ephemeral-sequential" ||
    mode === "persistent-sequential-ttl"
  );
}

function isEphemeral(mode: CreateMode): boolean {
  return mode === "ephemeral" || mode === "ephemeral-sequential";
}

function isTtl(mode: CreateMode): boolean {
  return mode === "persistent-ttl" || mode === "persistent-sequential-ttl";
}

/** The ephemeralOwner of the znode that a session creates in this mode. */
export function ownerFor(mode: CreateMode, session: string, ttlMs: number | undefined): string {
  if (mode === "container") return containerOwner;
  // `#checkTtl` has refused a TTL mode without `ttlMs`.
  if (isTtl(mode) && ttlMs !== undefined) return ttlOwner(ttlMs);
  return isEphemeral(mode) ? session : noOwner;
}

function createBody(
  { mode, data, ttlMs }: CreateRequest,
  path: string,
  acl: readonly Acl[],
  parentCversion: number,
): CreateBody {
  if (isTtl(mode) && ttlMs !== undefined) {
    return { type: "createTTL", path, data, acl, ephemeral: false, parentCversion, ttlMs };
  }
  const type = mode === "container" ? "createContainer" : "create";
  return { type, path, data, acl, ephemeral: isEphemeral(mode), parentCversion };
}
