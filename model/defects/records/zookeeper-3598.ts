import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const zookeeper3598: ServerDefect = {
  id: "ZOOKEEPER-3598",
  summary:
    "A commit that a follower was applying when it lost its leader is applied again later, over newer writes to the same znode.",
  impact: "replicas diverge",
  needs: "a server that is slow while it loses its leader",
  method: "CommitProcessor.shutdown",
  // The fix was merged and reverted in November 2019.
  fixedIn: [],
  proposal: "pull request 1130: the server waits for its CommitProcessor, or exits",
  patch: {
    rules: "3598",
    does: "at the end of its term, a server waits for the commit in progress, or else drops it",
  },
  mechanisms: [{ symptoms: ["digest-mismatch"] }, selfEvident("replay-overtakes-commit")],
  explorations: [{ release: "3.9.5", breaks: "SameHistory", states: 15, bounds: { slowCommits: true } }],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: [{ finds: ["missing-write"] }, { finds: ["replicas-diverge"], path: "/zabcheck/register-1" }],
      steps: [
        "wait until quiet",
        // A thread of A stops just before it applies write 1.
        {
          decisive: ["break at CommitProcessor.processWrite on A", "write at L", "wait for break"],
          otherwise: ["write at L"],
        },
        "wait for answer 1",
        // A is cut off, and ends its term. Write 2 changes the same znode. A joins again, and applies both.
        "reset A",
        "wait until A is down",
        "overwrite at L",
        "wait for answer 2",
        "undo reset A",
        "wait until A serves",
        // The thread of A's last term applies write 1 over write 2.
        "continue",
        "end",
      ],
    },
  ],
};
