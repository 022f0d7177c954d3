import type { ServerDefect } from "../defect.ts";

export const deposedSync: ServerDefect = {
  id: "deposed-sync",
  summary:
    "A leader that has lost its quorum replays its log before it drops its learners. If one is just synchronizing, it gets commits that no quorum has acknowledged.",
  impact: "none",
  needs: "a learner that connects just before its leader gives up",
  method: "Leader.shutdown",
  // ZOOKEEPER-2845 began to replay the log at the end of a term.
  since: ["3.4.12", "3.5.4"],
  fixedIn: [],
  patch: {
    rules: "deposed-sync",
    does: "a leader that has begun to shut down hangs up on a learner that it is about to synchronize",
  },
  reproductions: [
    {
      affected: ["3.10.0"],
      shows: { violates: "follows-zab" },
      steps: [
        "write at L",
        "wait for answer 1",
        // A connects again. L does not know yet who it is, so A does not count for the quorum.
        "reset A",
        "wait until A is down",
        "hold FOLLOWERINFO from A to L",
        "undo reset A",
        "wait for FOLLOWERINFO from A to L",
        // Only L logs write 2.
        "hold PROPOSAL from L to B",
        "write at L",
        "wait for PROPOSAL from L to B",
        "wait 500ms",
        // L loses its quorum, and applies write 2 from its log. It stops before it drops A.
        {
          decisive: ["break at Leader.shutdown after shutdown on L", "reset B", "wait for break"],
          otherwise: ["reset B", "wait until L is down"],
        },
        // L sends A the commit of write 2.
        "release all",
        { decisive: ["wait for NEWLEADER from L to A or 2s", "continue"] },
        "undo reset B",
        "wait until B serves",
        "end",
      ],
    },
  ],
};
