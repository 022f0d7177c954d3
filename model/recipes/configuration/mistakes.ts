import { rest, send } from "../decisions.ts";
import type { ReaderDecisions } from "./decisions.ts";

/** The reader reads without a watch, then sets one with a second read and ignores its result. */
export function watchesLate(recipe: ReaderDecisions, path: string): ReaderDecisions {
  return {
    ...recipe,
    decide(state, event) {
      if (state.phase === "settled" && event.type === "response") return rest(state);
      const decision = recipe.decide(state, event);
      if (decision.request?.op === "getData")
        return send(decision.state, { ...decision.request, watch: false });
      return state.phase === "reading" && decision.state.phase === "settled"
        ? send(decision.state, { op: "exists", path, watch: true, sync: false })
        : decision;
    },
  };
}

/** In a new session, the reader keeps its old value, though its watch ended with the old session. */
export function forgetsWatch(recipe: ReaderDecisions): ReaderDecisions {
  return {
    ...recipe,
    decide: (state, event) =>
      state.phase === "settled" && event.type === "expired" ? rest(state) : recipe.decide(state, event),
  };
}
