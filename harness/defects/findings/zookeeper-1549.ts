import type { DefectFinding } from "../../../results/index.ts";

export const zookeeper1549: DefectFinding = {
  id: "ZOOKEEPER-1549",
  title: "TRUNC cuts the log, but not the snapshot",
  narrative: [
    "L logs a write that nobody else receives, and is cut off.",
    "L is elected again. Before it has a quorum, it takes a snapshot with the write. Then it dies.",
    "A and B elect a leader without the write.",
    "L starts, and is told to truncate the write. It cuts its log.",
    "L loads its newest snapshot, and so has the write again. A and B do not.",
  ],
  places: [
    {
      file: "server/ZooKeeperServer",
      method: "loadData",
      release: "3.9.5",
      line: 551,
      says: "`loadData` takes a snapshot of transactions that may never be committed.",
    },
    {
      file: "server/ZKDatabase",
      method: "truncateLog",
      release: "3.9.5",
      line: 621,
      says: "`truncateLog` leaves that snapshot, and loads it.",
    },
  ],
  fix: "Truncating must also remove the snapshots that hold more. Or a leader must take its snapshot only when it has a quorum.",
  likelihood:
    "Rare. A leader must fail twice in a row, and return before anybody writes in the new epoch. After a write, it gets a snapshot instead.",
};
