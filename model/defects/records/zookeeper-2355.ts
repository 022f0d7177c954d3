import type { ServerDefect } from "../defect.ts";

export const zookeeper2355: ServerDefect = {
  id: "ZOOKEEPER-2355",
  summary:
    "A follower that loses its leader in the middle of DIFF believes that it has all of it, so that an ephemeral znode survives its session.",
  impact: "lost writes",
  needs: "a leader dies while it synchronizes a follower",
  seenOn: ["3.4.10", "3.5.3"],
  method: "Learner.syncWithLeader",
  fixedIn: ["3.4.11", "3.5.4"],
  mechanisms: [{ trigger: "sync-interrupted", symptoms: ["history-changed", "surviving-ephemeral"] }],
  explorations: [
    { release: "3.4.10", fixed: "3.4.11", breaks: "SameHistory", states: 11 },
    { release: "3.5.3", fixed: "3.5.4", breaks: "SameHistory", states: 11 },
  ],
  reproductions: [
    {
      shows: { violates: "final-agreement" },
      impact: "replicas diverge",
      affected: ["3.4.10"],
      unaffected: ["3.4.11"],
      steps: "from the model",
    },
  ],
};
