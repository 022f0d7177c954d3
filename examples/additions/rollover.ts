// A leader whose counter is used up begins the next epoch without an election, as ZOOKEEPER-4883 asks. It keeps
// its connections, and gets a quorum's promise for that epoch over them.
import { disabled, each, nameOf, setOf, vacuous, type Server } from "zabcheck/model";
import { candidateOf, isInSync, send, type Zab, type ZabVariant } from "zabcheck/model/zab";

export interface Rollover {
  /** Bounds the search. */
  rollovers: number;
}

/** The variant in which `roll` begins the new epoch. */
export const rollingBy = (
  roll: (zab: Zab, leader: Server, followers: Server[]) => void,
): ZabVariant<Rollover> => ({
  summary: "a leader begins the next epoch without an election",
  parameters: { transactions: 1, failures: 1 },
  leavesOut: ["StableLeader"],
  adds: ({ servers, action, invariant }) => ({
    variables: { rollovers: 0 },
    actions: [
      action("Roll", each(servers), (now, next, leader) => {
        if (now.rollovers === 1 || now.leader[leader] !== leader || now.delivered[leader] === null)
          return disabled;
        // Nothing of the old epoch may be open, and nobody may be in the middle of a handshake.
        const isSettled = (follower: Server) => (now.progress[leader][follower] ?? "ACK-LD") === "ACK-LD";
        if (!isInSync(now, leader) || !servers.members.every(isSettled)) return disabled;
        next.rollovers = 1;
        next.acceptedEpoch[leader] = now.acceptedEpoch[leader] + 1;
        roll(
          next,
          leader,
          servers.members.filter((other) => other !== leader && now.progress[leader][other] !== null),
        );
      }),
    ],
    invariants: [
      invariant(
        { name: "NoElection", meaning: "Without a failure, only a rollover begins an epoch." },
        each(servers),
        (zab, server) => (zab.failures > 0 ? vacuous : zab.acceptedEpoch[server] <= 1 + zab.rollovers),
      ),
    ],
    sentences: {
      Roll: (zab, leader: Server) => `${nameOf(leader)} rolls over to epoch ${zab.acceptedEpoch[leader]}`,
    },
  }),
});

export default rollingBy((zab, leader, followers) => {
  zab.term[leader] = { awaits: "ACK-E", answered: setOf(leader), best: candidateOf(zab, leader) };
  // It must propose nothing until it has entered the new epoch.
  zab.delivered[leader] = null;
  zab.progress[leader][leader] = "ACK-E";
  for (const follower of followers) zab.progress[leader][follower] = "CEPOCH";
  send(zab, leader, followers, { type: "NEWEPOCH", epoch: zab.acceptedEpoch[leader] });
});
