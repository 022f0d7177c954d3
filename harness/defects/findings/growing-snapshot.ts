import type { DefectFinding } from "../../../results/index.ts";

export const growingSnapshot: DefectFinding = {
  id: "growing-snapshot",
  title: "A snapshot that is still being written gets uncommitted transactions",
  narrative: [
    "L leads, and begins a periodic snapshot. Its thread has chosen the zxid for the file's name.",
    "A client writes. Only L logs the write, and L is cut off.",
    "L ends its term, and applies its whole log to its tree. It does not wait for the snapshot's thread.",
    "That thread now writes the tree, with the uncommitted write.",
    "A and B elect a leader. L joins, and truncates the write from its log.",
    "L loads its snapshot again, and so has the write. A and B do not.",
  ],
  places: [
    {
      file: "server/SyncRequestProcessor",
      method: "run",
      release: "3.9.5",
      line: 190,
      says: "Nobody keeps this thread, so nobody can wait for it.",
    },
    {
      file: "server/ZooKeeperServer",
      method: "shutdown",
      release: "3.9.5",
      line: 936,
      says: "`shutdown` changes the tree that the thread still reads.",
    },
  ],
  fix: "`shutdown` must wait for the snapshot, or discard it, before it applies uncommitted transactions.",
  likelihood:
    "Plausible with a large tree. A snapshot then takes many seconds, and its load can be the reason why the leader loses its quorum. The server must be synchronized by TRUNC afterwards.",
  related: "ZOOKEEPER-1549 has the same effect, with the snapshot that a new leader takes.",
};
