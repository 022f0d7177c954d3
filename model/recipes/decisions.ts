import { countFrom, sequenceNumber } from "../sequential/index.ts";
import type { Value } from "../specification/index.ts";
import type { RecipeResponse, RecipeRequest, RecipeWatchEvent } from "./service/requests.ts";

/*
 * THE COMMON FORM OF A RECIPE'S DECISIONS: how one client reacts to each event, as a pure function of what it
 * knows. The models explore it on top of the service (service/), and a workload runs it against an ensemble
 * (harness/clients/recipe-client.ts). So the code that runs is the code that was proved.
 *
 * - A client has at most one request in flight. Meanwhile watch events wait; only the response, the loss of
 *   the connection or the end of the session is delivered before them.
 * - A decision without a request leaves the client idle until its user gives a command or an event arrives.
 * - The state determines the allowed commands (`commands`). It is also what the user sees: that the client
 *   holds the lock, or leads with a given token. A state is immutable and has a `phase`.
 * - A recipe knows the paths that it works on; clients are identified by tags (a GUID in a run), never by
 *   time or chance.
 */

/** What a client learns. */
export type RecipeEvent<Command extends string = string> =
  /** A command from its user. Each command has a new, unique tag, from which GUIDs and data are made. */
  | { readonly type: "command"; readonly command: Command; readonly tag: string }
  | { readonly type: "response"; readonly request: RecipeRequest; readonly response: RecipeResponse }
  /** A watch has fired. The client library sets watches again on the next connection. */
  | { readonly type: "event"; readonly event: RecipeWatchEvent }
  /** The connection is gone; a request in flight may or may not have taken effect, but cannot do so later. */
  | { readonly type: "disconnected" }
  /** The session is over, and with it every ephemeral znode and watch. */
  | { readonly type: "expired" };

/** What a client knows from now on, and the request that it sends, if any. */
export type Decision<State> = { readonly state: State; readonly request: RecipeRequest | null };

/** One client's part in a recipe. */
export interface Decisions<State extends Value, Command extends string = string> {
  readonly start: State;
  /** The commands allowed in this state when no request is in flight. Other commands change nothing. */
  commands(state: State): readonly Command[];
  /** Must be pure. It sends nothing itself: the caller stores the new state, and sends the request. */
  decide(state: State, event: RecipeEvent<Command>): Decision<State>;
  /** The correct client, if a variant may have changed this one. A run compares their decisions. */
  readonly original?: Decisions<State, Command>;
}

/** A decision that sends no request. */
export function rest<State>(state: State): Decision<State> {
  return { state, request: null };
}

export function send<State>(state: State, request: RecipeRequest): Decision<State> {
  return { state, request };
}

/** Children with a sequence number at the end of their names, the oldest first; others are left out. */
export function inSequence(children: readonly string[]): readonly string[] {
  const sequenced = children.flatMap((child) => {
    const sequence = sequenceNumber(child);
    return sequence === undefined ? [] : [{ child, sequence }];
  });
  return sequenced.toSorted((a, b) => countFrom(b.sequence, a.sequence)).map(({ child }) => child);
}
