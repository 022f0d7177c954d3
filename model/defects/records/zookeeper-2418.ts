import type { ServerDefect } from "../defect.ts";

export const zookeeper2418: ServerDefect = {
  id: "ZOOKEEPER-2418",
  summary:
    "A leader that synchronizes a learner from its log files leaves out what it has applied, but not yet logged.",
  impact: "replicas diverge",
  needs: "a leader with a slow disk, and a learner that is far behind",
  method: "LearnerHandler.syncFollower",
  since: ["3.5.0"],
  fixedIn: ["3.6.0"],
  explorations: [
    {
      release: "3.5.10",
      fixed: "3.6.0",
      breaks: "SameHistory",
      states: 23,
      bounds: {
        observers: 1,
        slowLeaderDisk: true,
        transactions: 3,
        committedLog: 1,
        logSync: 3,
        crashes: 0,
        departures: 1,
        epochs: 1,
      },
      // With the first fix, a leader never reads its log files. With the second, the learner refuses the gap.
      beside: ["ZOOKEEPER-2846", "ZOOKEEPER-4925"],
      large: "both",
    },
  ],
};
