import type { DefectFinding } from "../../../results/index.ts";

export const readOnly: DefectFinding = {
  id: "read-only",
  title: "A server in read-only mode shows writes that were never committed",
  narrative: [
    "L leads A and B, with `readonlymode.enabled` and `localSessionsEnabled`.",
    "A client writes. L logs the write, and is cut off before a follower receives it.",
    "L ends its term. On the way, it applies its whole log to its tree, including the write.",
    "L finds no quorum, and starts a read-only server on that tree.",
    "A client that accepts read-only servers reads the write at L.",
    "A and B elect a leader without the write. When L returns, it drops the write.",
    "The client has read a value that the ensemble never had.",
  ],
  places: [
    {
      file: "server/ZooKeeperServer",
      method: "shutdown",
      release: "3.9.5",
      line: 936,
      says: "`shutdown` applies transactions that were logged and never committed.",
    },
    {
      file: "server/quorum/QuorumPeer",
      method: "run",
      release: "3.9.5",
      line: 1477,
      says: "The read-only server answers from the same database.",
    },
  ],
  fix: "A read-only server must show only what was committed when it lost its leader. Or the documentation must say that its reads can be undone, and not only be stale.",
  likelihood:
    "Likely where read-only mode is on, which it is not by default. A leader that is cut off under load nearly always has a logged write that nobody else has.",
};
