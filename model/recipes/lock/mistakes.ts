import { childPath } from "../../sequential/index.ts";
import { rest, send, type Decision, type Decisions } from "../decisions.ts";
import type { RecipeRequest } from "../service/index.ts";
import type { LockDecisions, LockState } from "./decisions.ts";

/*
 * Well-known mistakes in locks.
 */

/** The client waits for a znode that was deleted before the watch was set. */
export function waitsForNobody(recipe: LockDecisions): LockDecisions {
  return {
    ...recipe,
    decide(state, event) {
      if (state.phase !== "watching" || event.type !== "response" || event.response.error === null)
        return recipe.decide(state, event);
      // The request for the watch has failed with NoNode. The recipe would now read the queue again.
      const { tag, mode, node } = state;
      return rest({ phase: "waiting", tag, mode, node });
    },
  };
}

/** The client keeps what it holds. */
export function releasesNever(recipe: LockDecisions): LockDecisions {
  return { ...recipe, commands: (state) => (state.phase === "holding" ? [] : recipe.commands(state)) };
}

/** The name of the one znode of `fixedPath`. */
const node = "held";

/**
 * The lock found in many code bases: one ephemeral znode at a fixed path. A release deletes that path, no
 * matter who owns it by then. With `givesUp`, a waiting client may give up and release, like code that
 * releases in a `finally`.
 *
 * A client creates the znode with its own tag as the data. If that fails, it reads and watches the znode.
 * With its own tag there, it holds the lock; with another, it waits; and if the znode is gone, it creates it
 * again. The states are those of the real recipe, so this read has the phase "listing".
 */
export function fixedPath(
  path: string,
  { givesUp }: { readonly givesUp: boolean },
): Decisions<LockState, "acquire-write" | "release" | "give-up"> {
  const lockPath = childPath(path, node);
  const mode = "write";
  const create = (tag: string): Decision<LockState> =>
    send(
      { phase: "creating", tag, mode },
      { op: "create", path: lockPath, data: tag, ephemeral: true, sequential: false },
    );
  const readOwner = (tag: string): Decision<LockState> =>
    send({ phase: "listing", tag, mode, node }, { op: "getData", path: lockPath, watch: true, sync: true });
  const remove: RecipeRequest = { op: "delete", path: lockPath, version: -1 };
  return {
    start: { phase: "free" },
    commands({ phase }) {
      if (phase === "free") return ["acquire-write"];
      if (phase === "waiting") return givesUp ? ["give-up"] : [];
      return phase === "holding" ? ["release"] : [];
    },
    decide(state, event) {
      if (state.phase === "free") return event.type === "command" ? create(event.tag) : rest(state);
      const { tag } = state;
      if (state.phase === "releasing") {
        // The delete is repeated until it is answered. If the first one took effect and only its reply was
        // lost, the second can remove the next holder's znode.
        return event.type === "response" ? rest({ phase: "free" }) : send(state, remove);
      }
      // The command is "release" or "give-up". The mistake is to delete without a look at the owner: if this
      // client was only waiting, or its session has expired, the znode may belong to another.
      if (event.type === "command" || (event.type === "expired" && state.phase === "holding")) {
        return send({ phase: "releasing", tag, mode, node }, remove);
      }
      if (event.type === "expired") return rest({ phase: "free" });
      // After a watch event or a disconnection, the znode's data shows who holds the lock.
      if (event.type !== "response") return readOwner(tag);
      const { request, response } = event;
      if (request.op === "create") {
        return response.error === null ? rest({ phase: "holding", tag, mode, node }) : readOwner(tag);
      }
      // This is the response to `readOwner`.
      if (response.error !== null) return create(tag);
      return rest({ phase: response.data === tag ? "holding" : "waiting", tag, mode, node });
    },
  };
}
