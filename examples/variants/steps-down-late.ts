// zabcheck explore leader-election --variant ./steps-down-late.ts
import { rest, send, type ElectionVariant } from "zabcheck/model/recipes";

export default {
  summary: "a leader that resigns believes that it leads until its delete is answered",
  decide(state, event, election) {
    if (state.phase !== "leading") return;
    if (event.type === "command") return send(state, election.leave(state.guid, state.node).request!);
    if (event.type === "response") return rest({ phase: "out" });
  },
} satisfies ElectionVariant;
