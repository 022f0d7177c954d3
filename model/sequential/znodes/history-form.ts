import { notSent, saysNotSent } from "./error-spellings.ts";
import type { Event, Evidence } from "../../history/events.ts";
import { type Json, type JsonObject, fieldsOf } from "../../json.ts";
import type { Zxid } from "../../zxid.ts";
import { checkedEventType, integer, objectOf, syncedPrefix, text } from "./history-fields.ts";
import type { WatchEvent, WatchEventType, ZnodeResponse, ClientRequest } from "./operations.ts";

/*
 * How a history records operations on znodes. Code that drives an ensemble writes this form, and the checkers
 * of ZooKeeper's guarantees read it. docs/zookeeper-history.md describes it for other recorders.
 *
 * OPERATIONS are events of numbered processes. One process uses one session at a time. A session that
 * pipelines has one process for each request in flight, and has sent its requests in the order of their
 * invocations.
 *
 *   invoke  f = the request's `op` ("getData"), or `sync+getData`, `sync+exists`, `sync+getChildren` for a
 *           sync followed by that read on the same connection; value = the request's fields without `op`.
 *   ok      value = the request's fields, overlaid by the result's (data, stat, children, acl, results; the
 *           `path` of a create is the path really created, so read the requested one from the invocation);
 *           evidence zxid, server, session, xid. For a sync and a read, the read's reply counts.
 *   fail    The server answered an error: `error` is its code ("BadVersion"), evidence as for ok, for a multi
 *           also `results` in the value. Or the request was never sent: `error` says why in words, and there
 *           is no zxid.
 *   info    Sent and not answered: `error` says why in words; evidence session and xid.
 *
 * The root "/" always exists. A client with a chroot may leave it out of its paths only while it exists.
 *
 * A read whose `value` has `final: true` belongs to the final reads, when faults are undone and nobody
 * writes.
 *
 * WATCH EVENTS are events of the process "watches", type info, f = the event's type, value = {path, session,
 * process, watchZxid}; watchZxid is -1 if the server does not send it, and then there is no evidence `zxid`.
 * They are recorded in the order in which the connection delivered them, before any reply that it delivered
 * later. A reply may be recorded after the end of its connection.
 *
 * THE LIFE OF SESSIONS is recorded as events of the process "sessions", type info, evidence session (and
 * server):
 *   connect          {session, process, server, resumed, timeoutMs, lastZxidSeen}
 *   disconnect       {session, process, server, reason, breach?}: the connection is gone, and its watches
 *                    with it
 *   session-expired  {session, process}: a server said so
 *   connect-failed   {session, process, server}: a handshake that resumes the session got no response. That
 *                    server may still tell the leader that it has the session.
 *   wrong-password   {session, process, server, accepted}: a handshake with a wrong password was answered
 */
export const watchesProcess = "watches";
export const sessionsProcess = "sessions";

/**
 * The reason of a `disconnect` that stands for a gap in a recording. The connection itself may have
 * continued.
 */
export const missingPackets = "packets are missing";

/** An event without what the recorder adds (index, time). */
export type EventDraft = Omit<Event, "index" | "time">;

/** The outcome of a request, as a connection reports it. */
export type ZnodeOutcome =
  | { readonly outcome: "answered"; readonly response: ZnodeResponse; readonly xid: number }
  | { readonly outcome: "unsent"; readonly reason: string }
  | { readonly outcome: "unknown"; readonly reason: string; readonly xid: number };

export interface InvocationOptions {
  /** The read is preceded by a sync. */
  readonly synced?: boolean;
  /** The read is one of the final reads. */
  readonly final?: boolean;
}

/** The event that announces a request. */
export function znodeInvocation(
  process: number,
  request: ClientRequest,
  options: InvocationOptions = {},
): EventDraft {
  return { process, type: "invoke", f: functionOf(request, options), value: requestValue(request, options) };
}

/** The event that reports the outcome of a request. */
export function znodeCompletion(
  process: number,
  request: ClientRequest,
  outcome: ZnodeOutcome,
  connection: { readonly session: string; readonly server: string },
  options: InvocationOptions = {},
): EventDraft {
  const f = functionOf(request, options);
  const value = requestValue(request, options);
  const { session, server } = connection;
  // "fail" says that the request had no effect. "info" says that it may have had one, or may yet have one.
  if (outcome.outcome === "unsent") {
    const error = saysNotSent(outcome.reason) ? outcome.reason : `${notSent}: ${outcome.reason}`;
    return { process, type: "fail", f, value, session, server, error };
  }
  if (outcome.outcome === "unknown") {
    return { process, type: "info", f, value, session, server, xid: outcome.xid, error: outcome.reason };
  }
  const { response, xid } = outcome;
  const evidence = { zxid: response.zxid, server, session, xid };
  if (response.error === null) {
    // This is `{ ...value, ...result }`. With spreads, V8 would create a hidden class for every response.
    const answered = Object.assign({}, value, response.result as JsonObject);
    return { process, type: "ok", f, value: answered, zxid: response.zxid, server, session, xid };
  }
  const results: JsonObject =
    response.results === undefined ? {} : { results: response.results as unknown as Json };
  return { process, type: "fail", f, value: { ...value, ...results }, ...evidence, error: response.error };
}

/** The event for a watch that fired. */
export function watchEventDraft(
  event: WatchEvent,
  connection: { readonly session: string; readonly server: string; readonly process: number },
): EventDraft {
  const { session, server, process } = connection;
  const evidence: Evidence = event.zxid >= 0 ? { zxid: event.zxid, session, server } : { session, server };
  return {
    process: watchesProcess,
    type: "info",
    f: event.type,
    value: { path: event.path, session, process, watchZxid: event.zxid },
    ...evidence,
  };
}

/**
 * How a server broke the protocol: it answered an open request before an earlier one, or sent anything else
 * that is wrong.
 */
export type ProtocolBreach =
  | {
      readonly kind: "skipped";
      readonly skippedXid: number;
      readonly answeredXid: number;
      /** Of the response that came too early; -1 if unknown. */
      readonly zxid: number;
    }
  | { readonly kind: "malformed" };

export type SessionEvent =
  | {
      readonly f: "connect";
      readonly session: string;
      readonly process: number;
      readonly server: string;
      readonly resumed: boolean;
      readonly timeoutMs: number;
      readonly lastZxidSeen: Zxid;
      /** The server had no leader, although the session is global. */
      readonly withoutLeader?: true;
    }
  | {
      readonly f: "disconnect";
      readonly session: string;
      readonly process: number;
      readonly server: string;
      readonly reason: string;
      /** Present if the client ended the connection because of what the server sent. */
      readonly breach?: ProtocolBreach;
    }
  | {
      readonly f: "connect-failed";
      readonly session: string;
      readonly process: number;
      readonly server: string;
    }
  | {
      readonly f: "wrong-password";
      readonly session: string;
      readonly process: number;
      readonly server: string;
      readonly accepted: boolean;
    }
  | { readonly f: "session-expired"; readonly session: string; readonly process: number };

/** A session lifecycle event. */
export function sessionEventDraft(event: SessionEvent): EventDraft {
  const { f, ...value } = event;
  const server = event.f === "session-expired" ? {} : { server: event.server };
  return { process: sessionsProcess, type: "info", f, value, session: event.session, ...server };
}

/** Parses a watch event in a history; undefined for other events. Throws InputError if fields are missing. */
export function parseWatchEvent(
  event: Event,
): { type: WatchEventType; path: string; session: string; process: number; zxid: Zxid } | undefined {
  if (event.process !== watchesProcess) return undefined;
  const fields = objectOf(event);
  return {
    type: checkedEventType(event),
    path: text(event, fields, "path"),
    session: text(event, fields, "session"),
    process: integer(event, fields, "process"),
    zxid: integer(event, fields, "watchZxid"),
  };
}

/** Parses a session lifecycle event; undefined for other events. Throws InputError if fields are missing. */
export function parseSessionEvent(event: Event): SessionEvent | undefined {
  if (event.process !== sessionsProcess) return undefined;
  const fields = objectOf(event);
  const session = text(event, fields, "session");
  const process = integer(event, fields, "process");
  switch (event.f) {
    case "connect":
      return {
        f: "connect",
        session,
        process,
        server: text(event, fields, "server"),
        resumed: fields["resumed"] === true,
        timeoutMs: integer(event, fields, "timeoutMs"),
        lastZxidSeen: integer(event, fields, "lastZxidSeen"),
        ...(fields["withoutLeader"] === true ? { withoutLeader: true } : {}),
      };
    case "disconnect":
      return {
        f: "disconnect",
        session,
        process,
        server: text(event, fields, "server"),
        reason: typeof fields["reason"] === "string" ? fields["reason"] : "",
        ...breachIn(event, fields),
      };
    case "connect-failed":
      return { f: "connect-failed", session, process, server: text(event, fields, "server") };
    case "wrong-password":
      return {
        f: "wrong-password",
        session,
        process,
        server: text(event, fields, "server"),
        accepted: fields["accepted"] === true,
      };
    case "session-expired":
      return { f: "session-expired", session, process };
    default:
      return undefined;
  }
}

/** The field `breach` of a disconnect, to be spread into it; empty if the server kept to the protocol. */
function breachIn(event: Event, { breach }: JsonObject): { readonly breach?: ProtocolBreach } {
  if (breach === undefined) return {};
  const fields = fieldsOf(breach);
  if (fields["kind"] !== "skipped") return { breach: { kind: "malformed" } };
  const skippedXid = integer(event, fields, "skippedXid");
  const answeredXid = integer(event, fields, "answeredXid");
  const zxid = typeof fields["zxid"] === "number" ? fields["zxid"] : -1;
  return { breach: { kind: "skipped", skippedXid, answeredXid, zxid } };
}

export function isFinalRead(invocation: Event): boolean {
  return (invocation.value as JsonObject | null)?.["final"] === true;
}

function functionOf(request: ClientRequest, options: InvocationOptions): string {
  return options.synced === true ? `${syncedPrefix}${request.op}` : request.op;
}

function requestValue(request: ClientRequest, options: InvocationOptions): JsonObject {
  const { op: _, ...fields } = request;
  const value = fields as unknown as JsonObject;
  return options.final === true ? { ...value, final: true } : value;
}
