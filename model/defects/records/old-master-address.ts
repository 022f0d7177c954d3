import type { ServerDefect } from "../defect.ts";

export const oldMasterAddress: ServerDefect = {
  id: "old-master-address",
  summary:
    "With observer masters, an observer keeps one IP address for each voter, and never finds a voter that listens at another.",
  impact: "unavailable",
  needs: "observerMasterPort, and voters that get new addresses or have several",
  method: "QuorumPeer.updateObserverMasterList",
  since: ["3.6.0"],
  fixedIn: [],
  patch: {
    rules: "observer-master-address",
    does: "an observer looks up all addresses of a master before it connects",
  },
  reproductions: [
    {
      affected: ["3.10.0"],
      shows: { violates: "recovery" },
      run: { observers: 1, rate: 50 },
      steps: [
        // Each voter returns under a new address. The observer C runs on, and knows only the old ones.
        "move A",
        "move B",
        "move L",
        "heal",
        "wait until A serves",
        "end",
      ],
      decisiveOptions: { set: { observerMasterPort: 2191 } },
    },
  ],
};
