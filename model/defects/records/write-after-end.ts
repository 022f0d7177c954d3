import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

/**
 * Clients of the follower time out, write through another server, and close their sessions before their first
 * writes arrive.
 */
function delayRequests(follower: string): readonly string[] {
  return ["wait 700ms", `hold REQUEST from ${follower} to L`, "wait 2500ms", "release all"];
}

export const writeAfterEnd: ServerDefect = {
  id: "write-after-end",
  summary:
    "With local sessions, a write that a follower forwards late takes effect after the end of its session, and after later writes of its client.",
  impact: "reordered writes",
  needs: "local sessions, a slow link from a follower, and a session that moves and then ends",
  method: "LeaderSessionTracker.checkSession",
  since: ["3.5.0"],
  fixedIn: [],
  mechanisms: [selfEvident("late-write-after-end")],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: [{ finds: ["late-write-after-end"] }, { causes: "violation" }],
      run: { workload: "api", clients: 20, rate: 1000, sessionTimeout: "2s" },
      steps: [
        ...Array.from({ length: 10 }, (_, round) => delayRequests(round % 2 === 0 ? "A" : "B")).flat(),
        "wait 1s",
        "end",
      ],
      decisiveOptions: { set: { localSessionsEnabled: true, localSessionsUpgradingEnabled: true } },
    },
  ],
};
