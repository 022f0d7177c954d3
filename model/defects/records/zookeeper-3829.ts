import type { ServerDefect } from "../defect.ts";

export const zookeeper3829: ServerDefect = {
  id: "ZOOKEEPER-3829",
  summary:
    "A new leader compares its own list of members with that of the last leader. If its address differs there, it commits nothing.",
  impact: "unavailable",
  needs: "lists of members that differ, as with wildcard addresses, and a change of the leader",
  method: "Leader.startZkServer",
  since: ["3.5.0"],
  fixedIn: ["3.5.9", "3.6.2"],
  reproductions: [
    {
      affected: ["3.5.8"],
      unaffected: ["3.5.9"],
      shows: { violates: "availability" },
      run: { dimensions: "wildcard", rate: 100 },
      // The stall begins as the run ends, while every server has a role.
      steps: ["wait 3s", "kill L", "wait until A is down or 2s", "wait until A serves", "end"],
    },
  ],
};
