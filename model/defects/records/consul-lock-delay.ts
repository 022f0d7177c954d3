import type { OtherDefect } from "../defect.ts";

export const consulLockDelay: OtherDefect = {
  id: "consul-lock-delay",
  product: "Consul",
  summary: "Without a lock-delay, Consul gives a lock away before its frozen holder can notice the loss.",
  reproductions: [
    {
      compares: "option",
      affected: ["lockDelay=0s"],
      unaffected: ["lockDelay=15s"],
      shows: { counts: ["overlaps with a zombie"], atLeast: 1 },
      run: {
        workload: "lock",
        system: "consul",
        faults: "freeze-client",
        sessionTimeout: "1s",
        time: "45s",
        options: { keepMs: 10_000 },
      },
    },
  ],
};
