import { childPath, nodeName } from "../../sequential/index.ts";
import type { Variant } from "../../specification/index.ts";
import type { Zxid } from "../../zxid.ts";
import { inSequence, rest, send, type Decision, type RecipeEvent } from "../decisions.ts";
import type { RecipeResponse } from "../service/index.ts";
import type { ClientChanges, CorrectClient } from "../variant.ts";

/*
 * The leader-election recipe.
 *
 * This is ZooKeeper's own recipe ("ZooKeeper Recipes and Solutions", Leader Election; Hunt et al., USENIX ATC
 * 2010, §2.4). Each candidate creates an ephemeral sequential znode, and the lowest leads. Each watches only
 * its predecessor, and reads the children again on every notification. Two additions handle lost replies and
 * expired sessions. A GUID in the znode's name lets a client find its znode after a lost reply (Curator's
 * protected create). The znode's czxid is the fencing token.
 *
 *   out -> creating -> listing -> claiming -> leading -> leaving -> out
 *                       ^   |
 *                       |   v  (it has a predecessor)
 *                 waiting <- watching
 *
 * An expired session leads to `out` from every phase.
 *
 * Differs: when a leader loses its connection, it stops believing that it leads and checks again, since it
 * cannot tell a short disconnection from one that ends its session. A waiting candidate keeps waiting: its
 * watch is set again.
 */

/** What a candidate knows. Znodes are named by their last path element. */
export type CandidateState =
  /** It has no znode, as far as it knows, and wants none. */
  | { readonly phase: "out" }
  | { readonly phase: "creating"; readonly guid: string }
  /** It reads the candidates. `node` is its own, null while it cannot know whether it was created. */
  | { readonly phase: "listing"; readonly guid: string; readonly node: string | null }
  /** It has asked for a watch on its predecessor. Once that is set, it is `waiting`. */
  | { readonly phase: "watching"; readonly guid: string; readonly node: string; readonly predecessor: string }
  | { readonly phase: "waiting"; readonly guid: string; readonly node: string; readonly predecessor: string }
  /** It is the lowest, and reads its own Stat for the token. */
  | { readonly phase: "claiming"; readonly guid: string; readonly node: string }
  | { readonly phase: "leading"; readonly guid: string; readonly node: string; readonly token: Zxid }
  | { readonly phase: "leaving"; readonly guid: string; readonly node: string };

/** `join`: it stands for election. `resign`: it stops leading. */
export type CandidateCommand = "join" | "resign";

export type CandidateDecision = Decision<CandidateState>;
export type CandidateDecisions = CorrectClient<CandidateState, CandidateCommand> & Election;

/**
 * The election with a change: `zabcheck explore leader-election --variant ./my-variant.ts`.
 *
 * @example
 * import type { ElectionVariant } from "zabcheck/model/recipes";
 *
 * export default {
 *   summary: "a candidate leads as soon as its predecessor leaves",
 *   decide(state, event, election) {
 *     if (state.phase === "waiting" && event.type === "event") return election.claim(state.guid, state.node);
 *   },
 * } satisfies ElectionVariant;
 */
export interface ElectionVariant
  extends Variant, ClientChanges<CandidateState, CandidateCommand, CandidateDecisions> {
  /** The resource by default. */
  readonly guard?: Guard;
}

/** Who checks the fencing token of a write: the resource, the client before it writes, or nobody. */
export type Guard = "resource" | "client" | "nobody";

export const outOfElection: CandidateState = { phase: "out" };

/** One candidate of the election whose candidates are children of `path`. */
export function candidateDecisions(path: string): CandidateDecisions {
  const election = electionAt(path);
  return {
    ...election,
    phases: ["out", "creating", "listing", "watching", "waiting", "claiming", "leading", "leaving"],
    allCommands: ["join", "resign"],
    start: outOfElection,
    commands({ phase }) {
      if (phase === "out") return ["join"];
      return phase === "leading" ? ["resign"] : [];
    },
    decide: (state, event) => decide(election, state, event),
  };
}

/**
 * A candidate's steps below one path. Each returns its next state and the request to send. `guid` identifies
 * the candidacy, and `node` is the name of the candidate's own znode.
 */
interface Election {
  readonly path: string;
  /** Creates its ephemeral sequential znode, whose name begins with the GUID. */
  create(guid: string): CandidateDecision;
  /** Syncs first if a create may have taken effect that this server has not yet applied. */
  list(guid: string, node: string | null): CandidateDecision;
  watch(guid: string, node: string, predecessor: string): CandidateDecision;
  /** Checks that its own znode exists, as the last step before it leads. */
  claim(guid: string, node: string): CandidateDecision;
  /** Deletes its own znode. */
  leave(guid: string, node: string): CandidateDecision;
}

function electionAt(path: string): Election {
  const pathOf = (node: string): string => childPath(path, node);
  return {
    path,
    create: (guid) =>
      send(
        { phase: "creating", guid },
        { op: "create", path: pathOf(candidatePrefix(guid)), data: "", ephemeral: true, sequential: true },
      ),
    list: (guid, node) =>
      send({ phase: "listing", guid, node }, { op: "getChildren", path, watch: false, sync: node === null }),
    watch: (guid, node, predecessor) =>
      send(
        { phase: "watching", guid, node, predecessor },
        { op: "exists", path: pathOf(predecessor), watch: true, sync: false },
      ),
    claim: (guid, node) =>
      send(
        { phase: "claiming", guid, node },
        { op: "exists", path: pathOf(node), watch: false, sync: false },
      ),
    leave: (guid, node) =>
      send({ phase: "leaving", guid, node }, { op: "delete", path: pathOf(node), version: -1 }),
  };
}

/** The path to request in a create; the server appends ten digits. */
function candidatePrefix(guid: string): string {
  return `${guid}-candidate-`;
}

/** The next state and request. An event that does not apply leaves the state unchanged. */
function decide(
  election: Election,
  state: CandidateState,
  event: RecipeEvent<CandidateCommand>,
): CandidateDecision {
  if (event.type === "expired") return rest(outOfElection);
  switch (state.phase) {
    case "out":
      return event.type === "command" && event.command === "join" ? election.create(event.tag) : rest(state);
    case "creating":
      // The create may have taken effect. A second one could leave a znode that blocks the queue, so the
      // candidate first looks for its GUID among the children.
      if (event.type === "disconnected") return election.list(state.guid, null);
      if (event.type !== "response") break;
      return event.response.error === null
        ? election.list(state.guid, nodeName(event.response.path))
        : election.create(state.guid);
    case "listing":
      if (event.type === "disconnected") return election.list(state.guid, state.node);
      if (event.type === "response") return decideFromChildren(election, state, childrenIn(event.response));
      break;
    case "watching":
      if (event.type === "disconnected") return election.list(state.guid, state.node);
      if (event.type !== "response") break;
      // An error means that the predecessor is already gone, so its deletion will wake nobody.
      return event.response.error === null
        ? rest({ ...state, phase: "waiting" })
        : election.list(state.guid, state.node);
    case "waiting":
      // The predecessor has left, but it need not have been the leader. Only the list shows who is first.
      if (event.type === "event") return election.list(state.guid, state.node);
      break;
    case "claiming":
      if (event.type === "disconnected") return election.list(state.guid, state.node);
      if (event.type !== "response") break;
      return event.response.error === null
        ? rest({ ...state, phase: "leading", token: event.response.czxid })
        : rest(outOfElection);
    case "leading":
      if (event.type === "command" && event.command === "resign")
        return election.leave(state.guid, state.node);
      if (event.type === "disconnected") return election.list(state.guid, state.node);
      break;
    case "leaving":
      // A repeated delete is safe, because no other candidate's znode can have this name.
      if (event.type === "disconnected") return election.leave(state.guid, state.node);
      if (event.type === "response") return rest(outOfElection);
      break;
  }
  return rest(state);
}

function childrenIn(response: RecipeResponse): readonly string[] {
  return response.error === null ? response.children : [];
}

/** Decides from the list of candidates: this one has no znode, leads, or has a predecessor to watch. */
function decideFromChildren(
  election: Election,
  { guid, node: known }: Extract<CandidateState, { phase: "listing" }>,
  children: readonly string[],
): CandidateDecision {
  const candidates = inSequence(children);
  const node = candidates.find((candidate) => candidate.startsWith(candidatePrefix(guid)));
  // Either an unanswered create had no effect, or the znode that the candidate had is gone.
  if (node === undefined) return known === null ? election.create(guid) : rest(outOfElection);
  const predecessor = candidates[candidates.indexOf(node) - 1];
  return predecessor === undefined ? election.claim(guid, node) : election.watch(guid, node, predecessor);
}

/**
 * What a leader should do, given its token and the tokens that the guarded resource has accepted. Returns the
 * list to write, conditional on the version read; "accepted" if its token is already there; or "deposed" if a
 * later leader wrote.
 */
export function acceptToken(tokens: readonly Zxid[], token: Zxid): readonly Zxid[] | "accepted" | "deposed" {
  const last = tokens.at(-1);
  if (last === undefined || last < token) return [...tokens, token];
  return last === token ? "accepted" : "deposed";
}
