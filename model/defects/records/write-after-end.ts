import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const writeAfterEnd: ServerDefect = {
  id: "write-after-end",
  summary:
    "With local sessions, a write that a follower forwards late takes effect after the end of its session, and after later writes of its client.",
  impact: "reordered writes",
  needs: "local sessions, a slow link from a follower, and a session that moves and then ends",
  method: "LeaderSessionTracker.checkSession",
  since: ["3.5.0"],
  fixedIn: [],
  patch: {
    rules: "write-after-end",
    does: "a leader refuses the requests of a global session that it has seen end",
  },
  mechanisms: [selfEvident("late-write-after-end")],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: [{ finds: ["late-write-after-end"] }, { causes: "violation" }],
      steps: [
        "wait until quiet",
        // Request 1: a client gets a global session, whose id names A.
        "open at A",
        "wait for answer 1",
        // Request 2: A forwards its write, but L does not get it yet.
        "hold REQUEST from A to L",
        "send at A",
        "wait for REQUEST from A to L",
        // Requests 3 to 5: the client moves to B, writes again, and closes its session.
        "connect at B",
        "wait for answer 3",
        "send at B",
        "wait for answer 4",
        "close at B",
        "wait for answer 5",
        // When L answers a later write, it has applied the close, and forgotten the session.
        "write at L",
        "wait for answer 6",
        // L commits the first write. Without local sessions, it commits a refusal.
        "release all",
        "wait for COMMIT from L to B",
        "end",
      ],
      decisiveOptions: { set: { localSessionsEnabled: true, localSessionsUpgradingEnabled: true } },
    },
  ],
};
