import {
  disabled,
  each,
  pairs,
  setOf,
  type Action,
  type IdentitySet,
  type Server,
} from "../specification/index.ts";
import { fle, type Fle, type State } from "./state.ts";
import { isLater } from "./votes.ts";

/**
 * What servers do during a leader's term, between two elections. The next election compares only their epochs
 * and last zxids. So a leader just raises its own, and its followers copy them without any messages.
 */
export function terms(servers: IdentitySet<Server>): readonly Action<Fle>[] {
  /** Server i has voted for j and follows it, and j leads. */
  const follows = (now: State, i: Server, j: Server): boolean =>
    now.state[i] === "FOLLOWING" && now.currentVote[i].proposedLeader === j && now.state[j] === "LEADING";

  return [
    fle.action("LeaderAdvanceEpoch", each(servers), (now, next, i) => {
      if (now.state[i] !== "LEADING") return disabled;
      next.currentEpoch[i] = now.currentEpoch[i] + 1;
    }),
    fle.action("FollowerUpdateEpoch", pairs(servers), (now, next, i, j) => {
      if (!follows(now, i, j) || now.currentEpoch[i] >= now.currentEpoch[j]) return disabled;
      next.currentEpoch[i] = now.currentEpoch[j];
    }),
    fle.action("LeaderAdvanceZxid", each(servers), (now, next, i) => {
      if (now.state[i] !== "LEADING") return disabled;
      const { index, zxid } = now.lastProcessed[i];
      const epoch = now.currentEpoch[i];
      const [lastEpoch, lastCounter] = zxid;
      const nextZxid = [epoch, lastEpoch === epoch ? lastCounter + 1 : 1] as const;
      next.lastProcessed[i] = { index: index + 1, zxid: nextZxid };
      next.history[i] = [...now.history[i], { zxid: nextZxid, ackSid: setOf() }];
    }),
    fle.action("FollowerUpdateZxid", pairs(servers), (now, next, i, j) => {
      if (!follows(now, i, j) || !isLater(now.lastProcessed[j].zxid, now.lastProcessed[i].zxid))
        return disabled;
      next.lastProcessed[i] = now.lastProcessed[j];
      next.history[i] = now.history[j];
    }),
  ];
}
