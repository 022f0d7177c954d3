import type { DefectFinding } from "../../../results/index.ts";

export const truncatedCommit: DefectFinding = {
  id: "truncated-commit",
  title: "A leader tells a follower to truncate a write that is committed",
  narrative: [
    "L leads A and B. A client writes, and B has not received the proposal.",
    "L and A log the write, and L commits it. The CommitProcessor of L has not applied it yet.",
    "A loses its connection, and joins L again.",
    "L compares the log of A with what it has applied, and tells A to truncate the write. It queues the write again behind TRUNC.",
    "A truncates its log. L applies the write, and responds to the client.",
    "L dies before A has stored the write again. It is the only server that has the write.",
    "A and B elect a leader without the write. When L returns, it drops the write, too.",
  ],
  places: [
    {
      file: "server/quorum/LearnerHandler",
      method: "syncFollower",
      release: "3.9.5",
      line: 858,
      says: "`syncFollower` chooses TRUNC by `maxCommittedLog`, which only advances when a write is applied.",
    },
    {
      file: "server/quorum/Leader",
      method: "startForwarding",
      release: "3.9.5",
      line: 1364,
      says: "`startForwarding` sends the committed write again, but the follower has cut its log by then.",
    },
  ],
  fix: "A follower must never be told to truncate what it has logged in the leader's own epoch. It is simplest for `LearnerHandler` to wait, before `syncFollower`, until the leader has applied the follower's last zxid. That also patches kept-ack.",
  likelihood:
    "Rare. A follower must reconnect while a committed write waits for the leader's CommitProcessor, the other follower must lag or be down, and the leader must die during that synchronization. No disk needs to be slow.",
  related: "In kept-ack, the leader commits the write after the same TRUNC.",
};
