import type { OtherDefect } from "../defect.ts";
import { cutLeader, staleForSeconds } from "../fragments.ts";

export const etcdStaleReads: OtherDefect = {
  id: "etcd-stale-reads",
  product: "etcd",
  summary: "A deposed etcd leader answers serializable reads with old values.",
  reproductions: [
    {
      compares: "option",
      affected: ["reads=serializable"],
      unaffected: ["reads=linearizable"],
      shows: staleForSeconds,
      run: { workload: "register", system: "etcd" },
      steps: cutLeader,
    },
  ],
};
