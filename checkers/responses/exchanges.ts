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

/** One session's connection to one server. */
export interface ConnectionState {
  /** As of the request that the replay has answered last. */
  identities: readonly AuthId[];
  readonly session: string;
  /** False if the history lacks some of it, so that its watches are unknown. */
  isWhole: boolean;
  /** The events that the model has sent since that request, with the transaction that caused each. */
  due: { readonly event: WatchEvent; readonly cause: Zxid }[];
  /** Undefined if no request was answered. */
  last: Exchange | undefined;
}

/** A request, and what its client saw of it. */
export interface Exchange {
  readonly request: ClientRequest;
  readonly invocation: Event;
  /** A response, or the end of the wait for one. */
  readonly completion: Event;
  readonly connectionState: ConnectionState;
  readonly identities: readonly AuthId[];
  /** The watch events that arrived between the previous response and this one. */
  readonly events: readonly Event[];
}

/** A server knows each client by its address. The history does not have it, so only ACLs for all addresses can be checked. */
const anonymous: readonly AuthId[] = [{ scheme: "ip", id: "127.0.0.1" }];
export const superuser: readonly AuthId[] = [{ scheme: "super", id: "" }];

/** The requests that were sent, in the order in which they ended. Other people's clients count as allowed to do everything. */
export function exchangesOf(events: readonly Event[], isForeign: boolean = false): readonly Exchange[] {
  interface Current {
    readonly connectionState: ConnectionState;
    identities: readonly AuthId[];
    events: Event[];
  }
  const bySession = new Map<string | undefined, Current>();
  const open = new Map<Event["process"], readonly [Event, Current]>();
  const exchanges: Exchange[] = [];
  for (const event of events) {
    const { process, type, session = "" } = event;
    // Connections of one session may overlap in the traffic of several servers.
    const key = isForeign ? `${session} ${event.server}` : session;
    const isConnect = process === sessionsProcess && event.f === "connect";
    if (isForeign && process === sessionsProcess) bySession.delete(key);
    if (isConnect || (isForeign && !bySession.has(key))) {
      const identities = isForeign ? superuser : anonymous;
      bySession.set(key, {
        connectionState: { session, isWhole: isConnect, identities, due: [], last: undefined },
        identities,
        events: [],
      });
    }
    if (process === watchesProcess) bySession.get(key)?.events.push(event);
    if (typeof process !== "number") continue;
    if (type === "invoke") {
      const current = bySession.get(key);
      if (current !== undefined) open.set(process, [event, current]);
      continue;
    }
    const [invocation, asked] = open.get(process) ?? [];
    // A request that was sent before the reply to its handshake does not name its session yet.
    const isEarly =
      isForeign && asked !== undefined && !isNamed(asked.connectionState) && session.startsWith("0x");
    const current = isEarly ? bySession.get(key) : asked;
    open.delete(process);
    if (invocation === undefined || current === undefined || event.xid === undefined) continue;
    const request = requestOf(invocation);
    const { connectionState, identities } = current;
    // A server answers addAuth at once, outside the order of the other requests.
    if (request.op === "addAuth") {
      const identity = type === "ok" ? authenticate(request.scheme, request.auth) : undefined;
      if (identity !== undefined)
        current.identities = [...identities, { ...identity, id: request.id ?? identity.id }];
      continue;
    }
    if (isForeign && (event.zxid ?? 0) <= 0) continue;
    const before = isResponse(event) ? current.events.splice(0) : [];
    const exchange = { request, invocation, completion: event, connectionState, identities, events: before };
    if (isResponse(event)) connectionState.last = exchange;
    exchanges.push(exchange);
  }
  return exchanges;
}

function requestOf({ f, value }: Event): ClientRequest {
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
export function pathOf(subject: ClientRequest | TransactionBody): string | undefined {
  return "path" in subject ? subject.path : undefined;
}

/** The writes of a history by the header of their transactions. */
export function writesByHeader(
  exchanges: readonly Exchange[],
): (header: TransactionHeader) => Exchange | undefined {
  const writes = new Map(
    exchanges
      .filter(({ request }) => isWrite(request))
      .map((each) => [`${each.connectionState.session} ${each.completion.xid}`, each]),
  );
  return ({ session, cxid }) => writes.get(`${session} ${cxid}`);
}

/** Like `writesByHeader`, for clients whose session may be unknown, and that may count their xids again on each connection. */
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
      ?.find(({ connectionState }) => connectionState.session === session || !isNamed(connectionState));
}

/** False if the history has only the addresses of the connection. */
export function isNamed({ session }: ConnectionState): boolean {
  return session.startsWith("0x");
}
