import type { ServerDefect } from "../defect.ts";
import { earlyTruncPatch } from "../fragments.ts";

export const truncatedCommit: ServerDefect = {
  id: "truncated-commit",
  summary: "A leader tells a follower to truncate a write that it has committed, but not yet applied.",
  impact: "lost writes",
  needs: "a leader that is slow to apply a write, a follower that reconnects, and the leader's death",
  deviations: ["truncates-committed"],
  method: "LearnerHandler.syncFollower",
  fixedIn: [],
  related: "In kept-ack, the leader commits the write after the same TRUNC.",
  proposal:
    "a leader synchronizes a follower only after it has applied all that this follower has logged in its epoch",
  proposalTried:
    "On 3.9.5 with that wait in `LearnerHandler`, 3 of 3 runs took every step and passed every check. A leader that only forgot the ACKs of that follower still lost the write of truncated-commit.",
  patch: earlyTruncPatch,
  mechanisms: [{ trigger: "commit-truncated", symptoms: ["commit-truncated", "write-not-on-quorum"] }],
  explorations: [
    {
      release: "3.9.5",
      breaks: "AcknowledgedIsKept",
      states: 14,
      bounds: { slowCommits: true, transactions: 1 },
      beside: ["kept-ack"],
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: { finds: ["lost-write"] },
      quotes: /Truncating log to get in sync/,
      steps: [
        "wait until quiet",
        // L commits a write with the ACK of A, and stops before it applies it. B does not get the write.
        "break at CommitProcessor.processWrite on L",
        "hold PROPOSAL from L to B",
        "write at L",
        "wait for break",
        // A reconnects. L has not applied the write, so it tells A to truncate it. L then sends the write
        // again, but that proposal is held.
        "hold PROPOSAL from L to A",
        {
          decisive: [
            "reset A",
            "wait until A is down",
            "undo reset A",
            "wait for ACKEPOCH from A to L",
            // A patched leader sends no TRUNC, so this wait has a limit.
            "wait for TRUNC from L to A or 3s",
            "wait 1s",
          ],
        },
        // L applies the write, and answers the client.
        "continue",
        "wait for answer 1",
        // L dies with the only copy of the write. A and B continue without it.
        "kill L",
        "wait until A is down",
        "wait until B is down",
        "release all",
        "wait until A serves",
        "end",
      ],
    },
  ],
};
