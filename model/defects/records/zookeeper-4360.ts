import type { ServerDefect } from "../defect.ts";
import { nullPointer } from "../fragments.ts";

export const zookeeper4360: ServerDefect = {
  id: "ZOOKEEPER-4360",
  summary:
    "A server that has stopped leading throws a NullPointerException when its metrics are read, so that request gets no metrics.",
  impact: "none",
  needs: "mntr or a metrics provider, and the end of a leader's term",
  experiment: {
    on: ["3.6.3"],
    shows:
      "Byteman holds `mntr` at one of the leader's gauges until the term has ended. Its connection is closed without an answer. In the next term, `mntr` works.",
  },
  method: "LeaderZooKeeperServer.registerMetrics",
  since: ["3.6.0"],
  fixedIn: ["3.6.4", "3.7.1", "3.8.0"],
  related: "Its pull request, 1743, reports it for a metrics provider on a follower.",
  logPatterns: [
    {
      kind: "known-exception",
      pattern: nullPointer(/getLeader\(\)/, /LeaderZooKeeperServer\.lambda\$registerMetrics/),
      summary: "A NullPointerException ended a request for its metrics, because it no longer led.",
      toleratedAs: "shutdown",
    },
  ],
};
