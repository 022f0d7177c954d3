import type { ServerDefect } from "../defect.ts";

/**
 * It has no mechanism, and excuses nothing: the workload `api` sends such requests only with its option
 * `lateUpgrade`.
 */
export const upgradeAfterClose: ServerDefect = {
  id: "upgrade-after-close",
  summary:
    "If a local session of the leader creates an ephemeral znode right behind its close, that session never expires.",
  impact: "zombie session",
  needs: "local sessions, and a client that sends a request after closeSession",
  method: "LeaderSessionTracker.removeSession",
  since: ["3.5.0"],
  fixedIn: [],
  related: "ZOOKEEPER-3471 fixed the opposite order.",
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: { violates: "progress" },
      run: {
        workload: "api",
        rate: 600,
        set: { localSessionsEnabled: true, localSessionsUpgradingEnabled: true },
      },
      steps: ["wait 20s", "end"],
      decisiveOptions: { options: { lateUpgrade: 1 } },
    },
  ],
};
