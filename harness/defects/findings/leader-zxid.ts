import type { DefectFinding } from "../../../results/index.ts";

export const leaderZxid: DefectFinding = {
  id: "leader-zxid",
  title: "After an election, followers refuse clients that have read at the leader",
  narrative: [
    "The ensemble elects a leader for epoch 2. Nobody writes afterwards.",
    "The leader sets its last processed zxid to 2:0. The followers keep the zxid of their last transaction, in epoch 1.",
    "A client reads at the leader. The reply tells it that it has seen 2:0.",
    "The client moves to a follower, which has exactly the same data.",
    "The follower refuses it, because the client seems to be ahead.",
    "That lasts until the next write.",
  ],
  places: [
    {
      file: "server/quorum/Leader",
      method: "startZkServer",
      release: "3.9.5",
      line: 1602,
      says: "`startZkServer` gives the leader's tree a zxid that no transaction has.",
    },
    {
      file: "server/ZooKeeperServer",
      method: "processConnectRequest",
      release: "3.9.5",
      line: 1504,
      says: "A follower compares that zxid with its own.",
    },
  ],
  fix: "A follower must take over the start of the epoch when it gets UPTODATE. Or the leader must answer with the zxid of its last transaction.",
  likelihood:
    "Common in an idle ensemble, and mostly harmless: the client tries the next server, and every new session is a write. With local sessions, it lasts longer.",
};
