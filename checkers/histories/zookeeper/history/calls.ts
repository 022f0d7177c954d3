import type { Event, Stat } from "../../../../model/history/index.ts";
import { type JsonObject, fieldsOf } from "../../../../model/json.ts";
import {
  type AuthId,
  type ClientRequest,
  type CreateMode,
  type ErrorCode,
  type SubRequest,
  type SubResult,
  type WriteRequest,
  type ZnodeResult,
  checkError,
  checkResponse,
  isErrorOfTree,
  isFinalRead,
  outcomeOfFailure,
  noOwner,
} from "../../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import { hasZxid } from "../../../support/zxids.ts";
import type { OperationKind } from "./operation-kinds.ts";
import { EventReference, type RecordedEvents } from "../../../verdicts/recorded-events.ts";

/** `rejected`: the server answered with an error. `unsent`: the request certainly never reached a server. */
export type CallOutcome = "ok" | "rejected" | "unsent" | "unknown";

function outcomeIn({ type, zxid = -1, error = "" }: Event): CallOutcome {
  if (type === "info") return "unknown";
  if (type === "ok") return "ok";
  return outcomeOfFailure(error, zxid);
}

/** Above every index of an event, and small enough for V8 to store without an object. */
const neverCompleted: number = 2 ** 31 - 1;
const unknownZxid: Zxid = -1;
/** The server of a call whose events do not name one. */
export const unknownServer = "";
/** A write that expects this version succeeds on every version. */
export const anyVersion = -1;

/** A write, or one part of a multi. */
export type WritePart = SubRequest | Extract<WriteRequest, { op: "setACL" }>;

const flags = { setsWatches: 1, isFinal: 2, hasOwnZxid: 4, mayHaveMoreIdentities: 8 } as const;

/** What most calls do not have. Those share `usual`. */
class RareFields {
  mode: CreateMode | undefined = undefined;
  /** Kept only if path, data, version and mode do not describe the request completely. */
  request: JsonObject | undefined = undefined;
  syncedSince: number | undefined = undefined;
  identities: readonly AuthId[] = noIdentities;
  /** The error of a rejected request, or the path of the created node. */
  errorOrCreatedPath = "";
  /** The names that a getChildren returned, the results of a multi's parts, or the result of a rarer read. */
  result: readonly string[] | readonly SubResult[] | ZnodeResult | undefined = undefined;
}

export const noIdentities: readonly AuthId[] = [];
const usual = new RareFields();

/**
 * One operation of a client: an invocation and its outcome. A call holds only what checks use. The history
 * keeps the events, which are read again when they are shown.
 *
 * A history has millions of calls. To keep them small, rare fields are apart, and booleans are bits. The
 * getters hide that.
 */
export class ZnodeCall {
  readonly kind: OperationKind;
  readonly process: number | string;
  /** The data that a create or setData writes or that a getData has read; undefined if unknown. */
  data: string | null | undefined;
  readonly version: number;
  /** The request's number, which its transaction repeats. */
  xid: number | undefined = undefined;
  /** The indexes of the invocation and of the completion; `neverCompleted` if there is no completion. */
  readonly invokedAt: number;
  completedAt: number = neverCompleted;
  outcome: CallOutcome = "unknown";
  /** The zxid of the reply, if `hasZxid` is true for the call. */
  zxid: Zxid = unknownZxid;
  /** A made-up session for each operation if the history does not name it (`isUnknownSession`). */
  session: string;
  server: string;
  /** The Stat that the response shows of `path` or of the created node; undefined for other answers. */
  stat: Stat | undefined = undefined;
  #rare: RareFields = usual;
  #flags = 0;
  /** The request's path, shared with the other calls on it. */
  readonly #seenPath: SeenZnodePath;

  /** The form of the invocation must have been checked. */
  constructor(invocation: Event, kind: OperationKind, paths: SeenZnodePaths) {
    const { index, process, session, server = unknownServer } = invocation;
    this.kind = kind;
    this.process = process;
    this.invokedAt = index;
    this.session = session || `${unknownSessionPrefix}${index}`;
    this.server = server;

    const request = fieldsOf(invocation.value);
    const { path, data, version, mode, watch, acl, ttlMs } = request;
    const { op } = kind;
    this.#seenPath = paths.intern(typeof path === "string" ? path : "");
    this.data = op === "create" || op === "setData" ? (data as string | null) : undefined;
    this.version = typeof version === "number" ? version : anyVersion;
    if (op === "create") this.ownRareFields.mode = mode as CreateMode;
    // The fields above describe a plain request completely, so its object can be freed.
    const hasRareFields = acl !== undefined || ttlMs !== undefined;
    if (!kind.isPlain || hasRareFields) this.ownRareFields.request = request;

    // A composite operation is a sync and a read in one, so it is its own sync.
    if (kind.isComposite) this.syncedSince = index;
    const asksForWatch = watch === true || op === "addWatch" || op === "setWatches";
    if (asksForWatch) this.#flags |= flags.setsWatches;
    if (isFinalRead(invocation)) this.#flags |= flags.isFinal;
  }

  /**
   * Takes the outcome. `globalSessions` are those that are known not to be local. Throws InputError if a
   * response does not have the form of its operation.
   */
  complete(completion: Event, paths: SeenZnodePaths, globalSessions: ReadonlySet<string>): void {
    const { op } = this;
    const { index, zxid = unknownZxid, session, server, error = "" } = completion;
    this.completedAt = index;
    this.zxid = zxid;
    this.xid = completion.xid;
    this.session = session || this.session;
    this.server = server || this.server;
    checkError(completion);
    this.outcome = outcomeIn(completion);
    if (!this.isAnswered) return;

    checkResponse(completion, op);
    const result = fieldsOf(completion.value) as ZnodeResult;
    // A rejected multi has results, too.
    if (op === "multi") this.ownRareFields.result = result.results;
    else if (!this.isWrite && !this.readsTree && this.outcome === "ok") this.ownRareFields.result = result;
    if (this.outcome === "ok") this.recordSuccess(result, paths);
    else this.ownRareFields.errorOrCreatedPath = error;

    // The end of a local session is no transaction, so its reply has the zxid of another one.
    if (op === "closeSession" && !globalSessions.has(this.session)) return;
    // A write that the leader rejects still becomes a transaction, with a zxid of its own.
    const isTransaction = this.isWrite && (this.outcome === "ok" || isErrorOfTree(error));
    if (isTransaction && hasZxid(this)) this.#flags |= flags.hasOwnZxid;
  }

  private recordSuccess({ path, data, stat, children }: ZnodeResult, paths: SeenZnodePaths): void {
    const { op } = this;
    // A sequential create returns another path than it asked for.
    const seenPath = op === "create" ? paths.intern(path!) : this.#seenPath;
    if (op === "create") this.ownRareFields.errorOrCreatedPath = seenPath.path;
    else if (op === "getData") this.data = data;
    else if (op === "getChildren") this.ownRareFields.result = children;

    // A history may lack the zxids of replies. A Stat can then supply that of a write; a multi has its Stats
    // in its results.
    if (stat !== undefined) this.recordStat(seenPath, stat);
    else if (this.zxid === unknownZxid) this.zxid = zxidInResults(this.results);
  }

  /**
   * Takes the Stat in a response. It also reveals the zxid of a write, and the session of an ephemeral node,
   * if nothing else does.
   */
  private recordStat(seenPath: SeenZnodePath, stat: Stat): void {
    this.stat = seenPath.internStat(stat);
    if (this.zxid === unknownZxid) {
      if (this.op === "create") this.zxid = stat.czxid;
      if (this.op === "setData") this.zxid = stat.mzxid;
    }

    const showsOwnSession = this.createsEphemeral && stat.ephemeralOwner !== noOwner;
    if (showsOwnSession && isUnknownSession(this.session)) this.session = stat.ephemeralOwner;
  }

  // A method with `#` would add a word to each call.
  private get ownRareFields(): RareFields {
    return this.#rare === usual ? (this.#rare = new RareFields()) : this.#rare;
  }

  get mode(): CreateMode | undefined {
    return this.#rare.mode;
  }

  /** The index of the invocation of the sync that this read follows; undefined for plain reads. */
  get syncedSince(): number | undefined {
    return this.#rare.syncedSince;
  }

  set syncedSince(index: number | undefined) {
    this.ownRareFields.syncedSince = index;
  }

  /** The identities with which the connection was authenticated when it sent the request. */
  get identities(): readonly AuthId[] {
    return this.#rare.identities;
  }

  set identities(identities: readonly AuthId[]) {
    if (identities !== this.identities) this.ownRareFields.identities = identities;
  }

  /** True if the history does not show whether an addAuth has given it more. */
  get mayHaveMoreIdentities(): boolean {
    return (this.#flags & flags.mayHaveMoreIdentities) !== 0;
  }

  doubtIdentities(): void {
    this.#flags |= flags.mayHaveMoreIdentities;
  }

  get is(): "call" {
    return "call";
  }

  get op(): ClientRequest["op"] {
    return this.kind.op;
  }

  get isWrite(): boolean {
    return this.kind.isWrite;
  }

  get readsTree(): boolean {
    return this.kind.readsTree;
  }

  /** The path in the request; "" if there is none. */
  get path(): string {
    return this.#seenPath.path;
  }

  get setsWatches(): boolean {
    return (this.#flags & flags.setsWatches) !== 0;
  }

  /** True for final reads, which happen when all faults are undone and nobody writes. */
  get isFinal(): boolean {
    return (this.#flags & flags.isFinal) !== 0;
  }

  /** True if the reply carries the zxid of this write's own transaction. */
  get hasOwnZxid(): boolean {
    return (this.#flags & flags.hasOwnZxid) !== 0;
  }

  /**
   * True if a server has accepted or rejected the request. After a timeout, a call is completed but not
   * answered.
   */
  get isAnswered(): boolean {
    return this.outcome === "ok" || this.outcome === "rejected";
  }

  /** True if the response says something about the tree. A refusal does not. */
  get observesTree(): boolean {
    return (
      this.outcome === "ok" || (this.outcome === "rejected" && isErrorOfTree(this.#rare.errorOrCreatedPath))
    );
  }

  get error(): ErrorCode | undefined {
    return this.outcome === "rejected" ? (this.#rare.errorOrCreatedPath as ErrorCode) : undefined;
  }

  /** The path that a successful create returned; "" for other calls. */
  get createdPath(): string {
    return this.outcome === "ok" ? this.#rare.errorOrCreatedPath : "";
  }

  /** The znode that the response is about. For a sequential create, that is not the requested path. */
  get resultPath(): string {
    return this.op === "create" ? this.createdPath : this.path;
  }

  get children(): readonly string[] | undefined {
    return this.op === "getChildren" ? (this.#rare.result as readonly string[] | undefined) : undefined;
  }

  get results(): readonly SubResult[] | undefined {
    return this.op === "multi" ? (this.#rare.result as readonly SubResult[] | undefined) : undefined;
  }

  /** The result of a read other than exists, getData and getChildren. */
  get result(): ZnodeResult {
    return this.isWrite || this.readsTree ? noFields : ((this.#rare.result ?? noFields) as ZnodeResult);
  }

  /** The Stat in the result of one of `parts`. */
  statAt(at: number): Stat | undefined {
    const result = this.results?.[at];
    return result !== undefined && "stat" in result ? result.stat : this.stat;
  }

  /** The path that one of `parts` has created. */
  createdPathAt(at: number): string | undefined {
    const result = this.results?.[at];
    return result?.op === "create" ? result.path : this.createdPath || undefined;
  }

  get invocation(): EventReference {
    return new EventReference(this.#seenPath.events, this.invokedAt);
  }

  get completion(): EventReference | undefined {
    return this.completedAt === neverCompleted ? undefined : this.reply;
  }

  /** Like `completion`, for callers that know that there is one. */
  get reply(): EventReference {
    return new EventReference(this.#seenPath.events, this.completedAt);
  }

  get createsEphemeral(): boolean {
    return this.mode?.startsWith("ephemeral") === true;
  }

  get createsSequential(): boolean {
    return this.mode?.includes("sequential") === true;
  }

  /**
   * The request's fields, for requests that `path`, `data`, `version` and `mode` do not describe completely.
   */
  get request(): JsonObject {
    if (this.#rare.request === undefined)
      throw new Error(`${this.op} has all that it asks for in fields of its own`);
    return this.#rare.request;
  }

  /** What it asks to change in znodes. */
  get parts(): readonly WritePart[] {
    const { op } = this;
    if (!this.isWrite || op === "closeSession" || op === "reconfig") return [];
    return op === "multi" ? this.operations : [this.writeRequest as WritePart];
  }

  get operations(): readonly SubRequest[] {
    return this.request["operations"] as unknown as readonly SubRequest[];
  }

  /** The request with its `op`. Only for writes. */
  get writeRequest(): WriteRequest {
    const { op, path, version } = this;
    const data = this.data as string | null;
    if (op === "setData") return { op, path, data, version };
    if (op === "delete" || op === "check") return { op, path, version };

    if (op === "create") {
      const { acl, ttlMs } = this.#rare.request ?? noFields;
      return { op, path, data, mode: this.mode, acl, ttlMs } as unknown as WriteRequest;
    }
    return { ...this.request, op } as unknown as WriteRequest;
  }

  /** The data that a getData has read, which belongs to its Stat's mzxid; undefined if unknown. */
  get dataRead(): string | null | undefined {
    return this.op === "getData" ? this.data : undefined;
  }
}

const unknownSessionPrefix = "?";

/** False for a name that stands in for a session, such as the addresses of a captured connection. */
export function isSessionId(session: string): boolean {
  return session.startsWith("0x");
}

/** True if a znode of this owner can have that ephemeralOwner in its Stat. */
export function mayBeSameOwner(owner: string, shown: string): boolean {
  return owner === shown || (!isSessionId(owner) && shown !== noOwner);
}

/**
 * True if the history does not name the session. Then each operation has a different one, because any two may
 * belong to different sessions.
 */
export function isUnknownSession(session: string): boolean {
  return session.startsWith(unknownSessionPrefix);
}

/** The zxid of a multi according to its results; `unknownZxid` if they do not contain it. */
function zxidInResults(results: readonly SubResult[] | undefined): Zxid {
  for (const result of results ?? []) {
    if (result.op === "setData") return result.stat.mzxid;
    if (result.op === "create" && result.stat !== undefined) return result.stat.czxid;
  }
  return unknownZxid;
}

const noFields: JsonObject = {};

/** A path in a history, with the last Stat that a response has shown. */
export class SeenZnodePath {
  readonly path: string;
  readonly events: RecordedEvents;
  #stat: Stat | undefined = undefined;
  #given: Stat | undefined = undefined;

  constructor(path: string, events: RecordedEvents) {
    this.path = path;
    this.events = events;
  }

  /** Returns a shared copy of the Stat. A reader may share the argument itself, which saves comparing it. */
  internStat(given: Stat): Stat {
    if (this.#stat === undefined || (given !== this.#given && !areEqual(this.#stat, given))) {
      // Unlike a spread, a literal has all its fields in one piece of memory.
      const { czxid, mzxid, pzxid, ctime, mtime, version, cversion, aversion } = given;
      const { ephemeralOwner, dataLength, numChildren } = given;
      this.#stat = {
        czxid,
        mzxid,
        pzxid,
        ctime,
        mtime,
        version,
        cversion,
        aversion,
        ephemeralOwner,
        dataLength,
        numChildren,
      };
    }
    this.#given = given;
    return this.#stat;
  }
}

/**
 * Makes equal paths one string, and equal consecutive Stats of a path one object. A history repeats few paths
 * many times, and shared objects stay in the processor's caches.
 */
export class SeenZnodePaths {
  readonly #paths = new Map<string, SeenZnodePath>();
  readonly #events: RecordedEvents;

  constructor(events: RecordedEvents) {
    this.#events = events;
  }

  intern(path: string): SeenZnodePath {
    let seenPath = this.#paths.get(path);
    if (seenPath === undefined) this.#paths.set(path, (seenPath = new SeenZnodePath(path, this.#events)));
    return seenPath;
  }
}

function areEqual(a: Stat, b: Stat): boolean {
  return (
    a.mzxid === b.mzxid &&
    a.pzxid === b.pzxid &&
    a.czxid === b.czxid &&
    a.version === b.version &&
    a.cversion === b.cversion &&
    a.aversion === b.aversion &&
    a.ctime === b.ctime &&
    a.mtime === b.mtime &&
    a.dataLength === b.dataLength &&
    a.numChildren === b.numChildren &&
    a.ephemeralOwner === b.ephemeralOwner
  );
}
