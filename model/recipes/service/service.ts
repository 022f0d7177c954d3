import {
  clients as clientSet,
  disabled,
  each,
  FiniteSet,
  mention,
  table,
  vocabulary,
  type Action,
  type Client,
  type IdentitySet,
  type Now,
  type PerClient,
  type Value,
} from "../../specification/index.ts";
import { parentPath } from "../../sequential/index.ts";
import type { Decisions, RecipeEvent } from "../decisions.ts";
import { isRead, type RecipeResponse, type RecipeRequest, type RecipeWatchEvent } from "./requests.ts";
import {
  apply,
  endOfSession,
  find,
  noSession,
  prepareWrite,
  type RecipeWrite,
  read,
  type TreeChanges,
  type Tree,
} from "./tree.ts";
import { markMissed, setWatches, trigger, restoreUndelivered, watchOf, type Watch } from "./watches.ts";

/**
 * ZooKeeper as a client program sees it: sessions that expire unnoticed, requests lost before or after they
 * take effect, servers that lag, watch events in order and late, one-shot watches that are set again after a
 * disconnection.
 *
 * A client has at most one request in flight. Others can act between any two of its steps, which models a
 * client that stalls. There is no clock: a session may expire and a connection may break at any step, as
 * often as `ServiceBounds` allows.
 *
 * Differs from ZooKeeper: a client that reconnects with a watch finds an up-to-date server. Any other finds
 * one that lags as much as its last, and may lack the write whose reply was lost. And a reply reaches its
 * client in the step in which the server sends it. A late reply would only delay the client's next request,
 * and the model can delay that request anyway.
 *
 * A write is committed to `tree` at once, and joins the `backlog` of each connected client. When that
 * client's server applies it, it changes the `replica`, which answers reads, and turns `watches` into
 * `events`:
 *
 *     request --#commit--> tree, backlog --#catchUp--> replica, events --#deliver--> next request
 *
 * Five *reductions* save states. Each is compared with plain-service.ts:
 *
 * 1. A server applies its backlog only when its client can see the result. It applies any number of
 *    transactions before a response, and before a notification it applies them until one fires a watch.
 * 2. A session is just the client's name. Its znodes end with it, so the next session can reuse the name.
 * 3. A client learns of its session's expiry in the same step. Others cannot notice a delay, because its
 *    requests would be refused and its watches are gone. The exception is a *zombie*: a client that acts
 *    without asking the service, such as the holder of a lock (`Participants.believes`). A zombie learns of
 *    the expiry in a later step, LearnExpiry.
 * 4. A client without a watch or a claim reconnects in the step in which it is disconnected. It has no event
 *    to miss, so a long disconnection would be the same as a stall.
 * 5. If nothing reads czxids, none are kept (`unnumberedTreeOf`).
 */
export interface ServiceState<S = unknown> {
  /** What is committed. */
  tree: Tree;
  /**
   * The tree as each client has seen it, and the transactions committed since, which its server may or may
   * not have applied.
   */
  replica: PerClient<Tree>;
  backlog: PerClient<readonly TreeChanges[]>;
  watches: PerClient<FiniteSet<Watch>>;
  /**
   * Events in flight to the client, or waiting until it can handle them. They are lost with the connection.
   */
  events: PerClient<readonly RecipeWatchEvent[]>;
  /** "expired" means that the client does not know yet. */
  session: PerClient<"alive" | "expired">;
  link: PerClient<"connected" | "lost">;
  /** The client's request in flight, if it has one. */
  request: PerClient<RecipeRequest | null>;
  /** What the recipe's client knows. */
  client: PerClient<S>;
  /** How many commands of `Participants.begins` its user has given. */
  begun: PerClient<number>;
  /** How many sessions have expired, and how many connections were lost. `ServiceBounds` limits both. */
  expiries: number;
  losses: number;
}

export interface ServiceBounds {
  readonly clients: number;
  /** Sessions that may expire. */
  readonly expiries: number;
  /** Connections that may be lost. */
  readonly losses: number;
  /** Transactions that a server may lag behind. */
  readonly lag: number;
}

/** Who the clients are, and what their users want. */
export interface Participants<S extends Value, Command extends string = string> {
  readonly all: IdentitySet<Client>;
  /** The recipe that this client runs. Clients may have different roles, such as writer and reader. */
  decisions(client: Client): Decisions<S, Command>;
  /**
   * The commands that begin something new, such as "join". Each client's user may give `times` of them in
   * total, which keeps the model finite. Other commands, such as "resign", are unlimited.
   */
  readonly begins: { readonly commands: readonly Command[]; readonly times: number };
  /**
   * Whether a client in this state acts without asking the service, as a leader does. Only in such a state
   * can it stay unaware that its session has expired (reduction 3). By default, that is every state.
   */
  readonly believes?: (state: S) => boolean;
}

/** A service that recipes run on. */
export interface ServiceKind {
  readonly initial: typeof initialService;
  readonly actions: typeof serviceActions;
}

/**
 * The clients of a model. Their names appear in paths and sessions as mentions, so that the clients can be
 * symmetric.
 */
export function clientsOf(
  bounds: ServiceBounds,
  { symmetric }: { readonly symmetric: boolean },
): IdentitySet<Client> {
  return clientSet(bounds.clients, { symmetric });
}

/** One client with a role of its own, and others that are interchangeable. */
export function firstAndOthers(bounds: ServiceBounds): {
  readonly first: Client;
  readonly others: IdentitySet<Client>;
  readonly all: IdentitySet<Client>;
} {
  const all = clientsOf(bounds, { symmetric: false });
  const [first, ...others] = all.members as readonly [Client, ...Client[]];
  return { first, others: { kind: "identities", members: others, symmetric: true }, all };
}

export function initialService<S extends Value>(tree: Tree, participants: Participants<S>): ServiceState<S> {
  const { all } = participants;
  return {
    tree,
    replica: table(all, () => tree),
    backlog: table(all, () => []),
    watches: table(all, () => new FiniteSet<Watch>()),
    events: table(all, () => []),
    session: table(all, () => "alive" as const),
    link: table(all, () => "connected" as const),
    request: table(all, () => null),
    client: table(all, (client) => participants.decisions(client).start),
    begun: table(all, () => 0),
    expiries: 0,
    losses: 0,
  };
}

/** What a client's `n`-th command is tagged with: "<c1>.2". */
export function tagOf(client: Client, n: number): string {
  return `${mention(client)}.${n}`;
}

/** Stands for the state of any recipe's client. The service only passes it to that client's decisions. */
type Opaque = string & { readonly opaque: never };
type State = ServiceState<Opaque>;

/** The actions of the service and of the clients' recipe. */
export function serviceActions<S extends Value, Command extends string>(
  participants: Participants<S, Command>,
  bounds: ServiceBounds,
): Action<ServiceState<S>>[] {
  const service = new Service(participants as unknown as Participants<Opaque>, bounds);
  return service.actions() as unknown as Action<ServiceState<S>>[];
}

/** Builds the actions. It has no mutable fields: its methods change only the `next` state that they get. */
class Service {
  readonly #participants: Participants<Opaque>;
  readonly #bounds: ServiceBounds;

  constructor(participants: Participants<Opaque>, bounds: ServiceBounds) {
    this.#participants = participants;
    this.#bounds = bounds;
  }

  actions(): Action<State>[] {
    return [...this.#normalActions(), ...this.#faultsAndRecoveries()];
  }

  #normalActions(): Action<State>[] {
    const { action } = vocabulary<State>();
    const { all } = this.#participants;
    return [
      action(
        "Command",
        (now) => this.#allowedCommands(now),
        (now, next, client: Client, command: string) => {
          if (this.#isLimited(command)) next.begun[client] = now.begun[client] + 1;
          const tag = tagOf(client, next.begun[client]);
          this.#deliver(next, client, { type: "command", command, tag });
        },
      ),
      // The server applies `applied` transactions of its backlog, and then answers.
      action("Answer", this.#answerParameters(), (now, next, client: Client, applied: number) => {
        const request = now.request[client] as RecipeRequest | null;
        if (request === null || !canAnswer(now, client)) return disabled;
        // Only a read without a sync can see a stale replica. For any other request, `#perform` applies the
        // whole backlog, so one value of `applied` is enough.
        const appliedMax = isRead(request) && !request.sync ? now.backlog[client].length : 0;
        if (applied > appliedMax) return disabled;
        this.#catchUp(next, client, applied);
        const response = this.#perform(next, client, request);
        this.#deliver(next, client, { type: "response", request, response });
      }),
      action("Notify", each(all), (now, next, client) => {
        // A client handles an event only between its requests. Until then, the event waits in `events`.
        if (now.request[client] !== null || now.link[client] === "lost") return disabled;
        // The server applies transactions until one fires a watch (reduction 1).
        while (next.events[client].length === 0) {
          if (next.backlog[client].length === 0) return disabled;
          this.#catchUp(next, client, 1);
        }
        const [event, ...later] = next.events[client];
        next.events[client] = later;
        this.#deliver(next, client, { type: "event", event: event as RecipeWatchEvent });
      }),
    ];
  }

  #faultsAndRecoveries(): Action<State>[] {
    const { action } = vocabulary<State>();
    const { all } = this.#participants;
    const { expiries, losses } = this.#bounds;
    return [
      action(
        "LoseRequest",
        each(all),
        (now, next, client) => {
          if (now.losses >= losses || now.link[client] === "lost") return disabled;
          this.#disconnect(next, client);
        },
        { fault: true },
      ),
      action(
        "LoseReply",
        each(all),
        (now, next, client) => {
          const request = now.request[client] as RecipeRequest | null;
          if (now.losses >= losses || request === null || !canAnswer(now, client)) return disabled;
          // A read has no effect, and an unanswered read leaves the client no watch.
          if (isRead(request)) return disabled;
          this.#write(next, client, request);
          this.#disconnect(next, client);
        },
        { fault: true },
      ),
      action("Reconnect", each(all), (now, next, client) => {
        if (now.link[client] === "connected" || now.session[client] === "expired") return disabled;
        const { events, left } = setWatches(next.watches[client], next.tree);
        next.watches[client] = left;
        next.events[client] = events;
        next.link[client] = "connected";
      }),
      action(
        "Expire",
        each(all),
        (now, next, client) => {
          if (now.expiries >= expiries || now.session[client] === "expired") return disabled;
          next.expiries = now.expiries + 1;
          next.session[client] = "expired";
          next.watches[client] = new FiniteSet<Watch>();
          this.#commit(next, endOfSession(now.tree as Tree, mention(client)));
          if (!this.#isZombie(next, client)) this.#learnExpiry(next, client);
        },
        { fault: true },
      ),
      action("LearnExpiry", each(all), (now, next, client) => {
        if (now.session[client] === "alive") return disabled;
        this.#learnExpiry(next, client);
      }),
    ];
  }

  #isLimited(command: string): boolean {
    return this.#participants.begins.commands.includes(command);
  }

  #allowedCommands(now: Now<State>): [Client, string][] {
    const { all, begins } = this.#participants;
    return all.members.flatMap((client) => {
      if (now.request[client] !== null) return [];
      const commands = this.#participants.decisions(client).commands(now.client[client]);
      return commands
        .filter((command) => !this.#isLimited(command) || now.begun[client] < begins.times)
        .map((command): [Client, string] => [client, command]);
    });
  }

  /** Each client with each number of pending transactions that its server may apply: from 0 to `lag`. */
  #answerParameters(): [Client, number][] {
    return this.#participants.all.members.flatMap((client) =>
      Array.from({ length: this.#bounds.lag + 1 }, (_, applied): [Client, number] => [client, applied]),
    );
  }

  #decide(next: State, client: Client, event: RecipeEvent): void {
    const { state, request } = this.#participants.decisions(client).decide(next.client[client], event);
    next.client[client] = state;
    next.request[client] = request;
  }

  /** Lets the client decide. If it thereby stops being a zombie, it learns of its expiry (reduction 3). */
  #deliver(next: State, client: Client, event: RecipeEvent): void {
    this.#decide(next, client, event);
    if (next.session[client] === "expired" && !this.#isZombie(next, client)) this.#learnExpiry(next, client);
  }

  /** For a client whose session has expired: true if it still acts on its belief, as a lock's holder does. */
  #isZombie(next: State, client: Client): boolean {
    const { believes } = this.#participants;
    return believes === undefined || believes(next.client[client]);
  }

  /** The client hears of its expiry, and continues with a new session of the same name (reduction 2). */
  #learnExpiry(next: State, client: Client): void {
    next.session[client] = "alive";
    next.watches[client] = new FiniteSet<Watch>();
    next.events[client] = [];
    next.link[client] = "connected";
    this.#decide(next, client, { type: "expired" });
  }

  #disconnect(next: State, client: Client): void {
    loseConnection(next, client);
    this.#deliver(next, client, { type: "disconnected" });
    // Reduction 4.
    const keepsClaim = this.#participants.believes?.(next.client[client]) === true;
    if (next.watches[client].size === 0 && !keepsClaim) next.link[client] = "connected";
  }

  /** A client's server applies this many of its pending transactions, the oldest first. */
  #catchUp(next: State, client: Client, count: number): void {
    if (count === 0) return;
    const backlog = next.backlog[client];
    for (const transaction of backlog.slice(0, count)) {
      const { events, left } = trigger(next.watches[client], transaction);
      next.replica[client] = apply(next.replica[client], transaction);
      if (events.length === 0) continue;
      next.watches[client] = left;
      next.events[client] = [...next.events[client], ...events];
    }
    next.backlog[client] = backlog.slice(count);
  }

  /** Commits a transaction and sends it to every server. A server that would lag too far catches up. */
  #commit(next: State, transaction: TreeChanges): void {
    if (transaction.length === 0) return;
    next.tree = apply(next.tree, transaction);
    for (const client of this.#participants.all.members) {
      if (missesEvents(next, client)) {
        // The client will find an up-to-date server, so its replica follows the tree without a backlog.
        next.watches[client] = markMissed(next.watches[client], transaction);
        next.replica[client] = next.tree;
      } else {
        next.backlog[client] = [...next.backlog[client], transaction];
        this.#catchUp(next, client, Math.max(0, next.backlog[client].length - this.#bounds.lag));
      }
    }
  }

  /** Lets a request take effect, and gives its response. */
  #perform(next: State, client: Client, request: RecipeRequest): RecipeResponse {
    if (isRead(request)) {
      if (request.sync) this.#catchUp(next, client, next.backlog[client].length);
      const watch = watchOf(request, next.replica[client]);
      if (watch !== undefined) next.watches[client] = next.watches[client].with(watch);
      return read(next.replica[client], request);
    }
    const response = this.#write(next, client, request);
    // The writer's own server applies everything before it answers.
    this.#catchUp(next, client, next.backlog[client].length);
    return response;
  }

  #write(next: State, client: Client, request: RecipeWrite): RecipeResponse {
    const { transaction, response } = prepareWrite(next.tree, request, mention(client));
    this.#commit(next, transaction);
    return response;
  }
}

/** Closes a client's connection. It learns of missed changes through its watches, when it reconnects. */
export function loseConnection(next: ServiceState, client: Client): void {
  next.losses++;
  next.link[client] = "lost";
  // Events in flight are lost, and so are those that the backlog would have raised. The watches of both are
  // marked as missed, so that they fire at Reconnect.
  const watches = restoreUndelivered(next.watches[client], next.events[client]);
  next.watches[client] = next.backlog[client].reduce(markMissed, watches);
  next.events[client] = [];
  if (!missesEvents(next, client)) return;
  next.backlog[client] = [];
  next.replica[client] = next.tree;
}

/** True while a client with a watch is disconnected. */
export function missesEvents({ link, watches }: ServiceState, client: Client): boolean {
  return link[client] === "lost" && watches[client].size > 0;
}

/** A server answers only clients that are connected and have a session. */
function canAnswer(now: Now<State>, client: Client): boolean {
  return now.link[client] === "connected" && now.session[client] === "alive";
}

/**
 * Whether a client's session is alive and the znode exists, owned by that client or by nobody. (The plain
 * service appends a session number to the client's name.)
 */
export function ownsZnode(now: Now<ServiceState>, client: Client, path: string): boolean {
  const owner = find(now.tree as Tree, path)?.owner;
  return (
    now.session[client] === "alive" && (owner === noSession || owner?.startsWith(mention(client)) === true)
  );
}

/** The znodes that are gone after a step. */
export function deletedPaths(before: Now<ServiceState>, after: Now<ServiceState>): readonly string[] {
  if (before.tree === after.tree) return [];
  const stays = (path: string, czxid: number): boolean =>
    after.tree.nodes.some((node) => node.path === path && node.czxid === czxid);
  return before.tree.nodes.filter(({ path, czxid }) => !stays(path, czxid)).map(({ path }) => path);
}

/**
 * The clients with a watch that fires when the znode is deleted, and that no earlier transaction will use up.
 */
export function wokenBy({ watches, backlog }: Now<ServiceState>, path: string): readonly Client[] {
  const fires = ({ kind, path: watched }: Watch): boolean => {
    if (watched === path) return kind === "data" || kind === "children";
    return kind === "children" && watched === parentPath(path);
  };
  const watchesAfterBacklog = (client: Client): FiniteSet<Watch> =>
    (backlog[client] as readonly TreeChanges[]).reduce(
      (left, transaction) => trigger(left, transaction).left,
      watches[client] as FiniteSet<Watch>,
    );
  const clients = Object.keys(watches) as unknown as readonly Client[];
  // The first test follows from the second. It only saves replaying the backlog for most clients.
  return clients.filter((client) => watches[client].some(fires) && watchesAfterBacklog(client).some(fires));
}
