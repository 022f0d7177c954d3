import {
  disabled,
  each,
  setOf,
  type Action,
  type FiniteSet,
  type IdentitySet,
  type Server,
} from "../specification/index.ts";
import {
  fle,
  noVotes,
  type Fle,
  type FleNotification,
  type State,
  type FleVote,
  type FleVotes,
} from "./state.ts";
import { recordVote, type Counting } from "./votes.ts";

/*
 * The election as server i runs it. It votes for itself, adopts every better vote that a notification n
 * brings, and broadcasts each change. It ends the election when a quorum shares its vote, or when it learns
 * of a leader that the others already have. Names follow FastLeaderElection.tla; "notmsg" is a notification.
 *
 * `logicalClock` is the server's round. It keeps two tables of the others' votes: `receiveVotes` for its own
 * round, and `outOfElection` for servers that already lead or follow. `waitNotmsg` is true while its vote has
 * a quorum and it waits for a better one. An entry "NONE" in `recvQueue` stands for a timeout.
 */

/** Sends a vote to all others. */
function broadcast(
  servers: IdentitySet<Server>,
  now: State,
  next: Fle,
  i: Server,
  round: number,
  vote: FleVote,
): void {
  const message: FleNotification = {
    mtype: "NOTIFICATION",
    msource: i,
    mstate: "LOOKING",
    mround: round,
    mvote: vote,
  };
  for (const receiver of servers.members) {
    if (receiver !== i) next.electionMsgs[i][receiver] = [...now.electionMsgs[i][receiver], message];
  }
}

/** Server i begins a new round and votes for itself, with its last transaction and its epoch. */
export function beginRound(
  servers: IdentitySet<Server>,
  now: State,
  next: Fle,
  i: Server,
  { last, epoch }: { readonly last: Fle["lastProcessed"][Server]; readonly epoch: number },
): void {
  const vote: FleVote = { proposedLeader: i, proposedZxid: last.zxid, proposedEpoch: epoch };
  const round = now.logicalClock[i] + 1;
  next.state[i] = "LOOKING";
  next.lastProcessed[i] = last;
  next.logicalClock[i] = round;
  next.currentVote[i] = vote;
  Object.assign(next.receiveVotes[i], noVotes(servers));
  Object.assign(next.outOfElection[i], noVotes(servers));
  next.recvQueue[i] = [];
  next.waitNotmsg[i] = false;
  next.leadingVoteSet[i] = setOf();
  broadcast(servers, now, next, i, round, vote);
}

/** `FastLeaderElection.lookForLeader`, one notification at a time. */
export function lookForLeader(servers: IdentitySet<Server>, counting: Counting): readonly Action<Fle>[] {
  const { beats, voteSet } = counting;

  /** A leader or a follower gives up its role, and begins a new round. */
  const ZabTimeout = fle.action(
    "ZabTimeout",
    each(servers),
    (now, next, i) => {
      if (now.state[i] === "LOOKING") return disabled;
      const history = now.history[i];
      const last = { index: history.length, zxid: history.at(-1)?.zxid ?? ([0, 0] as const) };
      beginRound(servers, now, next, i, { last, epoch: now.currentEpoch[i] });
    },
    { fault: true },
  );

  /** `recvqueue.poll` times out. */
  const NotmsgTimeout = fle.action("NotmsgTimeout", each(servers), (now, next, i) => {
    if (now.state[i] !== "LOOKING" || now.recvQueue[i].length > 0) return disabled;
    if (servers.members.some((j) => now.electionMsgs[j][i].length > 0)) return disabled;
    next.recvQueue[i] = [{ mtype: "NONE" }];
  });

  /** Takes the next entry from the queue. After a timeout, the server sends its vote again. */
  const HandleNotmsg = fle.action("HandleNotmsg", each(servers), (now, next, i) => {
    const [n, ...rest] = now.recvQueue[i];
    if (now.state[i] !== "LOOKING" || now.waitNotmsg[i] || n === undefined) return disabled;
    next.recvQueue[i] = rest;
    if (n.mtype === "NONE") broadcast(servers, now, next, i, now.logicalClock[i], now.currentVote[i]);
    else if (n.mstate === "LOOKING") handleLooking(servers, counting, now, next, i, n);
    else handleFollowingOrLeading(counting, now, next, i, n);
  });

  /** A quorum agrees: a server ends the election if it hears of no better vote within `finalizeWait`. */
  const WaitNewNotmsg = fle.action("WaitNewNotmsg", each(servers), (now, next, i) => {
    if (now.state[i] !== "LOOKING" || !now.waitNotmsg[i]) return disabled;
    const vote: FleVote = now.currentVote[i];
    const [n, ...rest] = now.recvQueue[i];
    if (n?.mtype === "NOTIFICATION") {
      // A better vote ends the wait, and returns to the queue for HandleNotmsg. Any other vote is dropped.
      if (beats(n.mvote, vote)) {
        next.waitNotmsg[i] = false;
        next.recvQueue[i] = [...rest, n];
      } else next.recvQueue[i] = rest;
      return;
    }
    // The queue is empty or has a timeout first, so no better vote has arrived in time.
    const votes = { ...now.receiveVotes[i] };
    endElection(now, next, i, vote.proposedLeader, voteSet(i, votes, vote, now.logicalClock[i]));
  });

  return [ZabTimeout, NotmsgTimeout, HandleNotmsg, WaitNewNotmsg];
}

/** A notification from a server that is also looking for a leader. */
function handleLooking(
  servers: IdentitySet<Server>,
  { beats, isQuorum, voteSet }: Counting,
  now: State,
  next: Fle,
  i: Server,
  n: FleNotification,
): void {
  const round = now.logicalClock[i];
  if (n.mround < round) return;
  let vote: FleVote = now.currentVote[i];
  let votes: FleVotes;
  if (n.mround > round) {
    // The server joins the later round, and forgets the votes of the earlier one.
    const ownVote: FleVote = {
      proposedLeader: i,
      proposedZxid: now.lastProcessed[i].zxid,
      proposedEpoch: now.currentEpoch[i],
    };
    vote = beats(n.mvote, ownVote) ? n.mvote : ownVote;
    next.logicalClock[i] = n.mround;
    votes = recordVote(noVotes(servers), n);
    broadcast(servers, now, next, i, n.mround, vote);
  } else {
    votes = recordVote({ ...now.receiveVotes[i] }, n);
    if (beats(n.mvote, vote)) {
      vote = n.mvote;
      broadcast(servers, now, next, i, round, vote);
    }
  }
  next.currentVote[i] = vote;
  Object.assign(next.receiveVotes[i], votes);
  // `voteSet` always counts its first argument, so the server counts itself.
  if (isQuorum(voteSet(i, votes, vote, n.mround))) next.waitNotmsg[i] = true;
}

/**
 * `receivedFollowingNotification` and `receivedLeadingNotification`: a notification from a server that has a
 * leader.
 */
function handleFollowingOrLeading(
  { isQuorum, voteSet }: Counting,
  now: State,
  next: Fle,
  i: Server,
  n: FleNotification,
): void {
  const leader = n.mvote.proposedLeader;
  const round = now.logicalClock[i];

  // A quorum may have elected that leader in this server's round.
  const votes = recordVote({ ...now.receiveVotes[i] }, n);
  if (n.mround === round) Object.assign(next.receiveVotes[i], votes);
  // Here `voteSet` counts the sender, and does not add server i, which may have voted for another leader.
  const voters = voteSet(n.msource, votes, n.mvote, n.mround);
  if (n.mround === round && isQuorum(voters) && checkLeader(now, i, votes, leader, n.mround)) {
    endElection(now, next, i, leader, voters);
    next.currentVote[i] = n.mvote;
    return;
  }

  // Otherwise a quorum of servers that have ended their election may agree on it, in any round.
  const outOfElection = recordVote({ ...now.outOfElection[i] }, n);
  Object.assign(next.outOfElection[i], outOfElection);
  const supporters = voteSet(n.msource, outOfElection, n.mvote, n.mround);
  if (isQuorum(supporters) && checkLeader(now, i, outOfElection, leader, n.mround)) {
    next.logicalClock[i] = n.mround;
    endElection(now, next, i, leader, supporters);
    next.currentVote[i] = n.mvote;
  } else if (n.mstate === "LEADING" && n.mround === round) {
    // Without a quorum, the server believes only a leader of its own round.
    endElection(now, next, i, leader);
    next.currentVote[i] = n.mvote;
  }
}

/** `checkLeader`: a leader named by others counts only if it also says that it leads. */
function checkLeader(now: State, i: Server, votes: FleVotes, leader: Server | null, round: number): boolean {
  // Server i gets no notification from itself. It accepts its own election only in its current round.
  if (leader === i) return round === now.logicalClock[i];
  return leader !== null && votes[leader].vote.proposedLeader !== null && votes[leader].state === "LEADING";
}

/**
 * Server i leads or follows. `voters` is the quorum for `leader`; it is absent if the server only believes a
 * leader's own notification. A new leader forgets who else has acknowledged its transactions (`ackSid`).
 */
function endElection(
  now: State,
  next: Fle,
  i: Server,
  leader: Server | null,
  voters?: FiniteSet<Server>,
): void {
  next.state[i] = leader === i ? "LEADING" : "FOLLOWING";
  if (leader !== i) return;
  if (voters !== undefined) next.leadingVoteSet[i] = voters;
  next.history[i] = now.history[i].map(({ zxid }) => ({ zxid, ackSid: setOf(i) }));
}
