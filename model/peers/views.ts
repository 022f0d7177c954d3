import { makeZxid } from "../zookeeper/zxid.ts";
import {
  type Ensemble,
  type Link,
  at,
  committedAt,
  diskOf,
  linksOf,
  ownVote,
  progressOf,
  termOf,
} from "./ensemble.ts";
import { type Id, commonPrefix } from "./history.ts";
import { type Packet, beats, isSameVote } from "./messages.ts";
import type { Relation } from "./situation.ts";
import { relationOf } from "./sync.ts";
import type { DiskStepFault, Gate } from "./tested-server.ts";

/* How a state looks from the tested server. A view leaves out ids and zxids, so that many states share it. */

/** The tested server's own part, with one other part of the state. */
export type View = { readonly own: Own } & Readonly<
  | { of: "fault"; armed: DiskStepFault; hasQuorum: boolean }
  | { of: "fault on a link"; armed: DiskStepFault; link: LinkView }
  | { of: "election"; members: Members; election: ElectionView; roles: readonly Role[] }
  | { of: "term"; members: Members; progress: readonly ReturnType<typeof progressOf>[] }
  | { of: "link"; threads: Threads; link: LinkView; course: Course; isLeaderOpen: boolean }
  | { of: "peer"; election: ElectionView | null; gate: Gate | null; broadcasts: boolean; peer: PeerView }
>;

type Awaits = NonNullable<ReturnType<typeof termOf>>["awaits"];
type Role = "looks" | `leads ${Awaits | undefined}` | Link["phase"];

type Own = {
  role: Role;
  isVoter: boolean;
  /** While the leader has not committed what a learner has brought: whether it counts that learner for it. */
  ahead: { mode: Packet["type"]; isCounted: boolean } | null;
};

type Members = { voters: number; isOld: boolean; reconfigEnabled: boolean; isKnown: boolean };
type Threads = { gate: Gate | null; hasApplied: boolean | null; hasLogged: boolean };
type ElectionView = {
  isForItself: boolean;
  agreeing: number;
  hasQuorum: boolean;
  decided: readonly string[];
};

type LinkView = Pick<Link, "isObserver" | "phase"> & {
  mode: Packet["type"] | undefined;
  /** The types of the packets in flight, in each direction. */
  queues: readonly (readonly Packet["type"][])[];
};

/** The facts that decide the next steps of a link's synchronization. */
type Course = PeerView | (Pick<NonNullable<Link["sync"]>, "leader" | "logs" | "open"> & { cut: Cut | null });

/** Whether the leader sends again what its TRUNC removes, and whether the learner's log reaches back so far. */
type Cut = { isSentAgain: boolean; isInLog: boolean };

/** What decides how a peer and the tested server would synchronize. */
type PeerView = { role: Role; isVoter: boolean; logs: Relation; wins: boolean; both: readonly LogView[] };
type LogView = { isEmpty: boolean; isAtEpochStart: boolean; isUncached: boolean; isOpen: boolean };

export function viewsOf(ensemble: Ensemble): readonly View[] {
  const { setup, tested, members } = ensemble;
  const { link } = members[setup.tested]!;
  const links = link === null ? linksOf(ensemble, setup.tested) : [link];
  const own = ownOf(ensemble);
  const { armed } = tested;
  if (armed === null)
    return [
      wholeView(ensemble, own, links),
      ...links.map((each) => linkView(ensemble, own, each)),
      ...(link === null ? peerViews(ensemble, own, links) : []),
    ];
  if (links.length === 0) return [{ of: "fault", own, armed, hasQuorum: tested.election.hasQuorum }];
  return links.map((each) => ({ of: "fault on a link", own, armed, link: linkOf(each) }));
}

function wholeView(ensemble: Ensemble, own: Own, links: readonly Link[]): View {
  const { setup, tested, configuration } = ensemble;
  const members = {
    voters: configuration.voters.length,
    isOld: setup.isOld === true,
    reconfigEnabled: setup.reconfigEnabled === true,
    isKnown: tested.configuration.version === configuration.version,
  };
  if (own.role !== "looks")
    return { of: "term", own, members, progress: links.map((link) => progressOf(ensemble, link)).toSorted() };
  const roles = peersOf(ensemble).map((id) => roleOf(ensemble, id));
  return { of: "election", own, members, election: electionOf(ensemble), roles: roles.toSorted() };
}

function linkView(ensemble: Ensemble, own: Own, link: Link): View {
  const { setup, tested, members } = ensemble;
  const { applied } = members[setup.tested]!;
  const threads = {
    gate: tested.gate,
    hasApplied: applied && applied === committedAt(ensemble, link.leader),
    hasLogged: tested.confirmed.least === diskOf(ensemble, setup.tested).history,
  };
  const isLeaderOpen = isOpen(ensemble, link.leader);
  return { of: "link", own, threads, link: linkOf(link), course: courseOf(ensemble, link), isLeaderOpen };
}

/** One for each peer that is not connected to the tested server. */
function peerViews(ensemble: Ensemble, own: Own, links: readonly Link[]): readonly View[] {
  const { gate } = ensemble.tested;
  const election = own.role === "looks" ? electionOf(ensemble) : null;
  const broadcasts = links.some(({ phase }) => phase === "broadcast");
  return peersOf(ensemble)
    .filter((id) => !links.some(({ learner }) => learner === id))
    .map((id) => ({ of: "peer", own, election, gate, broadcasts, peer: peerOf(ensemble, id) }));
}

function peersOf({ ids, setup }: Ensemble): readonly Id[] {
  return ids.filter((id) => id !== setup.tested);
}

function roleOf(ensemble: Ensemble, id: Id): Role {
  const { link, ballot } = ensemble.members[id]!;
  if (ballot === null) return "looks";
  return link === null ? `leads ${termOf(ensemble, id)?.awaits}` : link.phase;
}

function ownOf(ensemble: Ensemble): Own {
  const { ahead, configuration } = ensemble.tested;
  const id = ensemble.setup.tested;
  const term = termOf(ensemble, id);
  const open = term?.awaits === "ACK" ? term.open : [];
  const proposal = open.find(({ transaction }) => makeZxid(...transaction.zxid) === ahead?.history.zxid);
  return {
    role: roleOf(ensemble, id),
    isVoter: configuration.voters.includes(id),
    ahead: ahead && proposal ? { mode: ahead.mode, isCounted: proposal.acks.has(at(ahead.learner)) } : null,
  };
}

function electionOf({ tested: { election }, setup }: Ensemble): ElectionView {
  const { vote, received, outOfElection, hasQuorum } = election;
  const agreeing = Object.values(received).filter((each) => isSameVote(each, vote)).length;
  const decided = Object.values(outOfElection).map(({ state }) => state);
  return { isForItself: vote.leader === setup.tested, agreeing, hasQuorum, decided: decided.toSorted() };
}

function linkOf({ isObserver, phase, sync, toLearner, toLeader }: Link): LinkView {
  const queues = [toLearner, toLeader].map((queue) => [...new Set(queue.map(({ type }) => type))]);
  return { isObserver, phase, mode: sync?.mode, queues };
}

function courseOf(ensemble: Ensemble, link: Link): Course {
  const isLearner = link.learner === ensemble.setup.tested;
  if (link.sync === undefined) return peerOf(ensemble, isLearner ? link.leader : link.learner);
  const { mode, leader, logs, open } = link.sync;
  return { leader, logs, open, cut: mode === "TRUNC" && isLearner ? cutOf(ensemble, link) : null };
}

function cutOf(ensemble: Ensemble, { leader, learner, peerLastZxid }: Link): Cut {
  const own = ensemble.histories.get(peerLastZxid!)!;
  const kept = commonPrefix(own, diskOf(ensemble, leader).history);
  return { isSentAgain: kept === own, isInLog: ensemble.members[learner]!.snapshot < kept.length };
}

function isOpen(ensemble: Ensemble, id: Id): boolean {
  return committedAt(ensemble, id) !== diskOf(ensemble, id).history;
}

function peerOf(ensemble: Ensemble, peer: Id): PeerView {
  const { tested } = ensemble.setup;
  return {
    role: roleOf(ensemble, peer),
    isVoter: ensemble.configuration.voters.includes(peer),
    logs: relationOf(diskOf(ensemble, tested).history, diskOf(ensemble, peer).history),
    wins: beats(ownVote(ensemble, peer), ownVote(ensemble, tested)),
    both: [logOf(ensemble, tested), logOf(ensemble, peer)],
  };
}

function logOf(ensemble: Ensemble, id: Id): LogView {
  const { history } = diskOf(ensemble, id);
  const { epochStart, uncached } = ensemble.members[id]!;
  return {
    isEmpty: history.length === 0,
    isAtEpochStart: epochStart > history.zxid,
    isUncached: uncached >= history.length,
    isOpen: isOpen(ensemble, id),
  };
}
