import type { ServerDefect } from "../defect.ts";

export const startZxid: ServerDefect = {
  id: "start-zxid",
  summary:
    "A new leader takes the zxid of its first transaction, such as the end of a session, for the start of its epoch. It then believes that it has applied that transaction.",
  impact: "replicas diverge",
  needs: "a new leader that pauses until a session expires, and then loses its quorum",
  method: "Leader.startZkServer",
  fixedIn: [],
  proposal: "the leader sets its zxid before it starts the server",
  mechanisms: [{ trigger: "expiry-in-start", symptoms: ["hole-in-log", "epoch-end-missing"] }],
  explorations: [{ release: "3.9.5", breaks: "SameHistory", states: 15, bounds: { slowStart: true } }],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: { finds: ["hole-in-log", "epoch-end-missing"], counter: 1 },
      run: { sessionTimeout: "4s" },
      steps: [
        "wait 1s",
        "reset B",
        "wait until B is down",
        "reset A",
        "wait until L is down",
        "wait until A is down",
        // The thread pauses until a session has expired. No client can write meanwhile, because it holds the
        // lock of Leader.
        {
          decisive: [
            "break at Leader.startZkServer after startup on L",
            "undo reset A",
            "wait for break",
            "break at Leader.propose on L",
            "wait for break",
          ],
          otherwise: ["undo reset A", "wait until A serves"],
        },
        "hold ACK from A to L",
        "continue",
        "wait for PROPOSAL from L to A",
        "wait until L leads",
        "wait 500ms",
        // L applies its log, but for the first transaction of the epoch.
        "reset A",
        "wait until L is down",
        "release all",
        "undo reset A",
        "wait until L serves",
        "undo reset B",
        "wait until B serves",
        "end",
      ],
    },
  ],
};
