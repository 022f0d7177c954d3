import type { ServerDefect } from "../defect.ts";
import { nullPointer } from "../fragments.ts";

export const zookeeper3010: ServerDefect = {
  id: "ZOOKEEPER-3010",
  summary:
    "A server whose election is restarted just as it ends follows the leader -1, and throws a NullPointerException.",
  impact: "none",
  needs: "a vote with a newer configuration at the end of an election",
  harmless: "the server elects again at once",
  experiment: {
    on: ["3.10.0"],
    shows:
      "Byteman holds a server at the end of its election, while the others reconfigure and then lose their quorum. The server has no clients at that time. After the exception it elects again, forms a quorum, and serves a session of the last term.",
  },
  method: "Follower.followLeader",
  since: ["3.5.0"],
  fixedIn: [],
  proposal: "pull request 504: a server that does not find its leader throws an exception that says so",
  reportedAs:
    "The issue comes from a static analysis, and names no cause. Its pull request doubts that it can happen.",
  logPatterns: [
    {
      kind: "known-exception",
      pattern: nullPointer(/"leaderServer/, /Follower\.followLeader\b/),
      summary: "It did not find the leader that its election had returned.",
      toleratedAs: "reconfiguration",
    },
  ],
};
