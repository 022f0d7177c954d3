import type { ServerDefect } from "../defect.ts";

export const zookeeper2846: ServerDefect = {
  id: "ZOOKEEPER-2846",
  summary:
    "A leader that synchronizes a follower from its log files sends what was never committed, or leaves out what it got by a snapshot.",
  loses: "acknowledged writes",
  needs: "elections, a slow connection, and crashes",
  seenOn: ["3.9.5"],
  method: "ZKDatabase.getProposalsFromTxnLog",
  since: ["3.5.0"],
  fixedIn: [],
  proposal: "the leader sends a snapshot, as with snapshotSizeFactor=-1",
  explorations: [
    {
      release: "3.9.5",
      breaks: "SynchronizationSucceeds",
      states: 18,
      bounds: { transactions: 3, crashes: 0, departures: 2, committedLog: 1, logSync: 2 },
      large: "both",
    },
  ],
};
