import type { DefectFinding } from "../../../results/index.ts";

export const observerSync: DefectFinding = {
  id: "observer-sync",
  title: "An observer serves before it has applied its synchronization",
  narrative: [
    "The observer C is cut off. A client writes, and another reads that write at the leader.",
    "C joins, and gets the write with a DIFF.",
    "C starts to serve, and only then hands the write to its CommitProcessor.",
    "Until that thread has applied the write, C serves the old tree.",
    "It refuses the reader, which has seen no more than what the synchronization brought.",
  ],
  places: [
    {
      file: "server/quorum/Learner",
      method: "syncWithLeader",
      release: "3.9.5",
      line: 866,
      says: "After `zk.startup()`, `syncWithLeader` only queues the committed transactions of an observer.",
    },
  ],
  fix: "An observer must apply the committed transactions at NEWLEADER, as followers do since 3.9.3.",
  likelihood: "Common but brief, and mild: it lasts as long as the observer needs to apply the DIFF.",
  related: "ZOOKEEPER-3023 is the same defect for followers, and is fixed.",
};
