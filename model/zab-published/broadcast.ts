import { at, disabled, setOf, type Action, type Server } from "../specification/index.ts";
import { broadcast, discard, pending, reply } from "./channels.ts";
import { include, connectedSids, violate, zab, type Draft, type Read, type Zab } from "./state.ts";
import {
  isNextZxid,
  lastAckIndex,
  lastZxidOfHistory,
  zxidEqual,
  zxidGreater,
  zxidToIndex,
  type ZabTransaction,
  type ZabZxid,
} from "./zxid.ts";
import type { Constants } from "./constants.ts";

/**
 * Phase 3: an established leader broadcasts transactions, a two-phase commit without aborts. Server i acts,
 * and j has sent the message. `pc` records the action. `violate` flags a case that should be impossible.
 *
 * Indexes count from 1. `zxidToIndex` returns one outside of the history unless the zxid is there exactly
 * once.
 */
export function broadcasting(constants: Constants): Action<Zab>[] {
  const { eachServer, eachPair, servers, maxTransactionNum } = constants;

  /** A client's request; its value is unique. */
  const LeaderProcessRequest = zab.action("LeaderProcessRequest", eachServer, (now, next, i) => {
    if (now.role[i] !== "LEADING" || now.zabState[i] !== "BROADCAST") return disabled;
    if (now.nTransaction >= maxTransactionNum) return disabled;
    const epoch = now.currentEpoch[i];
    const [lastEpoch, lastCounter] = lastZxidOfHistory(now.history[i]);
    const zxid: ZabZxid = lastEpoch === epoch ? [epoch, lastCounter + 1] : [epoch, 1];
    // `ackSid` has the servers that acknowledge the transaction. The leader counts itself from the start.
    const history = [...now.history[i], { zxid, value: now.nClientRequest, ackSid: setOf(i), epoch }];
    next.history[i] = history;
    next.nClientRequest = now.nClientRequest + 1;
    // The bound applies to the longest history of any server.
    next.nTransaction = Math.max(
      ...servers.members.map((s) => (s === i ? history.length : now.history[s].length)),
    );
    next.pc = ["LeaderProcessRequest", i];
  });

  /** The leader sends its next transaction to every learner that got NEWLEADER. */
  const LeaderBroadcastPROPOSE = zab.action("LeaderBroadcastPROPOSE", eachServer, (now, next, i) => {
    if (now.role[i] !== "LEADING" || now.zabState[i] !== "BROADCAST") return disabled;
    const epoch = now.currentEpoch[i];
    const history = now.history[i];
    const [lastEpoch, lastCounter] = lastZxidOfHistory(history);
    const counter = now.sendCounter[i] + 1;
    if (lastEpoch !== epoch || counter > lastCounter) return disabled;
    const { zxid, value } = at(history, zxidToIndex(history, [epoch, counter]));
    next.sendCounter[i] = counter;
    const recipients = connectedSids(now.ackeRecv[i]);
    broadcast(now, next, i, recipients, { mtype: "PROPOSE", mzxid: zxid, mdata: value });
    next.proposalMsgsLog = include(next.proposalMsgsLog, [{ source: i, epoch, zxid, data: value }]);
    next.pc = ["LeaderBroadcastPROPOSE", i];
  });

  /** The follower appends its leader's next transaction and acknowledges it. */
  const FollowerProcessPROPOSE = zab.action("FollowerProcessPROPOSE", eachPair, (now, next, i, j) => {
    if (now.role[i] !== "FOLLOWING") return disabled;
    const msg = pending(now, j, i, "PROPOSE");
    if (msg === undefined || now.connectInfo[i] !== j) return disabled;
    const history = now.history[i];
    if (isNextZxid(lastZxidOfHistory(history), msg.mzxid)) {
      const epoch = now.currentEpoch[i];
      const txn: ZabTransaction = { zxid: msg.mzxid, value: msg.mdata, ackSid: setOf(), epoch };
      next.history[i] = [...history, txn];
      reply(next, i, j, { mtype: "ACK", mzxid: msg.mzxid });
    } else {
      // NEWLEADER may already have brought this transaction. Any other proposal out of turn is an error.
      const index = zxidToIndex(history, msg.mzxid);
      if (index <= 0 || index > history.length) violate(now, next, "proposalInconsistent");
      discard(next, j, i);
    }
    next.pc = ["FollowerProcessPROPOSE", i, j];
  });

  /**
   * The leader counts an acknowledgement, and tries to commit the transaction.
   *
   * The parameter `disjunct` is not part of the protocol. It only makes the count of transitions match TLC's.
   * In three places, Zab.tla has the form `(A \/ B) /\ effect`. TLC yields that successor once for each
   * disjunct that is true. So the action is tried with `disjunct` 1 and 2, and is enabled only if TLC yields
   * the successor at least that often:
   *
   *     true disjuncts      disjunct 1    disjunct 2
   *     A or B              taken         disabled
   *     A and B             taken         taken, with the same successor
   */
  const acknowledgements = eachPair.flatMap(([i, j]) => [1, 2].map((disjunct) => [i, j, disjunct] as const));
  const LeaderProcessACK = zab.action("LeaderProcessACK", acknowledgements, (now, next, i, j, disjunct) => {
    if (now.role[i] !== "LEADING") return disabled;
    const msg = pending(now, j, i, "ACK");
    if (msg === undefined || !now.learners[i].has(j)) return disabled;
    const history = now.history[i];
    const index = zxidToIndex(history, msg.mzxid);
    const missing = index < 1 || index > history.length;
    const ackIndex = lastAckIndex(history, j);
    // A follower must acknowledge transactions in their order, without a gap.
    const outOfOrder = ackIndex !== undefined && ackIndex + 1 !== index;
    if (missing || outOfOrder) {
      if (countTrue(missing, outOfOrder) < disjunct) return disabled;
      violate(now, next, "ackInconsistent");
      discard(next, j, i);
    } else {
      const acknowledged = { ...at(history, index), ackSid: at(history, index).ackSid.with(j) };
      const noneOutstanding = now.lastCommitted[i].index >= history.length;
      const hasCommitted = !zxidGreater(msg.mzxid, now.lastCommitted[i].zxid);
      if (noneOutstanding || hasCommitted) {
        // The ACK is late: the transaction was committed without it.
        if (countTrue(noneOutstanding, hasCommitted) < disjunct) return disabled;
        discard(next, j, i);
      } else {
        const successors = tryToCommit(constants, now, next, i, j, index, acknowledged);
        if (successors < disjunct) return disabled;
      }
      next.history[i] = history.with(index - 1, acknowledged);
    }
    next.pc = ["LeaderProcessACK", i, j];
  });

  /** The follower commits its next transaction. */
  const FollowerProcessCOMMIT = zab.action("FollowerProcessCOMMIT", eachPair, (now, next, i, j) => {
    if (now.role[i] !== "FOLLOWING") return disabled;
    const msg = pending(now, j, i, "COMMIT");
    if (msg === undefined || now.connectInfo[i] !== j) return disabled;
    const index = now.lastCommitted[i].index + 1;
    if (index <= now.history[i].length) {
      if (zxidEqual(at(now.history[i], index).zxid, msg.mzxid)) {
        next.lastCommitted[i] = { index, zxid: msg.mzxid };
      } else violate(now, next, "commitInconsistent");
    }
    discard(next, j, i);
    next.pc = ["FollowerProcessCOMMIT", i, j];
  });

  return [
    LeaderProcessRequest,
    LeaderBroadcastPROPOSE,
    FollowerProcessPROPOSE,
    LeaderProcessACK,
    FollowerProcessCOMMIT,
  ];
}

/**
 * `LeaderTryToCommit`: consumes the follower's ACK, and commits the transaction at `index` if it is the next
 * one and has a quorum. Returns how often TLC yields the successor, 1 or 2 (see `disjunct`).
 */
function tryToCommit(
  { isQuorum }: Constants,
  now: Read,
  next: Draft,
  leader: Server,
  follower: Server,
  index: number,
  { zxid, ackSid }: ZabTransaction,
): number {
  const committed = now.lastCommitted[leader].index;
  discard(next, follower, leader);
  const earlierUncommitted = committed < index - 1;
  const noQuorum = !isQuorum(ackSid);
  if (earlierUncommitted || noQuorum) return countTrue(earlierUncommitted, noQuorum);
  if (committed + 1 !== index) violate(now, next, "commitInconsistent");
  next.lastCommitted[leader] = { index, zxid };
  // Only followers that have acknowledged NEWLEADER get COMMIT. The others will learn of it from COMMITLD.
  const recipients = connectedSids(now.ackldRecv[leader]);
  broadcast(now, next, leader, recipients, { mtype: "COMMIT", mzxid: zxid });
  return 1;
}

function countTrue(...disjuncts: readonly boolean[]): number {
  return disjuncts.filter(Boolean).length;
}
