import type { OtherDefect } from "../defect.ts";
import { cutLeader } from "../fragments.ts";

export const redisLock: OtherDefect = {
  id: "redis-lock",
  product: "Redis",
  summary: "Two clients hold a Redis lock after a failover, unless they wait for the replicas.",
  reproductions: [
    {
      compares: "option",
      affected: ["wait=none"],
      unaffected: ["wait=all"],
      shows: { violates: "Exclusion" },
      run: { workload: "lock", system: "redis" },
      steps: cutLeader,
    },
  ],
};
