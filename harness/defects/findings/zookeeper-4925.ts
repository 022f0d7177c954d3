import type { DefectFinding } from "../../../results/index.ts";

export const zookeeper4925: DefectFinding = {
  id: "ZOOKEEPER-4925",
  title: "Transactions of a DIFF do not enter committedLog",
  narrative: [
    "A is down, and misses some writes.",
    "B misses later writes, and gets them with a DIFF when L has restarted.",
    "B applies them to its tree, but does not add them to `committedLog`. Later writes enter it, so it has a hole.",
    "L dies. A starts, and B leads.",
    "B sends A a DIFF from its `committedLog`, with the hole. A never gets these acknowledged writes.",
  ],
  places: [
    {
      file: "server/quorum/Learner",
      method: "syncWithLeader",
      release: "3.9.3",
      line: 784,
      says: "`syncWithLeader` calls the wrong one of two methods.",
    },
    {
      file: "server/ZooKeeperServer",
      method: "processTxn",
      release: "3.9.3",
      line: 1852,
      says: "Only the other one, which takes a `Request`, adds to `committedLog`.",
    },
  ],
  fix: "Every applied transaction must enter `committedLog`. 3.9.4 does that, and refuses a `committedLog` with a hole.",
  likelihood: "Likely on 3.9.3. A rolling restart under load can be enough.",
};
