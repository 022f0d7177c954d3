import type { ServerDefect } from "../defect.ts";

export const zookeeper4925: ServerDefect = {
  id: "ZOOKEEPER-4925",
  summary:
    "A server that was synchronized by DIFF leaves those transactions out when it later leads and synchronizes others.",
  impact: "lost writes",
  needs: "crashes",
  seenOn: ["3.9.3"],
  deviations: ["wrong-sync"],
  method: "ZooKeeperServer.processTxn",
  since: ["3.9.3"],
  fixedIn: ["3.9.4"],
  mechanisms: [
    {
      trigger: "leads-after-diff",
      symptoms: ["sync-omits-transactions", "epoch-end-missing", "hole-in-log"],
    },
  ],
  explorations: [{ release: "3.9.3", fixed: "3.9.4", breaks: "SameHistory", states: 19 }],
  reproductions: [
    {
      shows: { causes: "violation" },
      affected: ["3.9.3"],
      unaffected: ["3.9.4"],
      steps: [
        "kill A",
        "wait 500ms",
        // B misses some writes, and gets them by DIFF when L leads again.
        "hold PROPOSAL from L to B",
        "wait for PROPOSAL from L to B",
        "wait 500ms",
        "kill L",
        "release all",
        "start L",
        "wait until L leads",
        "wait for UPTODATE from L to B",
        "wait 500ms",
        // Now B leads, and synchronizes A.
        "kill L",
        "start A",
        "wait until A serves",
        "wait 1s",
        "end",
      ],
    },
    {
      name: "model",
      impact: "replicas diverge",
      shows: { violates: "final-agreement" },
      affected: ["3.9.3"],
      unaffected: ["3.9.4"],
      steps: "from the model",
    },
  ],
};
