import { rest, send } from "../decisions.ts";
import type { MemberListDecisions } from "./decisions.ts";

/** The consumer reads the list without a watch, then sets one with a second read and ignores its result. */
export function watchesLate(recipe: MemberListDecisions): MemberListDecisions {
  return {
    ...recipe,
    decide(state, event) {
      // This is the response to the second read.
      if (state.phase === "settled" && event.type === "response") return rest(state);
      const { state: next, request } = recipe.decide(state, event);
      if (request?.op === "getChildren") return send(next, { ...request, watch: false });
      const hasJustSettled = state.phase === "reading" && next.phase === "settled";
      if (hasJustSettled && event.type === "response" && event.request.op === "getChildren")
        return send(next, { ...event.request, watch: true });
      return { state: next, request };
    },
  };
}
