import type { ServerDefect } from "../defect.ts";
import { fullSockets, stallSymptoms } from "../fragments.ts";

export const zookeeper4074: ServerDefect = {
  id: "ZOOKEEPER-4074",
  summary:
    "A follower cannot answer a ping while a request is being written to a silent leader. It reads no more, so it never times out, and joins no election until the link heals.",
  impact: "unavailable",
  needs: "a leader that falls silent just after a ping, and more requests than the socket's buffer holds",
  method: "Learner.ping",
  fixedIn: [],
  proposal: "`learner.asyncSending` is on by default",
  related: "With that setting and TLS, `blocked-flush` remains.",
  patch: {
    rules: "4074",
    does: "a learner closes its socket if its answer to a ping takes longer than syncLimit",
  },
  mechanisms: [{ trigger: "learner-blocked-in-ping", symptoms: stallSymptoms }],
  reproductions: [
    {
      affected: ["3.10.0", "3.9.6"],
      shows: { causes: "violation" },
      run: { ...fullSockets, dimensions: "small-buffers,bulk-data" },
      steps: [
        "wait 3s",
        // A is about to answer a ping when L falls silent. Meanwhile, forwarded writes fill the socket.
        "break at Learner.ping on A",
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
