import { childPath } from "../../sequential/index.ts";
import { inSequence, rest, send } from "../decisions.ts";
import type { ConsumerDecisions } from "./decisions.ts";

/** The consumer takes an arbitrary element from the list, and ignores the result of the delete. */
export function takesAny(recipe: ConsumerDecisions, queue: string): ConsumerDecisions {
  return {
    ...recipe,
    decide(state, event) {
      if (event.type !== "response") return recipe.decide(state, event);
      if (state.phase === "deleting") return rest({ phase: "processing", element: state.element });
      if (state.phase !== "listing" || event.response.error !== null) return recipe.decide(state, event);
      const last = inSequence(event.response.children).at(-1);
      return last === undefined
        ? rest({ phase: "idle" })
        : send(
            { phase: "deleting", element: last },
            { op: "delete", path: childPath(queue, last), version: -1 },
          );
    },
  };
}
