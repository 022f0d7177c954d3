import type { ServerDefect } from "../defect.ts";

export const zookeeper2832: ServerDefect = {
  id: "ZOOKEEPER-2832",
  summary:
    "A follower that receives a snapshot keeps newer transactions in its log, and applies them after a restart.",
  impact: "replicas diverge",
  needs: "crashes",
  method: "LearnerHandler.run",
  // The tracker has it open. 3.5 sends TRUNC instead of the snapshot.
  fixedIn: ["3.5.0"],
  explorations: [
    {
      release: "3.4.14",
      fixed: "3.5.3",
      breaks: "SameHistory",
      states: 19,
      bounds: { crashes: 2, committedLog: 1, snapshots: 1 },
      large: "both",
    },
  ],
};
