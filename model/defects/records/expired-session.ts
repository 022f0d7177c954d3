import type { ServerDefect } from "../defect.ts";

export const expiredSession: ServerDefect = {
  id: "expired-session",
  summary: "A server in read-only mode refuses a live session, but accepts one that has expired.",
  impact: "none",
  needs: "readonlymode.enabled without local sessions, which ZooKeeper's guide does not support",
  seenOn: ["3.9.6"],
  harmless: "ZooKeeper does not support this configuration",
  method: "LearnerSessionTracker.touchSession",
  since: ["3.7.0"],
  fixedIn: [],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: [{ counts: ["accepted without a leader"], atLeast: 1 }, { logs: /Expiring session/ }],
      run: { jvm: ["-Dreadonlymode.enabled=true"], set: { maxSessionTimeout: 10_000 } },
      steps: [
        "write at L",
        "wait for answer 1",
        "wait until quiet",
        // A client tries to move its session to A, but the leader does not hear of that. The client gives up
        // its handshake, and stays away until its session has expired.
        { decisive: ["hold REVALIDATE from A to L"] },
        "connect at A",
        { decisive: ["wait 12s", "release all", "wait 500ms"], otherwise: ["wait for answer 2"] },
        // A is cut off. It starts its read-only server after two seconds without a leader.
        "reset A",
        "wait until A is down",
        "wait 3s",
        // The client returns with its expired session, and A accepts it.
        "connect at A",
        "wait 1s",
        "heal",
        "end",
      ],
    },
  ],
};
