import type { OtherDefect } from "../defect.ts";
import { staleForSeconds } from "../fragments.ts";

export const eurekaPeers: OtherDefect = {
  id: "eureka-peers",
  product: "Eureka",
  summary: "Two Eureka peers list different members for as long as they are cut off from each other.",
  reproductions: [
    {
      compares: "option",
      affected: ["register=one"],
      unaffected: ["register=all"],
      shows: staleForSeconds,
      run: {
        workload: "membership",
        system: "eureka",
        servers: 2,
        clients: 2,
        sessionTimeout: "20s",
        options: { keepMs: 7000 },
      },
      steps: ["partition s1", "wait 16s", "heal", "end"],
    },
  ],
};
