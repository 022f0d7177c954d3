import { disabled, servers as serverSet, type Server } from "../specification/index.ts";
import { type Log, lastZxid } from "../zab/protocol/log.ts";
import { type Rules, rulesOfZab } from "../zab/protocol/rules.ts";
import { type Progress, type Term, type ToFollower, type Zab, initialState } from "../zab/protocol/state.ts";
import { type StepName, steps } from "../zab/protocol/steps.ts";
import { type Zxid, makeZxid } from "../zookeeper/zxid.ts";
import { type History, type Id, type Request, emptyHistory } from "./history.ts";
import {
  type Ballot,
  type Configuration,
  type Notification,
  type Packet,
  type Vote,
  noVote,
} from "./messages.ts";
import { type Fact, type Open, type Relation, type Situation, situationOf } from "./situation.ts";
import type { Disk, Ends, DiskStepFault, Gate, TestedServer } from "./tested-server.ts";

/** What stays the same during an episode. */
export interface Setup {
  readonly servers: number;
  readonly tested: Id;
  readonly observers: readonly Id[];
  /** The peers send the votes and handshakes of 3.4. */
  readonly isOld?: boolean;
  readonly reconfigEnabled?: boolean;
  /** The tested server's settings of these names, where they are not the user's. */
  readonly commitLogCount?: number;
  readonly snapCount?: number;
  readonly snapshotSizeFactor?: number;
}

/** A connection between a learner and its leader, with the packets in flight. */
export interface Link extends Ends {
  readonly isObserver: boolean;
  toLearner: readonly Packet[];
  toLeader: readonly Packet[];
  /** How far the learner has come. */
  phase: "handshake" | "sync" | "NEWLEADER" | "broadcast";
  /** What the learner has after the first packet of the sync, and after the others so far. */
  base: History;
  received: History;
  committed: History;
  /** What it has acknowledged, if only with NEWLEADER. */
  acknowledged: History;
  /** The zxid of its last ACK of a proposal. */
  lastAck: Zxid;
  /** For each sync request at the leader, what must be committed first. */
  syncs: readonly History[];
  /** From its ACKEPOCH, and what it goes by after the first packet of the sync. */
  peerLastZxid?: Zxid;
  epochStart?: Zxid;
  /** Absent until the leader forwards proposals. */
  sync?: SyncFacts;
}

/** What tells one synchronization from another. */
export interface SyncFacts {
  readonly mode: Packet["type"];
  /** What the leader had committed when it began. */
  readonly committed: Zxid;
  readonly logs: Relation;
  readonly leader: "new" | "established";
  readonly open: Open;
}

export interface ClientState {
  readonly session: number | null;
  readonly state: "away" | "connecting" | "connected";
  readonly pending: readonly Request[];
}

/** What ZooKeeper adds to a server of model/zab. */
export interface Member {
  /** With which it has ended its election; null while it looks for a leader. */
  ballot: Ballot | null;
  link: Link | null;
  /** What its clients can see; null while it does not serve. */
  applied: History | null;
  client: ClientState;
  /** The start of an epoch, such as 3:0, if a server goes by that instead of its last transaction. */
  epochStart: Zxid;
  /** How many transactions its newest snapshot has, and how many precede its committedLog. */
  snapshot: number;
  uncached: number;
}

/** A server may hold these epochs, with any history from `least` to `history`. */
export interface Range extends Disk {
  readonly least: History;
}

export interface Election {
  readonly round: number;
  readonly vote: Vote;
  /** By sender: the votes of this round, and those of servers that have a leader. */
  readonly received: Readonly<Record<Id, Notification>>;
  readonly outOfElection: Readonly<Record<Id, Notification>>;
  /** It only waits whether a better vote comes. */
  readonly hasQuorum: boolean;
}

/** What the model knows of the tested server besides. */
export interface Tested {
  election: Election;
  /** `QuorumPeer.currentVote`, which outlives its term. */
  lastBallot: Ballot;
  configuration: Configuration;
  /** False from a change of the configuration until its next election. */
  hearsVotes: boolean;
  /** What its files were last seen or required to hold. */
  confirmed: Range;
  gate: Gate | null;
  armed: DiskStepFault | null;
  /** What its client has read last, and the highest zxid that it has seen. */
  shown: History | null;
  seen: Zxid;
  /** Each synchronization that has brought it transactions: what it had before, and after. */
  syncs: readonly { readonly mode: Packet["type"]; readonly from: History; readonly to: History }[];
  /** The last learner that has connected with more than this leader had applied: what it had, and the sync for that. */
  ahead: { readonly learner: Id; readonly history: History; readonly mode: Packet["type"] } | null;
  /** It has got packets since it last answered a PING. */
  hasNews: boolean;
}

/** The state of an episode. `copyOf` must know each part that a move changes in place. */
export interface Ensemble {
  readonly setup: Setup;
  readonly server: TestedServer;
  readonly ids: readonly Id[];
  readonly zab: Zab;
  readonly members: Record<Id, Member>;
  readonly tested: Tested;
  histories: ReadonlyMap<Zxid, History>;
  configuration: Configuration;
  /** A reconfig, from its request until all have activated it. */
  reconfig: { readonly from: readonly Id[]; readonly to: readonly Id[]; readonly zxid?: Zxid } | null;
  /** The highest round in which a peer has voted. */
  round: number;
  requests: number;
  /** The terms that the tested server has begun. */
  terms: number;
  /** The situations of the current move. */
  met: readonly Situation[];
}

const emptyDisk: Disk = { acceptedEpoch: 0, currentEpoch: 0, history: emptyHistory };
const identities = serverSet(9).members;

/** All disks are empty, and the tested server has not started. */
export function initialEnsemble(setup: Setup, server: TestedServer): Ensemble {
  const ids = Array.from({ length: setup.servers }, (_, at) => at + 1);
  const voters = ids.filter((id) => !setup.observers.includes(id));
  const configuration = { version: setup.reconfigEnabled === true ? makeZxid(1, 0) : 0, voters };
  const client: ClientState = { session: null, state: "away", pending: [] };
  const member: Member = {
    ballot: null,
    link: null,
    applied: null,
    client,
    epochStart: 0,
    snapshot: 0,
    uncached: 0,
  };
  const tested: Tested = {
    election: { round: 0, vote: noVote, received: {}, outOfElection: {}, hasQuorum: false },
    lastBallot: { ...noVote, round: 0 },
    configuration,
    hearsVotes: true,
    confirmed: { ...emptyDisk, least: emptyHistory },
    gate: null,
    armed: null,
    shown: null,
    seen: 0,
    syncs: [],
    ahead: null,
    hasNews: false,
  };
  const zab = initialState(serverSet(setup.servers));
  const members = Object.fromEntries(ids.map((id) => [id, { ...member }]));
  const counts = { round: 0, requests: 0, terms: 0 };
  const histories = new Map([[0, emptyHistory]]);
  return {
    setup,
    server,
    ids,
    zab,
    members,
    tested,
    histories,
    configuration,
    reconfig: null,
    met: [],
    ...counts,
  };
}

export function copyOf(ensemble: Ensemble): Ensemble {
  const { zab, ids } = ensemble;
  const members: Record<Id, Member> = {};
  const progress = { ...zab.progress };
  const toLeader = { ...zab.toLeader };
  for (const id of ids) {
    const member = ensemble.members[id]!;
    members[id] = { ...member, link: member.link && { ...member.link } };
    progress[at(id)] = { ...progress[at(id)] };
    toLeader[at(id)] = { ...toLeader[at(id)] };
  }
  const tables = {
    acceptedEpoch: { ...zab.acceptedEpoch },
    currentEpoch: { ...zab.currentEpoch },
    log: { ...zab.log },
    leader: { ...zab.leader },
    delivered: { ...zab.delivered },
    term: { ...zab.term },
    toFollower: { ...zab.toFollower },
  };
  return {
    ...ensemble,
    zab: { ...zab, ...tables, progress, toLeader },
    members,
    tested: { ...ensemble.tested },
    met: [],
  };
}

/** A server's identity in model/zab. */
export function at(id: Id): Server {
  return identities[id - 1]!;
}

export function isQuorum(voters: readonly Id[], agrees: (id: Id) => boolean): boolean {
  return voters.filter(agrees).length > voters.length / 2;
}

const rulesBySize: Rules[] = [];

/**
 * Takes a step of model/zab, and says whether it was possible. That model knows neither observers nor
 * reconfigs, so the caller decides whether the step `completes` a quorum. A leader never takes a follower's
 * history here, because ZooKeeper's refuses a follower that is ahead.
 */
export function take(
  { zab, ids }: Ensemble,
  name: StepName,
  servers: readonly Id[],
  completes = false,
): boolean {
  const rules = (rulesBySize[ids.length] ??= { ...rulesOfZab(ids.map(at)), isMoreRecent: () => false });
  const step = steps[name] as (zab: Zab, rules: Rules, ...servers: Server[]) => unknown;
  return step(zab, { ...rules, quorum: completes ? 0 : Infinity }, ...servers.map(at)) !== disabled;
}

export function crashInSync({ zab, ids }: Ensemble, follower: Id, length: number): void {
  steps.CrashInSync(zab, rulesOfZab(ids.map(at)), at(follower), length);
}

function historyOf({ histories }: Ensemble, log: Log): History {
  return histories.get(makeZxid(...lastZxid(log)))!;
}

export function diskOf(ensemble: Ensemble, id: Id): Disk {
  const { acceptedEpoch, currentEpoch, log } = ensemble.zab;
  const history = historyOf(ensemble, log[at(id)]);
  return { acceptedEpoch: acceptedEpoch[at(id)], currentEpoch: currentEpoch[at(id)], history };
}

/** `QuorumPeer.getLastLoggedZxid` */
export function lastZxidOf(ensemble: Ensemble, id: Id): Zxid {
  return Math.max(diskOf(ensemble, id).history.zxid, ensemble.members[id]!.epochStart);
}

export function ownVote(ensemble: Ensemble, id: Id): Vote {
  return { leader: id, zxid: lastZxidOf(ensemble, id), epoch: ensemble.zab.currentEpoch[at(id)] };
}

export function termOf({ zab }: Ensemble, leader: Id): Term | null {
  return zab.term[at(leader)];
}

export function progressOf({ zab }: Ensemble, { leader, learner }: Ends): Progress | null {
  return zab.progress[at(leader)][at(learner)];
}

/** The messages of model/zab that a learner has not taken. */
export function queueOf({ zab }: Ensemble, learner: Id): readonly ToFollower[] {
  return zab.toFollower[at(learner)];
}

/** A new leader sends all that it has as committed. */
export function committedAt(ensemble: Ensemble, leader: Id): History {
  const term = termOf(ensemble, leader);
  return term?.awaits === "ACK" ? historyOf(ensemble, term.committed) : diskOf(ensemble, leader).history;
}

export function leads({ members }: Ensemble, id: Id): boolean {
  return members[id]!.ballot?.leader === id;
}

export function linksOf({ ids, members }: Ensemble, leader: Id): readonly Link[] {
  return ids.map((id) => members[id]!.link).filter((link): link is Link => link?.leader === leader);
}

export function name(ensemble: Ensemble, zxid: Zxid, history: History): void {
  ensemble.histories = new Map(ensemble.histories).set(zxid, history);
  ensemble.server.name(zxid, history);
}

/** Notes a situation of the tested server. It counts if the move ends without a deviation. */
export function meet(ensemble: Ensemble, ...facts: readonly Fact[]): void {
  ensemble.met = [...ensemble.met, situationOf(facts)];
}
