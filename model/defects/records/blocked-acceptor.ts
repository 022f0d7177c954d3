import type { ServerDefect } from "../defect.ts";

export const blockedAcceptor: ServerDefect = {
  id: "blocked-acceptor",
  summary:
    "A follower logs in only after its TLS handshakes with all of the leader's addresses. The leader waits for that login before it answers the next handshake, so no quorum forms.",
  impact: "unavailable",
  needs: "sslQuorum, SASL between the servers, multiAddress, and a leader that listens on 0.0.0.0",
  seenOn: ["3.9.7", "3.10.0"],
  tried:
    "On 3.9.7, it keeps the first quorum from forming, and a reproduction needs servers that have started.",
  method: "Learner.connectToLeader",
  since: ["3.6.0"],
  fixedIn: [],
  patch: {
    rules: "blocked-acceptor",
    does: "with TLS and SASL, a follower connects to one address of the leader",
  },
};
