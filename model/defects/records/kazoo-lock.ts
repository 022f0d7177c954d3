import type { OtherDefect } from "../defect.ts";

export const kazooLock: OtherDefect = {
  id: "kazoo-lock",
  product: "kazoo",
  summary: "Two clients hold kazoo's lock if the application ignores that its session is lost.",
  reproductions: [
    {
      compares: "kazoo",
      affected: ["ignores-lost"],
      unaffected: ["listens"],
      shows: { violates: "Exclusion" },
      run: {
        workload: "lock",
        clients: 2,
        sessionTimeout: "1s",
        time: "30s",
        faults: "cut-client",
        options: { keepMs: 10_000 },
      },
    },
  ],
};
