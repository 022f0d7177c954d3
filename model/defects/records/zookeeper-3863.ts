import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const zookeeper3863: ServerDefect = {
  id: "ZOOKEEPER-3863",
  summary:
    "A server in read-only mode gives new sessions zxids of the epoch 0. If it then leads, it has a follower truncate its whole log.",
  impact: "lost writes",
  needs: "readonlymode.enabled, a client that accepts it, and a follower that lags",
  method: "ReadOnlyZooKeeperServer.validateSession",
  fixedIn: ["3.7.0"],
  mechanisms: [selfEvident("leaderless-session")],
  reproductions: [
    {
      affected: ["3.5.7"],
      unaffected: ["3.9.6"],
      shows: { violates: "acknowledged-writes" },
      quotes: /Truncating log to get in sync with the leader 0x\w{1,8}\b/,
      run: { jvm: ["-Dreadonlymode.enabled=true"], options: { readOnly: 1 } },
      steps: [
        "wait until quiet",
        // A lags. Otherwise its leader would send an empty DIFF, without a look at the committed log.
        "kill A",
        "write at L",
        "wait for answer 1",
        // L becomes read-only. The last transaction in its committed log is then a new session.
        "kill B",
        "wait until L is down",
        // No message shows that the read-only server has started. It waits 2 s before that.
        "wait 4s",
        "open at L",
        "wait 3s",
        "start A",
        "wait until A follows",
        "heal",
        "end",
      ],
    },
  ],
};
