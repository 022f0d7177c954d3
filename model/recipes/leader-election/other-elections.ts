import { childPath } from "../../sequential/index.ts";
import { rest, send } from "../decisions.ts";
import type { RecipeRequest } from "../service/index.ts";
import { outOfElection, type CandidateDecision, type ElectionVariant } from "./decisions.ts";

/*
 * Two elections without a queue of sequential znodes. They reuse the states and commands of the recipe
 * (decisions.ts), so that the same model can check them.
 */

type Decide = NonNullable<ElectionVariant["decide"]>;

/** The name of the single znode. It serves as every candidate's own `node` and as its `predecessor`. */
const node = "leader";

/**
 * An election with one plain ephemeral znode: the client that creates it leads, and the others watch it
 * (Junqueira & Reed, "ZooKeeper: Distributed Process Coordination", ch. 3, master election). Correct, but
 * every departure wakes everybody.
 *
 * The znode's data is the candidate's GUID, so a candidate can recognise its znode after an unanswered
 * create. The creator reads the znode again to get the token. `ephemeral` false is the mistake: nothing
 * removes a dead leader's znode.
 */
export function singleNode({ ephemeral }: { readonly ephemeral: boolean }): Decide {
  return (state, event, { path }) => {
    const leaderPath = childPath(path, node);
    const create = (guid: string): CandidateDecision =>
      send(
        { phase: "creating", guid },
        { op: "create", path: leaderPath, data: guid, ephemeral, sequential: false },
      );
    // Reads sync first, because this server may not yet have applied the candidate's own create.
    const read: RecipeRequest = { op: "getData", path: leaderPath, watch: false, sync: true };
    const remove = (guid: string): CandidateDecision =>
      send({ phase: "leaving", guid, node }, { op: "delete", path: leaderPath, version: -1 });
    if (event.type === "expired") return rest(outOfElection);
    if (state.phase === "out") {
      return event.type === "command" && event.command === "join" ? create(event.tag) : rest(state);
    }
    const { guid } = state;
    const watch = (): CandidateDecision =>
      send({ phase: "watching", guid, node, predecessor: node }, { ...read, watch: true });
    const claim = (): CandidateDecision => send({ phase: "claiming", guid, node }, read);
    switch (state.phase) {
      case "creating":
        // An error means that the znode exists. After a success or a lost reply, it may be this client's.
        return event.type === "response" && event.response.error !== null ? watch() : claim();
      case "claiming":
      case "watching":
        if (event.type === "disconnected") return claim();
        if (event.type !== "response") break;
        // Both phases have read the znode. If it is gone, nobody leads.
        if (event.response.error !== null) return create(guid);
        if (event.response.data === guid)
          return rest({ phase: "leading", guid, node, token: event.response.czxid });
        // Another client leads. The read of "claiming" has set no watch, so the client cannot wait yet.
        return state.phase === "claiming" ? watch() : rest({ ...state, phase: "waiting" });
      case "waiting":
        if (event.type === "event") return watch();
        break;
      case "leading":
        if (event.type === "command" && event.command === "resign") return remove(guid);
        if (event.type === "disconnected") return claim();
        break;
      case "leaving": {
        // The znode may belong to another client by now, so check before deleting again.
        if (event.type === "disconnected") return send(state, read);
        if (event.type !== "response") break;
        const { request, response } = event;
        const isStillOwner = request.op === "getData" && response.error === null && response.data === guid;
        return isStillOwner ? remove(guid) : rest(outOfElection);
      }
    }
    return rest(state);
  };
}

/**
 * Each candidate asks its own process's memory, which always says that nobody else leads. No request leaves
 * the process.
 */
export const inMemory: Decide = (state, event) => {
  if (event.type !== "command") return rest(state);
  if (event.command === "resign") return rest(outOfElection);
  return rest({ phase: "leading", guid: event.tag, node: event.tag, token: 1 });
};
