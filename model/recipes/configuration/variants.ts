import type { Variants } from "../../specification/index.ts";
import { rest, send } from "../decisions.ts";
import type { ConfigurationVariant } from "./decisions.ts";

export const variants: Variants<ConfigurationVariant> = {
  "watch-after-read": {
    summary: "a reader sets its watch after it read: an update between the two is missed forever",
    holds: false,
    property: "LastValueSeen",
    source: "reading and watching as two calls",
    parameters: { clients: 2, "sessions-expire": 0, "connection-losses": 0, updates: 2 },
    reader: {
      decide(state, event, recipe) {
        // It ignores the response to the second read, which only sets the watch.
        if (state.phase === "settled" && event.type === "response") return rest(state);
        const { state: next, request } = recipe.decide(state, event);
        if (request?.op === "getData") return send(next, { ...request, watch: false });
        if (state.phase === "reading" && next.phase === "settled")
          return send(next, { op: "exists", path: recipe.path, watch: true, sync: false });
      },
    },
  },
  "watch-lost-with-session": {
    summary: "a reader whose session expired does not read again: its watch is gone with the session",
    holds: false,
    property: "LastValueSeen",
    source: "ZooKeeper Programmer's Guide: watches belong to a session",
    parameters: { clients: 2, "sessions-expire": 1, "connection-losses": 0, updates: 1 },
    reader: {
      decide(state, event) {
        if (state.phase === "settled" && event.type === "expired") return rest(state);
      },
    },
  },
  "unanswered-write": {
    summary: "the writer takes a lost connection for a success, although its write may never have arrived",
    holds: false,
    property: "WriteIsStored",
    source: "ZooKeeper FAQ, recoverable errors",
    parameters: { clients: 2, "sessions-expire": 0, "connection-losses": 1, updates: 1 },
    writer: { decide: (_, event) => (event.type === "disconnected" ? rest({ phase: "idle" }) : undefined) },
  },
};
