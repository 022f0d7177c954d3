import { type Election, type Ensemble, isQuorum, meet, ownVote } from "./ensemble.ts";
import type { Id } from "./history.ts";
import {
  awaitElection,
  currentNotification,
  expectBroadcast,
  expectVote,
  initialVote,
  isVoter,
  look,
} from "./look.ts";
import { type Ballot, type Notification, beats, isSameVote } from "./messages.ts";
import type { ElectionFact } from "./situation.ts";
import { follow, lead } from "./terms.ts";

/*
 * What the tested server must do with a vote (`FastLeaderElection`). Differs: the model fast-leader-election
 * has neither observers nor configurations, and believes a leader without a quorum.
 */

function update({ tested }: Ensemble, change: Partial<Election>): void {
  tested.election = { ...tested.election, ...change };
}

function meetVote(ensemble: Ensemble, fact: ElectionFact): void {
  // Four voters, which only a reconfig gives, count as three.
  const voters = ensemble.tested.configuration.voters.length === 5 ? 5 : 3;
  if (!isVoter(ensemble)) meet(ensemble, { kind: "seeks-leader" }, fact);
  else if (ensemble.setup.isOld === true) meet(ensemble, { kind: "votes-among-old" }, fact);
  else meet(ensemble, { kind: "votes-among", voters }, fact);
}

/** A peer sends a notification to the tested server. */
export async function notify(ensemble: Ensemble, peer: Id, notification: Notification): Promise<void> {
  const { server, setup, tested, members } = ensemble;
  const { ballot, link } = members[setup.tested]!;
  await server.notify(peer, setup.tested, notification);
  if (ballot === null && notification.configuration.version > tested.configuration.version) {
    tested.configuration = notification.configuration;
    return restartElection(ensemble);
  }

  const { election, configuration } = tested;
  if (ballot !== null || !isVoter(ensemble, peer)) {
    const state = ballot === null ? "LOOKING" : link === null ? "LEADING" : "FOLLOWING";
    const round = isVoter(ensemble, peer) ? tested.lastBallot.round : election.round;
    await expectVote(ensemble, peer, { ...tested.lastBallot, round, state, configuration });
    return meet(ensemble, { kind: "answers", isVoter: isVoter(ensemble, peer), state });
  }
  if (notification.state === "LOOKING" && notification.round < election.round)
    await expectVote(ensemble, peer, currentNotification(ensemble));
  if (election.hasQuorum) {
    const isBetter = beats(notification, election.vote);
    meetVote(ensemble, { kind: "vote-after-quorum", isBetter });
    if (!isBetter) return awaitElection(ensemble, [peer]);
    update(ensemble, { hasQuorum: false });
  }
  if (notification.state === "LOOKING") await countLooking(ensemble, peer, notification);
  else await countDecided(ensemble, peer, notification);
}

async function countLooking(ensemble: Ensemble, peer: Id, notification: Notification): Promise<void> {
  const { tested, setup } = ensemble;
  const { round, leader, zxid, epoch } = notification;
  if (round < tested.election.round) {
    meetVote(ensemble, { kind: "earlier-vote" });
    return awaitElection(ensemble, [peer]);
  }
  const isLater = round > tested.election.round;
  if (isLater) update(ensemble, { round, vote: initialVote(ensemble), received: {} });
  const { vote } = tested.election;
  const isBetter = beats(notification, vote);
  const by = epoch !== vote.epoch ? "epoch" : zxid !== vote.zxid ? "zxid" : "id";
  const order = isSameVote(notification, vote) ? {} : ({ isBetter, by } as const);
  if (isBetter) update(ensemble, { vote: { leader, zxid, epoch } });
  if (isBetter || isLater) await expectBroadcast(ensemble);
  update(ensemble, { received: { ...tested.election.received, [peer]: notification } });
  countVotes(ensemble);
  meetVote(ensemble, { kind: "vote", ...order, ...(!isLater && { hasQuorum: tested.election.hasQuorum }) });
  await awaitElection(ensemble, isBetter || isLater ? [peer, setup.tested] : [peer]);
}

/** True if the server has the votes of a quorum. It notices that only when it next counts them. */
export function hasEnoughVotes({ tested: { election, configuration } }: Ensemble): boolean {
  const agrees = (id: Id): boolean =>
    id in election.received && isSameVote(election.received[id]!, election.vote);
  return isQuorum(configuration.voters, agrees);
}

function countVotes(ensemble: Ensemble): void {
  update(ensemble, { hasQuorum: hasEnoughVotes(ensemble) });
}

/** A peer that has a leader says so. A quorum must agree, and the leader itself must say that it leads. */
async function countDecided(ensemble: Ensemble, peer: Id, notification: Notification): Promise<void> {
  const { tested, setup } = ensemble;
  const { leader, epoch, round, state } = notification;
  const isThisRound = round === tested.election.round;
  if (isThisRound) update(ensemble, { received: { ...tested.election.received, [peer]: notification } });
  update(ensemble, { outOfElection: { ...tested.election.outOfElection, [peer]: notification } });

  const agrees = (vote?: Notification): boolean =>
    vote?.leader === leader &&
    vote.epoch === epoch &&
    (vote.state !== "LOOKING" || vote.zxid === notification.zxid);
  const { received, outOfElection } = tested.election;
  const quorums = [...(isThisRound ? [received] : []), outOfElection].filter((votes) =>
    isQuorum(tested.configuration.voters, (id) => agrees(votes[id])),
  );
  if (quorums.some((votes) => (leader === setup.tested ? isThisRound : votes[leader]?.state === "LEADING"))) {
    meetVote(ensemble, { kind: "decided-vote", state, hasQuorum: true });
    update(ensemble, { round });
    return endElection(ensemble, { leader, zxid: notification.zxid, epoch, round });
  }
  if (quorums.length > 0) meetVote(ensemble, { kind: "quorum-without-leader" });
  else meetVote(ensemble, { kind: "decided-vote", state, hasQuorum: false });
  await awaitElection(ensemble, [peer]);
}

/** No vote comes in time. With a quorum that ends the election, and otherwise the server repeats its vote. */
export async function timeOutElection(ensemble: Ensemble): Promise<void> {
  const { vote, round, hasQuorum } = ensemble.tested.election;
  await ensemble.server.timeOut("election");
  meetVote(ensemble, { kind: "election-timeout", hasQuorum });
  if (hasQuorum) return endElection(ensemble, { ...vote, round });
  await expectBroadcast(ensemble);
  // It counts only when a vote arrives, such as its own.
  if (isVoter(ensemble)) countVotes(ensemble);
  await awaitElection(ensemble, [ensemble.setup.tested]);
}

async function endElection(ensemble: Ensemble, ballot: Ballot): Promise<void> {
  const { setup, tested, members } = ensemble;
  const { leader } = ballot;
  tested.lastBallot = ballot;
  if (leader === setup.tested) return lead(ensemble, leader, ballot);
  // The winner has seen the same quorum, unless it has moved on.
  if (members[leader]!.ballot === null && isSameVote(ownVote(ensemble, leader), ballot))
    await lead(ensemble, leader, ballot);
  await follow(ensemble, setup.tested, ballot);
}

/** The server has missed a reconfig. It takes the new configuration from a vote, and starts its election again. */
async function restartElection(ensemble: Ensemble): Promise<void> {
  const { server, tested, setup } = ensemble;
  await server.restartsElection();
  await server.timeOut("election");
  meet(ensemble, { kind: "configuration-in-vote" });
  await look(ensemble, 1, [tested.confirmed], tested.confirmed);
  tested.lastBallot = { ...ownVote(ensemble, setup.tested), round: 0 };
}
