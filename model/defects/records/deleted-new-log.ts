import type { ServerDefect } from "../defect.ts";
import { lostByQuorum } from "../fragments.ts";
import { lostTransactions } from "../triggers.ts";

export const deletedNewLog: ServerDefect = {
  id: "deleted-new-log",
  summary:
    "A leader that reads its logs for a follower deletes the log that it is just creating, and continues to log into it.",
  impact: "lost writes",
  needs: "a follower that is far behind, and joins just when the leader begins a new log; and crashes",
  method: "FileTxnLog.FileTxnIterator.goToNextLog",
  since: ["3.9.3"],
  fixedIn: [],
  related:
    "The deletion is the fix of ZOOKEEPER-2332. In `unlinked-log`, the same deletion follows a disk error. This one needs none.",
  patch: {
    rules: "deleted-new-log",
    does: "a leader that reads its logs for a follower skips an empty last log, and does not delete it",
  },
  mechanisms: [{ trigger: "new-log-deleted", symptoms: lostTransactions }],
  reproductions: [
    {
      affected: ["3.10.0"],
      shows: lostByQuorum,
      quotes: /Delete empty tail log file/,
      steps: [
        "wait until quiet",
        // B misses write 1.
        "kill B",
        "write at L",
        "wait for answer 1",
        // A new leader takes a snapshot. After a second restart, L has no transaction in its memory, so it
        // must read its logs for B.
        "kill L",
        "start L",
        "wait until L leads",
        "kill L",
        "start L",
        "wait until L leads",
        "wait until A serves",
        // Write 2 begins a new log. B joins while that file is empty, and L deletes it.
        {
          decisive: ["break at FileTxnLog.append before flush on L", "write at L", "wait for break"],
          otherwise: ["write at L"],
        },
        "start B",
        "wait for NEWLEADER from L to B",
        { decisive: ["continue"] },
        "wait for answer 2",
        "wait until B serves",
        // B is cut off, so write 3 needs the ACK of L, which logs it into the deleted file.
        "reset B",
        "wait until B is down",
        "write at L",
        "wait for answer 3",
        // L crashes, and starts without write 3. A is cut off, so L and B continue without that write.
        "kill L",
        "reset A",
        "undo reset B",
        "start L",
        "wait until L serves",
        "undo reset A",
        "end",
      ],
    },
  ],
};
