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
  isQuorum(count: number): boolean;
  nameOf(id: ServerId): ServerName;

  wallMs(): number;
  localNs(): number;
  after(ms: number, done: () => void): void;
  fsync(done: () => void): void;
  readonly skipsSync: boolean;

  adopt(history: HistoryEntry[]): void;
  restore(snapshot: Extract<Synchronization, { kind: "SNAP" }>): void;
  applyCommitted(): void;
  lookForLeader(reason: string): void;

  traceStep(name: TracedName, first: ServerId, second?: ServerId): void;
  note(text: string): void;
  count(what: CounterName): void;
}

/** The part of a server that serves its clients, as its leader or learner uses it. */
export interface Clients {
  readonly serving: boolean;
  start(): void;
  takeActiveSessions(): string[];
  onSynced(pending: PendingRequest, error: "SessionExpired" | "SessionMoved" | undefined): void;
  onRevalidated(token: object, valid: boolean): void;
}
