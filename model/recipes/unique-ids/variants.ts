import type { Variants } from "../../specification/index.ts";
import { rest, send } from "../decisions.ts";
import type { UniqueIdsVariant } from "./decisions.ts";

export const variants: Variants<UniqueIdsVariant> = {
  "counter-version": {
    summary:
      "each client writes to one shared znode and takes its new version as the id, which is also correct",
    holds: true,
    idsFrom: "versions",
  },
  "read-then-write": {
    summary:
      "a client reads a counter and writes it back without checking its version, so two can get the same id",
    holds: false,
    property: "Unique",
    source: "a read and an unconditional write as one operation",
    parameters: { clients: 2, "sessions-expire": 0, "connection-losses": 0 },
    idsFrom: "versions",
    decide(state, event, { path }) {
      if (event.type === "command")
        return send({ phase: "taking" }, { op: "getData", path, watch: false, sync: true });
      if (state.phase !== "taking" || event.type !== "response" || event.response.error !== null) return;
      const { request, response } = event;
      if (request.op === "setData") return rest({ phase: "given", id: Number(request.data) });
      return send(state, { op: "setData", path, data: String(Number(response.data) + 1), version: -1 });
    },
  },
};
