import { type Event, isResponse } from "../../model/history/index.ts";
import { fieldsOf } from "../../model/json.ts";
import {
  type AuthId,
  type ClientRequest,
  type TransactionHeader,
  type WatchEvent,
  authenticate,
  isSynced,
  isWrite,
  sessionsProcess,
  watchesProcess,
  type TransactionBody,
} from "../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../model/zxid.ts";
import { groupBy } from "../group-by.ts";
import { placeOfEvent } from "../event-names.ts";
import type { OperationReference } from "../sentences/index.ts";
import { initialZxid } from "../zxids.ts";

/*
 * Prepares a history for replay.ts, which lets the znode model answer every request again. The answer depends
 * on the connection, which has identities and watches. So each request is paired with its response and its
 * connection, as an `Exchange`.
 *
 * A history is *foreign* if it was taken from the traffic of other people's clients. It may begin in the
 * middle of a connection. A client numbers its requests with an `xid`, which a transaction repeats as `cxid`.
 */

/** One session's connection to one server. */
export interface ConnectionState {
  /** As of the request that the replay has answered last. */
  identities: readonly AuthId[];
  readonly session: string;
  /** False if the history lacks some of it, so that its watches are unknown. */
  isComplete: boolean;
  /** The events that the model has sent since that request, with the transaction that caused each. */
  expectedEvents: { readonly event: WatchEvent; readonly cause: Zxid }[];
  /** Its last answered request, after which the replay closes it. Undefined if there is none. */
  last: Exchange | undefined;
}

/** A request, and what its client saw of it. */
export interface Exchange {
  readonly request: ClientRequest;
  readonly invocation: Event;
  /** A response, or the end of the wait for one. */
  readonly completion: Event;
  readonly connectionState: ConnectionState;
  /** Those that the connection had at this request. */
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
  readonly connectionState: ConnectionState;
  /** As of the event that was read last. Those in `connectionState` stay unchanged until the replay. */
  identities: readonly AuthId[];
  /** The watch events since the last response. */
  readonly events: Event[];
}

/**
 * The requests that were sent, in the order in which they ended. Other people's clients count as allowed to
 * do everything.
 */
export function collectExchanges(
  events: readonly Event[],
  { isForeign }: { readonly isForeign: boolean } = { isForeign: false },
): readonly Exchange[] {
  const connections = new Map<string, OpenConnection>();
  const pending = new Map<Event["process"], { invocation: Event; connection: OpenConnection }>();
  const exchanges: Exchange[] = [];
  for (const event of events) {
    const { process, type, session = "" } = event;
    const connection = trackConnection(connections, event, isForeign);

    if (process === watchesProcess) connection?.events.push(event);
    // Only numbered processes send requests.
    if (typeof process !== "number") continue;
    if (type === "invoke") {
      if (connection !== undefined) pending.set(process, { invocation: event, connection });
      continue;
    }

    const request = pending.get(process);
    pending.delete(process);
    if (request === undefined || event.xid === undefined) continue;

    // A request that was sent before the reply to its handshake does not name its session yet. So it belongs
    // to the connection that its response names.
    const precedesHandshake = !hasSessionId(request.connection.connectionState) && hasSessionId({ session });
    const ownConnection = isForeign && precedesHandshake ? connection! : request.connection;
    const exchange = completeExchange(ownConnection, request.invocation, event, isForeign);
    if (exchange !== undefined) exchanges.push(exchange);
  }
  return exchanges;
}

/** Returns the connection of an event. If the event begins a new one, that replaces the old one. */
function trackConnection(
  connections: Map<string, OpenConnection>,
  { process, f, server, session = "" }: Event,
  isForeign: boolean,
): OpenConnection | undefined {
  // Connections of one session may overlap in the traffic of several servers.
  const key = isForeign ? `${session} ${server}` : session;
  const isSessionEvent = process === sessionsProcess;
  const isConnect = isSessionEvent && f === "connect";
  // Foreign traffic may lack a handshake: at its beginning, or after another session event such as a
  // disconnect. The following requests then get a stand-in connection, which is marked as incomplete.
  const needsStandIn = isForeign && (isSessionEvent || !connections.has(key));
  if (isConnect || needsStandIn) {
    const identities = isForeign ? superuser : anonymous;
    connections.set(key, openConnection({ session, isComplete: isConnect, identities }));
  }
  return connections.get(key);
}

function openConnection(
  start: Pick<ConnectionState, "session" | "isComplete" | "identities">,
): OpenConnection {
  return {
    connectionState: { ...start, expectedEvents: [], last: undefined },
    identities: start.identities,
    events: [],
  };
}

/** Updates the connection with the outcome of a request. Undefined if the request cannot be replayed. */
function completeExchange(
  connection: OpenConnection,
  invocation: Event,
  completion: Event,
  isForeign: boolean,
): Exchange | undefined {
  const request = parseRequest(invocation);
  const { connectionState, identities } = connection;
  // A server answers addAuth at once, outside the order of the other requests.
  if (request.op === "addAuth") {
    const identity = completion.type === "ok" ? authenticate(request.scheme, request.auth) : undefined;
    if (identity !== undefined)
      connection.identities = [...identities, { ...identity, id: request.id ?? identity.id }];
    return undefined;
  }

  // Foreign requests are matched with the log by their zxids, so one without a zxid is of no use.
  const { zxid = initialZxid } = completion;
  if (isForeign && zxid <= initialZxid) return undefined;

  // A response takes all watch events that arrived before it, and leaves the list empty for the next one.
  const events = isResponse(completion) ? connection.events.splice(0) : [];
  const exchange = { request, invocation, completion, connectionState, identities, events };
  if (isResponse(completion)) connectionState.last = exchange;
  return exchange;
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

/** The writes of a history by the header of their transactions. */
export function writesByHeader(
  exchanges: readonly Exchange[],
): (header: TransactionHeader) => Exchange | undefined {
  const writes = new Map(
    exchanges
      .filter(({ request }) => isWrite(request))
      .map((exchange) => [`${exchange.connectionState.session} ${exchange.completion.xid}`, exchange]),
  );
  return ({ session, cxid }) => writes.get(`${session} ${cxid}`);
}

/**
 * Like `writesByHeader`, for clients whose session may be unknown, and that may count their xids again on
 * each connection.
 */
export function writesByZxid(
  exchanges: readonly Exchange[],
): (header: TransactionHeader) => Exchange | undefined {
  const writes = groupBy(
    exchanges.filter(({ request }) => isWrite(request)),
    ({ completion }) => `${completion.zxid} ${completion.xid}`,
  );
  return ({ zxid, cxid, session }) =>
    writes
      .get(`${zxid} ${cxid}`)
      ?.find(({ connectionState }) => connectionState.session === session || !hasSessionId(connectionState));
}

/** False if the history has only the addresses of the connection. */
export function hasSessionId({ session }: Pick<ConnectionState, "session">): boolean {
  return session.startsWith("0x");
}
