import type { ServerDefect } from "../defect.ts";

export const startZxid: ServerDefect = {
  id: "start-zxid",
  summary:
    "A new leader takes the zxid of a client's first write for the start of its epoch, and believes that it has applied that write.",
  loses: "agreement",
  needs: "a new leader that pauses while it starts",
  method: "Leader.startZkServer",
  fixedIn: [],
  proposal: "the leader sets its zxid before it starts the server",
  explorations: [{ release: "3.9.5", breaks: "SameHistory", states: 15, bounds: { slowStart: true } }],
};
