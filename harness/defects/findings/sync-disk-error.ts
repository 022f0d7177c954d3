import type { DefectFinding } from "../../../results/index.ts";

export const syncDiskError: DefectFinding = {
  id: "sync-disk-error",
  title: "A follower that fails to log its synchronization keeps it in memory, and acknowledges it later",
  narrative: [
    "L and B have an acknowledged write that A lacks. L is elected, and sends A the write with a DIFF.",
    "At NEWLEADER, A appends the write to its log's buffer, and applies it to its tree.",
    "The flush fails, because the disk is full for a moment. A looks for a leader again, and keeps its tree.",
    "A joins L again, and reports the zxid of its tree. The DIFF is empty, so A flushes nothing (`!packetsCommitted.isEmpty()`, line 769).",
    "A writes the new epoch, and acknowledges NEWLEADER.",
    "A crashes, and starts without the write. L is cut off, and B has not yet written the new epoch.",
    "A has a newer epoch than B, so it leads. The acknowledged write is lost.",
  ],
  places: [
    {
      file: "server/quorum/Learner",
      method: "syncWithLeader",
      release: "3.9.5",
      line: 799,
      says: "`syncWithLeader` applies the transactions before it knows that they are on the disk.",
    },
    {
      file: "server/quorum/Learner",
      method: "shutdown",
      release: "3.9.5",
      line: 924,
      says: "`shutdown` discards the tree only after an unfinished SNAP.",
    },
  ],
  fix: "After a log write fails in `syncWithLeader`, the server must not keep its tree. It is simplest to end the process. Ending only the thread, as `SyncRequestProcessor` does, leads to ZOOKEEPER-4882. To continue, it must discard the log's buffer, load its database again, and sync what it has loaded.",
  likelihood:
    "Rare. The disk must fail for a moment during a synchronization, and the server must crash before its next write to the log. Then it must win the election: the leader must be away, and no other follower may have the new epoch.",
  related:
    "ZOOKEEPER-4882 is about an error of the disk while a server serves. ZOOKEEPER-5094 is about an unfinished TRUNC.",
};
