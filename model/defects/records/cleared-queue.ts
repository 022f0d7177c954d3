import type { Reproduction, ServerDefect } from "../defect.ts";

type Steps = Exclude<Reproduction["steps"], string | undefined>;

/** L gives up on a follower after 15 s without an ACK. */
const run = { set: { syncLimit: 75 } };

/**
 * A does not acknowledge write 1, so L will drop it. The thread that does so stops when it has cleared the
 * queue for A. In the control run, it stops when it has also queued the end mark.
 */
const followerIsSlow: Steps = [
  "wait until quiet",
  // A joins again, so that the newest thread named Sender is the one for A.
  "reset A",
  "wait until A is down",
  "undo reset A",
  "wait until A serves",
  "break at SyncRequestProcessor.run before append on A",
  {
    decisive: ["break at LearnerHandler.shutdown after clear on L"],
    otherwise: ["break at LearnerHandler.shutdown after put on L"],
  },
  "write at L",
  "wait for answer 1",
  // Pings continue for a while. Otherwise the sockets would time out together with the ACK.
  "wait 7s",
];

/** L clears the queue with the messages about write 2. It then queues those about write 3, and sends them. */
const laterWriteIsSent: Steps = [
  "wait for answer 2",
  "wait for break",
  "continue A",
  "write at L",
  "wait for answer 3",
  "release thread Sender of L",
  "wait for COMMIT from L to A or 2s",
  "continue",
  "wait until A is down",
  "wait until A serves or 10s",
  "end",
];

export const clearedQueue: ServerDefect = {
  id: "cleared-queue",
  summary:
    "A leader that drops a follower discards the messages in its queue, but may still send later ones. The follower skips transactions, or exits.",
  impact: "replicas diverge",
  needs: "a slow follower, and a leader that stalls while it drops that follower",
  method: "LearnerHandler.shutdown",
  // ZOOKEEPER-3437 began to clear the queue.
  since: ["3.6.0"],
  fixedIn: [],
  patch: {
    rules: "cleared-queue",
    does: "a leader sends nothing more to a learner that it has begun to drop",
  },
  mechanisms: [{ symptoms: ["commit-skips-proposal", "commit-out-of-order", "hole-in-log", "refuses-hole"] }],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: { finds: ["hole-in-log"] },
      quotes: /Closing connection to peer due to transaction timeout/,
      run,
      // A gets neither the PROPOSAL nor the COMMIT of write 2.
      steps: [...followerIsSlow, "hold thread Sender of L", "write at L", ...laterWriteIsSent],
    },
    {
      name: "exit",
      affected: ["3.9.6"],
      shows: [{ violates: "follows-zab" }, { finds: ["server-down"] }],
      quotes: /Closing connection to peer due to transaction timeout/,
      impact: "unavailable",
      run,
      steps: [
        ...followerIsSlow,
        // A gets the PROPOSAL of write 2, but not its COMMIT.
        "hold ACK from B to L",
        "write at L",
        "wait for PROPOSAL from L to A",
        "hold thread Sender of L",
        "release ACK from B to L",
        ...laterWriteIsSent,
      ],
    },
  ],
};
