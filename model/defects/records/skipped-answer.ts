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
  mechanisms: [{ trigger: "session-moved", symptoms: ["skipped-response"] }],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: [{ violates: "wire-protocol" }, { causes: "violation" }],
      steps: [
        "wait until quiet",
        { decisive: ["hold REVALIDATE from A to L"] },
        "connect at A",
        // The client gives up, and goes elsewhere. Then the leader hands its session to A.
        { decisive: ["wait for answer 1 or 5s"], otherwise: ["wait for answer 1"] },
        "connect at B",
        "wait for answer 2",
        { decisive: ["release all", "wait for REVALIDATE from L to A"] },
        // Without this delay, B often hangs up before it has the response to the read.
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
