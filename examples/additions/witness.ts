// One server is a witness: it votes and acknowledges, but stores only zxids. So it never leads, has no history
// to offer, and must follow only a server that has all which it has acknowledged.
import { disabled, each, nameOf, vacuous, type Server } from "zabcheck/model";
import { candidateOf, emptyLog, localRead, steps, type ZabVariant } from "zabcheck/model/zab";

export interface Witness {
  /** The first step chooses it, so that all servers stay symmetric. */
  witness: Server | null;
}

export default {
  summary: "a witness replica votes, but stores no data",
  parameters: { transactions: 1, failures: 1 },
  // If the only server with the last write stays down, the others must wait for it.
  leavesOut: ["QuorumRecovers"],
  steps: {
    Follow(zab, rules, follower, leader) {
      if (zab.witness === null || leader === zab.witness) return disabled;
      const isAhead = rules.isMoreRecent(candidateOf(zab, follower), candidateOf(zab, leader));
      return follower === zab.witness && isAhead ? disabled : steps.Follow(zab, rules, follower, leader);
    },
    CountPromise(zab, rules, leader, follower) {
      const [message, ...later] = zab.toLeader[leader][follower];
      if (follower === zab.witness && message?.type === "ACK-E" && message.promise !== null)
        zab.toLeader[leader][follower] = [
          { ...message, promise: { currentEpoch: 0, log: emptyLog } },
          ...later,
        ];
      return steps.CountPromise(zab, rules, leader, follower);
    },
  },
  read: (zab, rules, server) => (server === zab.witness ? undefined : localRead(zab, rules, server)),
  adds: ({ servers, action, invariant }) => ({
    variables: { witness: null },
    actions: [
      action("Appoint", each(servers), (now, next, server) => {
        if (now.witness !== null) return disabled;
        next.witness = server;
      }),
    ],
    invariants: [
      invariant(
        { name: "WitnessNeverLeads", meaning: "The witness has no data, and so never leads." },
        ({ witness, term }) => (witness === null ? vacuous : term[witness] === null),
      ),
    ],
    sentences: { Appoint: (_, server: Server) => `${nameOf(server)} is the witness` },
  }),
} satisfies ZabVariant<Witness>;
