import type { ServerDefect } from "../defect.ts";
import { onlyOneLacksWrites, othersReturn } from "../fragments.ts";
import { lostTransactions } from "../triggers.ts";

export const zookeeper3911: ServerDefect = {
  id: "ZOOKEEPER-3911",
  summary:
    "A follower acknowledges a new leader before the synchronized transactions are on its disk, so that a crash loses them.",
  impact: "lost writes",
  needs: "crashes, or a follower loses its leader in a DIFF",
  seenOn: ["3.4.14", "3.5.8", "3.6.2"],
  deviations: ["sent-before-written"],
  method: "Learner.syncWithLeader",
  fixedIn: ["3.5.10", "3.6.3", "3.7.0"],
  mechanisms: [
    { trigger: "crash-after-diff", symptoms: lostTransactions },
    // The follower logs the DIFF only at UPTODATE. So it also drops it if it loses its leader before that.
    { trigger: "diff-interrupted", symptoms: ["history-changed"] },
  ],
  explorations: [{ release: "3.6.2", fixed: "3.6.3", breaks: "ReadIsKept", states: 14 }],
  reproductions: [
    {
      shows: { causes: "violation" },
      affected: ["3.4.14"],
      unaffected: ["3.6.4"],
      steps: [
        // L and B acknowledge writes that A lacks. Then all servers die.
        ...onlyOneLacksWrites,
        // A acknowledges L, and dies before UPTODATE, after which it would log the writes.
        "hold UPTODATE from L to A",
        "start L",
        "start A",
        "wait for UPTODATE from L to A",
        "kill L",
        "kill A",
        "release all",
        // A has the newest epoch, so it leads B without the writes.
        ...othersReturn,
      ],
    },
    {
      name: "model",
      impact: "dirty reads",
      shows: { violates: "acknowledged-writes" },
      affected: ["3.6.2"],
      // 3.6.3 has ZOOKEEPER-4785, which the same steps show.
      unaffected: ["3.9.4"],
      steps: "from the model",
    },
  ],
};
