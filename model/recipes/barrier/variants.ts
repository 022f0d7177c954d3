import type { Variants } from "../../specification/index.ts";
import { rest, send } from "../decisions.ts";
import type { BarrierVariant } from "./decisions.ts";

export const variants: Variants<BarrierVariant> = {
  "leaves-early": {
    summary: "a client leaves while others are still working",
    holds: false,
    property: "LeaveTogether",
    source: "the first half of the recipe alone",
    parameters: { clients: 2, "sessions-expire": 0, "connection-losses": 0 },
    decide(state, event, recipe) {
      if (state.phase === "removing" && event.type === "response") return rest({ ...state, phase: "done" });
      if (state.phase === "working" && event.type === "command") return recipe.enter("removing", state.again);
    },
  },
  "enters-early": {
    summary: "a client begins as soon as it has joined, without counting the others",
    holds: false,
    property: "EnterTogether",
    source: "the second half of the recipe alone",
    parameters: { clients: 2, "sessions-expire": 0, "connection-losses": 0 },
    decide(state, event) {
      if (state.phase === "joining" && event.type === "response") return rest({ ...state, phase: "working" });
    },
  },
  "watches-nothing": {
    summary: "a client checks the ready znode without a watch, and is never notified",
    holds: false,
    property: "AllWillBeThrough",
    source: "ZooKeeper Recipes and Solutions, Double Barriers, Enter, step 2",
    parameters: { clients: 2, "sessions-expire": 0, "connection-losses": 0 },
    decide(state, event, recipe) {
      const { state: next, request } = recipe.decide(state, event);
      if (next.phase === "looking for ready" && request?.op === "exists")
        return send(next, { ...request, watch: false });
    },
  },
  "joins-too-late": {
    summary: "a client whose session expired joins again and begins, though the others may be done",
    holds: false,
    property: "LeaveTogether",
    source: "ZooKeeper Recipes and Solutions, Double Barriers, says nothing of sessions that expire",
    parameters: { clients: 2, "sessions-expire": 1, "connection-losses": 0 },
    decide(state, event, recipe) {
      const { state: next, request } = recipe.decide({ ...state, again: false }, event);
      return { state: { ...next, again: state.again || next.again }, request };
    },
  },
  "works-on": {
    summary:
      "a client whose session expired keeps working: its znode is gone, and the others do not wait for it",
    holds: false,
    property: "LeaveTogether",
    source: "ZooKeeper Recipes and Solutions, Double Barriers, says nothing of sessions that expire",
    parameters: { clients: 2, "sessions-expire": 1, "connection-losses": 0 },
    decide(state, event) {
      if (state.phase === "working" && event.type === "expired") return rest(state);
    },
  },
};
