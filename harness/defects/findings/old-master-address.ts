import type { DefectFinding } from "../../../results/index.ts";

export const oldMasterAddress: DefectFinding = {
  id: "old-master-address",
  title: "With observer masters, an observer never looks up a voter's address again",
  narrative: [
    "The servers know each other by name, and observerMasterPort is set.",
    "An observer reads its configuration, and notes one IP address for each voter.",
    "The voters restart with new addresses, as they do in Kubernetes. They find each other, and elect a leader.",
    "The observer takes part in that election, but then calls only the old addresses. It serves no client until it restarts.",
  ],
  places: [
    {
      file: "server/quorum/QuorumPeer",
      method: "updateObserverMasterList",
      release: "3.9.5",
      line: 2366,
      says: "It copies one resolved address of each voter. It runs only when the configuration changes.",
    },
  ],
  fix: "The list should keep all host names of each voter, and the observer should resolve them before each attempt, as it does for a leader.",
  likelihood:
    "It needs observerMasterPort, which is off by default. Where each restart changes a server's address, one rolling restart of the voters is enough.",
};
