import { InputError } from "../errors.ts";
import { canonical, type Client, type Now, type Taken, type Value } from "../specification/index.ts";
import type { Claim } from "./claims.ts";
import type { RecipeEvent } from "./decisions.ts";
import { isQuiet } from "./recipe.ts";
import { isRead, serviceStepOf, tagOf, type Participants, type ServiceState } from "./service/index.ts";

/*
 * Turns a path of a recipe's model into a script that a real ensemble can perform. Each step becomes moves:
 * in Answer, for example, a server serves the request, and then the client learns the response. A model's
 * servers may lag and a script's do not, so `withoutLag` then puts each stale read at an earlier place.
 */

/** What is needed to perform a model's paths on an ensemble: its `Model.recipe`. */
export interface Recipe<S extends Value = Value, State extends ServiceState = ServiceState> {
  readonly participants: Participants<S>;
  /**
   * Present for elections and locks. Their histories have claims, and are checked by the workload of the
   * model's name.
   */
  readonly role?: {
    /** The parent of the clients' znodes in the model, and in the workload. */
    readonly paths: { readonly model: string; readonly workload: string };
    /** The operation that is open while a client in this state waits for its turn. */
    waiting(state: S): { readonly f: string; readonly value: string | null } | undefined;
    claim(state: S): Claim | undefined;
    /** The last token that the guarded resource has accepted. */
    resource?(now: Now<State>): number;
  };
}

/** A part of a step that happens in one place: in a client, on its connection, or in the servers. */
export type TraceMove = { readonly client: Client } & MoveDetails;

/** A *commit* is a move that changes the tree. Such a move has `commits: true`. */
type MoveDetails =
  /** The client decides. `event` is what it learns in the model. */
  | { readonly do: "learn"; readonly event: RecipeEvent }
  /**
   * A server gets the client's request, and replies. Only a read has `sees`: its response shows the first
   * `sees` commits of the script, and no later one.
   */
  | { readonly do: "serve"; readonly commits: boolean; readonly sees?: number }
  | { readonly do: "reconnect" }
  /** The client's n-th session ends, counted from 0. */
  | { readonly do: "end-session"; readonly commits: boolean; readonly session: number }
  | { readonly do: "write-resource"; readonly token: number };

/** A path of a recipe's model, as servers that do not lag can perform it. */
export interface TraceScript {
  readonly recipe: Recipe;
  /** The znodes of the initial state. */
  readonly paths: readonly string[];
  readonly moves: readonly TraceMove[];
  /**
   * True if nothing is left to happen at the end, unless a user begins something. Whoever waits then, waits
   * forever.
   */
  readonly endsAtRest: boolean;
}

type State = Now<ServiceState>;

/**
 * The script of a path. `path` has the initial state, and the state after each step. Throws InputError if a
 * client misses its own write, which no order of the moves can show.
 */
export function scriptOf(
  recipe: Recipe,
  path: readonly Now<unknown>[],
  steps: readonly Taken[],
): TraceScript {
  const states = path as readonly State[];
  const moves: TraceMove[] = [];
  for (const [at, step] of steps.entries()) {
    const before = states[at]!;
    const after = states[at + 1]!;
    // The first parameter of every action is its client.
    const client = step.parameters[0] as Client;
    moves.push(...serviceMovesOf(before, after, step, moves));

    // Several actions can have these two effects, so the states show them better than the action's name.
    if (learnsOfExpiry(before, after, step, client))
      moves.push({ client, do: "learn", event: { type: "expired" } });
    const token = recipe.role?.resource?.(after);
    if (token !== undefined && token !== recipe.role?.resource?.(before))
      moves.push({ client, do: "write-resource", token });
  }
  return {
    recipe,
    paths: states[0]!.tree.nodes.map((node) => node.path),
    moves: withoutLag(moves),
    endsAtRest: isAtRest(states.at(-1)!, recipe.participants),
  };
}

/**
 * A client learns of an expiry in the step Expire itself, or in a later step. Either way, it has a new
 * session after that step.
 */
function learnsOfExpiry(before: State, after: State, { action }: Taken, client: Client): boolean {
  const hasExpired = action === "Expire" || before.session[client] === "expired";
  return hasExpired && after.session[client] === "alive";
}

/** The moves for an action of the service (service/service.ts). `earlier` has those of the steps before. */
function serviceMovesOf(
  before: State,
  after: State,
  taken: Taken,
  earlier: readonly TraceMove[],
): readonly TraceMove[] {
  const step = serviceStepOf(before, after, taken);
  // The action is a recipe's own, such as GuardedWrite. `scriptOf` adds its write to the resource.
  if (step === undefined) return [];
  const { client } = step;
  const learn = (event: RecipeEvent): TraceMove => ({ client, do: "learn", event });
  const commits = canonical(before.tree) !== canonical(after.tree);
  switch (step.action) {
    case "Command":
      return [learn({ type: "command", command: step.command, tag: tagOf(client, after.begun[client]) })];
    case "Answer": {
      const { request, response, behind } = step;
      const serve = { client, do: "serve", commits } as const;
      // The server is `behind` by the last few commits, so a read sees only those before them.
      const sees = earlier.filter(isCommit).length - behind;
      const missed = earlier.filter(isCommit).slice(sees);
      if (missed.some((move) => move.do === "serve" && move.client === client))
        throw new InputError(
          "in this path a client misses its own write after a lost reply, which needs a server that really lags",
          "replay it without --cluster, or test a program with run --program",
        );
      return [isRead(request) ? { ...serve, sees } : serve, learn({ type: "response", request, response })];
    }
    case "Notify":
      return [learn({ type: "event", event: step.event })];
    case "LoseRequest":
      return [learn({ type: "disconnected" })];
    case "LoseReply":
      return [{ client, do: "serve", commits }, learn({ type: "disconnected" })];
    case "Reconnect":
      return [{ client, do: "reconnect" }];
    case "Expire": {
      const session = earlier.filter((move) => move.do === "end-session" && move.client === client).length;
      return [{ client, do: "end-session", commits, session }];
    }
    case "LearnExpiry":
      // `scriptOf` adds this move, because a client can also learn of an expiry within another action.
      return [];
    case "Apply":
      // A lagging server catches up, but the servers of a script do not lag.
      return [];
  }
}

function isCommit(move: TraceMove): boolean {
  return "commits" in move && move.commits;
}

/**
 * Serves each stale read just before the first commit that it does not see; its reply is then late instead.
 * The client's earlier moves go with it. None of them depends on that commit, because a client never sees
 * older data than before. So every client learns the same things in the same order, and ends in the same
 * state.
 *
 * For example, if B's read does not see A's write:
 *
 *   model    serve A's write, B decides to read, serve B's read, B learns the reply
 *   script   B decides to read, serve B's read, serve A's write, B learns the reply
 *
 * A read may miss the end of the client's own former session. Then the client has given that session up
 * before the servers end it, as Curator does after a long disconnection.
 */
function withoutLag(moves: readonly TraceMove[]): readonly TraceMove[] {
  // A set keeps the order of insertion, so a move that was added early is skipped at its old place.
  const ordered = new Set<TraceMove>();
  let commitCount = 0;
  for (const move of moves) {
    if (isCommit(move)) {
      // This is the last place at which a server without lag shows exactly `commitCount` commits.
      for (const early of movesUpToReads(moves, commitCount)) ordered.add(early);
      commitCount++;
    }
    ordered.add(move);
  }
  return [...ordered];
}

/**
 * The moves that must happen before the next commit: each read that sees exactly this many commits, and the
 * earlier moves of its client. Commits and writes to the resource keep their places, because other clients
 * can observe their order.
 */
function movesUpToReads(moves: readonly TraceMove[], commitCount: number): readonly TraceMove[] {
  return moves.flatMap((read, index) => {
    if (read.do !== "serve" || read.sees !== commitCount) return [];
    return moves
      .slice(0, index + 1)
      .filter((move) => move.client === read.client && !isCommit(move) && move.do !== "write-resource");
  });
}

/** True if no message is pending, and users can only begin something new: "join", but not "resign". */
function isAtRest(now: State, participants: Participants<Value>): boolean {
  return participants.all.members.every((client) => {
    const commands = participants.decisions(client).commands(now.client[client] as Value);
    return (
      isQuiet(now, client) && commands.every((command) => participants.begins.commands.includes(command))
    );
  });
}
