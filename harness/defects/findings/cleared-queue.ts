import type { DefectFinding } from "../../../results/index.ts";

export const clearedQueue: DefectFinding = {
  id: "cleared-queue",
  title:
    "LearnerHandler.shutdown clears its queue while the sender runs, so a follower gets messages with a gap",
  narrative: [
    "A is slow, and does not acknowledge write 1 within `syncLimit`.",
    "L commits write 2 with B. Its PROPOSAL and COMMIT for A still wait in a queue.",
    "L drops A, and clears that queue. The thread stalls before it queues the mark that ends the sender.",
    "L commits write 3. A still counts as a follower, so both messages enter the queue, and the sender sends them.",
    "A warns about the gap, and logs write 3 right after write 1.",
    "On 3.8.7, A joins again, and serves without write 2 from then on. On 3.9.6, it finds the hole, and cannot join.",
    "If only a COMMIT was discarded, A exits with code 12 instead: `zabcheck reproduce cleared-queue-exit`.",
  ],
  places: [
    {
      file: "server/quorum/LearnerHandler",
      method: "shutdown",
      release: "3.9.5",
      line: 1047,
      says: "It clears the queue first. Only then does it queue the end mark, close the socket, and leave the leader's list of followers.",
    },
    {
      file: "server/quorum/LearnerHandler",
      method: "sendPackets",
      release: "3.9.5",
      line: 333,
      says: "The sender writes whatever comes before the end mark, and flushes when the queue is empty.",
    },
    {
      file: "server/quorum/Follower",
      method: "processPacket",
      release: "3.9.5",
      line: 166,
      says: "A follower only warns about a PROPOSAL that skips a zxid, and then logs it.",
    },
  ],
  fix: "What a learner receives must be a prefix of what was queued for it. So the sender must stop before the queue is cleared, or nothing may enter the queue afterwards.",
  likelihood:
    "Rare. The queue must have a backlog, and the leader's thread must stall between two statements while other threads queue and send a message. We saw the exit once in a nightly run, which delays threads.",
};
