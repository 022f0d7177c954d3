import type { ServerDefect } from "../defect.ts";

export const zookeeper2307: ServerDefect = {
  id: "ZOOKEEPER-2307",
  summary:
    "A server has a new epoch in memory before it is on disk: after an error of the disk it forgets it, or refuses to start.",
  impact: "cannot restart",
  needs: "a disk error during an election",
  method: "QuorumPeer.setAcceptedEpoch",
  fixedIn: ["3.5.8", "3.6.3", "3.7.0"],
  mechanisms: [
    {
      trigger: "disk-error-in-election",
      symptoms: ["accepted-epoch-forgotten", "accepted-epoch-behind", "refuses-accepted-epoch"],
    },
  ],
  logPatterns: [
    {
      kind: "refuses-accepted-epoch",
      pattern: /The accepted epoch, \S+ is less than the current epoch/,
      summary: "It ended between writing its two epochs, and refuses to start.",
      preventsStart: true,
    },
  ],
};
