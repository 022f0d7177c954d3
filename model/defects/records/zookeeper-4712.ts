import type { ServerDefect } from "../defect.ts";
import { repeatedTransactions, surplusTransactions } from "../triggers.ts";

export const zookeeper4712: ServerDefect = {
  id: "ZOOKEEPER-4712",
  summary:
    "The log thread outlives its server's term and later appends transactions that were never committed.",
  impact: "replicas diverge",
  needs: "a slow disk, and an election",
  seenOn: ["3.4.14", "3.5.8", "3.5.9", "3.5.10", "3.6.2", "3.6.4", "3.7.2", "3.8.0", "3.8.6", "3.9.2"],
  deviations: ["vote-differs-from-files", "files-keep-too-much"],
  method: "LearnerZooKeeperServer.shutdown",
  fixedIn: ["3.9.3"],
  patch: { rules: "4712", does: "a learner waits for the end of its log thread when its term ends" },
  mechanisms: [
    {
      trigger: "log-thread-outlives-term",
      symptoms: [
        "log-thread-outlives-term",
        ...surplusTransactions,
        ...repeatedTransactions,
        "logged-out-of-order",
        "digest-mismatch",
      ],
    },
    { trigger: "append-after-term", symptoms: repeatedTransactions },
  ],
  logPatterns: [
    {
      kind: "log-thread-outlives-term",
      // Also ZOOKEEPER-4409: the log thread acknowledges to a leader that the server no longer follows.
      pattern:
        /^java\.lang\.NullPointerException(: null|: .*"(this\.)?learner\.sock" is null)? at SendAckRequestProcessor\./,
      summary: "The log thread was still at work after its server's term had ended.",
    },
  ],
  explorations: [
    {
      release: "3.8.6",
      fixed: "3.9.3",
      breaks: "SameHistory",
      states: 17,
      beside: ["ZOOKEEPER-4925", "ZOOKEEPER-5094"],
    },
  ],
  reproductions: [
    {
      shows: { causes: "violation" },
      affected: ["3.8.6"],
      unaffected: ["3.9.4"],
      steps: [
        // Writes that B never gets wait for the log thread of A.
        "hold thread SyncThread of A",
        "hold PROPOSAL from L to B",
        "wait for PROPOSAL from L to B",
        "wait 500ms",
        "kill L",
        "release PROPOSAL from L to B",
        "wait for UPTODATE from all to all or 10s",
        "wait 1s",
        // A and B have begun a new epoch. The old thread logs those writes now, and a restart replays them.
        "release thread SyncThread of A",
        "wait until A serves",
        "wait 1s",
        "kill A",
        "start A",
        "wait until A serves",
        "end",
      ],
    },
    {
      name: "model",
      shows: { violates: "final-agreement" },
      affected: ["3.8.6"],
      // 3.9.3 has ZOOKEEPER-4925.
      unaffected: ["3.9.4"],
      // With the fix, A waits for the thread that the steps hold.
      fixedStopsAt: "wait for DIFF,TRUNC,SNAP from B to A",
      steps: "from the model",
    },
  ],
};
