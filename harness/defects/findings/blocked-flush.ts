import type { DefectFinding } from "../../../results/index.ts";

export const blockedFlush: DefectFinding = {
  id: "blocked-flush",
  title: "Asynchronous sockets do not keep a silent leader from stopping an election",
  narrative: [
    "The servers use TLS between themselves, `learner.asyncSending` and `learner.closeSocketAsync`. L falls silent.",
    "A forwards its clients' writes until its socket is full. Its sender blocks, and holds the lock of the stream.",
    "A's log thread finishes a batch, and flushes its ACK. It does that itself, and so waits for the sender.",
    "After `syncLimit`, A gives up on L. Another thread closes the socket, but that close waits for the sender too, and wakes nobody.",
    "A waits for the end of its log thread before it votes. B alone is no quorum, so nobody leads until the link heals.",
  ],
  places: [
    {
      file: "server/quorum/LearnerSender",
      method: "queuePacket",
      release: "3.9.5",
      line: 71,
      says: "A request to flush is not queued. The caller's thread flushes the stream.",
    },
    {
      file: "server/SyncRequestProcessor",
      method: "shutdown",
      release: "3.9.5",
      line: 258,
      says: "The server's main thread waits for the log thread, without a time limit.",
    },
  ],
  fix: "Only the sender's thread must flush. It already does so whenever its queue is empty.",
  likelihood:
    "Rarer than `blocked-close`. The follower must still be logging a proposal when its socket is already full, as with a slow disk.",
};
