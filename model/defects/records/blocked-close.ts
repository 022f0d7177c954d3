import type { ServerDefect } from "../defect.ts";
import { fullSockets, stallSymptoms } from "../fragments.ts";

export const blockedClose: ServerDefect = {
  id: "blocked-close",
  summary:
    "With TLS between the servers, a follower cannot close its socket to a silent leader while a request is being written to it. It joins no election until the link heals.",
  impact: "unavailable",
  needs: "sslQuorum, a silent leader, and more requests than the socket's buffer holds",
  method: "Learner.closeSocket",
  since: ["3.5.5"],
  fixedIn: [],
  proposal: "a learner closes the TCP connection before the TLS on it",
  reportedAs:
    "ZOOKEEPER-3574 describes slow closes. It added `learner.closeSocketAsync` in 3.7.0, which is off by default. With that setting, `blocked-flush` remains.",
  patch: { rules: "blocked-close", does: "a learner closes the TCP connection before the TLS on it" },
  mechanisms: [{ trigger: "learner-blocked-in-close", symptoms: stallSymptoms }],
  reproductions: [
    {
      affected: ["3.10.0"],
      shows: { causes: "violation" },
      run: { ...fullSockets, dimensions: "quorum-tls,small-buffers,bulk-data" },
      steps: [
        "wait 3s",
        // The followers forward writes until their sockets are full. A reset would wake those threads.
        { decisive: ["partition L"], otherwise: ["reset L"] },
        "wait until A is down or 10s",
        "wait until A serves or 30s",
        "end",
      ],
    },
  ],
};
