import type { DefectFinding } from "../../../results/index.ts";

export const snapKeepsLog: DefectFinding = {
  id: "snap-keeps-log",
  title: "A dropped write stays in the log after a SNAP, and returns",
  narrative: [
    "L logs a write that nobody else gets, and is cut off. B leads epoch 2 without it.",
    "B has just started from a snapshot, so it has no transactions for a DIFF. L gets the snapshot 2:0, and keeps its log.",
    "B restarts before anybody writes, and is elected again. Until it has a quorum, its zxid is that of the last write of epoch 1.",
    "L connects in that time. Its zxid 2:0 names no transaction, so it gets SNAP and not TRUNC. Its zxid is now older than the end of its log.",
    "L serves without the dropped write, and then loses its leader. It applies all that its log has beyond its zxid.",
    "L has the newest zxid, and leads. Clients read the write that two epochs have lacked.",
  ],
  places: [
    {
      file: "server/quorum/LearnerHandler",
      method: "syncFollower",
      release: "3.9.5",
      line: 858,
      says: "A learner that is ahead gets no TRUNC if its zxid is the start of an epoch.",
    },
    {
      file: "server/quorum/Learner",
      method: "syncWithLeader",
      release: "3.9.5",
      line: 601,
      says: "A SNAP replaces the database, and leaves the log as it is.",
    },
    {
      file: "server/ZooKeeperServer",
      method: "shutdown",
      release: "3.9.5",
      line: 936,
      says: "At the end of a term, the server applies the rest of its log.",
    },
  ],
  fix: "A learner that receives a snapshot must first truncate its log to that snapshot's zxid.",
  likelihood:
    "Rare. It needs three elections with no write between them. With `forceSnapshotSync`, one dropped write and one SNAP are enough.",
};
