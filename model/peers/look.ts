import type { EpisodeFindingKind } from "../findings/index.ts";
import { Deviation } from "./deviation.ts";
import { type Ensemble, type Range, at, ownVote } from "./ensemble.ts";
import { requireFiles } from "./files.ts";
import { type Id, commonPrefix } from "./history.ts";
import { type Notification, type Vote, isSameVote, noVote, statedIn } from "./messages.ts";
import type { Disk } from "./tested-server.ts";

/* The tested server begins an election. Its first vote shows what it holds. */

export function isVoter({ setup, tested }: Ensemble, id: Id = setup.tested): boolean {
  return tested.configuration.voters.includes(id);
}

export function initialVote(ensemble: Ensemble): Vote {
  return isVoter(ensemble) ? ownVote(ensemble, ensemble.setup.tested) : noVote;
}

/** What the tested server tells others while it looks for a leader. */
export function currentNotification({ tested: { election, configuration } }: Ensemble): Notification {
  return { ...election.vote, state: "LOOKING", round: election.round, configuration };
}

function requireVote(kind: EpisodeFindingKind, sent: Notification, expected: Notification): void {
  const [one, other] = [statedIn(sent), statedIn(expected)];
  if (one.state !== other.state || one.round !== other.round || !isSameVote(one, other))
    throw new Deviation(kind, { kind: "vote", vote: one }, { kind: "vote", vote: other });
}

export async function expectVote({ server }: Ensemble, peer: Id, expected: Notification): Promise<void> {
  requireVote("wrong-vote", await server.receiveVote(peer, expected), expected);
}

/** The server tells all voters of its vote, including itself. */
export async function expectBroadcast(ensemble: Ensemble, except?: Id): Promise<void> {
  const { tested, setup } = ensemble;
  const notification = currentNotification(ensemble);
  for (const peer of tested.configuration.voters)
    if (peer !== setup.tested && peer !== except) await expectVote(ensemble, peer, notification);
  const { election } = tested;
  if (isVoter(ensemble))
    tested.election = { ...election, received: { ...election.received, [setup.tested]: notification } };
}

/** Waits until the election has taken these votes. Throws Deviation if it ends without a quorum. */
export async function awaitElection(ensemble: Ensemble, senders: readonly Id[]): Promise<void> {
  const { hasQuorum } = ensemble.tested.election;
  const voters = senders.filter((id) => isVoter(ensemble, id));
  if ((await ensemble.server.hasQuorum(voters, hasQuorum)) && !hasQuorum)
    throw new Deviation("wrong-vote", { kind: "election-end" }, { kind: "more-votes" });
}

function adopt({ zab, setup, members }: Ensemble, { acceptedEpoch, currentEpoch, history }: Disk): void {
  const server = at(setup.tested);
  zab.acceptedEpoch[server] = acceptedEpoch;
  zab.currentEpoch[server] = currentEpoch;
  zab.log[server] = history.log;
  const member = members[setup.tested]!;
  member.snapshot = Math.min(member.snapshot, history.length);
}

/**
 * The server begins this round. Its files must be among those `allowed`, and its vote must name them. From
 * then on, the model continues with what it has.
 */
export async function look(
  ensemble: Ensemble,
  round: number,
  allowed: readonly Range[],
  likely: Disk,
): Promise<void> {
  const { server, setup, tested, members, histories } = ensemble;
  const member = members[setup.tested]!;
  const begin = (disk: Disk): void => {
    adopt(ensemble, disk);
    if (histories.get(member.epochStart) !== disk.history) member.epochStart = 0;
    tested.election = {
      round,
      vote: initialVote(ensemble),
      received: {},
      outOfElection: {},
      hasQuorum: false,
    };
  };
  begin(likely);
  tested.hearsVotes = true;
  const first = tested.configuration.voters.find((id) => id !== setup.tested)!;
  const vote = await server.receiveVote(first, currentNotification(ensemble));
  if (tested.gate !== null) await server.release();
  tested.gate = null;

  const { written, synced } = await requireFiles(ensemble, allowed, "files-lose-too-much", likely);
  tested.confirmed = { ...written, least: commonPrefix(written.history, synced.history) };
  const namesFiles = histories.get(vote.zxid) === written.history;
  member.epochStart = namesFiles && vote.zxid !== written.history.zxid ? vote.zxid : 0;
  begin(written);
  const kind = isVoter(ensemble) && !namesFiles ? "vote-differs-from-files" : "wrong-vote";
  requireVote(kind, vote, currentNotification(ensemble));
  await expectBroadcast(ensemble, first);
  await awaitElection(ensemble, [setup.tested]);
}
