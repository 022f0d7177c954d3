import { rank, setOf, type FiniteSet, type IdentitySet, type Server } from "../specification/index.ts";
import type { FleNotification, FleVote, FleVotes, FleZxid } from "./state.ts";

/** How votes are compared and counted. */
export interface Counting {
  /**
   * `totalOrderPredicate`: whether a vote beats another one: by epoch, then by zxid, then by the server's id.
   */
  readonly beats: (vote: FleVote, other: FleVote) => boolean;
  readonly isQuorum: (voters: FiniteSet<Server>) => boolean;
  /** The voters that support a vote of this round: `source`, and those whose received vote is the same. */
  readonly voteSet: (source: Server, votes: FleVotes, vote: FleVote, round: number) => FiniteSet<Server>;
}

export function countingOf(servers: IdentitySet<Server>, variant: string | undefined): Counting {
  const id = (server: Server | null): number => (server === null ? -1 : rank(servers, server));
  return {
    beats: (vote, other) => {
      if (variant === "any-vote") return vote.proposedLeader !== other.proposedLeader;
      if (vote.proposedEpoch !== other.proposedEpoch) return vote.proposedEpoch > other.proposedEpoch;
      if (!isSame(vote.proposedZxid, other.proposedZxid))
        return isLater(vote.proposedZxid, other.proposedZxid);
      return id(vote.proposedLeader) > id(other.proposedLeader);
    },
    isQuorum: (voters) => {
      const half = servers.members.length / 2;
      return variant === "half-quorum" ? voters.size >= half : voters.size > half;
    },
    voteSet: (source, votes, vote, round) => {
      const agree = servers.members.filter(
        (s) => s === source || (votes[s].round === round && isSameVote(votes[s].vote, vote)),
      );
      return setOf(...agree);
    },
  };
}

/** The votes after a notification; an older round than the known one changes nothing. */
export function recordVote(votes: FleVotes, { msource, mvote, mround, mstate }: FleNotification): FleVotes {
  const { round, version } = votes[msource];
  if (round > mround) return votes;
  const received = {
    vote: mvote,
    round: mround,
    state: mstate,
    version: round === mround ? version + 1 : 1,
  };
  return { ...votes, [msource]: received };
}

export function isLater([epoch, counter]: FleZxid, [otherEpoch, otherCounter]: FleZxid): boolean {
  return epoch > otherEpoch || (epoch === otherEpoch && counter > otherCounter);
}

function isSame([epoch, counter]: FleZxid, [otherEpoch, otherCounter]: FleZxid): boolean {
  return epoch === otherEpoch && counter === otherCounter;
}

function isSameVote(vote: FleVote, other: FleVote): boolean {
  return (
    vote.proposedLeader === other.proposedLeader &&
    vote.proposedEpoch === other.proposedEpoch &&
    isSame(vote.proposedZxid, other.proposedZxid)
  );
}
