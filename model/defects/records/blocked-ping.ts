import type { ServerDefect } from "../defect.ts";
import { stallSymptoms } from "../fragments.ts";

export const blockedPing: ServerDefect = {
  id: "blocked-ping",
  summary:
    "With TLS between the servers, a leader cannot close its socket to a silent learner while a proposal is being written to it. Until the link heals, it pings nobody, and cannot resign.",
  impact: "unavailable",
  needs: "sslQuorum, a silent learner that owes an ACK, and more proposals than the socket's buffer holds",
  seenOn: ["3.10.0"],
  tried:
    "With `quorum-tls,small-buffers,bulk-data`, a leader can stop pinging for as long as one follower is cut off, so that the sessions of the other one expire.",
  method: "LearnerHandler.closeSocket",
  since: ["3.5.5"],
  fixedIn: [],
  proposal: "a leader closes the TCP connection before the TLS on it",
  reportedAs:
    "ZOOKEEPER-3774 describes pings that wait for a slow close. It added `leader.closeSocketAsync` in 3.7.0, which is off by default.",
  patch: { rules: "blocked-ping", does: "a leader closes the TCP connection before the TLS on it" },
  mechanisms: [
    {
      trigger: "leader-blocked-in-close",
      symptoms: [...stallSymptoms, "early-expiry", "live-session-expired"],
    },
  ],
};
