import { disabled, setOf, type Action, type FiniteSet, type Server } from "../specification/index.ts";
import { broadcast, clean, discard, pending, reply, send } from "./channels.ts";
import {
  connectedSids,
  sids,
  updateRecv,
  include,
  violate,
  zab,
  type AckeEntry,
  type CepochEntry,
  type Draft,
  type Proposal,
  type Zab,
} from "./state.ts";
import { followerShutdown, removeLearner } from "./switching.ts";
import { initAcksid, lastZxidOfHistory, zxidGreater, type History } from "./zxid.ts";
import type { Constants } from "./constants.ts";

/**
 * Phase 1: a prospective leader learns its followers' epochs and histories, and proposes a new epoch. In each
 * action named "...Process...", server i handles the next message from server j. `pc` records the action.
 *
 * `cepochRecv` and `ackeRecv` have the answers to the leader, and begin with its own. An answer still counts
 * towards a quorum (`sids`) after its sender has left, but only `connectedSids` get messages. `violate` flags
 * a case that should be impossible.
 */
export function discovery(constants: Constants): Action<Zab>[] {
  const { eachPair, servers, isQuorum, maxEpoch } = constants;

  /** `DetermineNewEpoch` */
  const newEpoch = (cepochRecv: FiniteSet<CepochEntry>): number =>
    Math.max(...[...cepochRecv].map((entry) => entry.epoch)) + 1;

  /** Follower j connects to the leader i that the oracle names, and sends its accepted epoch. */
  const ConnectAndFollowerSendCEPOCH = zab.action(
    "ConnectAndFollowerSendCEPOCH",
    eachPair,
    (now, next, i, j) => {
      if (now.leaderOracle !== i || now.role[i] !== "LEADING") return disabled;
      if (now.role[j] !== "FOLLOWING" || now.connectInfo[j] !== null) return disabled;
      if (now.learners[i].has(j)) return disabled;
      next.learners[i] = now.learners[i].with(j);
      next.connectInfo[j] = i;
      send(next, j, i, { mtype: "CEPOCH", mepoch: now.acceptedEpoch[j] });
      next.pc = ["ConnectAndFollowerSendCEPOCH", i, j];
    },
    { actor: (_, j) => j },
  );

  /** With CEPOCH from a quorum, the leader chooses its epoch and broadcasts NEWEPOCH. */
  const LeaderProcessCEPOCH = zab.action("LeaderProcessCEPOCH", eachPair, (now, next, i, j) => {
    if (now.role[i] !== "LEADING") return disabled;
    const msg = pending(now, j, i, "CEPOCH");
    // `now.maxEpoch` is the highest epoch so far, and the constant `maxEpoch` is its bound.
    if (msg === undefined || now.maxEpoch >= maxEpoch || !now.learners[i].has(j)) return disabled;
    const cepochRecv = updateRecv(now.cepochRecv[i], { sid: j, connected: true, epoch: msg.mepoch });
    let acceptedEpoch = now.acceptedEpoch[i];
    if (isQuorum(sids(now.cepochRecv[i]))) {
      // The epoch is already chosen, and this latecomer gets it too.
      reply(next, i, j, { mtype: "NEWEPOCH", mepoch: acceptedEpoch });
    } else {
      if (now.zabState[i] !== "DISCOVERY") violate(now, next, "stateInconsistent");
      discard(next, j, i);
      if (isQuorum(sids(cepochRecv))) {
        acceptedEpoch = newEpoch(cepochRecv);
        next.acceptedEpoch[i] = acceptedEpoch;
        broadcast(now, next, i, connectedSids(cepochRecv), { mtype: "NEWEPOCH", mepoch: acceptedEpoch });
      }
    }
    next.cepochRecv[i] = cepochRecv;
    next.maxEpoch = Math.max(...servers.members.map((s) => (s === i ? acceptedEpoch : now.acceptedEpoch[s])));
    next.pc = ["LeaderProcessCEPOCH", i, j];
  });

  /**
   * The follower accepts the epoch, and sends its current epoch and its history. It leaves a leader whose
   * epoch is lower than the one that it has accepted.
   */
  const FollowerProcessNEWEPOCH = zab.action("FollowerProcessNEWEPOCH", eachPair, (now, next, i, j) => {
    if (now.role[i] !== "FOLLOWING") return disabled;
    const msg = pending(now, j, i, "NEWEPOCH");
    if (msg === undefined || now.connectInfo[i] !== j) return disabled;
    if (msg.mepoch >= now.acceptedEpoch[i]) {
      if (now.zabState[i] === "DISCOVERY") {
        next.acceptedEpoch[i] = msg.mepoch;
        next.zabState[i] = "SYNCHRONIZATION";
        reply(next, i, j, {
          mtype: "ACKEPOCH",
          mepoch: now.currentEpoch[i],
          mhistory: now.history[i],
        });
      } else {
        violate(now, next, "stateInconsistent");
        discard(next, j, i);
      }
    } else {
      followerShutdown(next, i);
      clean(next, i, j);
      removeLearner(now, next, j, i);
    }
    next.pc = ["FollowerProcessNEWEPOCH", i, j];
  });

  /** With ACKEPOCH from a quorum, the leader adopts the most recent history and broadcasts NEWLEADER. */
  const LeaderProcessACKEPOCH = zab.action("LeaderProcessACKEPOCH", eachPair, (now, next, i, j) => {
    if (now.role[i] !== "LEADING") return disabled;
    const msg = pending(now, j, i, "ACKEPOCH");
    if (msg === undefined || !now.learners[i].has(j)) return disabled;
    const epoch = now.acceptedEpoch[i];
    const entry: AckeEntry = {
      sid: j,
      connected: true,
      peerLastEpoch: msg.mepoch,
      peerHistory: msg.mhistory,
    };
    const heard = sids(now.ackeRecv[i]);
    next.ackeRecv[i] = updateRecv<AckeEntry>(next.ackeRecv[i], entry);
    if (isQuorum(heard)) {
      // The history is already chosen, and this latecomer gets it too.
      const history = now.history[i];
      reply(next, i, j, { mtype: "NEWLEADER", mepoch: epoch, mhistory: history });
      logProposals(next, i, epoch, history);
    } else {
      if (now.zabState[i] !== "DISCOVERY") violate(now, next, "stateInconsistent");
      discard(next, j, i);
      if (isQuorum(heard.with(j))) {
        const ackeRecv = updateRecv(now.ackeRecv[i], entry);
        const history = initAcksid(determineInitialHistory(ackeRecv), setOf(i));
        next.currentEpoch[i] = epoch;
        // This records the leaders of each epoch for an invariant. Epoch 1 is at position 0.
        next.epochLeader = now.epochLeader.map((leaders, at) =>
          at + 1 === epoch ? leaders.with(i) : leaders,
        );
        next.history[i] = history;
        next.zabState[i] = "SYNCHRONIZATION";
        broadcast(now, next, i, connectedSids(ackeRecv), {
          mtype: "NEWLEADER",
          mepoch: epoch,
          mhistory: history,
        });
        logProposals(next, i, epoch, history);
      }
    }
    next.pc = ["LeaderProcessACKEPOCH", i, j];
  });

  return [ConnectAndFollowerSendCEPOCH, LeaderProcessCEPOCH, FollowerProcessNEWEPOCH, LeaderProcessACKEPOCH];
}

/** `DetermineInitialHistory`: a most recent one, by the current epoch and then by the last zxid. */
function determineInitialHistory(ackeRecv: FiniteSet<AckeEntry>): History {
  const moreRecentOrEqual = (one: AckeEntry, other: AckeEntry): boolean =>
    one.peerLastEpoch > other.peerLastEpoch ||
    (one.peerLastEpoch === other.peerLastEpoch &&
      !zxidGreater(lastZxidOfHistory(other.peerHistory), lastZxidOfHistory(one.peerHistory)));
  const selected = ackeRecv.find((one) => ackeRecv.every((other) => moreRecentOrEqual(one, other)));
  // The set has a quorum, and any two entries can be compared, so one of them is the most recent.
  return (selected as AckeEntry).peerHistory;
}

/** `SetPacketsForChecking`: the initial history counts as broadcast in the new epoch. */
function logProposals(next: Draft, source: Server, epoch: number, history: History): void {
  const proposals = history.map(({ zxid, value }): Proposal => ({ source, epoch, zxid, data: value }));
  next.proposalMsgsLog = include(next.proposalMsgsLog, proposals);
}
