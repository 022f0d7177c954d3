import type { OtherDefect } from "../defect.ts";
import { slowCreate } from "../fragments.ts";

export const kazooLag: OtherDefect = {
  id: "kazoo-lag",
  product: "kazoo",
  summary:
    "After a lost create, Lock looks for its znode without a sync, creates a second one, and waits for itself.",
  reproductions: [
    {
      compares: "kazoo",
      affected: ["listens"],
      unaffected: ["syncs"],
      shows: { violates: "SomebodyWillHold" },
      run: { workload: "lock", ...slowCreate.run },
      steps: slowCreate.steps,
    },
  ],
};
