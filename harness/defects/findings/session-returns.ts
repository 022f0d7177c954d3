import type { DefectFinding } from "../../../results/index.ts";

export const sessionReturns: DefectFinding = {
  id: "session-returns",
  title: "An older write takes effect after a newer one, if its session returns to the follower",
  narrative: [
    "A client sends write 1 to the follower A. The link from A to the leader is slow.",
    "The client gets no response, and moves its session to another server.",
    "It sends write 2 there, and gets the response.",
    "The client returns to A, which sends REVALIDATE on the slow link, behind write 1.",
    "The leader's LearnerHandler puts write 1 into a queue. Then it handles REVALIDATE at once, and makes A the session's owner again.",
    "PrepRequestProcessor takes write 1 from the queue. Its check of the owner passes.",
    "Write 1 takes effect after write 2. ZooKeeper guarantees that a client's writes apply in the order in which it sent them.",
  ],
  places: [
    {
      file: "server/quorum/LearnerHandler",
      method: "run",
      release: "3.9.5",
      line: 696,
      says: "REVALIDATE is handled in the thread that reads the connection, so it overtakes queued requests.",
    },
    {
      file: "server/quorum/LearnerHandler",
      method: "run",
      release: "3.9.5",
      line: 710,
      says: "A request's owner is the follower's connection, and not the client's.",
    },
    {
      file: "server/SessionTrackerImpl",
      method: "checkSession",
      release: "3.9.5",
      line: 322,
      says: "So the check cannot tell this visit of the session from the last one.",
    },
  ],
  fix: "Each revalidation must make a new owner, and a request must carry the owner that its session had when the request arrived. A queue at the leader alone is not enough: REVALIDATE also overtakes requests in the follower.",
  likelihood:
    "Plausible. One follower's link must stall for about the session timeout, but for less than `syncLimit`, and the client must come back meanwhile. Short session timeouts and short connect strings make that likelier. Apache's Java client comes back only after the other servers have failed it; the command below uses that client, and delays the leader's PrepRequestProcessor. `session-returns-race` delays no thread. The model finds a relative that needs no return: two handshakes at A overlap, and the second REVALIDATE is late. Stock 3.9.6 showed that in the one run of the schedule from `zabcheck explore zookeeper --defect session-returns --trace FILE`. With `observerMasterPort`, a nightly run on 3.10.0 showed another: the session moved from an observer to the follower that serves it, which is the same owner to the leader. That is reported as a new `late-write`. `harness/run/analysis/testing/runs/observer-master.jsonl.gz` has the history.",
};
