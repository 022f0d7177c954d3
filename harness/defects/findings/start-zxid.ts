import type { DefectFinding } from "../../../results/index.ts";

export const startZxid: DefectFinding = {
  id: "start-zxid",
  title: "A new leader marks the first transaction of its epoch as applied",
  narrative: [
    "L is elected, and has its quorum. It starts its request processors and its session tracker.",
    "The leader's thread pauses. A session expires, and its closeSession gets the first zxid of the epoch.",
    "The thread continues, and sets the tree's last processed zxid to the newest zxid that was given out.",
    "L logs and proposes the transaction, and loses its quorum before the commit.",
    "L applies its log from the last processed zxid on, so it skips that transaction.",
    "L leads again. The servers now disagree on whether the transaction has happened.",
  ],
  places: [
    {
      file: "server/quorum/Leader",
      method: "startZkServer",
      release: "3.9.5",
      line: 1602,
      says: "After `zk.startup()`, `zk.getZxid()` may be the zxid of a transaction, and no longer the start of the epoch.",
    },
  ],
  fix: "`startZkServer` must set the last processed zxid before it starts the server.",
  likelihood:
    "Very rare. The leader's thread must pause between two statements while other threads run, and the leader must lose its quorum before the first commit.",
};
