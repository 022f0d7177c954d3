import type { DefectFinding } from "../../../results/index.ts";

export const blockedClose: DefectFinding = {
  id: "blocked-close",
  title: "With quorum TLS, a silent leader stops every election",
  narrative: [
    "The servers use TLS between themselves. L falls silent: its packets are lost, and no connection is reset.",
    "A and B continue to forward their clients' writes, until their sockets are full. Each has a thread that blocks in a write, and holds the lock of the TLS connection.",
    "After `syncLimit`, A and B give up on L, and close their sockets. Java's TLS first sends an alert, so it waits for that lock.",
    "The thread that waits is the one that would begin the election. Nobody leads until the link heals, or TCP gives up.",
  ],
  places: [
    {
      file: "server/quorum/Follower",
      method: "followLeader",
      release: "3.9.5",
      line: 128,
      says: "The server's main thread closes the socket after the timeout.",
    },
    {
      file: "server/quorum/Learner",
      method: "closeSocket",
      release: "3.9.5",
      line: 944,
      says: "Without `learner.closeSocketAsync`, it does so itself, and without a time limit.",
    },
  ],
  fix: "A learner must close the TCP connection below TLS first, which wakes the thread that writes.",
  likelihood:
    "Likely with quorum TLS, if a leader's machine or link fails in silence, and a follower's clients send more within `syncLimit` than its socket buffers. With Linux's usual buffers, that takes large values.",
};
