// A leader answers reads alone while it has a lease from a quorum. A follower grants one when it adopts the
// leader's history, and helps nobody else to lead until that grant has expired.
import { disabled, each, nameOf, setOf, table } from "zabcheck/model";
import type { FiniteSet, PerServer, Server } from "zabcheck/model";
import { beginRead, endRead, linearizable, type Zab, type ZabVariant } from "zabcheck/model/zab";

export interface Lease {
  /** To whom a server has granted a lease. This is on its disk. */
  grantee: PerServer<Server | null>;
  /** The followers on whose grants a leader relies. */
  grantors: PerServer<FiniteSet<Server>>;
}

const hasLease = (zab: Zab & Lease, leader: Server): boolean =>
  zab.term[leader]?.awaits === "ACK" && 2 * (zab.grantors[leader].size + 1) > Object.keys(zab.term).length;

/** With `forgets`, a follower keeps its grant only in memory. */
export const lease = (forgets: boolean): ZabVariant<Lease> => ({
  summary: "a leader with a lease answers reads without asking anybody",
  parameters: { transactions: 1, failures: 1 },
  operations: ["getData"],
  expects: [linearizable("ReadsLinearizable", "Every read sees every earlier write.", "getData")],
  adds: ({ servers, action }) => ({
    variables: { grantee: table(servers, () => null), grantors: table(servers, () => setOf()) },
    after: {
      Follow(now, next, follower: Server, leader: Server) {
        if ([now.grantee[follower], now.grantee[leader]].some((to) => to && to !== leader)) return disabled;
        if (now.term[leader] === null) next.grantors[leader] = setOf();
      },
      AcceptHistory(now, next, follower: Server) {
        if (now.leader[follower] !== follower) next.grantee[follower] = now.leader[follower];
      },
      CountSynced(now, next, leader: Server, follower: Server) {
        if (now.grantee[follower] === leader) next.grantors[leader] = now.grantors[leader].with(follower);
      },
      ...(forgets && { Crash: (_, next, server: Server) => void (next.grantee[server] = null) }),
    },
    actions: [
      // The leader's timer began first, so it ends no later than the follower's.
      action("Expire", each(servers), (now, next, follower) => {
        const leader = now.grantee[follower];
        if (leader === null) return disabled;
        next.grantee[follower] = null;
        next.grantors[leader] = now.grantors[leader].without(follower);
      }),
      // The lease may expire before the answer. That is safe: it was valid while the read was open.
      action("Begin", each(servers), (now, next, at) => (hasLease(now, at) ? beginRead(next, at) : disabled)),
      action("Answer", each(servers), (now, next, at) => {
        const term = now.term[at];
        if (term?.awaits !== "ACK" || now.delivered[at] !== term.committed.length) return disabled;
        return endRead(next, at);
      }),
    ],
    label: (zab, server: Server) => hasLease(zab, server) && "has a lease",
    sentences: { Expire: (_, follower: Server) => `The grant of ${nameOf(follower)} expires` },
  }),
});

export default lease(false);
