import type { ServerDefect } from "../defect.ts";

export const skippedAnswer: ServerDefect = {
  id: "skipped-answer",
  summary:
    "A server drops the response to a request of a session that has moved. It may still answer later requests before it hangs up.",
  impact: "none",
  needs: "a handshake that reaches the leader after its client has given up, and pipelined requests",
  harmless: "the connection closes anyway",
  method: "FinalRequestProcessor.processRequest",
  seenOn: ["3.8.0"],
  fixedIn: [],
  related: "ZOOKEEPER-710 introduced the closing of the connection.",
  mechanisms: [{ trigger: "session-moved", symptoms: ["skipped-response"] }],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: [{ violates: "wire-protocol" }, { causes: "violation" }],
      steps: [
        "wait until quiet",
        // Request 1: a client tries to move its session to A, but the leader does not hear of that yet.
        { decisive: ["hold REVALIDATE from A to L"] },
        "connect at A",
        // Request 2: the client gives up, and moves its session to B.
        { decisive: ["wait for answer 1 or 5s"], otherwise: ["wait for answer 1"] },
        "connect at B",
        "wait for answer 2",
        // The late REVALIDATE arrives, and the leader makes A the session's owner.
        { decisive: ["release all", "wait for REVALIDATE from L to A"] },
        // Request 3: the client sends a write and a read to B. The leader refuses the write, and B answers
        // only the read. Without the breakpoint, B often hangs up before it has the response to the read.
        "break at NIOServerCnxn.handleWrite on B",
        "send at B",
        "wait for break",
        "wait 1s",
        "continue",
        "read at L",
        "wait for answer 4",
        "wait 500ms",
        "end",
      ],
    },
  ],
};
