import { type Event, isAnswer } from "../../model/history/index.ts";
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
} from "../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../model/zxid.ts";

/** One session's connection to one server. */
export interface Conversation {
  /** As of the request that the replay has answered last. */
  identities: readonly AuthId[];
  readonly session: string;
  /** The events that the model has sent since that request, with the transaction that caused each. */
  due: { readonly event: WatchEvent; readonly cause: Zxid }[];
  /** Undefined if no request was answered. */
  last: Exchange | undefined;
}

/** A request, and what its client saw of it. */
export interface Exchange {
  readonly request: ClientRequest;
  readonly invocation: Event;
  /** An answer, or the end of the wait for one. */
  readonly completion: Event;
  readonly conversation: Conversation;
  readonly identities: readonly AuthId[];
  /** The watch events that arrived between the previous answer and this one. */
  readonly events: readonly Event[];
}

/** A server knows each client by its address. The history does not have it, so only ACLs for all addresses can be judged. */
const anonymous: readonly AuthId[] = [{ scheme: "ip", id: "127.0.0.1" }];
export const superuser: readonly AuthId[] = [{ scheme: "super", id: "" }];

/** The requests of our own clients that were sent, in the order in which they ended. */
export function exchangesOf(events: readonly Event[]): readonly Exchange[] {
  interface Current {
    readonly conversation: Conversation;
    identities: readonly AuthId[];
    events: Event[];
  }
  const bySession = new Map<string | undefined, Current>();
  const open = new Map<Event["process"], readonly [Event, Current]>();
  const exchanges: Exchange[] = [];
  for (const event of events) {
    const { process, type, session } = event;
    if (process === sessionsProcess && event.f === "connect" && session !== undefined) {
      const conversation = { session, identities: anonymous, due: [], last: undefined };
      bySession.set(session, { conversation, identities: anonymous, events: [] });
    } else if (process === watchesProcess) bySession.get(session)?.events.push(event);
    if (typeof process !== "number") continue;
    if (type === "invoke") {
      const current = bySession.get(session);
      if (current !== undefined) open.set(process, [event, current]);
      continue;
    }
    const [invocation, current] = open.get(process) ?? [];
    open.delete(process);
    if (invocation === undefined || current === undefined || event.xid === undefined) continue;
    const request = requestOf(invocation);
    const { conversation, identities } = current;
    // A server answers addAuth at once, outside the order of the other requests.
    if (request.op === "addAuth") {
      const identity = type === "ok" ? authenticate(request.scheme, request.auth) : undefined;
      if (identity !== undefined) current.identities = [...identities, identity];
      continue;
    }
    const before = isAnswer(event) ? current.events.splice(0) : [];
    const exchange = { request, invocation, completion: event, conversation, identities, events: before };
    if (isAnswer(event)) conversation.last = exchange;
    exchanges.push(exchange);
  }
  return exchanges;
}

function requestOf({ f, value }: Event): ClientRequest {
  return { ...fieldsOf(value), op: isSynced(f) ? f.slice(f.indexOf("+") + 1) : f } as ClientRequest;
}

/** "setData /a (event 17)". */
export function nameOf({ request, invocation }: Exchange): string {
  return `${request.op}${"path" in request ? ` ${request.path}` : ""} (event ${invocation.index})`;
}

/** The writes of a history by the header of their transactions. */
export function writesByHeader(
  exchanges: readonly Exchange[],
): (header: TransactionHeader) => Exchange | undefined {
  const writes = new Map(
    exchanges
      .filter(({ request }) => isWrite(request))
      .map((each) => [`${each.conversation.session} ${each.completion.xid}`, each]),
  );
  return ({ session, cxid }) => writes.get(`${session} ${cxid}`);
}
