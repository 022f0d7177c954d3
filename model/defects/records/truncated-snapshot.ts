import type { ServerDefect } from "../defect.ts";

/** A relative of ZOOKEEPER-1549, which that patch does not cover. */
export const truncatedSnapshot: ServerDefect = {
  id: "truncated-snapshot",
  summary:
    "A follower that got transactions by SNAP, and is later told to truncate some of them, exits because its log ends earlier.",
  impact: "cannot restart",
  needs: "a crash between a SNAP and the new epoch, and a next leader that lacks the end of that snapshot",
  method: "FileTxnLog.truncate",
  fixedIn: [],
  related:
    "ZOOKEEPER-1549 is about a follower that can truncate its log, and keeps the transactions in its snapshot. Since ZOOKEEPER-3701, a failed truncation ends the process.",
  proposal: "a follower that cannot truncate its log deletes that snapshot, and joins again",
  mechanisms: [{ trigger: "trunc-into-snap", symptoms: ["cannot-truncate"] }],
  explorations: [
    {
      release: "3.9.6",
      breaks: "SynchronizationSucceeds",
      states: 12,
      bounds: { epochs: 4, crashes: 2, committedLog: 1 },
      large: "patched",
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: [{ logs: /Not able to truncate the log/ }, { logs: /Exiting JVM with code 13/ }],
      steps: [
        "wait until quiet",
        // Preparation: L restarts and leads again, so that it begins a second log file. With a single file,
        // it would always send a DIFF, and never the SNAP that is needed below.
        "reset B",
        "wait until B is down",
        "kill L",
        "wait until A is down",
        "start L",
        "wait until L leads",
        "undo reset B",
        "wait until B serves",
        "wait until quiet",
        // L commits write 1 with B, and logs write 2 alone. A has neither. Then L is cut off.
        "reset A",
        "wait until A is down",
        "write at L",
        "wait for answer 1",
        "hold PROPOSAL from L to B",
        "write at L",
        "wait for PROPOSAL from L to B",
        "reset L",
        "wait until L is down",
        "wait until B is down",
        // B is elected with A, and writes a new epoch. It dies before it has synchronized A.
        "hold DIFF,SNAP from B to A",
        "undo reset A",
        "wait for DIFF,SNAP from B to A",
        "kill B",
        "wait until A is down",
        "release all",
        // L is elected with A, takes a snapshot, and dies. It will start from that snapshot, and so have no
        // transactions to send with a DIFF.
        "hold LEADERINFO from L to A",
        "undo reset L",
        "wait for LEADERINFO from L to A",
        "kill L",
        "release all",
        // L is elected again, and sends A both writes by SNAP. A saves the snapshot, and dies before it
        // writes the new epoch. In the control run, it dies after that. L dies, too.
        {
          decisive: ["break at Learner.syncWithLeader before setCurrentEpoch on A"],
          otherwise: ["break at Learner.syncWithLeader after setCurrentEpoch on A"],
        },
        "start L",
        "wait for SNAP from L to A",
        "wait for break",
        "kill A",
        "kill L",
        "continue",
        // B has a newer epoch than A, so it leads. It tells A to truncate write 2. The log of A ends before
        // write 1, so the truncation fails, and A exits.
        "start B",
        "start A",
        { decisive: ["wait for TRUNC from B to A", "wait 1s"], otherwise: ["wait until B serves"] },
        // Recovery: A can return only when the new epoch has a transaction, so L and B commit write 3.
        "kill A",
        "start L",
        "wait until L serves",
        "write at L",
        "wait for answer 3",
        "start A",
        "end",
      ],
    },
  ],
};
