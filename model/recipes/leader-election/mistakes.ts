import { inSequence, rest, send } from "../decisions.ts";
import type { CandidateDecision, CandidateDecisions, CandidateState, ElectionVariant } from "./decisions.ts";

/*
 * Well-known mistakes in the election. Each replaces one of the recipe's decisions, and returns nothing for
 * the others. A decision either `send`s a request, or `rest`s in a state without one.
 */

type Decide = NonNullable<ElectionVariant["decide"]>;

/**
 * After a lost reply, it creates another znode under a new name. The first znode, if it exists, is orphaned.
 */
export const createsAgain: Decide = (state, event, election) =>
  state.phase === "creating" && event.type === "disconnected" ? election.create(`${state.guid}+`) : undefined;

/** Everybody watches the lowest candidate, so its departure wakes all of them. */
export const watchesLeader: Decide = (state, event, election) => {
  const decision = election.decide(state, event);
  if (decision.state.phase !== "watching" || event.type !== "response" || event.response.error !== null)
    return decision;
  // The recipe has just read the children and would watch its predecessor. So the list is not empty.
  const { guid, node, predecessor } = decision.state;
  return election.watch(guid, node, inSequence(event.response.children)[0] ?? predecessor);
};

/** Everybody watches the list of candidates instead of another candidate. */
export const watchesParent: Decide = (state, event, election) => {
  const { state: next, request } = election.decide(state, event);
  // The watch comes with getChildren, so the candidate skips the request that would watch its predecessor.
  if (next.phase === "watching") return rest({ ...next, phase: "waiting" });
  return request?.op === "getChildren" ? send(next, { ...request, watch: true }) : { state: next, request };
};

/**
 * The candidate assumes that it leads when its predecessor leaves, and does not read the candidates again.
 * But if the second of three candidates leaves, the third then leads beside the first.
 */
export const leadsWhenNotified: Decide = (state, event, election) =>
  state.phase === "waiting" && event.type === "event" ? election.claim(state.guid, state.node) : undefined;

/** The candidate waits for a predecessor that left before the watch was set. */
export const waitsForNobody: Decide = (state, event) =>
  state.phase === "watching" && event.type === "response" ? rest({ ...state, phase: "waiting" }) : undefined;

/**
 * The candidate looks for its GUID even after its session expired, and without a sync. It may find a znode
 * that is being deleted.
 */
export const keepsGuid: Decide = (state, event, election) => {
  const isUnsureOfNode = state.phase === "creating" || (state.phase === "listing" && state.node === null);
  const isInterrupted = event.type === "expired" || event.type === "disconnected";
  if (!isUnsureOfNode || !isInterrupted) return undefined;
  return lookUnsynced(election, { phase: "listing", guid: state.guid, node: null });
};

/**
 * The candidate believes that it leads until it hears otherwise, even across disconnections and new sessions.
 */
export const keepsLeadership: Decide = (state, event) =>
  state.phase === "leading" && (event.type === "disconnected" || event.type === "expired")
    ? rest(state)
    : undefined;

/** With a new session it looks for its old znode, and leads again if a server that lags still shows it. */
export const takesLeadershipBack: Decide = (state, event, election) =>
  event.type === "expired" && hasNode(state)
    ? lookUnsynced(election, { phase: "listing", guid: state.guid, node: state.node })
    : undefined;

/** Reads the children without a sync, so a server that lags may answer with an old list. */
function lookUnsynced(
  election: CandidateDecisions,
  state: Extract<CandidateState, { phase: "listing" }>,
): CandidateDecision {
  return send(state, { op: "getChildren", path: election.path, watch: false, sync: false });
}

function hasNode(
  state: CandidateState,
): state is Extract<CandidateState, { phase: "leading" | "waiting" | "claiming" }> {
  return state.phase === "leading" || state.phase === "waiting" || state.phase === "claiming";
}
