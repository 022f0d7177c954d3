import type { DefectFinding } from "../../../results/index.ts";

export const truncatedSnapshot: DefectFinding = {
  id: "truncated-snapshot",
  title: "A follower exits when it must truncate transactions that it got in a snapshot",
  narrative: [
    "L commits a first write with B, and logs a second one alone. A has neither.",
    "B is elected with A, writes its new epoch, and dies before it has synchronized A.",
    "L is elected with A, and sends it a SNAP with both writes.",
    "A saves that snapshot, and dies before it writes the new epoch. L dies, too.",
    "B is elected with A, because B has the newer epoch. It tells A to truncate its log to the first write.",
    "A's log ends before that write, which only its snapshot has. So the truncation fails, and A exits.",
    "B has no quorum until L returns.",
  ],
  places: [
    {
      file: "server/persistence/FileTxnLog",
      method: "truncate",
      release: "3.9.5",
      line: 484,
      says: "The iterator has no stream if the log ends before the zxid.",
    },
    {
      file: "server/quorum/Learner",
      method: "syncWithLeader",
      release: "3.9.5",
      line: 626,
      says: "The follower exits, and keeps the snapshot that leads to the same TRUNC.",
    },
  ],
  fix: "A follower whose log ends before the zxid of a TRUNC must delete the snapshot that holds more, and join again.",
  likelihood:
    "Very rare. Two new leaders in a row must fail before their follower has written the epoch, and the second must send a snapshot.",
  related:
    "ZOOKEEPER-1549 is about a follower that can truncate its log, and keeps the transactions in its snapshot. Since ZOOKEEPER-3701, a failed truncation ends the process.",
};
