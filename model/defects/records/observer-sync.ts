import type { ServerDefect } from "../defect.ts";

export const observerSync: ServerDefect = {
  id: "observer-sync",
  summary: "An observer serves before it has applied the transactions of its synchronization.",
  loses: "time",
  needs: "an observer that is slow while it joins",
  method: "Learner.syncWithLeader",
  fixedIn: [],
  proposal: "the fix of ZOOKEEPER-3023 for observers, too",
  explorations: [
    {
      release: "3.9.5",
      breaks: "ServesWhatItSynchronized",
      states: 13,
      bounds: { observers: 1, slowCommits: true, transactions: 1, crashes: 0 },
    },
  ],
};
