import {
  setOf,
  table,
  update,
  vocabulary,
  type FiniteSet,
  type Now,
  type PerPair,
  type PerServer,
  type Server,
  type Vocabulary,
} from "../specification/index.ts";
import type { Constants } from "./constants.ts";
import type { Packet } from "./packets.ts";
import { makeZxid, type Transactions, type Zxid } from "./zxid.ts";

/** A snapshot file: the zxid in its name, and the transactions that it holds. */
export interface Snapshot {
  readonly zxid: Zxid;
  readonly transactions: Transactions;
}

/** The files of a server. Nothing else survives the end of its process. */
export interface Disk {
  /** The snapshot with the highest zxid in its name: the one that a server loads. */
  readonly snapshot: Snapshot;
  /** The one before it, if the log does not have all that it holds; or null. */
  readonly olderSnapshot: Snapshot | null;
  /** False while a power cut can lose the newest snapshot. */
  readonly isSnapshotSynced: boolean;
  /** The transaction log, in the order of its files. */
  readonly log: Transactions;
  readonly acceptedEpoch: number;
  readonly currentEpoch: number;
}

/** `ZKDatabase`: what a process has in memory. It outlives the server's terms as a leader or follower. */
export interface Database {
  /** The DataTree, as the transactions that were applied to it. */
  readonly dataTree: Transactions;
  readonly lastProcessedZxid: Zxid;
  /** The transactions that a leader can send with a DIFF. */
  readonly committedLog: Transactions;
  readonly openLog: OpenLog;
}

/** `FileTxnLog`: what a process remembers of the log file that it writes. */
export interface OpenLog {
  /** The file ends in a torn record. Nobody reads what this process appends after it. */
  readonly isTorn: boolean;
  /** What is still in the buffer after a write that failed. It is written with the next transaction. */
  readonly buffer: Transactions;
}

export const newLog: OpenLog = { isTorn: false, buffer: [] };

/** `ServerState.LOOKING`. */
export interface Looking {
  readonly state: "LOOKING";
  /** The exception that ended the server's last term, if one did. */
  readonly exception: string | null;
}

/** A process that ends each time it is started. */
export interface Down {
  readonly state: "DOWN";
  readonly exception: string;
}

/** One connection of the client whose session moves: its server, and its number. */
export interface Owner {
  readonly server: Server;
  readonly connection: number;
}

/** What a server knows of that client during one term. */
export interface Session {
  /** The client's last connection to this server; or 0. */
  readonly connection: number;
  /** False while that connection waits for the leader's REVALIDATE. */
  readonly isValid: boolean;
  /** The writes that wait for the FollowerRequestProcessor, or for a leader's PrepRequestProcessor. */
  readonly requests: readonly (Owner & { readonly write: number })[];
}

const noSession: Session = { connection: 0, isValid: false, requests: [] };

/** `Learner`, and `FollowerZooKeeperServer` or `ObserverZooKeeperServer`. */
export interface Following {
  readonly state: "FOLLOWING";
  readonly leader: Server;
  /**
   * SYNCHRONIZATION until NEWLEADER, ACKNOWLEDGED until UPTODATE, then BROADCAST. Clients are served in
   * BROADCAST only.
   */
  readonly phase: "SYNCHRONIZATION" | "ACKNOWLEDGED" | "BROADCAST";
  /** `QuorumPeer.SyncMode`; UNKNOWN until the first packet. */
  readonly syncMode: "UNKNOWN" | "DIFF" | "SNAP" | "TRUNC";
  /** Local variables of `syncWithLeader`: the proposals and the commits that it has put off. */
  readonly packetsNotLogged: Transactions;
  readonly packetsCommitted: Transactions;
  /** What the SyncRequestProcessor has to write. */
  readonly queuedRequests: Transactions;
  /** What was logged, or waits for it, and is not committed. */
  readonly pendingTxns: Transactions;
  /** What the CommitProcessor has to apply. */
  readonly committedRequests: Transactions;
  /**
   * The last transaction that was committed before NEWLEADER, where a slow CommitProcessor makes it matter;
   * or 0.
   */
  readonly synchronizedZxid: Zxid;
  readonly session: Session;
}

/** A proposal, and the servers that acknowledged it. */
export type Proposal = { readonly zxid: Zxid; readonly acks: FiniteSet<Server> };

/** `Leader` and `LeaderZooKeeperServer`. */
export interface Leading {
  readonly state: "LEADING";
  /** SYNCHRONIZATION until a quorum has acknowledged NEWLEADER. */
  readonly phase: "SYNCHRONIZATION" | "BROADCAST";
  /** The followers that are connected. */
  readonly forwardingFollowers: FiniteSet<Server>;
  /** The followers that already get proposals and commits, but have not got NEWLEADER. */
  readonly withoutNewLeader: FiniteSet<Server>;
  /** The followers that acknowledged NEWLEADER. */
  readonly acknowledged: FiniteSet<Server>;
  readonly lastProposed: Zxid;
  readonly outstandingProposals: readonly Proposal[];
  /** What is committed and waits for the leader's own CommitProcessor, where that is slow. */
  readonly toBeApplied: Transactions;
  /** What the leader's own SyncRequestProcessor has to write, where it is slow. */
  readonly queuedRequests: Transactions;
  /** Its followers are gone, and it has not noticed yet. */
  readonly isDeposed: boolean;
  readonly session: Session;
  /**
   * `SessionImpl.owner`: the connection that was revalidated last. Without the fix of session-returns, only
   * its server counts.
   */
  readonly owner: Owner | null;
}

export type Peer = Looking | Down | Following | Leading;

/** The variables of the model. */
export interface ZooKeeper {
  disk: PerServer<Disk>;
  database: PerServer<Database>;
  peer: PerServer<Peer>;
  /** What SyncRequestProcessors that outlived their servers still have to write. */
  orphanedRequests: PerServer<Transactions>;
  /** What a CommitProcessor that outlived its server still applies; or null. */
  orphanedCommit: PerServer<Zxid | null>;
  /** The zxid in the name of the snapshot that a thread is writing while the server works; or null. */
  snapshotThread: PerServer<Zxid | null>;
  /** `msgs[from][to]`: the packets in flight, the oldest first. */
  msgs: PerPair<readonly Packet[]>;
  /** True for servers that follow the leader and do not vote. */
  isObserver: PerServer<boolean>;
  /** True for servers that run the newer release, in a rolling upgrade. */
  isUpgraded: PerServer<boolean>;
  /** The client whose session moves: its newest connection, and how many writes it has sent. */
  client: { readonly connection: number; readonly writes: number };
  /** The zxids that its writes have got. */
  sessionWrites: readonly { readonly write: number; readonly zxid: Zxid }[];
  // Ghosts: records of what clients have seen. No server has them; they exist for the properties.
  /** Transactions whose success was reported to a client. */
  acknowledged: Transactions;
  /** Transactions that a client could read at a leader. */
  read: Transactions;
  // How many of each have happened so far. `Bounds` limits these counters, which keeps the model finite.
  transactions: number;
  crashes: number;
  departures: number;
  diskErrors: number;
  snapshots: number;
}

/** The state before a step, `now`, which an action only reads. */
export type Read = Now<ZooKeeper>;
/** The state that a step builds, `next`. */
export type Draft = ZooKeeper;

/** Declares the actions, invariants and witnesses of this model. */
export const zookeeper: Vocabulary<ZooKeeper> = vocabulary<ZooKeeper>();

/** What a server writes when it starts for the first time. */
export const emptySnapshot: Snapshot = { zxid: 0, transactions: [] };

/** One transaction is committed everywhere, and the first server leads epoch 1. */
export function init({ servers, bounds }: Constants): ZooKeeper {
  const [leader, ...followers] = servers.members as readonly [Server, ...Server[]];
  const first = makeZxid(1, 1);
  const established: Leading = {
    ...electedLeader(1),
    phase: "BROADCAST",
    forwardingFollowers: setOf(...followers),
    acknowledged: setOf(...followers),
    lastProposed: first,
  };
  const voterCount = servers.members.length - bounds.observers;
  return {
    disk: table(servers, () => ({
      snapshot: emptySnapshot,
      olderSnapshot: null,
      isSnapshotSynced: true,
      log: [first],
      acceptedEpoch: 1,
      currentEpoch: 1,
    })),
    database: table(servers, () => ({
      dataTree: [first],
      lastProcessedZxid: first,
      committedLog: [first],
      openLog: newLog,
    })),
    peer: table(servers, (server) =>
      server === leader ? established : { ...following(leader), phase: "BROADCAST" },
    ),
    orphanedRequests: table(servers, () => []),
    orphanedCommit: table(servers, () => null),
    snapshotThread: table(servers, () => null),
    msgs: table(servers, () => table(servers, () => [])),
    isObserver: table(servers, (server) => servers.members.indexOf(server) >= voterCount),
    isUpgraded: table(servers, () => false),
    client: { connection: 0, writes: 0 },
    sessionWrites: [],
    acknowledged: [first],
    read: [first],
    transactions: 0,
    crashes: 0,
    departures: 0,
    diskErrors: 0,
    snapshots: 0,
  };
}

/** A leader that has just been elected for this epoch, and has no followers yet. */
export function electedLeader(epoch: number): Leading {
  return {
    state: "LEADING",
    phase: "SYNCHRONIZATION",
    forwardingFollowers: setOf(),
    withoutNewLeader: setOf(),
    acknowledged: setOf(),
    lastProposed: makeZxid(epoch, 0),
    outstandingProposals: [],
    toBeApplied: [],
    queuedRequests: [],
    isDeposed: false,
    session: noSession,
    owner: null,
  };
}

/** A follower that has not received anything. */
export function following(leader: Server): Following {
  return {
    state: "FOLLOWING",
    leader,
    phase: "SYNCHRONIZATION",
    syncMode: "UNKNOWN",
    packetsNotLogged: [],
    packetsCommitted: [],
    queuedRequests: [],
    pendingTxns: [],
    committedRequests: [],
    synchronizedZxid: 0,
    session: noSession,
  };
}

export function looking(exception: string | null = null): Looking {
  return { state: "LOOKING", exception };
}

const sortedUnion = (seen: Transactions, more: Transactions): Transactions =>
  more.every((zxid) => seen.includes(zxid))
    ? seen
    : [...new Set([...seen, ...more])].toSorted((a, b) => a - b);

/** Adds transactions to a ghost. */
export function remember(next: Draft, ghost: "acknowledged" | "read", transactions: Transactions): void {
  update(next, ghost, sortedUnion, transactions);
}
