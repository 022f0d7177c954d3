// A server begins to lead only after a quorum has told it that their histories are no more recent than its
// own. Such a pre-vote promises nothing, so discovery still picks the history.
import { disabled, pairs, table, type PerPair } from "zabcheck/model";
import { candidateOf, isMoreRecent, steps, type ZabVariant } from "zabcheck/model/zab";

export interface PreVotes {
  /** `[voter][candidate]` */
  preVotes: PerPair<readonly { type: "PRE-VOTE" }[]>;
}

export default {
  summary: "a server asks for pre-votes before it tries to lead",
  parameters: { transactions: 1, failures: 1 },
  steps: {
    Follow(zab, rules, follower, leader) {
      if (zab.leader[leader] === null) {
        const voters = rules.servers.filter((voter) => zab.preVotes[voter][leader].length > 0);
        if (voters.length + 1 < rules.quorum) return disabled;
        for (const voter of voters) zab.preVotes[voter][leader] = [];
      }
      return steps.Follow(zab, rules, follower, leader);
    },
  },
  adds: ({ servers, action, witness }) => ({
    variables: { preVotes: table(servers, () => table(servers, () => [])) },
    actions: [
      action("PreVote", pairs(servers), (now, next, voter, candidate) => {
        if (voter === candidate || now.leader[voter] !== null || now.leader[candidate] !== null)
          return disabled;
        if (isMoreRecent(candidateOf(now, voter), candidateOf(now, candidate))) return disabled;
        // To keep the search small, only as many are under way as one candidate needs.
        const underWay = pairs(servers).filter(([from, to]) => now.preVotes[from][to].length > 0);
        for (const [from, to] of underWay) if (to !== candidate) next.preVotes[from][to] = [];
        next.preVotes[voter][candidate] = [{ type: "PRE-VOTE" }];
      }),
    ],
    witnesses: [
      witness(
        { name: "PreVoteIsOld", meaning: "A voter has overtaken the server that it voted for." },
        (zab) =>
          pairs(servers).some(
            ([from, to]) =>
              zab.preVotes[from][to].length > 0 && isMoreRecent(candidateOf(zab, from), candidateOf(zab, to)),
          ),
      ),
    ],
  }),
} satisfies ZabVariant<PreVotes>;
