import type { OtherDefect } from "../defect.ts";
import { cutLeader, staleForSeconds } from "../fragments.ts";

export const consulStaleReads: OtherDefect = {
  id: "consul-stale-reads",
  product: "Consul",
  summary: "A Consul server that is cut off answers stale reads with old values.",
  reproductions: [
    {
      compares: "option",
      affected: ["reads=stale"],
      unaffected: ["reads=consistent"],
      shows: staleForSeconds,
      run: { workload: "register", system: "consul" },
      steps: cutLeader,
    },
  ],
};
