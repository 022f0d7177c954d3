import {
  atMost,
  disabled,
  unreduced,
  type FurtherSearch,
  forAll,
  vacuous,
  withProperties,
  type Action,
  type Client,
  type FiniteSet,
  type IdentitySet,
  type PropertyResult,
  type Measure,
  type Model,
  type Now,
  type ParameterDeclaration,
  type Parameters,
  type Taken,
  type Value,
} from "../specification/index.ts";
import {
  initialService,
  plainService,
  serviceActions,
  trigger,
  deletedPaths,
  wokenBy,
  type ServiceBounds,
  type ServiceKind,
  type ServiceState,
  type TreeChanges,
  type Watch,
} from "./service/index.ts";

/*
 * What the models of all recipes share: their parameters, and pieces of their actions and properties. The
 * *service* is the model of ZooKeeper that a recipe's clients talk to (service/service.ts).
 * unique-ids/model.ts is the smallest example of their use.
 */

/** The bounds that all recipes share, with a recipe's own defaults. */
export function serviceParameters(defaults: {
  readonly clients: number;
  readonly expiries: number;
  readonly losses: number;
}): { readonly [name: string]: ParameterDeclaration } {
  return {
    clients: integer("clients", { default: defaults.clients, minimum: 1, maximum: 6 }),
    "sessions-expire": integer("sessions that may expire", {
      default: defaults.expiries,
      minimum: 0,
      maximum: 9,
    }),
    "connection-losses": integer("connections that may be lost", {
      default: defaults.losses,
      minimum: 0,
      maximum: 9,
    }),
    lag: integer("transactions that a server may lag behind", { default: 1, minimum: 0, maximum: 9 }),
    unreduced,
  };
}

/**
 * How recipes are explored by default. States that differ only in the names of symmetric clients count as
 * one, and the `recoverable` properties are checked, which find a client that waits forever.
 */
export const exploration = { symmetry: true, recoverability: true } as const;

/**
 * The reductions of the service assume that clients behave well, so a mistake also meets the plain service.
 * And a second lost connection interrupts the recovery from the first.
 */
export function furtherSearches(parameters: Parameters): readonly FurtherSearch[] {
  if (parameters["unreduced"] === true) return [];
  const small = atMost(parameters, {
    clients: 2,
    "sessions-expire": 1,
    "connection-losses": 1,
    lag: 1,
    candidacies: 1,
    times: 1,
  });
  const secondLoss = { parameters: { ...small, lag: parameters["lag"]!, "connection-losses": 2 } };
  return [
    { parameters: { ...small, unreduced: true } },
    ...(parameters["connection-losses"] === 1 ? [secondLoss] : []),
  ];
}

/** What may be lowered if there are too many states for liveness. */
export const livenessBounds: readonly string[] = ["clients", "sessions-expire", "connection-losses"];

export function integer(
  summary: string,
  range: { readonly default: number; readonly minimum: number; readonly maximum: number },
): ParameterDeclaration {
  return { kind: "integer", summary, ...range };
}

export function serviceBounds(parameters: Parameters): ServiceBounds {
  return {
    clients: Number(parameters["clients"]),
    expiries: Number(parameters["sessions-expire"]),
    losses: Number(parameters["connection-losses"]),
    lag: Number(parameters["lag"]),
  };
}

/** The part of a model that says what must hold. */
export type Properties<State> = Pick<
  Model<State>,
  "invariants" | "stepProperties" | "witnesses" | "recoverable" | "temporalProperties" | "measures"
>;

/**
 * A *herd* is several clients that one deletion wakes at once. The property NoHerd forbids that. With this
 * parameter, the size of the herd is only measured.
 */
export const allowHerd: { readonly [name: string]: ParameterDeclaration } = {
  "allow-herd": {
    kind: "flag",
    summary: "a departure may wake any number of clients: they are counted, and NoHerd is not checked",
    default: false,
    leavesOut: ["NoHerd"],
  },
};

/** For `Model.reduction`. */
export function reductionOf(parameters: Parameters): string | undefined {
  return parameters["unreduced"] === true ? undefined : "reduced";
}

/** The model of ZooKeeper that a recipe runs on: with state reductions, or without them. */
export function serviceOf(parameters: Parameters): ServiceKind {
  return parameters["unreduced"] === true
    ? plainService
    : { initial: initialService, actions: serviceActions };
}

/** The model without NoHerd, if its parameters allow a herd. */
export function selectProperties<State>(model: Model<State>): Model<State> {
  return withProperties(model, (name) => name !== "NoHerd" || model.parameters["allow-herd"] !== true);
}

/**
 * Extends the service's actions to update model variables that belong to no client, such as the list of
 * processed elements or the resource that a leader guards. `sideEffect` runs after each enabled action. It
 * gets the client that acted, which is the first parameter of every action, and that client's former state.
 */
export function withSideEffects<S extends Value, State extends ServiceState<S>>(
  actions: readonly Action<ServiceState<S>>[],
  sideEffect: (next: State, client: Client, before: S, taken: Taken) => void,
): Action<State>[] {
  // The casts are safe because `State` has all of the service's variables. TypeScript cannot see that through
  // `Now` of a generic type.
  return actions.map(({ name, effect, wrapped, ...rest }) => ({
    ...(rest as object as Action<State>),
    name,
    // Pages show the guards in the source of `wrapped`, so it must be the innermost effect.
    wrapped: wrapped ?? effect,
    effect: (now, next, ...parameters) => {
      if ((effect as Action<unknown>["effect"])(now, next, ...parameters) === disabled) return disabled;
      const client = parameters[0] as Client;
      const before = (now as { readonly client: { readonly [c in Client]: S } }).client[client];
      sideEffect(next, client, before, { action: name, parameters });
    },
  }));
}

/** Whether the failure budget is used up, so that no further failure can prevent progress. */
export function areFaultsExhausted(now: Now<ServiceState>, bounds: ServiceBounds): boolean {
  return now.expiries === bounds.expiries && now.losses === bounds.losses;
}

/** True if the client's session has expired, and the client does not know. */
export function isUnaware(now: Now<ServiceState>, client: Client): boolean {
  return now.session[client] === "expired";
}

/**
 * True if the client's session has expired, and nothing has warned it. A lost connection is a warning: the
 * model has no clock, so a client that keeps its claim then keeps it for longer than any session lasts.
 */
export function isUnwarned(now: Now<ServiceState>, client: Client): boolean {
  return isUnaware(now, client) && now.link[client] === "connected";
}

/**
 * Whether nothing is pending for the client, so that it will learn nothing more. Transactions that its server
 * has yet to apply count only if they fire one of the client's watches.
 */
export function isQuiet(now: Now<ServiceState>, client: Client): boolean {
  return (
    now.request[client] === null &&
    now.events[client].length === 0 &&
    now.link[client] === "connected" &&
    now.session[client] === "alive" &&
    now.backlog[client].every((transaction) => !firesWatch(now, client, transaction as TreeChanges))
  );
}

function firesWatch(now: Now<ServiceState>, client: Client, transaction: TreeChanges): boolean {
  return trigger(now.watches[client] as FiniteSet<Watch>, transaction).events.length > 0;
}

/**
 * The step property `nobodyGivesUp`. `wants` says who takes part, and `endings` are the commands that end that.
 */
export function keepsItsPart<State extends Now<ServiceState>>(
  wants: (now: State, client: Client) => boolean,
  endings: readonly string[],
): (before: State, after: State, taken: Taken) => PropertyResult {
  return (before, after, { action, parameters }) => {
    const [client, command] = parameters as readonly [Client, string];
    if (action === "Expire" || isUnaware(before, client)) return vacuous;
    if (action === "Command") return wants(after, client) === !endings.includes(command);
    if (!wants(before, client) && !wants(after, client)) return vacuous;
    return wants(after, client) === wants(before, client);
  };
}

/** Every pair of clients, once. */
export function unorderedPairs(all: IdentitySet<Client>): readonly (readonly [Client, Client])[] {
  return all.members.flatMap((a, i) => all.members.slice(i + 1).map((b) => [a, b] as const));
}

/** How many clients the deletion of a znode would wake. */
export type HerdSize<State> = (now: State, path: string) => number;

/**
 * A variant with its own `commands` can let a waiter give up. Its watch then stays until it fires, which is
 * no herd. So only clients that wait for the first time count there.
 */
export function herdSize<State extends Now<ServiceState>>(
  wants: (now: State, client: Client) => boolean,
  variant: { readonly commands?: unknown },
): HerdSize<State> {
  if (variant.commands === undefined) return (now, path) => wokenBy(now, path).length;
  return (now, path) =>
    wokenBy(now, path).filter((client) => wants(now, client) && now.begun[client] === 1).length;
}

/** Whether each znode that the step deletes wakes at most one client. `isChecked` selects the znodes. */
export function wakesOne<State extends Now<ServiceState>>(
  before: State,
  after: State,
  size: HerdSize<State>,
  isChecked: (path: string) => boolean = () => true,
): PropertyResult {
  const gone = deletedPaths(before, after).filter(isChecked);
  if (gone.length === 0) return vacuous;
  return forAll(gone, (path) => size(before, path) <= 1);
}

/** Measures the most clients that the deletion of one znode would wake. `isChecked` selects the znodes. */
export function herd<State extends ServiceState>(
  all: IdentitySet<Client>,
  size: HerdSize<Now<State>>,
  isChecked: (path: string) => boolean,
): Measure<State> {
  return {
    name: "clients woken by one departure",
    most: all.members.length,
    of(now) {
      const { nodes } = (now as Now<ServiceState>).tree;
      return Math.max(0, ...nodes.map(({ path }) => (isChecked(path) ? size(now, path) : 0)));
    },
  };
}
