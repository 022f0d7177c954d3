import type { ServerDefect } from "../defect.ts";

export const acceptedEpoch: ServerDefect = {
  id: "accepted-epoch",
  summary:
    "A server that accepted a newer epoch, which then got no leader, cannot follow the leader of an older one.",
  loses: "a server",
  needs: "two elections that fail",
  method: "Learner.registerWithLeader",
  fixedIn: [],
  proposal: "a leader ends its term when a server tells it of a newer epoch",
  explorations: [
    {
      release: "3.9.5",
      breaks: "CanJoin",
      states: 8,
      bounds: { crashesInDiscovery: true, crashes: 2, transactions: 0 },
    },
  ],
};
