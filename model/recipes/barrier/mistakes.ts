import { rest, send } from "../decisions.ts";
import type { ParticipantDecisions, ParticipantState } from "./decisions.ts";

/*
 * Mistakes in double barriers. Each changes one of the recipe's decisions.
 */

type Mistake = (recipe: ParticipantDecisions) => ParticipantDecisions;

/** A client that has finished removes its znode and leaves, even if others are still working. */
export const leavesEarly: Mistake = (recipe) => ({
  ...recipe,
  decide(state, event) {
    if (state.phase === "removing" && event.type === "response") return rest({ ...state, phase: "done" });
    const decision = recipe.decide(state, event);
    const beginsToLeave = state.phase === "working" && decision.state.phase === "looking for others";
    if (!beginsToLeave) return decision;
    // After a disconnection the recipe sends the request of its phase again, which here is the delete.
    return recipe.decide({ ...state, phase: "removing" }, { type: "disconnected" });
  },
});

/** The client starts working as soon as it has joined. */
export const entersEarly: Mistake = (recipe) => ({
  ...recipe,
  decide: (state, event) =>
    state.phase === "joining" && event.type === "response"
      ? rest({ ...state, phase: "working" })
      : recipe.decide(state, event),
});

/** The client waits for a notification without setting a watch. */
export const watchesNothing: Mistake = (recipe) => ({
  ...recipe,
  decide(state, event) {
    const { state: next, request } = recipe.decide(state, event);
    return next.phase === "looking for ready" && request?.op === "exists"
      ? send(next, { ...request, watch: false })
      : { state: next, request };
  },
});

/**
 * After its session expires, the client joins as if for the first time, though the others may have finished.
 */
export const joinsTooLate: Mistake = (recipe) => ({
  ...recipe,
  decide(state, event) {
    const { state: next, request } = recipe.decide({ ...state, again: false }, event);
    const again = state.again || next.again;
    return { state: { ...next, again } satisfies ParticipantState, request };
  },
});

/** After its session expires, the client keeps working, though the others no longer wait for it. */
export const worksOn: Mistake = (recipe) => ({
  ...recipe,
  decide: (state, event) =>
    state.phase === "working" && event.type === "expired" ? rest(state) : recipe.decide(state, event),
});
