import type { ServerDefect } from "../defect.ts";

export const zookeeper1653: ServerDefect = {
  id: "ZOOKEEPER-1653",
  summary:
    "A server that ends after it logged transactions of a new epoch, and before it wrote the epoch, refuses to start.",
  impact: "cannot restart",
  needs: "a crash while a server joins",
  deviations: ["exits"],
  method: "QuorumPeer.loadDataBase",
  since: ["3.5.0"],
  fixedIn: [],
  proposal: "the server takes the epoch of its last transaction, as 3.4 does",
  reportedAs:
    "ZOOKEEPER-1653 was fixed only in 3.4. The open issue for later releases is ZOOKEEPER-2354, with pull requests 1109 and 1110.",
  patch: { rules: "1653", does: "such a server starts with its old epoch, and synchronizes again" },
  mechanisms: [
    { trigger: "crash-before-epoch", symptoms: ["current-epoch-behind", "refuses-current-epoch"] },
  ],
  logPatterns: [
    {
      kind: "refuses-current-epoch",
      // The fix of ZOOKEEPER-4643 made it possible: it writes the transactions first, then the epoch.
      pattern: /The current epoch, \S+, is older than the last zxid/,
      summary: "Its current epoch is older than its last transaction, and it refuses to start.",
      preventsStart: true,
    },
  ],
  explorations: [{ release: "3.9.5", breaks: "StartsAgain", states: 15 }],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: { causes: "anomaly" },
      quotes: /The current epoch, \S+, is older than the last zxid/,
      steps: [
        "wait until quiet",
        // A is cut off.
        "reset A",
        "wait until A is down",
        // The others begin a new epoch, and write in it.
        "reset B",
        "wait until L is down",
        "wait until B is down",
        "undo reset B",
        "wait until L serves",
        "write at L",
        "wait for answer 1",
        // A joins and logs that write, but dies before it writes the new epoch. In the control run, it dies
        // after that.
        {
          decisive: ["break at Learner.syncWithLeader before setCurrentEpoch on A"],
          otherwise: ["break at Learner.syncWithLeader after setCurrentEpoch on A"],
        },
        "undo reset A",
        "wait for break",
        "kill A",
        "continue",
        // The log of A is now ahead of its epoch, so A refuses to start.
        "start A",
        "end",
      ],
    },
  ],
};
