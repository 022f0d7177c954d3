import type { Action, Fairness, Server, TemporalProperty } from "../specification/index.ts";
import type { Constants } from "./constants.ts";
import { zab, type Read, type Zab } from "./state.ts";

/**
 * What no server puts off forever: it follows the oracle, and processes and sends its messages. Nothing makes the oracle name
 * anybody, clients send requests, or connections fail.
 */
export function fairness(actions: readonly Action<Zab>[]): readonly Fairness[] {
  const free = ["UpdateLeader", "LeaderProcessRequest"];
  return actions
    .filter(({ name, fault }) => fault !== true && !free.includes(name))
    .map((action) => zab.weakFairness([action], (...parameters) => parameters));
}

/** What must happen after the last failure. */
export function temporalProperties(constants: Constants): TemporalProperty<Zab>[] {
  const { eachServer, isQuorum, maxEpoch, maxTimeoutFailures, maxRestarts, separateBudgets, seeded } =
    constants;

  const failuresSpent = (now: Read): boolean =>
    now.nTimeout >= maxTimeoutFailures && (!separateBudgets || now.nRestart >= maxRestarts);

  const leadsQuorum = (now: Read, i: Server): boolean =>
    now.role[i] === "LEADING" && isQuorum(now.learners[i]);

  /** A quorum has adopted the leader's history. */
  const isEstablished = (now: Read, i: Server): boolean =>
    leadsQuorum(now, i) && isQuorum(now.learners[i].filter((each) => now.zabState[each] === "BROADCAST"));

  const allCommitted = (now: Read, i: Server): boolean =>
    isQuorum(now.learners[i].filter((each) => now.lastCommitted[each].index === now.history[i].length));

  const LeaderIsEstablished = zab.leadsTo(
    {
      name: "LeaderIsEstablished",
      meaning: "After the last failure, a leader to which a quorum is connected is established.",
    },
    eachServer,
    (now, i) => failuresSpent(now) && now.maxEpoch < maxEpoch && leadsQuorum(now, i),
    isEstablished,
  );

  const RequestCommits = zab.leadsTo(
    {
      name: "RequestCommits",
      meaning:
        "After the last failure, a quorum commits each request that an established leader takes when all earlier ones are committed.",
    },
    eachServer,
    (now, i) =>
      failuresSpent(now) &&
      isEstablished(now, i) &&
      now.pc[0] === "LeaderProcessRequest" &&
      now.pc[1] === i &&
      now.lastCommitted[i].index + 1 === now.history[i].length,
    allCommitted,
  );

  /**
   * Not so in Zab.tla. A follower that joins late can get a request with the leader's history, in NEWLEADER. Its
   * acknowledgement, ACKLD, counts for the request. But the leader commits only when it gets an ACK, and none comes. Later
   * requests wait for this one. ZooKeeper sends such a follower the open proposals, and gets an ACK for each.
   */
  const EveryRequestCommits = zab.leadsTo(
    {
      name: "EveryRequestCommits",
      meaning: "After the last failure, a quorum commits every request that its leader has taken.",
    },
    eachServer,
    (now, i) =>
      failuresSpent(now) &&
      leadsQuorum(now, i) &&
      now.zabState[i] === "BROADCAST" &&
      now.lastCommitted[i].index < now.history[i].length,
    allCommitted,
  );

  return [LeaderIsEstablished, RequestCommits, ...(seeded("late-follower") ? [EveryRequestCommits] : [])];
}
