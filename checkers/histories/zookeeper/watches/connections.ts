import type { Zxid } from "../../../../model/zxid.ts";
import { searchFirst, searchIndex } from "../../../../model/ascending.ts";
import { minBy } from "../../../support/collections.ts";
import { hasZxid } from "../../../support/zxids.ts";
import { responseOf } from "../history/moments.ts";
import { type ZnodeCall, unknownServer } from "../history/calls.ts";
import {
  changeByEvent,
  type OtherResponse,
  type SessionCall,
  type WatchCall,
  type ZookeeperHistory,
} from "../history/zookeeper-history.ts";
import { sessionErrors } from "../scan/servers.ts";

/** What one session has sent to one server and got from it, while it cannot have reconnected. */
export interface Connection {
  /**
   * - "handshake": it began here, without watches.
   * - "unseen": the history lacks its beginning.
   * - "continued": it may be the previous connection of its session, or a new one.
   */
  readonly start: "handshake" | "unseen" | "continued";
  /** The index of the event from which on it may be closed. */
  endsAt: number;
  /** In the order in which they were sent. */
  calls: ZnodeCall[];
  /** The calls that were in flight when a connection began, and so may have used either. */
  readonly carried: Set<ZnodeCall>;
  readonly pings: OtherResponse[];
  readonly events: WatchCall[];
}

type Message = ZnodeCall | OtherResponse | WatchCall | SessionCall;

/** For each session that has to do with watches: its connections, in order. */
export function connectionsOf(history: ZookeeperHistory, isWhole: boolean): Connection[][] {
  const sessions = new Set([...history.watching, ...history.watches].map(({ session }) => session));
  if (sessions.size === 0) return [];
  const byClient = new Map<string, Map<string, Message[]>>();
  const add = (message: Message, { session, server }: { session: string; server: string }): void => {
    if (!sessions.has(session)) return;
    // In the traffic of several servers, the connections of one session may overlap.
    const byServer = byClient.getOrInsertComputed(session, () => new Map<string, Message[]>());
    byServer.getOrInsertComputed(isWhole ? "" : server, () => []).push(message);
  };
  for (const call of history.calls) if (call.outcome !== "unsent") add(call, call);
  for (const ping of history.otherResponses) add(ping, ping);
  for (const event of history.watches) if (changeByEvent[event.type] !== undefined) add(event, event);
  for (const call of history.sessions) if ("server" in call.event) add(call, call.event);
  const indexOf = (message: Message): number => ("invokedAt" in message ? message.invokedAt : message.index);
  return [...byClient.values()]
    .flatMap((byServer) =>
      byServer.has(unknownServer) && byServer.size > 1
        ? [[...byServer.values()].flat()]
        : [...byServer.values()],
    )
    .map((messages) => split(messages.sort((a, b) => indexOf(a) - indexOf(b))));
}

function split(messages: readonly Message[]): Connection[] {
  const connections = [newConnection("unseen")];
  let lostAt = Infinity;
  const begin = (start: Connection["start"], index: number): void => {
    const previous = connections.at(-1)!;
    previous.endsAt = index;
    const next = newConnection(start);
    if (start !== "unseen")
      next.calls = previous.calls.filter((call) => call.completion && call.completedAt > index);
    // A client may send requests before its handshake is answered.
    if (start === "handshake" && previous.start === "unseen" && previous.calls.length === next.calls.length)
      previous.calls = [];
    else for (const call of next.calls) for (const { carried } of [previous, next]) carried.add(call);
    connections.push(next);
    lostAt = Infinity;
  };
  for (const message of messages) {
    if ("event" in message) begin(message.event.f === "connect" ? "handshake" : "unseen", message.index);
    else if ("type" in message) connections.at(-1)!.events.push(message);
    else {
      const last = connections.at(-1)!.calls.at(-1);
      if (message.invokedAt > lostAt || showsReconnect(last, message)) begin("continued", message.invokedAt);
      if (!("is" in message)) connections.at(-1)!.pings.push(message);
      else connections.at(-1)!.calls.push(message);
      if ("is" in message && !message.isAnswered) lostAt = Math.min(lostAt, message.completedAt);
    }
  }
  return connections;
}

function newConnection(start: Connection["start"]): Connection {
  return { start, endsAt: Infinity, calls: [], carried: new Set(), pings: [], events: [] };
}

/** A history need not record connections. A client sets its watches again only at the beginning of one. */
function showsReconnect(last: ZnodeCall | undefined, next: ZnodeCall | OtherResponse): boolean {
  if (last === undefined || !("is" in next)) return false;
  if (last.server !== next.server && last.server !== unknownServer && next.server !== unknownServer)
    return true;
  // A client splits a long list of watches. The parts name the same zxid.
  if (next.op === "setWatches" && last.op === "setWatches")
    return next.request["relativeZxid"] !== last.request["relativeZxid"];
  return next.op === "setWatches" && last.op !== "addAuth" && last.completedAt < next.invokedAt;
}

/** True if the server has executed the request on this connection, in order, at the zxid of its response. */
export function isPlaced(call: ZnodeCall, { carried }: Connection): boolean {
  if (!call.isAnswered || !hasZxid(call) || carried.has(call)) return false;
  // A server answers addAuth out of turn, and removes a session's watches before it ends the session.
  return call.op !== "addAuth" && call.op !== "closeSession" && !sessionErrors.has(call.error ?? "");
}

/**
 * How far the server of a connection had come at each event of the history. It sends the events of a
 * transaction before any response with that zxid. A client's own recorder may note a response late.
 */
export class ServerProgress {
  /** In the order of their requests. */
  readonly #responses: readonly OtherResponse[];
  /** The responses, and the events, that had a higher zxid than all that were recorded before them. */
  readonly #newestResponses: readonly OtherResponse[];
  readonly #newestEvents: WatchCall[];
  readonly #isInWireOrder: boolean;
  readonly #close: ZnodeCall | undefined;

  constructor(connection: Connection, isInWireOrder: boolean) {
    this.#isInWireOrder = isInWireOrder;
    this.#close = connection.calls.find(
      (call) =>
        call.op === "closeSession" && call.outcome === "ok" && call.zxid > 0 && !connection.carried.has(call),
    );
    const placed = connection.calls.filter((call) => isPlaced(call, connection));
    this.#responses = [...placed.map(responseOf), ...connection.pings].sort(
      (a, b) => a.invokedAt - b.invokedAt,
    );
    this.#newestResponses = rising(this.#responses.toSorted((a, b) => a.index - b.index));
    this.#newestEvents = rising(connection.events);
  }

  /** Notes that an event without a zxid has reported this transaction or a later one. Call it in order. */
  date(event: WatchCall, zxid: Zxid): void {
    if (zxid > (this.#newestEvents.at(-1)?.zxid ?? 0)) this.#newestEvents.push({ ...event, zxid });
  }

  responseBefore(index: number): OtherResponse | undefined {
    return this.#newestResponses[searchIndex(this.#newestResponses, (each) => each.index > index) - 1];
  }

  eventBefore(index: number): WatchCall | undefined {
    return this.#newestEvents[searchIndex(this.#newestEvents, (each) => each.index >= index) - 1];
  }

  /** The first response that has surely arrived after this index. */
  responseAfter(index: number): OtherResponse | undefined {
    return searchFirst(
      this.#responses,
      (each) => (this.#isInWireOrder ? each.index : each.invokedAt) > index,
    );
  }

  /** The index of the first message that must follow the events of this transaction. */
  dueAt(zxid: Zxid): number | undefined {
    const response = searchFirst(this.#newestResponses, (each) => each.zxid >= zxid);
    const event = searchFirst(this.#newestEvents, (each) => each.zxid > zxid);
    // A server may remove the watches of a session before it deletes its znodes.
    const closedAt =
      this.#close !== undefined && this.#close.zxid > zxid ? this.#close.completedAt : undefined;
    return minBy([response?.index, event?.index, closedAt], (index) => index ?? Infinity);
  }
}

function rising<Item extends { readonly zxid: Zxid }>(items: readonly Item[]): Item[] {
  const kept: Item[] = [];
  for (const item of items) if (item.zxid > (kept.at(-1)?.zxid ?? 0)) kept.push(item);
  return kept;
}
