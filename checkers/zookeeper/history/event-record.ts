import type { Event, EventType, Stat, EventHead } from "../../../model/history/index.ts";
import { type Json, type JsonObject, fieldsOf } from "../../../model/json.ts";
import {
  type CreateMode,
  type ErrorCode,
  isFinalRead,
  parseSessionEvent,
  parseWatchEvent,
  type SessionEvent,
  type SubResult,
  type ZnodeRequest,
} from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { kindNamed, type OperationKind } from "./operation-kinds.ts";

type Op = ZnodeRequest["op"];

/** The names of ZooKeeper's errors. A `fail` with any other text was never sent. */
const errorName = /^[A-Z][A-Za-z]+$/;

/** Errors that the leader returns when it prepares a write. Such a write has its own transaction. */
export const leaderErrors: ReadonlySet<string> = new Set<ErrorCode>([
  "BadArguments",
  "BadVersion",
  "InvalidACL",
  "NoAuth",
  "NoChildrenForEphemerals",
  "NoNode",
  "NodeExists",
  "NotEmpty",
  "QuotaExceeded",
  "RuntimeInconsistency",
]);

/**
 * One event of an operation, a watch or a session. A reader fills the record again for each event, and steps copy
 * what they need. Request fields are set for invocations, answer fields for completions.
 */
export class EventRecord implements EventHead {
  index = 0;
  time = 0;
  process: number | string = 0;
  type: EventType = "invoke";
  f = "";
  /** -1 if unknown. */
  zxid: Zxid = -1;
  /** "" if unknown. */
  session = "";
  server = "";
  error = "";

  kind: OperationKind = kindNamed("sync") as OperationKind;
  /** The path in the request or in a create's answer; "" if there is none. */
  path = "";
  /** The data that a request writes or that a getData has read. */
  data: string | null | undefined = undefined;
  version = -1;
  mode: CreateMode | undefined = undefined;
  watch = false;
  isFinal = false;
  /** The request's fields, if the ones above do not contain all of it. */
  request: JsonObject | undefined = undefined;
  stat: Stat | undefined = undefined;
  children: readonly string[] | undefined = undefined;
  results: readonly SubResult[] | undefined = undefined;

  /** The zxid of a watch event; -1 if its server does not send it. `ofSession` names the session. */
  watchZxid: Zxid = -1;
  ofSession = "";
  /** The content of an event about a session's life. */
  life: SessionEvent | undefined = undefined;

  /** The outcome of the operation that this event completes. */
  get outcome(): "ok" | "rejected" | "unsent" | "unknown" {
    if (this.type === "info") return "unknown";
    if (this.type === "ok") return "ok";
    const isAnswer = leaderErrors.has(this.error) || (this.zxid >= 0 && errorName.test(this.error));
    return isAnswer ? "rejected" : "unsent";
  }

  /** True if a server has answered. */
  get isAnswer(): boolean {
    const { outcome } = this;
    return outcome === "ok" || outcome === "rejected";
  }

  /** Copies the fields that all events have. */
  takeHead(event: Event): void {
    this.index = event.index;
    this.time = event.time;
    this.process = event.process;
    this.type = event.type;
    this.f = event.f;
    this.zxid = event.zxid ?? -1;
    this.session = event.session ?? "";
    this.server = event.server ?? "";
    this.error = event.error ?? "";
  }

  /** Copies the request of an invocation. Its form must have been checked. */
  takeRequest(event: Event, kind: OperationKind): void {
    const { op } = kind;
    const value = event.value as JsonObject;
    const { path, data, version, mode, watch } = value;
    this.kind = kind;
    this.path = typeof path === "string" ? path : "";
    const writes = op === "create" || op === "setData";
    this.data = writes ? (data as string | null) : undefined;
    this.version = typeof version === "number" ? version : -1;
    this.mode = op === "create" ? (mode as CreateMode) : undefined;
    this.watch = watch === true;
    this.isFinal = isFinalRead(event);
    const isTold = kind.isPlain && value["acl"] === undefined && value["ttlMs"] === undefined;
    this.request = isTold ? undefined : value;
  }

  takeWatch(event: Event): void {
    const { path, session, zxid } = parseWatchEvent(event) as ParsedWatchEvent;
    this.path = path;
    this.ofSession = session;
    this.watchZxid = zxid;
  }

  takeLife(event: Event): void {
    this.life = parseSessionEvent(event);
  }

  /** Copies the answer of a completion. Its form must have been checked. */
  takeAnswer(value: Json, op: Op): void {
    const fields = fieldsOf(value);
    this.path = op === "create" && this.type === "ok" ? (fields["path"] as string) : "";
    this.data = op === "getData" ? (fields["data"] as string | null | undefined) : undefined;
    this.stat = fields["stat"] as unknown as Stat | undefined;
    this.children = op === "getChildren" ? (fields["children"] as readonly string[] | undefined) : undefined;
    this.results =
      op === "multi" ? (fields["results"] as unknown as readonly SubResult[] | undefined) : undefined;
  }
}

type ParsedWatchEvent = NonNullable<ReturnType<typeof parseWatchEvent>>;
