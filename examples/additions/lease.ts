// A leader answers reads alone while it has a lease from a quorum. A follower grants one when it adopts the
// leader's history, and helps nobody else to lead until that grant has expired.
import { disabled, each, nameOf, setOf, table, vacuous } from "zabcheck/model";
import type { FiniteSet, PerServer, Server } from "zabcheck/model";
import { deliveredBy, isInSync, linearizable, type Zab, type ZabVariant } from "zabcheck/model/zab";

export interface Lease {
  /** To whom a server has granted a lease. This is on its disk. */
  grantee: PerServer<Server | null>;
  /** The followers on whose grants a leader relies. */
  grantors: PerServer<FiniteSet<Server>>;
}

const hasLease = (zab: Zab & Lease, leader: Server): boolean =>
  zab.term[leader]?.awaits === "ACK" && 2 * (zab.grantors[leader].size + 1) > Object.keys(zab.term).length;

const isCurrent = {
  name: "LeaseIsCurrent",
  meaning: "A leader with a lease has all that clients have seen.",
};

export default {
  summary: "a leader with a lease answers reads without asking anybody",
  parameters: { transactions: 1, failures: 1 },
  read: (zab, _, at) => (hasLease(zab, at) && isInSync(zab, at) ? deliveredBy(zab, at) : undefined),
  expects: [linearizable("ReadsLinearizable", "Every read sees every earlier write.", "getData")],
  adds: ({ servers, action, invariant }) => ({
    variables: { grantee: table(servers, () => null), grantors: table(servers, () => setOf()) },
    after: {
      Follow(now, next, follower: Server, leader: Server) {
        if ([follower, leader].some((server) => (now.grantee[server] ?? leader) !== leader)) return disabled;
        if (now.leader[leader] === null) next.grantors[leader] = setOf();
      },
      AcceptHistory(now, next, follower: Server) {
        if (now.leader[follower] !== follower) next.grantee[follower] = now.leader[follower];
      },
      CountSynced(now, next, leader: Server, follower: Server) {
        if (now.grantee[follower] === leader) next.grantors[leader] = now.grantors[leader].with(follower);
      },
    },
    actions: [
      // The leader's timer began first, so it ends no later than the follower's.
      action("Expire", each(servers), (now, next, follower) => {
        const leader = now.grantee[follower];
        if (leader === null) return disabled;
        next.grantee[follower] = null;
        next.grantors[leader] = now.grantors[leader].without(follower);
      }),
    ],
    invariants: [
      invariant(isCurrent, each(servers), (zab, leader) => {
        const term = zab.term[leader];
        if (term?.awaits !== "ACK" || !hasLease(zab, leader)) return vacuous;
        return term.committed.length >= zab.everDelivered.length;
      }),
    ],
    sentences: { LeaseIsCurrent: (_, leader: Server) => `${nameOf(leader)} has a lease, and old data` },
  }),
} satisfies ZabVariant<Lease>;
