import type { ServerDefect } from "../defect.ts";

export const zookeeper4785: ServerDefect = {
  id: "ZOOKEEPER-4785",
  summary:
    "A follower acknowledges a new leader before the synchronized transactions are in its memory, and can later lead without them.",
  impact: "dirty reads",
  needs: "a leader dies while it synchronizes a follower",
  seenOn: ["3.8.6", "3.9.2"],
  method: "Learner.syncWithLeader",
  fixedIn: ["3.9.3"],
  explorations: [{ release: "3.8.6", fixed: "3.9.3", breaks: "ReadIsKept", states: 14 }],
  reproductions: [
    {
      shows: { violates: "acknowledged-writes" },
      affected: ["3.8.6"],
      // 3.9.3 has ZOOKEEPER-4925, which the same steps show.
      unaffected: ["3.9.4"],
      steps: "from the model",
    },
  ],
};
