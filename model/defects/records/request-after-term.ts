import type { ServerDefect } from "../defect.ts";

export const requestAfterTerm: ServerDefect = {
  id: "request-after-term",
  summary:
    'A request that a thread still handles after the end of a term causes a NullPointerException, which the server may log as a "Severe unrecoverable error".',
  impact: "none",
  needs: "a write or a resumed session at the end of a term",
  harmless: "its client has already lost the connection, and the next term has new threads",
  experiment: {
    on: ["3.10.0"],
    shows:
      "Byteman holds a write on a leader, a follower and an observer, and the handshake of a resumed session on a follower, until the term has ended. Each connection is closed before the exception. The write has no effect. The thread that ends belongs to the old term, the process serves in the next one, and the same session repeats its write there.",
  },
  method: "QuorumPeer.run",
  fixedIn: [],
  proposal: "a server waits for its request processors before it drops its role",
  related:
    "A leader's thread that is late enough to find the next term's role throws nothing, and does harm: that is `late-proposal`.",
  logPatterns: [
    {
      kind: "known-exception",
      // Without a message, only these places show what was null. A leader's gauges are ZOOKEEPER-4360.
      pattern:
        /^java\.lang\.NullPointerException: .*ZooKeeperServer\.get(Leader|Learner|Follower|Observer)\(\)" is null(?! at LeaderZooKeeperServer\.lambda\$registerMetrics)|^java\.lang\.NullPointerException(: null)? at ((Follower|Observer)RequestProcessor\.run|ProposalRequestProcessor\.processRequest|LearnerZooKeeperServer\.revalidateSession)\b/,
      summary: "A thread handled a request after the end of its term.",
      toleratedAs: "shutdown",
    },
  ],
};
