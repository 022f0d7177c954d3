import type { OtherDefect } from "../defect.ts";
import { twoCandidates } from "../fragments.ts";

export const curator696: OtherDefect = {
  id: "CURATOR-696",
  product: "Curator",
  summary: "LeaderLatch has two leaders without end, after all servers were down.",
  reproductions: [
    {
      compares: "curator",
      affected: ["5.5.0", "5.4.0", "5.6.0"],
      unaffected: ["5.7.0", "5.3.0", "5.8.0", "5.9.0"],
      shows: { violates: "OneLeader" },
      run: { workload: "leader-election", ...twoCandidates, time: "60s" },
      steps: ["wait 3s", "kill s1", "kill s2", "kill s3", "wait 6s", "heal", "wait 18s", "end"],
    },
  ],
};
