import type { ZnodeServer } from "../../model/index.ts";
import type { ServerName } from "../../model/server-names.ts";
import type { ClientConnection, PendingRequest } from "./client-connection.ts";
import type { Synchronization } from "./learner-sync.ts";
import type { ServerVariant, EnsembleSettings, Timing } from "./options.ts";
import type { TracedName } from "./trace.ts";
import type { HistoryEntry, ServerId, ZabState } from "./zab-state.ts";

/** The names of a server's counters. */
export type CounterName = "DIFF" | "TRUNC" | "SNAP" | "election";

/**
 * Decides what remains of a write to the log that is cut short. Given the number of transactions in the
 * write, it returns how many of the first ones have reached the disk.
 */
export type CountSurvivors = (transactions: number) => number;

/** Only a crash loses a part of a write. A server that merely gives up its role completes the write. */
export const allSurvive: CountSurvivors = (transactions) => transactions;

/**
 * The parts of a process that a leader, follower or observer uses: the log, tree, disk, clock and clients.
 */
export interface Replica {
  readonly id: ServerId;
  readonly name: ServerName;
  readonly zab: ZabState;
  readonly settings: EnsembleSettings;
  readonly timing: Timing;
  readonly variant: ServerVariant | undefined;
  readonly tree: ZnodeServer<ClientConnection>;
  /** The number of transactions from the history that are in the tree. */
  readonly appliedCount: number;
  readonly service: Clients;
  /** True if this many voters are a majority. */
  isQuorum(count: number): boolean;
  nameOf(id: ServerId): ServerName;

  /** The server's wall clock, in ms since 1970. A fault can make it jump in either direction. */
  wallMs(): number;
  /** The server's monotonic clock, by which sessions expire. A fault can change its rate. */
  localNs(): number;
  /**
   * Calls `done` after a delay on the monotonic clock. A crash cancels the call, but the end of a term does
   * not, so `done` must check that its role still exists.
   */
  after(ms: number, done: () => void): void;
  /** Like `after`, for the duration of a sync of the log. If the disk fails, the server crashes instead. */
  fsync(done: () => void): void;
  /** True if a seeded bug (`variant`) requires the caller to continue without `fsync`. */
  readonly skipsSync: boolean;

  /**
   * Replaces `zab.history` with this array, which is not copied and counts as being on disk. It must begin
   * with the transactions that are in the tree. Only a seeded bug may break that rule; otherwise this throws.
   */
  adopt(history: HistoryEntry[]): void;
  /** Replaces the tree with the leader's, if that has more transactions. It leaves the history alone. */
  restore(snapshot: Extract<Synchronization, { kind: "SNAP" }>): void;
  /** Brings the tree up to `zab.lastCommitted`, and answers this server's clients whose writes it applies. */
  applyCommitted(): void;
  /**
   * Drops the current role, disconnects the clients, and begins an election. The caller has to close its own
   * links to other servers. `reason` is for the notes.
   */
  lookForLeader(reason: string): void;

  /** Reports that these servers have just taken an action of the ZAB model, if anybody listens. */
  traceStep(name: TracedName, first: ServerId, second?: ServerId): void;
  /** Adds a line, with the time, to the server's notes, which stand in for a real server's log output. */
  note(text: string): void;
  /** Adds one to a counter. */
  count(what: CounterName): void;
}

/** The part of a server that serves its clients, as its leader or learner uses it. */
export interface Clients {
  /** True from `start` until the term ends. At other times, clients are refused. */
  readonly serving: boolean;
  start(): void;
  /** The sessions whose clients have sent something since the last call. Each call resets that record. */
  takeActiveSessions(): string[];
  /** Answers a client's sync, unless it is answered already. Apply the commits before the sync first. */
  onSynced(pending: PendingRequest, error: "SessionExpired" | "SessionMoved" | undefined): void;
  /**
   * Delivers the leader's answer to whether a reconnecting client's session is alive, and so accepts or
   * refuses that client. `token` is the very object that was sent with the question.
   */
  onRevalidated(token: object, valid: boolean): void;
}
