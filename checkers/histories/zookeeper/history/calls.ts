import { type Event, type Stat, noName, notCompleted, unknownZxid } from "../../../../model/history/index.ts";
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
import type { CallTable } from "./call-table.ts";
import type { OperationKind } from "./operation-kinds.ts";
import { EventReference } from "../../../verdicts/recorded-events.ts";

/** `rejected`: the server answered with an error. `unsent`: the request certainly never reached a server. */
export type CallOutcome = "unknown" | "unsent" | "ok" | "rejected";
const outcomes: readonly CallOutcome[] = ["unknown", "unsent", "ok", "rejected"];

function outcomeIn({ type, zxid = -1, error = "" }: Event): CallOutcome {
  if (type === "info") return "unknown";
  if (type === "ok") return "ok";
  return outcomeOfFailure(error, zxid);
}

/** Above every index of an event. */
const neverCompleted: number = Number.MAX_SAFE_INTEGER;
/** The server of a call whose events do not name one. */
export const unknownServer = "";
/** A write that expects this version succeeds on every version. */
export const anyVersion = -1;

/** A write, or one part of a multi. */
export type WritePart = SubRequest | Extract<WriteRequest, { op: "setACL" }>;

/** The two lowest bits are a position in `outcomes`. */
const flags = {
  outcome: 3,
  isAnswered: 2,
  setsWatches: 4,
  isFinal: 8,
  hasOwnZxid: 16,
  mayHaveMoreIdentities: 32,
} as const;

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
 * One operation of a client: an invocation and its outcome. It reads its row of the history's columns, and holds
 * only what is not a number. The events are read again when they are shown.
 */
export class ZnodeCall {
  readonly kind: OperationKind;
  /** The data that a create or setData writes or that a getData has read; undefined if unknown. */
  data: string | null | undefined;
  readonly #table: CallTable;
  readonly #row: number;
  #rare: RareFields = usual;

  /** The form of the invocation must have been checked. */
  constructor(invocation: Event, position: number, kind: OperationKind, table: CallTable) {
    this.kind = kind;
    this.#table = table;

    const request = fieldsOf(invocation.value);
    const { path, data, version, mode, watch, acl, ttlMs } = request;
    const { op } = kind;
    this.#row = table.add(invocation, position, typeof path === "string" ? path : "");
    this.data = op === "create" || op === "setData" ? (data as string | null) : undefined;
    table.own.version[this.#row] = typeof version === "number" ? version : anyVersion;
    if (op === "create") this.ownRareFields.mode = mode as CreateMode;
    // The fields above describe a plain request completely, so its object can be freed.
    const hasRareFields = acl !== undefined || ttlMs !== undefined;
    if (!kind.isPlain || hasRareFields) this.ownRareFields.request = request;

    // A composite operation is a sync and a read in one, so it is its own sync.
    if (kind.isComposite) this.syncedSince = invocation.index;
    const asksForWatch = watch === true || op === "addWatch" || op === "setWatches";
    if (asksForWatch) this.set(flags.setsWatches);
    if (isFinalRead(invocation)) this.set(flags.isFinal);
  }

  /**
   * Takes the outcome. `globalSessions` are those that are known not to be local. Throws InputError if a
   * response does not have the form of its operation.
   */
  complete(completion: Event, position: number, globalSessions: ReadonlySet<string>): void {
    const { op } = this;
    const { xid = Number.NaN, error = "" } = completion;
    this.#table.complete(this.#row, completion, position);
    this.#table.own.xid[this.#row] = xid;
    checkError(completion);
    this.set(outcomes.indexOf(outcomeIn(completion)));
    if (!this.isAnswered) return;

    checkResponse(completion, op);
    const result = fieldsOf(completion.value) as ZnodeResult;
    // A rejected multi has results, too.
    if (op === "multi") this.ownRareFields.result = result.results;
    else if (!this.isWrite && !this.readsTree && this.outcome === "ok") this.ownRareFields.result = result;
    if (this.outcome === "ok") this.recordSuccess(result);
    else this.ownRareFields.errorOrCreatedPath = error;

    // The end of a local session is no transaction, so its reply has the zxid of another one.
    if (op === "closeSession" && !globalSessions.has(this.session)) return;
    // A write that the leader rejects still becomes a transaction, with a zxid of its own.
    const isTransaction = this.isWrite && (this.outcome === "ok" || isErrorOfTree(error));
    if (isTransaction && hasZxid(this)) this.set(flags.hasOwnZxid);
  }

  private recordSuccess({ path, data, stat, children }: ZnodeResult): void {
    const { op } = this;
    const table = this.#table;
    // A sequential create returns another path than it asked for.
    const key = op === "create" ? table.keys.idOf(path!) : table.columns.key[this.#row]!;
    if (op === "create") this.ownRareFields.errorOrCreatedPath = table.keys.all[key]!;
    else if (op === "getData") this.data = data;
    else if (op === "getChildren") this.ownRareFields.result = children;

    // A history may lack the zxids of replies. A Stat can then supply that of a write; a multi has its Stats
    // in its results.
    if (this.zxid === unknownZxid) table.columns.zxid[this.#row] = zxidInResult(op, stat, this.results);
    if (stat === undefined) return;
    table.own.stat[this.#row] = table.stats.add(key, stat);
    const showsOwnSession = this.createsEphemeral && stat.ephemeralOwner !== noOwner;
    if (showsOwnSession && isUnknownSession(this.session))
      table.columns.session[this.#row] = table.sessions.idOf(stat.ephemeralOwner);
  }

  // A method with `#` would add a word to each call.
  private get ownRareFields(): RareFields {
    return this.#rare === usual ? (this.#rare = new RareFields()) : this.#rare;
  }

  private set(flag: number): void {
    this.#table.own.flags[this.#row]! |= flag;
  }

  private has(flag: number): boolean {
    return (this.#table.own.flags[this.#row]! & flag) !== 0;
  }

  get process(): number | string {
    return this.#table.eventTable.processAt(this.#table.columns.invocation[this.#row]!);
  }

  /** The index of the invocation. */
  get invokedAt(): number {
    return this.#table.eventTable.indexAt(this.#table.columns.invocation[this.#row]!);
  }

  /** The index of the completion, or `neverCompleted`. */
  get completedAt(): number {
    const position = this.#table.columns.completion[this.#row]!;
    return position === notCompleted ? neverCompleted : this.#table.eventTable.indexAt(position);
  }

  get outcome(): CallOutcome {
    return outcomes[this.#table.own.flags[this.#row]! & flags.outcome]!;
  }

  /** The zxid of the reply, if `hasZxid` is true for the call. */
  get zxid(): Zxid {
    return this.#table.columns.zxid[this.#row]!;
  }

  /** A made-up session for each operation if the history does not name it (`isUnknownSession`). */
  get session(): string {
    const id = this.#table.columns.session[this.#row]!;
    return id === noName ? `${unknownSessionPrefix}${this.invokedAt}` : this.#table.sessions.all[id]!;
  }

  get server(): string {
    return this.#table.servers.all[this.#table.columns.server[this.#row]!]!;
  }

  get version(): number {
    return this.#table.own.version[this.#row]!;
  }

  /** The request's number, which its transaction repeats. */
  get xid(): number | undefined {
    const xid = this.#table.own.xid[this.#row]!;
    return Number.isNaN(xid) || this.completedAt === neverCompleted ? undefined : xid;
  }

  /** The Stat that the response shows of `path` or of the created node; undefined for other answers. */
  get stat(): Stat | undefined {
    return this.#table.stats.at(this.#table.own.stat[this.#row]!);
  }

  /** True if both show a Stat, and no response between them has shown another one of that path. */
  showsStatOf(other: ZnodeCall): boolean {
    const { stat } = this.#table.own;
    return stat[this.#row] !== 0 && stat[this.#row] === stat[other.#row];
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
    return this.has(flags.mayHaveMoreIdentities);
  }

  doubtIdentities(): void {
    this.set(flags.mayHaveMoreIdentities);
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
    return this.#table.keys.all[this.#table.columns.key[this.#row]!]!;
  }

  get setsWatches(): boolean {
    return this.has(flags.setsWatches);
  }

  /** True for final reads, which happen when all faults are undone and nobody writes. */
  get isFinal(): boolean {
    return this.has(flags.isFinal);
  }

  /** True if the reply carries the zxid of this write's own transaction. */
  get hasOwnZxid(): boolean {
    return this.has(flags.hasOwnZxid);
  }

  /**
   * True if a server has accepted or rejected the request. After a timeout, a call is completed but not
   * answered.
   */
  get isAnswered(): boolean {
    return this.has(flags.isAnswered);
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
    return new EventReference(this.#table.events, this.invokedAt);
  }

  get completion(): EventReference | undefined {
    return this.completedAt === neverCompleted ? undefined : this.reply;
  }

  /** Like `completion`, for callers that know that there is one. */
  get reply(): EventReference {
    return new EventReference(this.#table.events, this.completedAt);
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

/** The zxid of a write according to its Stats; `unknownZxid` if they do not contain it. */
function zxidInResult(op: string, stat: Stat | undefined, results: readonly SubResult[] | undefined): Zxid {
  if (stat !== undefined) return op === "create" ? stat.czxid : op === "setData" ? stat.mzxid : unknownZxid;
  for (const result of results ?? []) {
    if (result.op === "setData") return result.stat.mzxid;
    if (result.op === "create" && result.stat !== undefined) return result.stat.czxid;
  }
  return unknownZxid;
}

const noFields: JsonObject = {};
