import type { OtherDefect } from "../defect.ts";

export const etcd3Election: OtherDefect = {
  id: "etcd3-election",
  product: "etcd3",
  summary: "The npm package etcd3 elects a second leader when a waiting candidate gives up.",
  reproductions: [
    {
      compares: "etcd3",
      affected: ["1.1.1", "1.1.0"],
      unaffected: ["1.1.2"],
      shows: { violates: "OneLeader" },
      run: { workload: "leader-election", system: "etcd", clients: 5, sessionTimeout: "500ms", time: "40s" },
    },
  ],
};
