import { childPath } from "../../sequential/index.ts";
import { rest, send, type Decision } from "../decisions.ts";
import type { RecipeRequest } from "../service/index.ts";
import type { LockState, LockVariant } from "./decisions.ts";

/** The name of the lock's one znode. */
const node = "held";

/**
 * The lock found in many code bases: one ephemeral znode at a fixed path. A release deletes that path, no
 * matter who owns it by then.
 *
 * A client creates the znode with its own tag as the data. If that fails, it reads and watches the znode.
 * With its own tag there, it holds the lock; with another, it waits; and if the znode is gone, it creates it
 * again. The states are those of the real recipe, so this read has the phase "listing".
 */
export const fixedPath: NonNullable<LockVariant["decide"]> = (state, event, { path }) => {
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
};
