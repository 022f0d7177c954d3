import type { ServerDefect } from "../defect.ts";
import { surplusTransactions } from "../triggers.ts";

export const zookeeper2845: ServerDefect = {
  id: "ZOOKEEPER-2845",
  summary: "A deposed leader keeps a transaction that was never committed, and serves it after a restart.",
  impact: "replicas diverge",
  needs: "a leader is cut off, and crashes later",
  seenOn: ["3.4.10", "3.4.11", "3.5.3"],
  method: "ZooKeeperServer.shutdown",
  since: ["3.4.10", "3.5.3"],
  fixedIn: ["3.4.12", "3.5.4"],
  mechanisms: [{ trigger: "term-ended", symptoms: [...surplusTransactions, "sync-omits-transactions"] }],
  explorations: [{ release: "3.4.11", fixed: "3.4.12", breaks: "AcknowledgedIsKept", states: 10 }],
  reproductions: [
    {
      shows: { causes: "violation" },
      affected: ["3.4.11"],
      unaffected: ["3.4.12"],
      steps: [
        // L logs writes that nobody else gets, and is cut off.
        "hold PROPOSAL from L to all",
        "wait for PROPOSAL from L to A",
        "wait 500ms",
        "reset L",
        "wait until L is down",
        "release all",
        // The others begin a new epoch without those writes, and L joins them.
        "wait for UPTODATE from all to all",
        "wait 1s",
        "undo reset L",
        "wait until L follows",
        "wait 500ms",
        // After a restart, L replays its log.
        "kill L",
        "start L",
        "wait until L serves",
        "end",
      ],
    },
    {
      name: "model",
      shows: { violates: "acknowledged-writes" },
      affected: ["3.4.11"],
      unaffected: ["3.4.12"],
      steps: "from the model",
    },
  ],
};
