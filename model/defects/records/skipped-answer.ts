import type { ServerDefect } from "../defect.ts";

export const skippedAnswer: ServerDefect = {
  id: "skipped-answer",
  summary:
    "A server drops the answer to a request of a session that has moved. It may still answer later requests before it hangs up.",
  loses: "nothing that was promised",
  needs: "a handshake that reaches the leader after its client has given up, and pipelined requests",
  seenOn: ["3.8.0"],
  method: "FinalRequestProcessor.processRequest",
  fixedIn: [],
  symptoms: ["skips an answer after a late handshake"],
};
