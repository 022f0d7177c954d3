import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const zookeeper3863: ServerDefect = {
  id: "ZOOKEEPER-3863",
  summary:
    "A server in read-only mode opens and ends global sessions with zxids of the epoch 0. If it then leads, it has a follower truncate its whole log.",
  impact: "lost writes",
  needs: "readonlymode.enabled, no quorum for a session timeout, and a follower that lags",
  method: "ReadOnlyZooKeeperServer.validateSession",
  fixedIn: ["3.7.0"],
  mechanisms: [selfEvident("leaderless-session")],
  reproductions: [
    {
      affected: ["3.5.7"],
      unaffected: ["3.9.6"],
      shows: { violates: "acknowledged-writes" },
      quotes: /Truncating log to get in sync with the leader 0x\w{1,8}\b/,
      run: { jvm: ["-Dreadonlymode.enabled=true"], set: { maxSessionTimeout: 4000 } },
      steps: [
        "wait until quiet",
        // A lags. Otherwise its leader would send an empty DIFF, without a look at the committed log.
        "kill A",
        "write at L",
        "wait for answer 1",
        // L becomes read-only, and lets the sessions expire. Their ends enter its committed log.
        "kill B",
        "wait until L is down",
        "wait 15s",
        "start A",
        "wait until A follows",
        "heal",
        "end",
      ],
    },
  ],
};
