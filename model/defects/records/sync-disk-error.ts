import type { ServerDefect } from "../defect.ts";
import { leaderIsAhead, lostByQuorum, logErrorPatch } from "../fragments.ts";
import { lostTransactions } from "../triggers.ts";

export const syncDiskError: ServerDefect = {
  id: "sync-disk-error",
  summary:
    "A follower that cannot write what it synchronized keeps it in memory, and then acknowledges a new leader without it on its disk.",
  impact: "lost writes",
  needs: "a disk that is full for a moment while a server joins, and crashes",
  deviations: ["files-inconsistent"],
  method: "Learner.shutdown",
  // Since the fixes of ZOOKEEPER-4394 and 4785 it applies the transactions before it acknowledges the leader.
  since: ["3.9.3"],
  fixedIn: [],
  related:
    "ZOOKEEPER-4882 is about an error of the disk while a server serves. ZOOKEEPER-5094 is about an unfinished TRUNC.",
  proposal:
    "after an error in syncWithLeader the database is read from the disk again, and the log is opened again",
  patch: logErrorPatch,
  mechanisms: [{ trigger: "disk-error-in-sync", symptoms: lostTransactions }],
  explorations: [
    {
      release: "3.9.5",
      breaks: "ReadIsKept",
      states: 19,
      bounds: { crashes: 2, departures: 0, diskErrors: 1 },
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: lostByQuorum,
      quotes: /No space left on device/,
      steps: [
        // L and B have write 1, which A lacks. A and B are cut off, and nobody leads.
        ...leaderIsAhead,
        // L is elected, and sends A write 1. Both synchronizations stop before NEWLEADER.
        "hold NEWLEADER from L to A",
        "hold NEWLEADER from L to B",
        "undo reset A",
        "wait for NEWLEADER from L to A",
        // B never gets the new epoch. It is needed only for its vote, which lets A find L again later.
        "undo reset B",
        "wait for NEWLEADER from L to B",
        // At NEWLEADER, A applies write 1, but fails to flush it. A joins again, and seems to lack nothing.
        // So it takes the new epoch with write 1 only in its memory.
        { decisive: ["fail FileTxnLog.commit on A with IOException"] },
        "release NEWLEADER from L to A",
        "wait until A serves",
        // A crashes and loses write 1. L is cut off.
        "kill A",
        "reset L",
        "release all",
        // A has a newer epoch than B, so it leads without write 1.
        "start A",
        "wait until A serves",
        "undo reset L",
        "end",
      ],
    },
  ],
};
