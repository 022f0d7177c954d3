import type { Variants } from "../../specification/index.ts";
import { rest, send } from "../decisions.ts";
import type { MembershipVariant } from "./decisions.ts";

export const variants: Variants<MembershipVariant> = {
  "watch-after-read": {
    summary:
      "a client reads the list of members and only then sets its watch, so it misses a change in between",
    holds: false,
    property: "ListIsRight",
    source: "address lists with a watch as an afterthought",
    parameters: { clients: 2, "sessions-expire": 0, "connection-losses": 0 },
    consumer: {
      decide(state, event, recipe) {
        // It ignores the response to the second read, which only sets the watch.
        if (state.phase === "settled" && event.type === "response") return rest(state);
        const { state: next, request } = recipe.decide(state, event);
        if (request?.op === "getChildren") return send(next, { ...request, watch: false });
        if (state.phase === "reading" && next.phase === "settled")
          return send(next, { op: "getChildren", path: recipe.path, watch: true, sync: false });
      },
    },
  },
  "persistent-members": {
    summary: "members are persistent znodes: one that died stays on the list",
    holds: false,
    property: "NoDeadMember",
    source: "registries without ephemeral znodes",
    parameters: { clients: 2, "sessions-expire": 1, "connection-losses": 0 },
    member: {
      decide(state, event, recipe) {
        const { state: next, request } = recipe.decide(state, event);
        if (request?.op === "create") return send(next, { ...request, ephemeral: false });
      },
    },
  },
  "unanswered-join": {
    summary: "a client takes a lost connection for a success, although its create may never have arrived",
    holds: false,
    property: "MemberHasZnode",
    source: "ZooKeeper FAQ, recoverable errors",
    parameters: { clients: 2, "sessions-expire": 0, "connection-losses": 1 },
    member: {
      decide(state, event) {
        if (state.phase === "joining" && event.type === "disconnected") return rest({ phase: "member" });
      },
    },
  },
};
