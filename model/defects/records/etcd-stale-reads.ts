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
      measured: {
        date: "2026-12-25",
        commit: "a8d7874",
        on: { "reads=serializable": [10, 10], "reads=linearizable": [0, 5] },
      },
    },
  ],
};
