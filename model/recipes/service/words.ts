import {
  mention,
  nameOf,
  type Client,
  type FiniteSet,
  type Now,
  type Taken,
  type Traffic,
  type Value,
} from "../../specification/index.ts";
import {
  responseWords,
  isRead,
  requestWords,
  type RecipeResponse,
  type RecipeRequest,
  type RecipeWatchEvent,
} from "./requests.ts";
import { deletedPaths, wokenBy, type ServiceState } from "./service.ts";
import { apply, prepare, prepareMulti, read, type TreeChanges, type Tree } from "./tree.ts";
import { trigger, type Watch } from "./watches.ts";

/*
 * Describes the steps of a recipe's model (service.ts) for counterexamples. The first parameter of each step
 * is its client. States keep neither responses nor delivered events, so these are computed again from the
 * state `before` the step. There, `replica` is the tree at the client's server, and `backlog` has the
 * committed transactions that this server has yet to apply.
 */

type State = Now<ServiceState>;

/**
 * A step of the service in the words of the client API: what is called, what it answers, what the client does
 * then.
 */
export function serviceWords(before: State, after: State, { action, parameters }: Taken): string | undefined {
  const client = parameters[0] as Client;
  const what = describeAction(before, after, action, client, parameters[1]);
  if (what === undefined) return undefined;
  const woken = [...new Set(deletedPaths(before, after).flatMap((path) => wokenBy(before, path)))];
  const others = woken.filter((other) => other !== client).map(nameOf);
  const wakes = others.length === 0 ? "" : `; that wakes ${others.join(", ")}`;
  return `${nameOf(client)}: ${what}${describeReaction(before, after, action, client)}${wakes}`;
}

/** The requests, replies and watch events of a step, as messages between its client and ZooKeeper. */
export function serviceTraffic(
  before: State,
  after: State,
  { action, parameters }: Taken,
): readonly Traffic[] {
  const client = parameters[0] as Client;
  const request = before.request[client] as RecipeRequest | null | undefined;
  // A recipe's own actions need not belong to a client.
  if (request === undefined) return [];
  const toServer = { from: nameOf(client), to: "ZooKeeper" };
  const toClient = { from: toServer.to, to: toServer.from };
  const sent = sentBy(before, after, action, client);
  const traffic: Traffic[] = [];
  if (action === "Answer" || action === "LoseReply") {
    // In this one step, the request arrives, the reply leaves, and the reply arrives or is lost.
    const text = `reply to ${requestWords(request!)}`;
    traffic.push({ ...toServer, kind: "receive" }, { ...toClient, kind: "send", text });
    traffic.push({ ...toClient, kind: action === "Answer" ? "receive" : "lose" });
  } else if (action === "Notify") {
    const text = eventWords(deliveredEvent(before, after, client));
    traffic.push({ ...toClient, kind: "send", text }, { ...toClient, kind: "receive" });
  } else if (request !== null && (sent !== null || after.request[client] === null)) {
    // The pending request was replaced or dropped without an answer.
    traffic.push({ ...toServer, kind: "lose" });
  } else if (action === "LoseRequest") {
    // The connection breaks while no request is in flight.
    traffic.push({ ...toServer, kind: "cut" });
  }
  if (sent !== null) traffic.push({ ...toServer, kind: "send", text: requestWords(sent) });
  return traffic;
}

/** The request that a client sends in a step; null if it sends none. */
export function sentBy(before: State, after: State, action: string, client: Client): RecipeRequest | null {
  const old = before.request[client] as RecipeRequest | null;
  const sent = after.request[client] as RecipeRequest | null;
  const hasOldEnded = action === "Answer" || action === "LoseRequest" || action === "LoseReply";
  if (sent === null || old === null || hasOldEnded) return sent;
  // The old request has not ended in this step, so an equal one is the same request, still pending.
  return requestWords(old) === requestWords(sent) ? null : sent;
}

function describeAction(
  before: State,
  after: State,
  action: string,
  client: Client,
  parameter: Value | undefined,
): string | undefined {
  const request = before.request[client] as RecipeRequest | null;
  switch (action) {
    case "Command":
      return String(parameter);
    case "Answer":
      return request === null
        ? undefined
        : `${requestWords(request)} = ${describeResponse(before, client, request, Number(parameter ?? 0))}`;
    case "Notify":
      return `receives ${eventWords(deliveredEvent(before, after, client))}`;
    case "Apply":
      return "its server applies a transaction";
    case "LoseRequest":
      return request === null
        ? "loses its connection"
        : `${requestWords(request)} is lost with the connection`;
    case "LoseReply":
      return request === null
        ? undefined
        : `${requestWords(request)} takes effect, its reply is lost with the connection`;
    case "Reconnect": {
      const events = (after.events[client] as readonly RecipeWatchEvent[]).map(eventWords);
      return `connects again${events.length === 0 ? "" : `, where its watches report ${events.join(", ")}`}`;
    }
    case "Expire": {
      const paths = deletedPaths(before, after).map((path) => JSON.stringify(path));
      const removed = paths.length === 0 ? "" : `, and with it ${paths.join(", ")}`;
      const awareness = after.session[client] === "expired" ? "does not know" : "learns of it";
      return `the session expires${removed}; it ${awareness}`;
    }
    case "LearnExpiry":
      return "learns that its session has expired";
    default:
      return undefined;
  }
}

function describeResponse(before: State, client: Client, request: RecipeRequest, applied: number): string {
  const { response, behind } = responseTo(before, client, request, applied);
  return `${responseWords(request, response)}${behind === 0 ? "" : `, from a server that is ${behind} behind`}`;
}

/**
 * The response to a request, and how many transactions the server that gives it lags behind. No state keeps a
 * response, so it is computed again. `applied` is the parameter of the action Answer: how many transactions
 * of its backlog the server applies before it answers a read.
 */
export function responseTo(
  before: State,
  client: Client,
  request: RecipeRequest,
  applied: number,
): { readonly response: RecipeResponse; readonly behind: number } {
  const backlog = before.backlog[client] as readonly TreeChanges[];
  if (isRead(request)) {
    const seen = backlog.slice(0, request.sync ? backlog.length : applied);
    const tree = seen.reduce(apply, before.replica[client] as Tree);
    return { response: read(tree, request), behind: backlog.length - seen.length };
  }
  // A write is decided on the committed tree, however far the client's server lags.
  const tree = before.tree as Tree;
  const { response } =
    request.op === "multi"
      ? prepareMulti(tree, request.operations, mention(client))
      : prepare(tree, request, mention(client));
  return { response, behind: 0 };
}

/**
 * The event that a notification delivers: the first pending one, or else the one that its server's next
 * transaction raises.
 */
export function deliveredEvent(before: State, after: State, client: Client): RecipeWatchEvent | undefined {
  const [first] = before.events[client] as readonly RecipeWatchEvent[];
  if (first !== undefined) return first;
  const backlog = before.backlog[client] as readonly TreeChanges[];
  // Notify commits nothing, so the backlog has shrunk by exactly the transactions that the server applied.
  const applied = backlog.slice(0, backlog.length - after.backlog[client].length);
  return eventsOf(before, client, applied)[0];
}

/** This does not remove a watch that has fired, so only the first event is reliable. */
function eventsOf(
  before: State,
  client: Client,
  applied: readonly TreeChanges[],
): readonly RecipeWatchEvent[] {
  return applied.flatMap(
    (transaction) => trigger(before.watches[client] as FiniteSet<Watch>, transaction).events,
  );
}

function eventWords(event: RecipeWatchEvent | undefined): string {
  return event === undefined ? "something" : `${event.type} ${JSON.stringify(event.path)}`;
}

/** What the client does next: what it sends, or what it has become. */
function describeReaction(before: State, after: State, action: string, client: Client): string {
  const sent = sentBy(before, after, action, client);
  if (sent !== null) return `; it sends ${requestWords(sent)}`;
  const phase = phaseOf(after, client);
  return phase === undefined || phase === phaseOf(before, client) ? "" : `; it is ${phase}`;
}

/** What a client is doing, if its state says so: "waiting". */
export function phaseOf(state: State, client: Client): string | undefined {
  const phase = (state.client[client] as { readonly phase?: unknown } | null)?.phase;
  return typeof phase === "string" ? phase : undefined;
}
