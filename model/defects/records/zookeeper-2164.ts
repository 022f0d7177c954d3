import type { ServerDefect } from "../defect.ts";

export const zookeeper2164: ServerDefect = {
  id: "ZOOKEEPER-2164",
  summary:
    "A server with the address 0.0.0.0 asks its peers to call it back there. So after a restart, it cannot join a leader with a higher id.",
  impact: "unavailable",
  needs: "a wildcard address in a server's own zoo.cfg, and a restart",
  method: "QuorumCnxManager.InitialMessage.parse",
  // The first message has an address since dynamic reconfiguration.
  since: ["3.5.0"],
  fixedIn: ["3.5.8", "3.6.1"],
  reproductions: [
    {
      affected: ["3.5.7"],
      unaffected: ["3.5.8"],
      shows: { violates: "recovery" },
      run: { workload: "register", dimensions: "wildcard", faults: "kill", time: "20s", rate: 200 },
    },
  ],
};
