import type { ServerDefect } from "../defect.ts";
import { onlyOneLacksWrites } from "../fragments.ts";
import { lostTransactions, repeatedTransactions, selfEvident, surplusTransactions } from "../triggers.ts";

export const zookeeper4394: ServerDefect = {
  id: "ZOOKEEPER-4394",
  summary:
    "A follower keeps synchronized transactions out of its memory until it serves: a commit then ends it with a NullPointerException, and it can lead without them.",
  impact: "lost writes",
  needs: "a write, or the leader's death, while a server joins",
  seenOn: ["3.5.10", "3.6.4", "3.7.2", "3.8.0", "3.8.4", "3.8.6", "3.9.1", "3.9.2"],
  deviations: ["hangs-up", "vote-differs-from-files"],
  method: "Learner.syncWithLeader",
  since: ["3.5.10", "3.6.3", "3.7.0"],
  fixedIn: ["3.9.3"],
  patch: {
    rules: "4394",
    does: "a follower takes such a commit, and reads its files again if its term ends before it serves",
  },
  mechanisms: [
    selfEvident("commit-without-proposal"),
    { trigger: "vote-without-logged", symptoms: [...lostTransactions, ...surplusTransactions] },
    {
      trigger: "sync-interrupted",
      symptoms: [...repeatedTransactions, "history-changed", "sync-omits-transactions"],
    },
  ],
  logPatterns: [
    {
      kind: "commit-without-proposal",
      // Java 8 does not say what was null, and logback writes `null` for a missing message.
      pattern: /^java\.lang\.NullPointerException(: null|: .*"pif" is null)? at Learner\.syncWithLeader\b/,
      summary:
        "A commit that arrived during the synchronization ended the follower with a NullPointerException.",
    },
  ],
  explorations: [{ release: "3.8.6", fixed: "3.9.3", breaks: "SynchronizationSucceeds", states: 11 }],
  reproductions: [
    {
      shows: { causes: "anomaly" },
      impact: "unavailable",
      affected: ["3.8.6"],
      unaffected: ["3.9.4"],
      steps: [
        // A restarts. Its synchronization is held just before it begins.
        "kill A",
        "hold ACKEPOCH from A to L",
        "start A",
        "wait for ACKEPOCH from A to L",
        // L gets no ACKs, so its proposals stay uncommitted.
        "hold ACK from A to L",
        "hold ACK from B to L",
        // After this time, every client waits for the response to a write, so no new write can intervene.
        "wait 4s",
        // L synchronizes A, and includes the uncommitted proposals. A acknowledges NEWLEADER.
        "release ACKEPOCH from A to L",
        "wait for ACK from A to L",
        // The ACKs of B commit those proposals. A gets the commits before UPTODATE, and throws the exception.
        "release ACK from B to L",
        "wait for COMMIT from L to A",
        "release ACK from A to L",
        "wait until A serves",
        "end",
      ],
    },
    {
      name: "loss",
      shows: { causes: "violation" },
      affected: ["3.8.6"],
      unaffected: ["3.9.4"],
      steps: [
        // L and B acknowledge writes that A lacks. Then all servers die.
        ...onlyOneLacksWrites,
        // L synchronizes A. A logs the writes, but would apply them only after UPTODATE, which is held.
        "hold UPTODATE from L to A",
        "start L",
        "start A",
        "wait for UPTODATE from L to A",
        // L dies, and A leads B. A has the writes in its log, but not in the tree that it serves.
        "kill L",
        "release all",
        "start B",
        "wait until B serves",
        "wait 1s",
        "end",
      ],
    },
    {
      name: "model",
      shows: { causes: "anomaly" },
      impact: "unavailable",
      affected: ["3.8.6"],
      unaffected: ["3.9.3"],
      steps: "from the model",
    },
  ],
};
