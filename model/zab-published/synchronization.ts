import { disabled, type Action } from "../specification/index.ts";
import { broadcast, clean, discard, pending, reply } from "./channels.ts";
import { connectedSids, sids, updateRecv, violate, zab, type Zab } from "./state.ts";
import { followerShutdown, removeLearner } from "./switching.ts";
import { lastZxidOfHistory, updateAcksid, zxidToIndex } from "./zxid.ts";
import type { Constants } from "./constants.ts";

/**
 * Phase 2: the followers adopt the leader's initial history, and a quorum of them establishes the leader.
 *
 * In each action, server i handles the next message from server j, and `pc` records the action. `violate`
 * flags a case that should be impossible, which the invariant ShouldNotBeTriggered then reports.
 */
export function synchronization(constants: Constants): Action<Zab>[] {
  const { eachPair, isQuorum } = constants;

  /** The follower makes the leader's epoch and history its own. */
  const FollowerProcessNEWLEADER = zab.action("FollowerProcessNEWLEADER", eachPair, (now, next, i, j) => {
    if (now.role[i] !== "FOLLOWING") return disabled;
    const msg = pending(now, j, i, "NEWLEADER");
    if (msg === undefined || now.connectInfo[i] !== j) return disabled;
    if (now.acceptedEpoch[i] === msg.mepoch) {
      if (now.zabState[i] !== "SYNCHRONIZATION") violate(now, next, "stateInconsistent");
      const history = msg.mhistory;
      next.currentEpoch[i] = msg.mepoch;
      next.history[i] = history;
      reply(next, i, j, { mtype: "ACKLD", mzxid: lastZxidOfHistory(history) });
    } else {
      // This is not the epoch that the follower has accepted, so it disconnects and looks for a leader.
      followerShutdown(next, i);
      clean(next, i, j);
      removeLearner(now, next, j, i);
    }
    next.pc = ["FollowerProcessNEWLEADER", i, j];
  });

  /**
   * With ACKLD from a quorum, the leader commits its initial history, broadcasts COMMITLD, and is
   * established.
   */
  const LeaderProcessACKLD = zab.action("LeaderProcessACKLD", eachPair, (now, next, i, j) => {
    if (now.role[i] !== "LEADING") return disabled;
    const msg = pending(now, j, i, "ACKLD");
    if (msg === undefined || !now.learners[i].has(j)) return disabled;
    // `ackldRecv` begins with the leader's own entry, so the leader counts towards the quorum.
    const ackldRecv = updateRecv(now.ackldRecv[i], { sid: j, connected: true });
    const history = now.history[i];
    if (isQuorum(sids(now.ackldRecv[i]))) {
      // There was a quorum before this ACKLD. The late follower learns of all commits so far.
      if (now.zabState[i] !== "BROADCAST") violate(now, next, "stateInconsistent");
      reply(next, i, j, { mtype: "COMMITLD", mzxid: now.lastCommitted[i].zxid });
    } else {
      if (now.zabState[i] !== "SYNCHRONIZATION") violate(now, next, "stateInconsistent");
      discard(next, j, i);
      if (isQuorum(sids(ackldRecv))) {
        const zxid = lastZxidOfHistory(history);
        next.lastCommitted[i] = { index: history.length, zxid };
        next.zabState[i] = "BROADCAST";

        broadcast(now, next, i, connectedSids(ackldRecv), { mtype: "COMMITLD", mzxid: zxid });
      }
    }
    next.ackldRecv[i] = ackldRecv;
    // ACKLD also acknowledges every transaction that NEWLEADER has brought.
    next.history[i] = updateAcksid(history, j, msg.mzxid);
    next.pc = ["LeaderProcessACKLD", i, j];
  });

  /** The follower commits the initial history, up to the zxid that the leader names. */
  const FollowerProcessCOMMITLD = zab.action("FollowerProcessCOMMITLD", eachPair, (now, next, i, j) => {
    if (now.role[i] !== "FOLLOWING") return disabled;
    const msg = pending(now, j, i, "COMMITLD");
    if (msg === undefined || now.connectInfo[i] !== j) return disabled;
    const index = zxidToIndex(now.history[i], msg.mzxid);
    // Index 0 is valid, and means that nothing is committed. -1 means that the zxid occurs twice, and an
    // index beyond the end that it is missing.
    if (index < 0 || index > now.history[i].length) violate(now, next, "proposalInconsistent");
    next.lastCommitted[i] = { index, zxid: msg.mzxid };
    next.zabState[i] = "BROADCAST";
    discard(next, j, i);
    next.pc = ["FollowerProcessCOMMITLD", i, j];
  });

  return [FollowerProcessNEWLEADER, LeaderProcessACKLD, FollowerProcessCOMMITLD];
}
