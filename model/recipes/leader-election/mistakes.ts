import { inSequence, rest, send, type RecipeEvent } from "../decisions.ts";
import {
  type CandidateCommand,
  type CandidateDecision,
  decide,
  electionAt,
  type CandidateDecisions,
  type CandidateState,
  type Election,
} from "./decisions.ts";

/*
 * Well-known mistakes in the election. Each replaces one of the recipe's decisions, and leaves the others to
 * `decide` of decisions.ts. A decision either `send`s a request, or `rest`s in a state without one.
 */

/** A replacement for the recipe's `decide`. */
export type Decide = (
  election: Election,
  state: CandidateState,
  event: RecipeEvent<CandidateCommand>,
) => CandidateDecision;

/** A candidate that decides with `mistake` instead of the recipe's `decide`. */
export function withMistake(recipe: CandidateDecisions, path: string, mistake: Decide): CandidateDecisions {
  const election = electionAt(path);
  return { ...recipe, decide: (state, event) => mistake(election, state, event) };
}

/**
 * After a lost reply, it creates another znode under a new name. The first znode, if it exists, is orphaned.
 */
export const createsAgain: Decide = (election, state, event) =>
  state.phase === "creating" && event.type === "disconnected"
    ? election.create(`${state.guid}+`)
    : decide(election, state, event);

/** Everybody watches the lowest candidate, so its departure wakes all of them. */
export const watchesLeader: Decide = (election, state, event) => {
  const decision = decide(election, state, event);
  if (decision.state.phase !== "watching" || event.type !== "response" || event.response.error !== null)
    return decision;
  // The recipe has just read the children and would watch its predecessor. So the list is not empty.
  const { guid, node, predecessor } = decision.state;
  return election.watch(guid, node, inSequence(event.response.children)[0] ?? predecessor);
};

/** Everybody watches the list of candidates instead of another candidate. */
export const watchesParent: Decide = (election, state, event) => {
  const { state: next, request } = decide(election, state, event);
  // The watch comes with getChildren, so the candidate skips the request that would watch its predecessor.
  if (next.phase === "watching") return rest({ ...next, phase: "waiting" });
  return request?.op === "getChildren" ? send(next, { ...request, watch: true }) : { state: next, request };
};

/**
 * The candidate assumes that it leads when its predecessor leaves, and does not read the candidates again.
 * But if the second of three candidates leaves, the third then leads beside the first.
 */
export const leadsWhenNotified: Decide = (election, state, event) =>
  state.phase === "waiting" && event.type === "event"
    ? election.claim(state.guid, state.node)
    : decide(election, state, event);

/** The candidate waits for a predecessor that left before the watch was set. */
export const waitsForNobody: Decide = (election, state, event) =>
  state.phase === "watching" && event.type === "response"
    ? rest({ ...state, phase: "waiting" })
    : decide(election, state, event);

/**
 * The candidate looks for its GUID even after its session expired, and without a sync. It may find a znode
 * that is being deleted.
 */
export const keepsGuid: Decide = (election, state, event) => {
  const isUnsureOfNode = state.phase === "creating" || (state.phase === "listing" && state.node === null);
  const isInterrupted = event.type === "expired" || event.type === "disconnected";
  if (!isUnsureOfNode || !isInterrupted) return decide(election, state, event);
  return lookUnsynced(election, { phase: "listing", guid: state.guid, node: null });
};

/**
 * The candidate believes that it leads until it hears otherwise, even across disconnections and new sessions.
 */
export const keepsLeadership: Decide = (election, state, event) =>
  state.phase === "leading" && (event.type === "disconnected" || event.type === "expired")
    ? rest(state)
    : decide(election, state, event);

/** With a new session it looks for its old znode, and leads again if a server that lags still shows it. */
export const takesLeadershipBack: Decide = (election, state, event) =>
  event.type === "expired" && hasNode(state)
    ? lookUnsynced(election, { phase: "listing", guid: state.guid, node: state.node })
    : decide(election, state, event);

/** Reads the children without a sync, so a server that lags may answer with an old list. */
function lookUnsynced(
  election: Election,
  state: Extract<CandidateState, { phase: "listing" }>,
): CandidateDecision {
  return send(state, { op: "getChildren", path: election.path, watch: false, sync: false });
}

function hasNode(
  state: CandidateState,
): state is Extract<CandidateState, { phase: "leading" | "waiting" | "claiming" }> {
  return state.phase === "leading" || state.phase === "waiting" || state.phase === "claiming";
}
