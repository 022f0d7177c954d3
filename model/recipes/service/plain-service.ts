import {
  disabled,
  each,
  FiniteSet,
  mention,
  table,
  vocabulary,
  type Action,
  type Client,
  type Now,
  type PerClient,
} from "../../specification/index.ts";
import type { RecipeEvent } from "../decisions.ts";
import { isRead, type RecipeResponse, type RecipeRequest, type RecipeWatchEvent } from "./requests.ts";
import {
  initialService,
  loseConnection,
  missesEvents,
  tagOf,
  type Participants,
  type ServiceBounds,
  type ServiceKind,
  type ServiceState,
} from "./service.ts";
import { apply, endOfSession, prepareWrite, read, type TreeChanges, type Tree } from "./tree.ts";
import { markMissed, setWatches, trigger, watchOf, type Watch } from "./watches.ts";

/**
 * Stands for the state of any recipe's client. The service only passes it to that client's decisions, so
 * `plainService` can cast between the two.
 */
type Opaque = string & { readonly opaque: never };

/**
 * The service (service.ts) without its reductions. A server applies each transaction in a step of its own,
 * sessions are numbered, and a client learns of an expiry, or reconnects, only in a later step.
 *
 * `tree` has all that is committed. Each client has a server of its own, with a `replica` of the tree and a
 * `backlog` of transactions that it has yet to apply. A write reaches a watching client in three steps:
 *
 *   Answer   changes `tree`, and appends the transaction to the backlogs
 *   Apply    moves it from a backlog into the replica, where it turns `watches` into `events`
 *   Notify   hands the first of those events to the client
 */
interface PlainState extends ServiceState<Opaque> {
  /** The number of the client's current session. */
  number: PerClient<number>;
}

/**
 * The plain twin of the service. Within the same bounds, both must give the same results for a recipe. The
 * twin has many more states.
 */
export const plainService: ServiceKind = {
  initial: (tree, clients) => {
    // A zxid of 0 instead of null turns czxids on, even if the recipe asks for the reduction without them.
    const numbered: Tree = { ...tree, zxid: 0 };
    const state = { ...initialService(numbered, clients), number: table(clients.all, () => 1) };
    return state;
  },
  actions: (clients, bounds) => actions(clients as unknown as Participants<Opaque>, bounds) as never,
};

const { action } = vocabulary<PlainState>();

function actions(clients: Participants<Opaque>, bounds: ServiceBounds): Action<PlainState>[] {
  return [...normalActions(clients, bounds), ...faultsAndRecoveries(clients, bounds)];
}

function normalActions(clients: Participants<Opaque>, bounds: ServiceBounds): Action<PlainState>[] {
  const { all, begins } = clients;
  const allowedCommands = (now: Now<PlainState>, client: Client): [Client, string][] => {
    if (now.request[client] !== null) return [];
    return clients
      .decisions(client)
      .commands(now.client[client])
      .filter((command) => !begins.commands.includes(command) || now.begun[client] < begins.times)
      .map((command) => [client, command]);
  };

  return [
    action(
      "Command",
      (now) => all.members.flatMap((client) => allowedCommands(now, client)),
      (_, next, client: Client, command: string) => {
        if (begins.commands.includes(command)) next.begun[client]++;
        deliver(clients, next, client, {
          type: "command",
          command,
          tag: tagOf(client, next.begun[client]),
        });
      },
    ),
    action("Answer", each(all), (now, next, client) => {
      const request = requestOf(now, client);
      if (request === undefined) return disabled;
      deliver(clients, next, client, {
        type: "response",
        request,
        response: perform(clients, bounds, next, client, request),
      });
    }),
    action("Notify", each(all), (now, next, client) => {
      const [event, ...later] = now.events[client] as readonly RecipeWatchEvent[];
      // A client handles an event only between its requests. Until then, the event waits in `events`.
      if (event === undefined || now.request[client] !== null || now.link[client] === "lost") return disabled;
      next.events[client] = later;
      deliver(clients, next, client, { type: "event", event });
    }),
    action("Apply", each(all), (now, next, client) => {
      if (now.backlog[client].length === 0) return disabled;
      applyNext(next, client);
    }),
  ];
}

function faultsAndRecoveries(clients: Participants<Opaque>, bounds: ServiceBounds): Action<PlainState>[] {
  const { all } = clients;
  return [
    action(
      "LoseRequest",
      each(all),
      (now, next, client) => {
        if (now.losses >= bounds.losses || now.link[client] === "lost") return disabled;
        disconnect(clients, next, client);
      },
      { fault: true },
    ),
    // A write takes effect, but the client sees only a disconnection. For a read, LoseRequest covers this.
    action(
      "LoseReply",
      each(all),
      (now, next, client) => {
        const request = requestOf(now, client);
        if (now.losses >= bounds.losses || request === undefined || isRead(request)) return disabled;
        commit(clients, bounds, next, prepareWrite(next.tree, request, sessionOf(now, client)).transaction);
        disconnect(clients, next, client);
      },
      { fault: true },
    ),
    // The watches that have missed a change fire at once.
    action("Reconnect", each(all), (now, next, client) => {
      if (now.link[client] === "connected" || now.session[client] === "expired") return disabled;
      const { events, left } = setWatches(next.watches[client], next.tree);
      next.watches[client] = left;
      next.events[client] = events;
      next.link[client] = "connected";
    }),
    // The session's ephemeral znodes are deleted. The client knows nothing of it until LearnExpiry.
    action(
      "Expire",
      each(all),
      (now, next, client) => {
        if (now.expiries >= bounds.expiries || now.session[client] === "expired") return disabled;
        next.expiries++;
        next.session[client] = "expired";
        next.watches[client] = new FiniteSet<Watch>();
        commit(clients, bounds, next, endOfSession(now.tree as Tree, sessionOf(now, client)));
      },
      { fault: true },
    ),
    action("LearnExpiry", each(all), (now, next, client) => {
      if (now.session[client] === "alive") return disabled;
      next.session[client] = "alive";
      next.number[client]++;
      next.watches[client] = new FiniteSet<Watch>();
      next.events[client] = [];
      next.link[client] = "connected";
      deliver(clients, next, client, { type: "expired" });
    }),
  ];
}

/** The client learns of an event, and decides on its next state and request. */
function deliver(clients: Participants<Opaque>, next: PlainState, client: Client, event: RecipeEvent): void {
  const { state, request } = clients.decisions(client).decide(next.client[client], event);
  next.client[client] = state;
  next.request[client] = request;
}

/** The client's server applies the oldest transaction of its backlog, which may fire watches. */
function applyNext(next: PlainState, client: Client): void {
  const [transaction, ...later] = next.backlog[client];
  if (transaction === undefined) return;
  const { events, left } = trigger(next.watches[client], transaction);
  next.replica[client] = apply(next.replica[client], transaction);
  next.watches[client] = left;
  next.events[client] = [...next.events[client], ...events];
  next.backlog[client] = later;
}

/** The client's server applies transactions until at most `lagMax` are left in its backlog. */
function catchUp(next: PlainState, client: Client, lagMax: number): void {
  while (next.backlog[client].length > lagMax) applyNext(next, client);
}

/** Changes the tree, and queues the transaction at the server of each connected client. */
function commit(
  clients: Participants<Opaque>,
  bounds: ServiceBounds,
  next: PlainState,
  transaction: TreeChanges,
): void {
  if (transaction.length === 0) return;
  next.tree = apply(next.tree, transaction);
  for (const client of clients.all.members) {
    if (missesEvents(next, client)) {
      // This client will find an up-to-date server, so it needs no backlog.
      next.replica[client] = next.tree;
      next.watches[client] = markMissed(next.watches[client], transaction);
    } else {
      next.backlog[client] = [...next.backlog[client], transaction];
      catchUp(next, client, bounds.lag);
    }
  }
}

function sessionOf(now: Now<PlainState>, client: Client): string {
  return `${mention(client)}/${now.number[client]}`;
}

/** Answers a read from the client's replica. A write is committed, and that replica then catches up. */
function perform(
  clients: Participants<Opaque>,
  bounds: ServiceBounds,
  next: PlainState,
  client: Client,
  request: RecipeRequest,
): RecipeResponse {
  if (isRead(request)) {
    if (request.sync) catchUp(next, client, 0);
    const watch = watchOf(request, next.replica[client]);
    if (watch !== undefined) next.watches[client] = next.watches[client].with(watch);
    return read(next.replica[client], request);
  }
  const session = sessionOf(next as Now<PlainState>, client);
  const { transaction, response } = prepareWrite(next.tree, request, session);
  commit(clients, bounds, next, transaction);
  catchUp(next, client, 0);
  return response;
}

function disconnect(clients: Participants<Opaque>, next: PlainState, client: Client): void {
  loseConnection(next, client);
  deliver(clients, next, client, { type: "disconnected" });
}

/** The client's request in flight, if a server can answer it now. */
function requestOf(now: Now<PlainState>, client: Client): RecipeRequest | undefined {
  const isServed = now.link[client] === "connected" && now.session[client] === "alive";
  if (!isServed) return undefined;
  return (now.request[client] as RecipeRequest | null) ?? undefined;
}
