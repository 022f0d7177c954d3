import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const zookeeper4685: ServerDefect = {
  id: "ZOOKEEPER-4685",
  summary:
    "A follower acknowledges a proposal before it acknowledges NEWLEADER, so the leader gets no quorum and ends its term.",
  impact: "unavailable",
  needs: "an election while writes wait",
  deviations: ["wrong-packet"],
  wrongPacket: "ACK",
  method: "Learner.syncWithLeader",
  // They came with the fix of ZOOKEEPER-3911, as 4646 and 4394 did.
  since: ["3.5.10", "3.6.3", "3.7.0"],
  fixedIn: ["3.8.5", "3.9.2"],
  mechanisms: [selfEvident("ack-before-newleader"), selfEvident("unexpected-ack")],
  logPatterns: [
    {
      kind: "unexpected-ack",
      pattern: /^NEWLEADER ACK from sid: .* is from a different epoch/,
      summary:
        "A follower acknowledged a proposal before it acknowledged NEWLEADER, so the leader gets no quorum.",
    },
  ],
  explorations: [
    {
      release: "3.8.4",
      fixed: "3.8.5",
      breaks: "SynchronizationSucceeds",
      states: 9,
      beside: ["ZOOKEEPER-4646"],
    },
  ],
  reproductions: [
    {
      affected: ["3.8.4"],
      unaffected: ["3.8.5"],
      shows: { causes: "anomaly" },
      quotes: /NEWLEADER ACK from sid: .* is from a different epoch/,
      steps: "from the model",
    },
  ],
};
