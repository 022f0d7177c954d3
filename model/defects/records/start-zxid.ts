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
  patch: { rules: "start-zxid", does: "a new leader sets its zxid before it starts to serve" },
  mechanisms: [{ symptoms: ["hole-in-log", "epoch-end-missing"] }],
  explorations: [{ release: "3.9.5", breaks: "SameHistory", states: 15, bounds: { slowStart: true } }],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: { finds: ["hole-in-log", "epoch-end-missing"], counter: 1 },
      run: { sessionTimeout: "4s" },
      steps: [
        "wait 1s",
        // All servers lose their leader.
        "reset B",
        "wait until B is down",
        "reset A",
        "wait until L is down",
        "wait until A is down",
        // L is elected with A. Its main thread stops before it has set the zxid at which the epoch starts. No
        // client can write meanwhile, because that thread holds the lock of Leader.
        {
          decisive: [
            "break at Leader.startZkServer after startup on L",
            "undo reset A",
            "wait for break",
            // This is reached when a session expires. Its closeSession gets the first zxid of the epoch.
            "break at Leader.propose on L",
            "wait for break",
          ],
          otherwise: ["undo reset A", "wait until A serves"],
        },
        // The main thread continues, and marks that zxid as applied. L proposes the closeSession, but cannot
        // commit it.
        "hold ACK from A to L",
        "continue",
        "wait for PROPOSAL from L to A",
        "wait until L leads",
        "wait 500ms",
        // L loses its quorum, and applies its log. It skips the closeSession, which it believes to be
        // applied.
        "reset A",
        "wait until L is down",
        // The servers join again, and disagree on whether that transaction has happened.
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
