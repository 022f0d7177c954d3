import type { DefectFinding } from "../../../results/index.ts";

export const keptAck: DefectFinding = {
  id: "kept-ack",
  title: "A leader commits a write with the ACK of a follower that has truncated it",
  narrative: [
    "L leads A and B. Its disk is slow for a moment.",
    "A client writes. L proposes the write, but has not logged it yet. B has not received it.",
    "A logs the write and acknowledges it. That is one ACK of the two that are needed.",
    "A loses its connection, and joins L again.",
    "The write is not committed, so L tells A to truncate it. L sends the proposal again, but A logs it only after UPTODATE.",
    "L's disk catches up. L counts its own ACK and the old one of A, commits, and answers the client.",
    "L dies. It is the only server that has the write.",
    "A and B elect a leader without the write. When L returns, it truncates the write, too.",
  ],
  places: [
    {
      file: "server/quorum/Leader",
      method: "startForwarding",
      release: "3.9.5",
      line: 1382,
      says: "`startForwarding` sends an outstanding proposal again, but leaves the follower in its set of ACKs.",
    },
    {
      file: "server/quorum/Leader",
      method: "processAck",
      release: "3.9.5",
      line: 1094,
      says: "`processAck` then finds a quorum. Nothing ever removes an ACK.",
    },
  ],
  fix: "A follower must never be told to truncate what it has logged in the leader's own epoch. It is simplest for `LearnerHandler` to wait, before `syncFollower`, until the leader has applied the follower's last zxid. It is not enough to remove the follower from the ACKs of outstanding proposals: the write can already be committed (truncated-commit).",
  likelihood:
    "Rare. A follower must reconnect while one fsync of the leader lasts, the other follower must lag or be down, and the leader must die before a follower logs the write again. With one server down for maintenance and a stalled disk, only the leader's death is left to chance.",
};
