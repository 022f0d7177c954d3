import type { ServerDefect } from "../defect.ts";

export const sharedVoteBuffer: ServerDefect = {
  id: "shared-vote-buffer",
  summary:
    "The senders of an old and a new connection read the same vote from one buffer. One of them logs a BufferUnderflowException, and drops it.",
  impact: "none",
  needs: "a peer that connects twice within a moment",
  seenOn: ["3.10.0"],
  method: "QuorumCnxManager.SendWorker.send",
  fixedIn: [],
  patch: { rules: "shared-vote-buffer", does: "each sender has its own position in that buffer" },
};
