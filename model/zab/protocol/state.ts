import {
  table,
  type disabled,
  type FiniteSet,
  type IdentitySet,
  type PerPair,
  type PerServer,
  type Server,
} from "../../specification/index.ts";
import { emptyLog, type Log, type Transaction, type ZabZxid } from "./log.ts";

/**
 * The state of an ensemble. As in the paper, a leader is also its own follower: it sends its proposals to
 * itself, too. `Message` has the messages that a variant adds.
 */
export interface Zab<Message extends AnyMessage = never> {
  // On disk. Only this survives a crash.

  /** The server has promised to follow no older epoch than this one: f.p in the paper. */
  acceptedEpoch: PerServer<number>;
  /** The epoch of the last leader whose history it has adopted: f.a in the paper. */
  currentEpoch: PerServer<number>;
  log: PerServer<Log>;

  // In a follower's memory.

  /** Whom it follows; null while it looks for a leader. */
  leader: PerServer<Server | null>;
  /** How many transactions of its log its clients can see; null while it does not serve clients. */
  delivered: PerServer<number | null>;

  // In a leader's memory.

  /** Null if the server does not lead. */
  term: PerServer<Term | null>;
  /** `[leader][follower]`: how far the follower has come; null if the leader has no connection to it. */
  progress: PerPair<Progress | null>;

  // In the network: the two directions of each connection, oldest message first.

  toFollower: PerServer<readonly (ToFollower | Message)[]>;
  /** `[leader][follower]` */
  toLeader: PerPair<readonly (ToLeader | Message)[]>;

  // What has happened so far. No server can see this; only bounds and properties use it.

  failures: number;
  /** What any leader has proposed, oldest first. */
  everProposed: Log;
  /** The longest log that any server has delivered. If two of them diverge, it follows the first. */
  everDelivered: Log;
}

/** What every message has. */
export type AnyMessage = { readonly type: string };

/** The state of ZAB, or of a variant with any further messages. */
export type AnyZab = Zab<AnyMessage>;

/**
 * A leader waits for a quorum three times, and is then established and awaits only ACKs.
 * A response still counts after its sender has left.
 */
export type Term =
  | { readonly awaits: "CEPOCH"; readonly answered: FiniteSet<Server>; readonly highestEpoch: number }
  | { readonly awaits: "ACK-E"; readonly answered: FiniteSet<Server>; readonly best: Candidate }
  | { readonly awaits: "ACK-LD"; readonly answered: FiniteSet<Server>; readonly initial: Log }
  | { readonly awaits: "ACK"; readonly committed: Log; readonly open: readonly Proposal[] };

/** What a server offers as the initial history of a new epoch. */
export type Candidate = { readonly currentEpoch: number; readonly log: Log };

/** A transaction that is not committed yet, and the servers that have acknowledged it. */
export type Proposal = { readonly transaction: Transaction; readonly acks: FiniteSet<Server> };

/**
 * The last message of the handshake that the leader has received from a follower, or "connected" before the
 * first.
 */
export type Progress = "connected" | "CEPOCH" | "ACK-E" | "ACK-LD";

/** The messages have the paper's names. ZooKeeper calls the first two FOLLOWERINFO and ACKEPOCH. */
export type ToLeader =
  | { readonly type: "CEPOCH"; readonly epoch: number }
  | { readonly type: "ACK-E"; readonly promise: Candidate | null }
  | { readonly type: "ACK-LD" }
  | { readonly type: "ACK"; readonly zxid: ZabZxid };

/**
 * ZooKeeper calls NEWEPOCH LEADERINFO, and COMMIT-LD UPTODATE. Differs: only NEWEPOCH names the epoch, and
 * nobody tests it again. A follower has one connection at a time, and a connection has one epoch.
 */
export type ToFollower =
  | { readonly type: "NEWEPOCH"; readonly epoch: number }
  | { readonly type: "NEWLEADER"; readonly history: Log }
  | { readonly type: "COMMIT-LD"; readonly zxid: ZabZxid }
  | { readonly type: "PROPOSE"; readonly transaction: Transaction }
  | { readonly type: "COMMIT"; readonly zxid: ZabZxid };

/** A step changes the state in place. If it is not possible, it changes nothing and returns `disabled`. */
export type Outcome = void | typeof disabled;

/** All servers have empty disks, and look for a leader. */
export function initialState(servers: IdentitySet<Server>, empty: Log = emptyLog): Zab {
  return {
    acceptedEpoch: table(servers, () => 0),
    currentEpoch: table(servers, () => 0),
    log: table(servers, () => empty),
    leader: table(servers, () => null),
    delivered: table(servers, () => null),
    term: table(servers, () => null),
    progress: table(servers, () => table(servers, () => null)),
    toFollower: table(servers, () => []),
    toLeader: table(servers, () => table(servers, () => [])),
    failures: 0,
    everProposed: empty,
    everDelivered: empty,
  };
}

/** What a server's clients can see. */
export function deliveredBy(zab: AnyZab, server: Server): Log {
  return zab.log[server].slice(0, zab.delivered[server] ?? 0);
}
