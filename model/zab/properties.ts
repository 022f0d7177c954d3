import { vacuous, type PropertyResult, type Server } from "../specification/index.ts";
import { candidateOf } from "./protocol/discovery.ts";
import { commonLength, isSameTransaction, type Log, type Transaction } from "./protocol/log.ts";
import type { Rules } from "./protocol/rules.ts";
import { deliveredBy, type Zab } from "./protocol/state.ts";

/** What must be true of each server in every state. It takes time in proportion to the length of the logs. */
export interface Guarantee {
  readonly name: string;
  readonly meaning: string;
  readonly holds: (zab: Zab, server: Server, firstCounter?: number) => PropertyResult;
}

/**
 * The six safety properties of DSN 2011, section III, and the fact on which their proofs rest. Each server is
 * compared with `everDelivered`, and thereby with all others, even with those that have crashed since.
 *
 * To *deliver* a transaction is to let clients see it. `everDelivered` is the longest log that any server has
 * delivered, and `everProposed` has what any leader has proposed. `delivered[server]` is null while a server
 * does not serve. A property returns `vacuous` where it holds without being put to the test.
 */
export const guarantees: readonly Guarantee[] = [
  {
    name: "Integrity",
    meaning: "A server delivers only transactions that a leader has proposed.",
    holds: (zab, server) => {
      const delivered = [...deliveredBy(zab, server)];
      if (delivered.length === 0) return vacuous;
      // A transaction's value is its position among the proposals, from 1.
      return delivered.every((each) => isSameTransaction(each, zab.everProposed.at(each.value - 1)));
    },
  },
  {
    name: "TotalOrder",
    meaning: "A server that delivers a transaction has first delivered all that others delivered before it.",
    holds: (zab, server) => {
      const delivered = deliveredBy(zab, server);
      if (delivered.length === 0 || zab.everDelivered.length < 2) return vacuous;
      // With [a, c] here and [a, b, c] elsewhere, the logs fork after a. Both have c after the fork, so they
      // disagree on what precedes c. A fork without a shared transaction is left to Agreement.
      return !afterFork(delivered, zab.everDelivered).some((each) => contains(zab.everDelivered, each));
    },
  },
  {
    name: "Agreement",
    meaning: "Of any two servers, one has delivered everything that the other has delivered.",
    holds: (zab, server) => {
      const delivered = deliveredBy(zab, server);
      if (delivered.length === 0) return vacuous;
      // Two prefixes of `everDelivered` always agree. So if this server has a prefix, any disagreement is
      // found when the other server is checked.
      if (afterFork(delivered, zab.everDelivered).length === 0) return true;
      const others = [zab.everDelivered, ...serversOf(zab).map((each) => deliveredBy(zab, each))];
      return others.every((other) => containsAll(delivered, other) || containsAll(other, delivered));
    },
  },
  {
    name: "LocalPrimaryOrder",
    meaning: "A server delivers the transactions of one leader in their order, without gaps.",
    holds: (zab, server, firstCounter = 1) => {
      const zxids = Array.from(deliveredBy(zab, server), ({ zxid }) => zxid);
      // Each leader has its own epoch, in which it numbers its transactions 1, 2, 3, and so on.
      if (zxids.every(([, counter]) => counter === firstCounter)) return vacuous;
      const lastCounter = new Map<number, number>();
      for (const [epoch, counter] of zxids) {
        if (counter !== (lastCounter.get(epoch) ?? firstCounter - 1) + 1) return false;
        lastCounter.set(epoch, counter);
      }
      return true;
    },
  },
  {
    name: "GlobalPrimaryOrder",
    meaning: "A server delivers the transactions of earlier epochs first.",
    holds: (zab, server) => {
      const epochs = Array.from(deliveredBy(zab, server), ({ zxid }) => zxid[0]);
      if (epochs.every((epoch) => epoch === epochs[0])) return vacuous;
      return epochs.every((epoch, at) => at === 0 || epochs[at - 1]! <= epoch);
    },
  },
  {
    name: "PrimaryIntegrity",
    meaning:
      "No write is lost: a leader that serves has delivered what anybody delivers from earlier epochs.",
    holds: (zab, server) => {
      if (zab.leader[server] !== server || zab.delivered[server] === null) return vacuous;
      const earlier = [...zab.everDelivered].filter(({ zxid }) => zxid[0] < zab.currentEpoch[server]);
      if (earlier.length === 0) return vacuous;
      return containsAll(deliveredBy(zab, server), earlier);
    },
  },
  {
    name: "OneLeaderPerEpoch",
    meaning: "All servers that serve in one epoch at the same time follow the same leader.",
    holds: (zab, server) => {
      if (zab.delivered[server] === null) return vacuous;
      return rivalOf(zab, server) === undefined;
    },
  },
];

export const durability = {
  name: "Durability",
  meaning: "The history that any quorum would pick contains all that was delivered.",
} as const;

/**
 * The lemma of the paper's proofs, for this server's history. The other properties fail only after a new
 * leader has picked a wrong history, which takes more failures.
 */
export function isDurable(
  zab: Zab,
  { servers, quorum, isMoreRecent }: Rules,
  server: Server,
): PropertyResult {
  if (zab.everDelivered.length === 0) return vacuous;
  if (afterFork(zab.everDelivered, zab.log[server]).length === 0) return true;
  // This history lacks something, so each quorum needs a member whose history wins against it.
  const own = candidateOf(zab, server);
  const better = servers
    .map((each) => candidateOf(zab, each))
    .filter((other) => isMoreRecent(other, own) && !isMoreRecent(own, other));
  return servers.length - better.length < quorum;
}

/** The leader of a server that serves in the same epoch as this one, but under another leader. */
export function rivalOf(zab: Zab, server: Server): Server | undefined {
  return serversOf(zab)
    .filter((each) => zab.currentEpoch[each] === zab.currentEpoch[server] && zab.delivered[each] !== null)
    .map((each) => zab.leader[each]!)
    .find((leader) => leader !== zab.leader[server]);
}

export function serversOf(zab: Zab): readonly Server[] {
  return Object.keys(zab.leader) as unknown as readonly Server[];
}

/** The transactions of a log from the first position at which the other log differs. */
export function afterFork(log: Log, other: Log): readonly Transaction[] {
  return [...log].slice(commonLength(log, other));
}

export function contains(log: Log, transaction: Transaction): boolean {
  return [...log].some((each) => isSameTransaction(each, transaction));
}

function containsAll(log: Log, part: Log): boolean {
  // The common prefix is in both logs, so only the rest needs a search.
  return afterFork(part, log).every((each) => contains(log, each));
}
