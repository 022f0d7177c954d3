import type { OtherDefect } from "../defect.ts";
import { slowCreate } from "../fragments.ts";

export const curatorLag: OtherDefect = {
  id: "curator-lag",
  product: "Curator",
  summary:
    "After a lost create, LeaderLatch looks for its znode without a sync, creates a second one, and waits for itself.",
  reproductions: [
    {
      compares: "curator",
      affected: ["5.9.0+unsynced"],
      unaffected: ["5.9.0"],
      shows: { violates: "SomebodyWillLead" },
      run: { workload: "leader-election", ...slowCreate.run },
      steps: slowCreate.steps,
    },
  ],
};
