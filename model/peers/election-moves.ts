import { type Ensemble, diskOf, isQuorum, leads, ownVote, termOf } from "./ensemble.ts";
import { notify, timeOutElection } from "./election.ts";
import type { Id } from "./history.ts";
import { isVoter } from "./look.ts";
import { type Ballot, type Notification, type Vote, beats, isSameVote, noVote } from "./messages.ts";
import { type Enabled, enabled } from "./enabled.ts";
import type { Move } from "./move.ts";
import { follow, lead } from "./terms.ts";

/** The votes that the tested server can get, and how peers find a leader. */
export function* electionMoves(ensemble: Ensemble): Generator<Enabled> {
  const { setup, tested, members, ids } = ensemble;
  const isLooking = members[setup.tested]!.ballot === null;
  if (isLooking)
    yield enabled({ kind: "election-timeout" }, tested.election.hasQuorum ? 30 : 0.3, timeOutElection);
  for (const peer of ids.filter((id) => id !== setup.tested)) {
    const { ballot, applied } = members[peer]!;
    if (ballot === null) yield* movesOfLooking(ensemble, peer, isLooking);
    else if (isLooking && applied !== null && ensemble.configuration.voters.includes(peer)) {
      const state = ballot.leader === peer ? "LEADING" : "FOLLOWING";
      const isNews = tested.election.outOfElection[peer]?.round !== ballot.round;
      yield sending({ kind: "names-leader", server: peer }, isNews ? 4 : 0.1, state, ballot);
    }
  }
}

function sending(
  move: Move & { readonly server: Id },
  weight: number,
  state: Notification["state"],
  ballot: Ballot,
  isExplored?: boolean,
): Enabled {
  const take = (ensemble: Ensemble): Promise<void> => {
    ensemble.round = Math.max(ensemble.round, ballot.round);
    return notify(ensemble, move.server, { ...ballot, state, configuration: ensemble.configuration });
  };
  return enabled(move, weight, take, isExplored);
}

function* movesOfLooking(ensemble: Ensemble, peer: Id, isTestedLooking: boolean): Generator<Enabled> {
  const { setup, tested, ids, configuration } = ensemble;
  const votes = configuration.voters.includes(peer);
  if (votes && isTestedLooking) yield* votesOf(ensemble, peer);
  else if (tested.hearsVotes && isVoter(ensemble) && peer > (votes ? 0 : setup.tested)) {
    const vote = votes ? ownVote(ensemble, peer) : noVote;
    yield sending({ kind: "asks-for-leader", server: peer }, 0.4, "LOOKING", { ...vote, round: 1 });
  }

  const leaders = ids.filter((id) => leads(ensemble, id));
  for (const leader of leaders) {
    const isWanted = termOf(ensemble, leader)?.awaits !== "ACK" && votes;
    const isStale =
      diskOf(ensemble, peer).acceptedEpoch > diskOf(ensemble, leader).acceptedEpoch && !isWanted;
    const weight = isStale ? 0.3 : isWanted ? 8 : 2.5;
    yield enabled({ kind: "follows", server: peer, other: leader }, weight, (next) =>
      follow(next, peer, next.members[leader]!.ballot!),
    );
  }
  if (votes && isQuorum(configuration.voters, (id) => wouldElect(ensemble, id, peer))) {
    const win = (next: Ensemble): Promise<void> =>
      lead(next, peer, { ...ownVote(next, peer), round: ++next.round });
    yield enabled({ kind: "wins-election", server: peer }, isTestedLooking ? 3 : 0.3, win);
  }
}

function wouldElect(ensemble: Ensemble, voter: Id, candidate: Id): boolean {
  const isFree = voter !== ensemble.setup.tested && ensemble.members[voter]!.ballot === null;
  return isFree && !beats(ownVote(ensemble, voter), ownVote(ensemble, candidate));
}

/** A peer votes for itself, or for a better one that it has heard of. Within a round, its vote only gets better. */
function* votesOf(ensemble: Ensemble, peer: Id): Generator<Enabled> {
  const { tested, configuration, members, setup } = ensemble;
  const { round, vote: proposed, received } = tested.election;
  const own = ownVote(ensemble, peer);
  const others = configuration.voters
    .filter((id) => id !== setup.tested && id !== proposed.leader && members[id]!.ballot === null)
    .map((id) => ownVote(ensemble, id));
  const last = received[peer];
  if (last !== undefined && last.state !== "LOOKING") return;
  const candidates: readonly Vote[] = [proposed, ...others].filter((vote) => !beats(own, vote));
  for (const vote of candidates) {
    const isUsual = vote === proposed || vote.leader === peer;
    const weight =
      last !== undefined && isSameVote(last, vote) ? 0.1 : vote === proposed ? 5 : isUsual ? 1.5 : 0.3;
    const voting = (
      kind: "votes" | "votes-later" | "votes-earlier",
      weight: number,
      round: number,
    ): Enabled =>
      sending({ kind, server: peer, other: vote.leader }, weight, "LOOKING", { ...vote, round }, isUsual);
    if (last === undefined || !beats(last, vote)) yield voting("votes", weight, round);
    yield voting("votes-later", 0.2, round + 1);
    if (round > 1) yield voting("votes-earlier", 0.15, round - 1);
  }

  const agrees = (id: Id): boolean => id === peer || (id in received && isSameVote(received[id]!, proposed));
  if (!beats(own, proposed) && isQuorum(configuration.voters, agrees)) {
    const state = proposed.leader === peer ? "LEADING" : "FOLLOWING";
    yield sending({ kind: "ends-election", server: peer }, 1.5, state, { ...proposed, round });
  }
}
