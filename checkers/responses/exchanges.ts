import { type Event, isResponse } from "../../model/history/index.ts";
import { fieldsOf } from "../../model/json.ts";
import {
  type AuthId,
  type ClientRequest,
  authenticate,
  isSynced,
  sessionsProcess,
  watchesProcess,
  type TransactionBody,
} from "../../model/sequential/znodes/index.ts";
import { placeOfEvent } from "../event-names.ts";
import type { OperationReference } from "../sentences/index.ts";
import { initialZxid } from "../zxids.ts";

/*
 * Prepares a history for replay.ts, which lets the znode model answer every request again. The answer depends
 * on the connection, which has identities and watches. So each request is paired with its response and its
 * connection, as an `Exchange`.
 *
 * A history is *foreign* if it was taken from the traffic of other people's clients. It may begin in the
 * middle of a connection. A client numbers its requests with an `xid`.
 */

/** One session's connection to one server. Each connection of a history is an object of its own. */
export interface RecordedConnection {
  /**
   * The session's id, such as "0x1000012ab". If a foreign history does not show the id, this has the
   * connection's addresses or is empty (see `hasSessionId`).
   */
  readonly session: string;
  /** False if the history lacks the beginning of the connection. */
  readonly hasHandshake: boolean;
}

/** A request, and what its client saw of it. */
export interface Exchange {
  readonly request: ClientRequest;
  readonly invocation: Event;
  /** A response, or the end of the wait for one. */
  readonly completion: Event;
  readonly connection: RecordedConnection;
  /** Those that the connection had when the request ended. */
  readonly identities: readonly AuthId[];
  /** The watch events that arrived between the previous response and this one. */
  readonly events: readonly Event[];
}

/**
 * A server knows each client by its address. The history does not have it, so only ACLs for all addresses can
 * be checked.
 */
const anonymous: readonly AuthId[] = [{ scheme: "ip", id: "127.0.0.1" }];
export const superuser: readonly AuthId[] = [{ scheme: "super", id: "" }];

/** A connection, while its events are being read. */
interface OpenConnection {
  readonly recorded: RecordedConnection;
  /** Each successful addAuth adds one. */
  identities: readonly AuthId[];
  /** The watch events since the last response. */
  readonly events: Event[];
}

/** The steps in which the history of our own clients and a foreign one are read differently. */
interface ReadingRules {
  /** Returns the connection of an event, and adds it to `connections` if it begins there. */
  trackConnection(connections: Map<string, OpenConnection>, event: Event): OpenConnection | undefined;
  /** The connection of a request, given those that its invocation and its completion name. */
  chooseConnection(ofInvocation: OpenConnection, ofCompletion: OpenConnection | undefined): OpenConnection;
  /** Whether the request of this completion can be matched with the log. */
  isMatchable(completion: Event): boolean;
}

const rulesForOwnClients: ReadingRules = {
  trackConnection: trackOwnConnection,
  chooseConnection: (ofInvocation) => ofInvocation,
  isMatchable: () => true,
};

const rulesForForeignClients: ReadingRules = {
  trackConnection: trackForeignConnection,
  chooseConnection(ofInvocation, ofCompletion) {
    // A request that was sent before the reply to its handshake does not name its session yet. So it belongs
    // to the connection that its response names.
    if (hasSessionId(ofInvocation.recorded)) return ofInvocation;
    return ofCompletion !== undefined && hasSessionId(ofCompletion.recorded) ? ofCompletion : ofInvocation;
  },
  // Foreign requests are matched with the log by their zxids.
  isMatchable: ({ zxid }) => zxid !== undefined && zxid > initialZxid,
};

/**
 * The requests that were sent, in the order in which they ended. Other people's clients count as allowed to
 * do everything.
 */
export function collectExchanges(
  events: readonly Event[],
  { isForeign }: { readonly isForeign: boolean } = { isForeign: false },
): readonly Exchange[] {
  const rules = isForeign ? rulesForForeignClients : rulesForOwnClients;
  const connections = new Map<string, OpenConnection>();
  const pending = new Map<Event["process"], { invocation: Event; connection: OpenConnection }>();
  const exchanges: Exchange[] = [];
  for (const event of events) {
    const { process, type } = event;
    const eventConnection = rules.trackConnection(connections, event);

    if (process === watchesProcess) eventConnection?.events.push(event);
    // Only numbered processes send requests.
    if (typeof process !== "number") continue;
    if (type === "invoke") {
      if (eventConnection !== undefined)
        pending.set(process, { invocation: event, connection: eventConnection });
      continue;
    }

    // The event completes a request. Without a connection or an xid, that request counts as never sent.
    const sent = pending.get(process);
    pending.delete(process);
    if (sent === undefined || event.xid === undefined) continue;

    const connection = rules.chooseConnection(sent.connection, eventConnection);
    const request = parseRequest(sent.invocation);
    if (request.op === "addAuth") {
      // A server answers addAuth at once, outside the order of the other requests, so it is no exchange.
      const identity = type === "ok" ? authenticate(request.scheme, request.auth) : undefined;
      if (identity !== undefined) addIdentity(connection, { ...identity, id: request.id ?? identity.id });
    } else if (rules.isMatchable(event)) {
      exchanges.push(completeExchange(connection, request, sent.invocation, event));
    }
  }
  return exchanges;
}

/** Returns the connection of an event. A session of ours has one at a time, from its last `connect`. */
function trackOwnConnection(
  connections: Map<string, OpenConnection>,
  { process, f, session = "" }: Event,
): OpenConnection | undefined {
  if (process === sessionsProcess && f === "connect")
    connections.set(session, openConnection({ session, hasHandshake: true }, anonymous));
  return connections.get(session);
}

/**
 * Returns the connection of an event. Foreign traffic may lack a handshake: at its beginning, or after
 * another session event such as a disconnect. A connection without a handshake begins there.
 */
function trackForeignConnection(
  connections: Map<string, OpenConnection>,
  { process, f, server, session = "" }: Event,
): OpenConnection {
  // Connections of one session may overlap in the traffic of several servers.
  const key = `${session} ${server}`;
  const current = connections.get(key);
  const isSessionEvent = process === sessionsProcess;
  if (current !== undefined && !isSessionEvent) return current;

  const next = openConnection({ session, hasHandshake: isSessionEvent && f === "connect" }, superuser);
  connections.set(key, next);
  return next;
}

function openConnection(recorded: RecordedConnection, identities: readonly AuthId[]): OpenConnection {
  return { recorded, identities, events: [] };
}

/** Earlier exchanges share the old list of identities, so it is replaced and not changed. */
function addIdentity(connection: OpenConnection, identity: AuthId): void {
  connection.identities = [...connection.identities, identity];
}

/** A response takes all watch events that arrived before it out of the connection. */
function completeExchange(
  connection: OpenConnection,
  request: ClientRequest,
  invocation: Event,
  completion: Event,
): Exchange {
  const { recorded, identities } = connection;
  const events = isResponse(completion) ? connection.events.splice(0) : [];
  return { request, invocation, completion, connection: recorded, identities, events };
}

/** "sync+getData" becomes a plain getData. */
function parseRequest({ f, value }: Event): ClientRequest {
  return { ...fieldsOf(value), op: isSynced(f) ? f.slice(f.indexOf("+") + 1) : f } as ClientRequest;
}

/** An exchange as the details of a finding name it. */
export function referTo({
  request,
  invocation,
  completion: { server = "", zxid = 0 },
}: Exchange): OperationReference {
  return { f: request.op, path: pathOf(request) ?? "", ...placeOfEvent(invocation), server, zxid };
}

/** The znode of a request or a transaction, if it has exactly one. */
export function pathOf(operation: ClientRequest | TransactionBody): string | undefined {
  return "path" in operation ? operation.path : undefined;
}

/** False if the history has only the addresses of the connection. */
export function hasSessionId({ session }: Pick<RecordedConnection, "session">): boolean {
  return session.startsWith("0x");
}
