import type { OtherDefect } from "../defect.ts";

export const kazooSemaphore: OtherDefect = {
  id: "kazoo-semaphore",
  product: "kazoo",
  summary:
    "Semaphore.acquire succeeds without a lease if the session expires while it releases its inner lock.",
  reproductions: [
    {
      compares: "kazoo",
      affected: ["semaphore"],
      shows: { violates: "Exclusion" },
      run: { workload: "lock", clients: 2, cluster: "docker" },
      steps: [{ decisive: ["expire at delete request 1 of c0"] }, "c0 joins", "c1 joins", "c0 leaves", "end"],
    },
  ],
};
