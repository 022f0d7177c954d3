import type { ServerDefect } from "../defect.ts";

export const lateProposal: ServerDefect = {
  id: "late-proposal",
  summary:
    "A leader that is elected again proposes a write of its last term, and never logs it. Its followers log that write and exit.",
  impact: "replicas diverge",
  needs: "a leader that is slow while it loses its quorum, and is elected again",
  method: "PrepRequestProcessor.shutdown",
  fixedIn: [],
  patch: {
    rules: "late-proposal",
    does: "a leader drops a request that it has prepared in an earlier term",
  },
  mechanisms: [
    {
      symptoms: ["commit-skips-proposal", "impossible-message", "commit-out-of-order", "zxid-order-warning"],
    },
  ],
  logPatterns: [
    {
      kind: "commit-skips-proposal",
      pattern: /^Committing zxid 0x\S+ but next pending txn 0x/,
      summary: "Its leader did not commit the next proposal, but another one, so it exits.",
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: [{ finds: ["trees-differ"] }, { finds: ["server-down"] }],
      quotes: /but next pending txn/,
      steps: [
        "wait until quiet",
        // Only L logs write 1, so L will win the next election.
        "hold PROPOSAL from L to all",
        "write at L",
        "wait for PROPOSAL from L to A",
        // A thread of L has given write 2 its zxid, and stops before it proposes that write.
        {
          decisive: ["break at ProposalRequestProcessor.processRequest on L", "write at L", "wait for break"],
          otherwise: ["write at L"],
        },
        // L loses its quorum, and is elected again. The thread still waits.
        "reset B",
        "reset A",
        "wait until L is down",
        "wait until A is down",
        "release all",
        "undo reset A",
        "wait until A serves",
        "undo reset B",
        "wait until B serves",
        // The thread proposes write 2 in the new term. The followers log it, but L does not.
        "continue",
        "wait 500ms",
        // L commits write 3. The followers expect the commit of write 2, so they exit.
        "write at L",
        "wait 2s",
        "end",
      ],
    },
  ],
};
