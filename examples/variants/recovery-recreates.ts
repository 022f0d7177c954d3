// zabcheck explore leader-election --variant ./recovery-recreates.ts
import type { ElectionVariant } from "zabcheck/model/recipes";

export default {
  summary: "a second lost connection, while a candidate looks for its GUID, repeats the create",
  decide(state, event, election) {
    if (state.phase === "listing" && state.node === null && event.type === "disconnected")
      return election.create(state.guid);
  },
} satisfies ElectionVariant;
