import type { ServerDefect } from "../defect.ts";

export const observerSync: ServerDefect = {
  id: "observer-sync",
  summary: "An observer serves before it has applied the transactions of its synchronization.",
  impact: "unavailable",
  needs: "an observer that is slow while it joins",
  harmless: "stale reads are legal, and the observer refuses clients that have seen more",
  method: "Learner.syncWithLeader",
  fixedIn: [],
  related: "ZOOKEEPER-3023 is the same defect for followers, and is fixed.",
  proposal: "the fix of ZOOKEEPER-3023 for observers, too",
  explorations: [
    {
      release: "3.9.5",
      breaks: "ServesWhatItSynchronized",
      states: 14,
      bounds: { observers: 1, slowCommits: true, transactions: 1, crashes: 0 },
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: { logs: /Refusing session.* as it has seen zxid/ },
      run: { observers: 1 },
      steps: [
        // The observer C is cut off, and misses a write. A client reads that write at L.
        "wait until quiet",
        "reset C",
        "wait until C is down",
        "write at L",
        "wait for answer 1",
        "read at L",
        "wait for answer 2",
        // C joins again, and serves while its thread that applies the write is stopped.
        { decisive: ["break at CommitProcessor.processWrite on C"] },
        "undo reset C",
        "wait until C serves",
        { decisive: ["wait for break"], otherwise: ["wait 2s"] },
        // The reader moves to C. C refuses it for having seen the write, which the synchronization has
        // brought.
        "read at C",
        "wait for answer 3 or 3s",
        "continue",
        "end",
      ],
    },
  ],
};
