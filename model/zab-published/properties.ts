import {
  at,
  each,
  forAll,
  product,
  vacuous,
  type Invariant,
  type PropertyResult,
  type Server,
  nameOf,
  type Breach,
  type BreachDescription,
} from "../specification/index.ts";
import { zab, type Proposal, type Read, type Zab } from "./state.ts";
import { prefix, txnEqual, zxidGreater, type History } from "./zxid.ts";
import type { Constants } from "./constants.ts";

/**
 * The ten invariants of Zab.tla, under their published names. A *primary* is the leader of one epoch. A
 * server has *delivered* its history up to `lastCommitted`. Indexes count from 1, as in TLA+ and in `at`.
 *
 * Where the premise of an invariant is false, it returns `vacuous`. That counts as true, but lets the checker
 * report an invariant that no state has tested.
 *
 * Differs: LocalPrimaryOrder is published as "there are txn1, txn2 such that", which txn1 = txn2 always
 * satisfies, so that it checks nothing. Here it says "for all".
 */
export function invariants({ servers }: Constants): Invariant<Zab>[] {
  const every = each(servers);
  const everyTwo = product(servers, servers);

  const ShouldNotBeTriggered = zab.invariant(
    {
      name: "ShouldNotBeTriggered",
      meaning: "No server meets a message or a state that the protocol's authors consider impossible.",
    },
    (now) => {
      const violated = now.violatedInvariants;
      return !(
        violated.stateInconsistent ||
        violated.proposalInconsistent ||
        violated.commitInconsistent ||
        violated.ackInconsistent ||
        violated.messageIllegal
      );
    },
  );

  const Leadership1 = zab.invariant(
    { name: "Leadership1", meaning: "No epoch has two established leaders at the same time." },
    everyTwo,
    (now, i, j) => {
      if (!isEstablished(now, i) || !isEstablished(now, j)) return vacuous;
      return i === j || now.currentEpoch[i] !== now.currentEpoch[j];
    },
  );

  const Leadership2 = zab.invariant(
    { name: "Leadership2", meaning: "No epoch ever has two established leaders." },
    (now) => forAll(now.epochLeader, (leaders) => (leaders.size === 0 ? vacuous : leaders.size === 1)),
  );

  const PrefixConsistency = zab.invariant(
    {
      name: "PrefixConsistency",
      meaning: "Any two servers agree on the transactions that both have committed, and on their order.",
    },
    everyTwo,
    (now, i, j) => {
      const smaller = Math.min(now.lastCommitted[i].index, now.lastCommitted[j].index);
      if (smaller === 0) return vacuous;
      const other = prefix(now.history[j], smaller);
      const same = prefix(now.history[i], smaller).every((txn, index) => txnEqual(txn, at(other, index + 1)));
      // A server is compared with itself too, because `prefix` throws if it has committed more than it has.
      return i === j ? vacuous : same;
    },
  );

  const Integrity = zab.invariant(
    { name: "Integrity", meaning: "A follower delivers only transactions that some leader has broadcast." },
    every,
    (now, i) => {
      if (now.lastCommitted[i].index === 0 || now.role[i] !== "FOLLOWING") return vacuous;
      return delivered(now, i).every((txn) =>
        now.proposalMsgsLog.some(({ zxid, data }) => txnEqual(txn, { zxid, value: data })),
      );
    },
  );

  const Agreement = zab.invariant(
    {
      name: "Agreement",
      meaning: "Of any two followers, one has delivered everything that the other has delivered.",
    },
    everyTwo,
    (now, i, j) => {
      if (i === j || now.lastCommitted[i].index === 0 || now.lastCommitted[j].index === 0) return vacuous;
      if (now.role[i] !== "FOLLOWING" || now.role[j] !== "FOLLOWING") return vacuous;
      const deliveredByI = delivered(now, i);
      const deliveredByJ = delivered(now, j);
      return (
        deliveredByI.every((txn) => contains(deliveredByJ, txn)) ||
        deliveredByJ.every((txn) => contains(deliveredByI, txn))
      );
    },
  );

  const TotalOrder = zab.invariant(
    { name: "TotalOrder", meaning: "All servers deliver transactions in the same order." },
    everyTwo,
    (now, i, j) => {
      if (i === j || now.lastCommitted[i].index < 2 || now.lastCommitted[j].index < 2) return vacuous;
      const deliveredByJ = delivered(now, j);
      // If i has delivered a before b, and j has delivered b, then j must have delivered a before it.
      return forAllOrderedPairs(delivered(now, i), (a, b) => precedes(deliveredByJ, a, b));
    },
  );

  /**
   * Differs: also checked for a server that has delivered only one transaction; the published text asks for
   * two.
   */
  const LocalPrimaryOrder = zab.invariant(
    {
      name: "LocalPrimaryOrder",
      meaning:
        "A server that delivers a leader's transaction has delivered all that this leader broadcast before it.",
    },
    every,
    (now, j) => {
      if (now.lastCommitted[j].index === 0) return vacuous;
      const deliveredByJ = now.history[j].slice(0, now.lastCommitted[j].index);
      return forAll(broadcastsOfPrimaries(now), (broadcast) =>
        broadcast.length < 2
          ? vacuous
          : forAllOrderedPairs(broadcast, (a, b) => precedes(deliveredByJ, a, b)),
      );
    },
  );

  const GlobalPrimaryOrder = zab.invariant(
    { name: "GlobalPrimaryOrder", meaning: "A server delivers transactions of earlier epochs first." },
    every,
    (now, i) => {
      if (now.lastCommitted[i].index < 2) return vacuous;
      const epochs = delivered(now, i).map(({ zxid: [epoch] }) => epoch);
      if (epochs.every((epoch) => epoch === epochs[0])) return vacuous;
      return epochs.every((epoch, index) => index === 0 || epoch >= (epochs[index - 1] as number));
    },
  );

  const PrimaryIntegrity = zab.invariant(
    {
      name: "PrimaryIntegrity",
      meaning:
        "A leader that broadcasts has delivered every transaction of earlier epochs that its followers have delivered.",
    },
    everyTwo,
    (now, i, j) => {
      if (now.role[i] !== "LEADING" || now.connectInfo[j] !== i || now.zabState[i] !== "BROADCAST")
        return vacuous;
      if (now.role[j] !== "FOLLOWING" || now.zabState[j] !== "BROADCAST") return vacuous;
      if (now.lastCommitted[j].index === 0 || !now.learners[i].has(j)) return vacuous;
      // Only earlier epochs count: the leader must have delivered those before it began to broadcast.
      const earlier = delivered(now, j).filter(({ zxid: [epoch] }) => epoch < now.currentEpoch[i]);
      if (earlier.length === 0) return vacuous;
      const deliveredByI = delivered(now, i);
      return earlier.every((txn) => contains(deliveredByI, txn));
    },
  );

  return [
    ShouldNotBeTriggered,
    Leadership1,
    Leadership2,
    PrefixConsistency,
    Integrity,
    Agreement,
    TotalOrder,
    LocalPrimaryOrder,
    GlobalPrimaryOrder,
    PrimaryIntegrity,
  ];
}

/**
 * A leader counts as established once it has finished discovery, and has made the new epoch its current one.
 */
function isEstablished(now: Read, i: Server): boolean {
  const phase = now.zabState[i];
  return now.role[i] === "LEADING" && (phase === "SYNCHRONIZATION" || phase === "BROADCAST");
}

/** The transactions that a server has delivered. Throws ModelError when it committed more than it has. */
function delivered(now: Read, i: Server): History {
  return prefix(now.history[i], now.lastCommitted[i].index);
}

type Txn = Pick<History[number], "zxid" | "value">;

function contains(txns: readonly Txn[], txn: Txn): boolean {
  return txns.some((other) => txnEqual(other, txn));
}

/** Whether a comes before b. It is vacuous if b is absent, and false if b is there without a. */
function precedes(txns: readonly Txn[], a: Txn, b: Txn): PropertyResult {
  const indexOfB = txns.findIndex((txn) => txnEqual(txn, b));
  if (indexOfB === -1) return vacuous;
  const indexOfA = txns.findIndex((txn) => txnEqual(txn, a));
  return indexOfA !== -1 && indexOfA < indexOfB;
}

/** Whether it holds for every a before b. */
function forAllOrderedPairs(txns: readonly Txn[], holds: (a: Txn, b: Txn) => PropertyResult): PropertyResult {
  return forAll(
    txns.flatMap((a, index) => txns.slice(index + 1).map((b) => [a, b] as const)),
    ([a, b]) => holds(a, b),
  );
}

/**
 * What each primary (a server in an epoch) has broadcast, in the order of the zxids. `proposalMsgsLog` has
 * all proposals ever sent, and counts a leader's initial history as broadcast in its epoch.
 */
function broadcastsOfPrimaries(now: Read): readonly (readonly Txn[])[] {
  const broadcasts = new Map<string, Proposal[]>();
  for (const proposal of now.proposalMsgsLog) {
    if (proposal.epoch > now.currentEpoch[proposal.source]) continue;
    const primary = `${proposal.epoch} ${String(proposal.source)}`;
    broadcasts.set(primary, [...(broadcasts.get(primary) ?? []), proposal]);
  }
  return [...broadcasts.values()].map((proposals) =>
    proposals
      .toSorted((a, b) => (zxidGreater(a.zxid, b.zxid) ? 1 : -1))
      .map(({ zxid, data }) => ({ zxid, value: data })),
  );
}

/** By the name of an invariant. It gets the names of the servers for which that is false. */
const sentences: { readonly [invariant: string]: (i: string, j: string) => string } = {
  ShouldNotBeTriggered: () => "A server meets a message or a state that the protocol rules out",
  Leadership1: (i, j) => `${i} and ${j} are both established leaders of one epoch`,
  Leadership2: () => "A second leader is established in one epoch",
  PrefixConsistency: (i, j) => `${i} and ${j} have committed different transactions at the same position`,
  Integrity: (i) => `${i} delivers a transaction that no leader has broadcast`,
  Agreement: (i, j) => `${i} and ${j} have each delivered a transaction that the other lacks`,
  TotalOrder: (i, j) => `${i} and ${j} deliver two transactions in different orders`,
  LocalPrimaryOrder: (i) => `${i} delivers a transaction without an earlier one of the same leader`,
  GlobalPrimaryOrder: (i) => `${i} delivers a transaction after one of a later epoch`,
  PrimaryIntegrity: (i, j) =>
    `${i} broadcasts without a transaction of an earlier epoch that ${j} has delivered`,
};

/** What is wrong at the end of a counterexample. */
export function finding({ property, parameters }: Breach<unknown>): BreachDescription | undefined {
  const marked = (parameters as readonly Server[]).map(nameOf);
  const sentence = sentences[property]?.(marked[0]!, marked[1]!);
  return sentence === undefined ? undefined : { sentence, marked };
}
