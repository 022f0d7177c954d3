import type { OtherDefect } from "../defect.ts";
import { twoCandidates } from "../fragments.ts";

export const curator724: OtherDefect = {
  id: "CURATOR-724",
  product: "Curator",
  summary: "LeaderLatch never has a leader again, after all candidates were frozen.",
  reproductions: [
    {
      compares: "curator",
      affected: ["5.7.1", "5.5.0", "5.6.0", "5.7.0"],
      unaffected: ["5.8.0", "5.3.0", "5.9.0"],
      shows: { violates: "EveryCandidateLeads" },
      run: { workload: "leader-election", ...twoCandidates, time: "30s", faults: "freeze-clients" },
    },
  ],
};
