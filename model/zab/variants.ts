import { disabled, type Variant, type Variants } from "../specification/index.ts";
import { linearizable } from "./client-guarantees.ts";
import { isInSync, localRead } from "./clients.ts";
import { deliverUpTo } from "./protocol/broadcast.ts";
import { emptyLog, isLater, lastZxid, type Transaction } from "./protocol/log.ts";
import { isMoreRecent } from "./protocol/rules.ts";
import { deliveredBy, type ToFollower } from "./protocol/state.ts";
import { steps, type Steps } from "./protocol/steps.ts";
import { after, type ZabVariant } from "./variant.ts";

/*
 * The built-in variants of ZAB, most of them mistakes. They show why a rule is needed, and that the
 * properties can fail. They use only what "zabcheck/model/zab" exports, so each can start a file of your own.
 */

/** Checks only this property. Otherwise the search could stop at a broken rule, before anybody is harmed. */
function breaks(property: string): Variant {
  return { holds: false, property, alone: true };
}

const readsLinearizable = linearizable(
  "ReadsLinearizable",
  "A read sees every write that was acknowledged before it.",
  "getData",
);
const syncsLinearizable = linearizable(
  "SyncsLinearizable",
  "A read after a sync sees every write that was acknowledged before it.",
  "sync+getData",
);

/** No client has written this. */
const garbage = 0;

export const variants: Variants<ZabVariant> = {
  // Quorums
  "half-quorum": {
    summary: "exactly half of the servers count as a quorum",
    ...breaks("Agreement"),
    parameters: { servers: 4, failures: 0 },
    rules: { quorum: (servers) => Math.ceil(servers / 2) },
  },
  "weak-quorum": {
    summary: "one server fewer than a majority counts as a quorum",
    ...breaks("PrimaryIntegrity"),
    rules: { quorum: (servers) => Math.floor(servers / 2) },
  },

  // Discovery
  "reused-epoch": {
    summary: "a new leader continues the highest epoch instead of beginning the next one",
    ...breaks("Agreement"),
    // Followers have accepted a reused epoch before. Unless that counts as a promise, no quorum would form.
    rules: { newEpoch: (highest) => Math.max(1, highest), isPromise: () => true },
  },
  // This breaks nothing: a follower still refuses an older epoch, and promises each epoch only once.
  "own-epoch": {
    summary: "a leader proposes the epoch after its own, whatever its followers have accepted",
    holds: true,
    rules: { newEpoch: (_, own) => own + 1 },
  },
  "stale-epoch": {
    summary: "a follower breaks its promise, and follows the leader of an older epoch",
    ...breaks("Agreement"),
    rules: { isStale: () => false },
  },
  "repeated-promise": {
    summary: "a follower promises one epoch to two leaders",
    ...breaks("Agreement"),
    rules: { isPromise: () => true },
  },
  "volatile-epoch": {
    summary: "a server that crashes forgets which epoch it has accepted",
    ...breaks("Agreement"),
    steps: after("Crash", (zab, _, server) => {
      zab.acceptedEpoch[server] = 0;
    }),
  },
  "own-history": {
    summary: "a new leader keeps its own history, even if a follower has a more recent one",
    ...breaks("PrimaryIntegrity"),
    rules: { isMoreRecent: () => false },
  },
  "least-recent-history": {
    summary: "a new leader picks the least recent history of its quorum",
    ...breaks("PrimaryIntegrity"),
    rules: { isMoreRecent: (one, other) => isMoreRecent(other, one) },
  },
  "highest-zxid": {
    summary: "a new leader picks the history with the highest zxid, whichever leader it came from",
    ...breaks("PrimaryIntegrity"),
    rules: { isMoreRecent: (one, other) => isLater(lastZxid(one.log), lastZxid(other.log)) },
  },

  // Synchronization
  "unadopted-history": {
    summary: "a follower acknowledges its leader's history, but keeps its own log",
    ...breaks("PrimaryIntegrity"),
    steps: withWrongLog("AcceptHistory", (_, old) => old),
  },
  "corrupted-history": {
    summary: "a follower adopts its leader's history with other values",
    ...breaks("Integrity"),
    steps: withWrongLog("AcceptHistory", (log) => log.map(({ zxid }) => ({ zxid, value: garbage }))),
  },
  "reversed-history": {
    summary: "a follower adopts its leader's history in reverse order",
    ...breaks("TotalOrder"),
    parameters: { failures: 0 },
    steps: withWrongLog("AcceptHistory", (log) => log.toReversed()),
  },
  "half-adopted-history": {
    summary: "a follower adopts only the last transaction of its leader's history",
    ...breaks("LocalPrimaryOrder"),
    parameters: { failures: 0 },
    steps: withWrongLog("AcceptHistory", (log) => log.slice(-1)),
  },
  "epoch-before-history": {
    summary: "a follower writes the new epoch before its leader's history, as in ZOOKEEPER-4643",
    ...breaks("PrimaryIntegrity"),
    parameters: { transactions: 1 },
    steps: after("CrashInSync", (zab, _, follower) => {
      zab.currentEpoch[follower] = zab.acceptedEpoch[follower];
    }),
  },
  "uncommitted-initial-history": {
    summary: "a new leader serves clients without having delivered its initial history",
    ...breaks("PrimaryIntegrity"),
    steps: after("StartServing", (zab, _, server) => {
      if (zab.leader[server] === server) zab.delivered[server] = 0;
    }),
  },
  "uncounted-leader": {
    summary: "a leader does not count itself among those who have adopted its history",
    ...breaks("FollowerServes"),
    parameters: { transactions: 0, failures: 0 },
    steps: {
      CountSynced(zab, rules, leader, follower) {
        const term = zab.term[leader];
        const countsItself = follower === leader || (term?.awaits === "ACK-LD" && term.answered.has(leader));
        // The real step counts the leader's answer, so a larger quorum cancels it out.
        const quorum = countsItself ? rules.quorum + 1 : rules.quorum;
        return steps.CountSynced(zab, { ...rules, quorum }, leader, follower);
      },
    },
  },
  "silent-leader": {
    summary: "a leader never sends COMMIT-LD, so nobody learns that it is established",
    ...breaks("QuorumRecovers"),
    parameters: { transactions: 0, failures: 0 },
    steps: withoutMessage("CountSynced", "COMMIT-LD"),
  },

  // Broadcast
  "early-commit": {
    summary: "a leader answers a write as soon as it has logged it",
    ...breaks("PrimaryIntegrity"),
    steps: after("AcceptProposal", (zab, _, server) => {
      if (zab.leader[server] === server) deliverUpTo(zab, server, lastZxid(zab.log[server]));
    }),
  },
  "corrupted-proposal": {
    summary: "a follower logs another value than the proposed one",
    ...breaks("Integrity"),
    steps: withWrongLog("AcceptProposal", (log, old) => [...old, { zxid: lastZxid(log), value: garbage }]),
  },
  "prepending-follower": {
    summary: "a follower puts each proposal at the beginning of its log",
    ...breaks("GlobalPrimaryOrder"),
    steps: withWrongLog("AcceptProposal", (log, old) => [log.at(-1)!, ...old]),
  },
  "silent-commits": {
    summary: "a leader never sends COMMIT, so nobody delivers a write",
    ...breaks("RequestCommits"),
    parameters: { transactions: 1, failures: 0 },
    steps: withoutMessage("CountAck", "COMMIT"),
  },

  // Reads
  "stale-read": {
    summary:
      "nothing is changed, but a client expects linearizable reads, which ZooKeeper does not guarantee",
    ...breaks("ReadsLinearizable"),
    parameters: { transactions: 1, failures: 0, reads: 1 },
    expects: [readsLinearizable],
  },
  "stale-sync": {
    summary:
      "nothing is changed, but a client expects that a sync makes a read linearizable (ZOOKEEPER-1675)",
    ...breaks("SyncsLinearizable"),
    parameters: { transactions: 1, failures: 1, reads: 1 },
    expects: [syncsLinearizable],
  },
  "quorum-reads": {
    summary: "each read syncs, and asks a quorum whether its leader still leads: then reads are linearizable",
    holds: true,
    parameters: { transactions: 1, failures: 1, reads: 1 },
    expects: [readsLinearizable, syncsLinearizable],
    read(zab, rules, server) {
      // A newer leader needs a quorum that has accepted a newer epoch. Quorums overlap, so there is no such
      // leader while a quorum still has this server's epoch.
      const loyal = rules.servers.filter((each) => zab.acceptedEpoch[each] === zab.currentEpoch[server]);
      return isInSync(zab, server) && loyal.length >= rules.quorum
        ? localRead(zab, rules, server)
        : undefined;
    },
  },
  "takes-anybody": {
    summary: "a server answers a client that has seen more than the server has delivered",
    ...breaks("SingleSystemImage"),
    parameters: { transactions: 1, failures: 0, reads: 2 },
    read: (zab, _, server) => deliveredBy(zab, server),
  },
  "old-snapshot": {
    summary: "a server answers a client's second read from an old snapshot",
    ...breaks("SessionOrder"),
    parameters: { transactions: 1, failures: 0, reads: 2 },
    read(zab, rules, server) {
      const right = localRead(zab, rules, server);
      return right === undefined || zab.reads === 0 ? right : emptyLog;
    },
  },
};

/**
 * The step leaves a wrong log on the disk of a server that does not lead. `wrong` computes it from the log
 * that the correct step has written, and the log before the step.
 */
function withWrongLog(
  name: "AcceptHistory" | "AcceptProposal",
  wrong: (right: readonly Transaction[], old: readonly Transaction[]) => readonly Transaction[],
): Partial<Steps> {
  const step: Steps[typeof name] = (zab, rules, follower) => {
    const old = zab.log[follower];
    if (steps[name](zab, rules, follower) === disabled) return disabled;
    if (zab.leader[follower] !== follower) zab.log[follower] = wrong([...zab.log[follower]], [...old]);
  };
  return { [name]: step };
}

/**
 * The step sends no message of this type: it runs as usual, and these messages are removed from the queues.
 */
function withoutMessage(name: "CountSynced" | "CountAck", type: ToFollower["type"]): Partial<Steps> {
  return after(name, (zab, { servers }) => {
    for (const each of servers)
      zab.toFollower[each] = zab.toFollower[each].filter((sent) => sent.type !== type);
  });
}
