import type { ServerDefect } from "../defect.ts";

export const zookeeper2872: ServerDefect = {
  id: "ZOOKEEPER-2872",
  summary: "A follower that received a snapshot does not sync it to its disk, and loses it with the power.",
  impact: "lost writes",
  needs: "a power cut",
  deviations: ["files-not-synced"],
  method: "Learner.syncWithLeader",
  fixedIn: ["3.5.10", "3.6.0"],
  explorations: [
    {
      release: "3.5.9",
      fixed: "3.5.10",
      breaks: "ReadIsKept",
      states: 12,
      bounds: { departures: 2, committedLog: 1, powerCuts: true },
      // Its patch syncs every snapshot.
      beside: ["ZOOKEEPER-2310"],
      large: "both",
    },
  ],
};
