import type { ServerDefect } from "../defect.ts";
import { lostTransactions } from "../triggers.ts";

export const zookeeper3642: ServerDefect = {
  id: "ZOOKEEPER-3642",
  summary:
    "A follower that loses its leader after SNAP keeps the snapshot in memory and not on its disk, so that its log gets a hole.",
  impact: "lost writes",
  needs: "a leader dies while it sends a snapshot, and crashes",
  seenOn: ["3.6.2"],
  method: "Learner.shutdown",
  fixedIn: ["3.5.10", "3.6.3", "3.7.0"],
  mechanisms: [{ trigger: "snap-interrupted", symptoms: lostTransactions }],
  explorations: [
    {
      release: "3.6.2",
      fixed: "3.6.3",
      breaks: "AcknowledgedIsKept",
      states: 17,
      bounds: { crashes: 2, committedLog: 1 },
      large: "patched",
    },
  ],
  reproductions: [
    {
      shows: { violates: "acknowledged-writes" },
      affected: ["3.6.2"],
      unaffected: ["3.6.3"],
      steps: "from the model",
    },
  ],
};
