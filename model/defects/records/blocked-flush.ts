import type { ServerDefect } from "../defect.ts";
import { fullSockets, stallSymptoms } from "../fragments.ts";

export const blockedFlush: ServerDefect = {
  id: "blocked-flush",
  summary:
    "With TLS between the servers and asynchronous sockets, a follower's log thread still flushes the socket to a silent leader. The follower waits for that thread, and joins no election until the link heals.",
  impact: "unavailable",
  needs: "sslQuorum, learner.closeSocketAsync, a silent leader, a full socket buffer, and a late ACK",
  method: "LearnerSender.queuePacket",
  since: ["3.7.0"],
  fixedIn: [],
  proposal: "only the sender's thread flushes the socket",
  reportedAs:
    "The open ZOOKEEPER-4074 describes a follower that hangs in `writePacket`. Its pull request, 1582, turns `learner.asyncSending` on. This stall happens with that setting.",
  patch: {
    rules: "blocked-flush",
    does: "with TLS, a learner's log thread does not wait for a closed socket",
  },
  mechanisms: [{ trigger: "learner-blocked-in-flush", symptoms: stallSymptoms }],
  reproductions: [
    {
      affected: ["3.10.0"],
      shows: { causes: "violation" },
      run: { ...fullSockets, dimensions: "async-sockets,quorum-tls,small-buffers,bulk-data" },
      steps: [
        "wait 3s",
        // A is about to flush an ACK when L falls silent. Meanwhile, forwarded writes fill the socket.
        "break at SendAckRequestProcessor.flush on A",
        "wait for break",
        { decisive: ["partition L"], otherwise: ["reset L"] },
        "wait 1500ms",
        "continue",
        "wait until A is down or 10s",
        "wait until A serves or 30s",
        "end",
      ],
    },
  ],
};
