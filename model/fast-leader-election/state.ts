import {
  setOf,
  table,
  vocabulary,
  type FiniteSet,
  type IdentitySet,
  type Now,
  type PerPair,
  type PerServer,
  type Server,
  type Table,
  type Vocabulary,
} from "../specification/index.ts";

export type FleServerState = "LOOKING" | "FOLLOWING" | "LEADING";
export type FleZxid = readonly [epoch: number, counter: number];

/** `Vote.java` */
export type FleVote = {
  readonly proposedLeader: Server | null;
  readonly proposedZxid: FleZxid;
  readonly proposedEpoch: number;
};

/** `FastLeaderElection.Notification` */
export type FleNotification = {
  readonly mtype: "NOTIFICATION";
  readonly msource: Server;
  readonly mstate: FleServerState;
  readonly mround: number;
  readonly mvote: FleVote;
};

/** A poll of `recvqueue` that ended without a notification. */
export type Timeout = { readonly mtype: "NONE" };

/** What a server remembers of another one's vote. `version` counts the notifications of this round. */
export type Received = {
  readonly vote: FleVote;
  readonly round: number;
  readonly state: FleServerState;
  readonly version: number;
};

export type FleVotes = Table<Server, Received>;

export type FleTransaction = {
  readonly zxid: FleZxid;
  readonly ackSid: FiniteSet<Server>;
};

/** What every message of the election has. */
export type AnyFleMessage = { readonly mtype: string };

/** The variables of FastLeaderElection.tla. `Message` is the union of the messages that a variant adds. */
export interface Fle<Message extends AnyFleMessage = never> {
  state: PerServer<FleServerState>;
  currentEpoch: PerServer<number>;
  lastProcessed: PerServer<{ readonly index: number; readonly zxid: FleZxid }>;
  history: PerServer<readonly FleTransaction[]>;
  currentVote: PerServer<FleVote>;
  /** The round of the election. */
  logicalClock: PerServer<number>;
  /** Votes of this election, by sender. */
  receiveVotes: PerPair<Received>;
  /** Votes of servers that have a leader. */
  outOfElection: PerPair<Received>;
  recvQueue: PerServer<readonly (FleNotification | Timeout)[]>;
  /** True while a server that sees a quorum waits for a better vote (`finalizeWait`). */
  waitNotmsg: PerServer<boolean>;
  leadingVoteSet: PerServer<FiniteSet<Server>>;
  /** `electionMsgs[i][j]`: in flight from i to j. */
  electionMsgs: PerPair<readonly (FleNotification | Message)[]>;
}

export type State = Now<Fle>;
export const fle: Vocabulary<Fle> = vocabulary<Fle>();

const zxidZero: FleZxid = [0, 0];

const nothingReceived: Received = {
  vote: { proposedLeader: null, proposedZxid: zxidZero, proposedEpoch: 0 },
  round: 0,
  state: "LOOKING",
  version: 0,
};

export function noVotes(servers: IdentitySet<Server>): FleVotes {
  return table(servers, () => nothingReceived);
}

export function initialState(servers: IdentitySet<Server>): Fle {
  return {
    state: table(servers, () => "LOOKING"),
    currentEpoch: table(servers, () => 0),
    lastProcessed: table(servers, () => ({ index: 0, zxid: zxidZero })),
    history: table(servers, () => []),
    currentVote: table(servers, (i) => ({ proposedLeader: i, proposedZxid: zxidZero, proposedEpoch: 0 })),
    logicalClock: table(servers, () => 0),
    receiveVotes: table(servers, () => noVotes(servers)),
    outOfElection: table(servers, () => noVotes(servers)),
    recvQueue: table(servers, () => []),
    waitNotmsg: table(servers, () => false),
    leadingVoteSet: table(servers, () => setOf()),
    electionMsgs: table(servers, () => table(servers, () => [])),
  };
}
