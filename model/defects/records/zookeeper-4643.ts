import type { ServerDefect } from "../defect.ts";
import { onlyOneLacksWrites, othersReturn } from "../fragments.ts";
import { lostTransactions } from "../triggers.ts";

export const zookeeper4643: ServerDefect = {
  id: "ZOOKEEPER-4643",
  summary:
    "A follower writes the new epoch before the transactions of its synchronization, so that a crash lets it lead without them.",
  impact: "lost writes",
  needs: "crashes",
  seenOn: ["3.5.10", "3.6.4", "3.7.2", "3.8.0", "3.8.4", "3.9.1"],
  deviations: ["files-lose-too-much"],
  method: "Learner.syncWithLeader",
  fixedIn: ["3.8.5", "3.9.2"],
  mechanisms: [{ trigger: "crash-after-diff", symptoms: lostTransactions }],
  explorations: [{ release: "3.8.4", fixed: "3.8.5", breaks: "AcknowledgedIsKept", states: 15 }],
  reproductions: [
    {
      shows: { causes: "violation" },
      affected: ["3.8.4"],
      unaffected: ["3.8.6"],
      steps: [
        // L and B acknowledge writes that A lacks. Then all servers die.
        ...onlyOneLacksWrites,
        // L and A restart. The synchronization of A is held, and L will not get its ACK.
        "hold DIFF from L to A",
        "hold ACK from A to L",
        "start L",
        "start A",
        "wait for DIFF from L to A",
        // A writes the new epoch, while the missing writes still wait for its slow log. Then L and A die.
        "slow-disk A by 10s",
        "release DIFF from L to A",
        "wait for ACK from A to L",
        "kill L",
        "kill A",
        "release all",
        "undo slow-disk A",
        // A has the newest epoch, so it leads B without the writes.
        ...othersReturn,
      ],
    },
    {
      name: "model",
      shows: { violates: "acknowledged-writes" },
      affected: ["3.8.4"],
      unaffected: ["3.8.5"],
      steps: "from the model",
    },
  ],
};
