import type { ServerDefect } from "../defect.ts";

/** Clients that move to A give up after a second and go elsewhere. Then the leader hands their sessions to A. */
const delayHandshakes = [
  "wait 1s",
  { decisive: ["hold REVALIDATE from A to L"] },
  "wait 2500ms",
  "release all",
] as const;

export const skippedAnswer: ServerDefect = {
  id: "skipped-answer",
  summary:
    "A server drops the answer to a request of a session that has moved. It may still answer later requests before it hangs up.",
  loses: "nothing that was promised",
  needs: "a handshake that reaches the leader after its client has given up, and pipelined requests",
  method: "FinalRequestProcessor.processRequest",
  seenOn: ["3.8.0"],
  fixedIn: [],
  symptoms: ["skips an answer after a late handshake"],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: [{ violates: "wire-protocol" }, { namedBy: "violated" }],
      run: { workload: "api", rate: 1500, options: { nodes: 0, size: 100, pipeline: 20 } },
      steps: [...Array.from({ length: 6 }, () => delayHandshakes).flat(), "wait 1s", "end"],
    },
  ],
};
