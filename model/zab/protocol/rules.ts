import type { Server } from "../../specification/index.ts";
import { isLater, lastZxid } from "./log.ts";
import type { Candidate } from "./state.ts";

/** The ensemble, and the decisions on which the safety of ZAB rests. A variant replaces one of them. */
export interface Rules {
  readonly servers: readonly Server[];
  /** The least number of servers in a quorum. Any two quorums must share a server. */
  readonly quorum: number;
  /** The counter of a leader's first transaction. */
  readonly firstCounter: number;
  /** The epoch that a leader proposes, from the highest that its quorum has accepted, and its own. */
  readonly newEpoch: (highest: number, own: number) => number;
  /** Whether a follower refuses a leader with this epoch. */
  readonly isStale: (epoch: number, accepted: number) => boolean;
  /**
   * Whether its response counts for the leader's quorum. Two leaders can propose one epoch, and only one may
   * get the promise.
   */
  readonly isPromise: (epoch: number, accepted: number) => boolean;
  /** Whether a leader prefers the first history to the second. */
  readonly isMoreRecent: (one: Candidate, other: Candidate) => boolean;
}

export function rulesOfZab(servers: readonly Server[]): Rules {
  return {
    servers,
    quorum: Math.floor(servers.length / 2) + 1,
    firstCounter: 1,
    newEpoch: (highest) => highest + 1,
    isStale: (epoch, accepted) => epoch < accepted,
    isPromise: (epoch, accepted) => epoch > accepted,
    isMoreRecent,
  };
}

/**
 * The newer leader's history wins, even if it is shorter. Of two histories from one leader, the longer wins.
 */
export function isMoreRecent(one: Candidate, other: Candidate): boolean {
  if (one.currentEpoch !== other.currentEpoch) return one.currentEpoch > other.currentEpoch;
  return isLater(lastZxid(one.log), lastZxid(other.log));
}
