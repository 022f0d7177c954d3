import type { ServerDefect } from "../defect.ts";
import { onlyOneLacksWrites, othersReturn } from "../fragments.ts";
import { lostTransactions } from "../triggers.ts";

export const zookeeper4646: ServerDefect = {
  id: "ZOOKEEPER-4646",
  summary:
    "A follower acknowledges a new leader while the synchronized transactions still wait for the disk, so that a crash loses them.",
  impact: "lost writes",
  needs: "a slow disk, and crashes",
  seenOn: ["3.5.10", "3.6.4", "3.7.2", "3.8.0", "3.8.4", "3.9.1"],
  deviations: ["sent-before-written", "files-not-synced"],
  method: "Learner.syncWithLeader",
  since: ["3.5.10", "3.6.3", "3.7.0"],
  fixedIn: ["3.8.5", "3.9.2"],
  mechanisms: [{ trigger: "crash-after-diff", symptoms: lostTransactions }],
  explorations: [{ release: "3.8.4", fixed: "3.8.5", breaks: "ReadIsKept", states: 14 }],
  reproductions: [
    {
      shows: { causes: "violation" },
      affected: ["3.8.4"],
      unaffected: ["3.8.6"],
      steps: [
        // L and B acknowledge writes that A lacks. Then all servers die.
        ...onlyOneLacksWrites,
        // L and A restart. The synchronization of A is held until its disk is slow.
        "hold DIFF from L to A",
        "start L",
        "start A",
        "wait for DIFF from L to A",
        // A acknowledges L, and dies while the writes still wait for its disk.
        "slow-disk A by 10s",
        "release all",
        "wait for UPTODATE from L to A",
        "kill L",
        "kill A",
        "undo slow-disk A",
        // A has the newest epoch, so it leads B without the writes.
        ...othersReturn,
      ],
    },
    {
      name: "model",
      impact: "dirty reads",
      shows: { violates: "acknowledged-writes" },
      affected: ["3.8.4"],
      unaffected: ["3.8.5"],
      steps: "from the model",
    },
  ],
};
