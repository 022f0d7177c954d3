import type { ServerDefect } from "../defect.ts";

export const lateProposal: ServerDefect = {
  id: "late-proposal",
  summary:
    "A leader that is elected again proposes a write of its last term, and never logs it. Its followers log that write and exit.",
  impact: "replicas diverge",
  needs: "a leader that is slow while it loses its quorum, and is elected again",
  method: "PrepRequestProcessor.shutdown",
  fixedIn: [],
  mechanisms: [
    { trigger: "proposal-outlives-term", symptoms: ["commit-skips-proposal"], echoes: ["server-down"] },
    { trigger: "proposal-outlives-term", symptoms: ["impossible-message", "commit-out-of-order"] },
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
        // With this write, L wins the next election.
        "hold PROPOSAL from L to all",
        "write at L",
        "wait for PROPOSAL from L to A",
        {
          decisive: ["break at ProposalRequestProcessor.processRequest on L", "write at L", "wait for break"],
          otherwise: ["write at L"],
        },
        "reset B",
        "reset A",
        "wait until L is down",
        "wait until A is down",
        "release all",
        "undo reset A",
        "wait until A serves",
        "undo reset B",
        "wait until B serves",
        // The thread of L's last term hands its write to the new Leader.
        "continue",
        "wait 500ms",
        "write at L",
        "wait 2s",
        "end",
      ],
    },
  ],
};
