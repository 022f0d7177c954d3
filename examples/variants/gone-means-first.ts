// zabcheck explore leader-election --variant ./gone-means-first.ts
import type { ElectionVariant } from "zabcheck/model/recipes";

export default {
  summary: "a candidate whose predecessor is already gone leads without reading the list again",
  decide(state, event, election) {
    if (state.phase === "watching" && event.type === "response" && event.response.error === "NoNode")
      return election.claim(state.guid, state.node);
    return election.decide(state, event);
  },
} satisfies ElectionVariant;
