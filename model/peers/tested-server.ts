import type { Zxid } from "../zookeeper/zxid.ts";
import type { Notification, Packet } from "./messages.ts";
import type { History, Id, Request } from "./history.ts";

/** The connection between a learner and its leader. */
export interface Ends {
  readonly learner: Id;
  readonly leader: Id;
}

/** What a server would start from. */
export interface Disk {
  readonly acceptedEpoch: number;
  readonly currentEpoch: number;
  readonly history: History;
}

export interface Files {
  readonly written: Disk;
  /** What a power cut would leave. */
  readonly synced: Disk;
}

/** Where a thread can be held: before it appends a record, before it syncs the log, or before it applies. */
export type Gate = "append" | "sync" | "apply";

export type DiskStepFault = "crash" | "power cut" | "disk error";

/** What the server's threads have reached. No message tells of these. */
export type Point =
  | { readonly at: "epochs" | "promises" | "acks"; readonly of: Id }
  | { readonly at: "gate"; readonly gate: Gate }
  | { readonly at: "tick" | "next packet" }
  | { readonly at: "touched"; readonly session: number }
  | { readonly at: "proposed" | "applied"; readonly history: History }
  | { readonly at: "logged"; readonly history: History };

/**
 * The tested server, as the model uses it. A method that gets something from the server takes what the model
 * expects, so that `predictedServer` can stand in. Each may throw `Deviation` or `Struck`.
 */
export interface TestedServer {
  /** From now on, this zxid names that history. */
  name(zxid: Zxid, history: History): void;

  /** These three are called for all connections, also between two peers. */
  open(ends: Ends): Promise<void>;
  /** A packet arrives from a peer. With `isCut`, only its beginning does. */
  pass(ends: Ends, from: Id, packet: Packet, isCut?: boolean): void;
  close(ends: Ends): void;
  /** The server's next packet. Its other fields are compared with `expected`, if it has that type. */
  receive(ends: Ends, expected: Packet): Promise<Packet>;
  /** False if the server, as a leader, makes this learner wait instead of synchronizing it. */
  synchronizes(ends: Ends): Promise<boolean>;

  notify(from: Id, to: Id, notification: Notification): Promise<void>;
  receiveVote(peer: Id, expected: Notification): Promise<Notification>;
  /** Waits until the election has taken the votes of these servers. True if it only awaits finalizeWait. */
  hasQuorum(senders: readonly Id[], expected: boolean): Promise<boolean>;
  /** Waits until the server has closed its connections for elections, as it does for a new configuration. */
  restartsElection(): Promise<void>;

  /** These four are called for the clients of all servers. */
  request(request: Request): Promise<void>;
  /** The client gets its response when its server has applied `history`. */
  respond(request: Request, history: History): Promise<void>;
  /** The client connects again with its session. `isValid` is absent until its server knows the answer. */
  resume(at: Id, session: number, isValid?: boolean): Promise<void>;
  disconnect(at: Id, isByServer: boolean): Promise<void>;
  /** Reads until the server shows `most`, and never less than `least`. Returns its zxid. */
  read(least: History, most: History, expected: Zxid): Promise<Zxid>;

  reach(point: Point): Promise<void>;
  hold(gate: Gate): Promise<void>;
  release(): Promise<void>;
  /** Fires the timeout of the election, or all timeouts of a leader. */
  timeOut(of: "election" | "leader"): Promise<void>;
  /** Lets the server's read on this connection time out, unless it would wait longer than that limit. */
  silence(ends: Ends, limit: "initLimit" | "syncLimit"): Promise<void>;
  /** Half a tick of a leader. With `isLate`, almost syncLimit passes before it. */
  tick(isLate: boolean): Promise<void>;
  /** Ticks until the leader has left. */
  tickOut(): Promise<void>;
  expire(session: number): Promise<void>;
  purge(): Promise<void>;

  files(expected: Files): Promise<Files>;
  /** The fault happens at this step of the server's writes, counted from 1. */
  arm(fault: DiskStepFault, step: number): Promise<void>;
  disarm(): Promise<void>;
  /** The server is about to write to its disk. */
  writes(armed: DiskStepFault | null): void;
  /** A move ends. An armed fault may have happened, although the server has continued. */
  settle(): void;
  /** Ends the process, and starts it from its files. */
  restart(fault: Exclude<DiskStepFault, "disk error">): Promise<void>;
}

/** The armed fault has happened. It ends the move at whatever point that has reached. */
export class Struck extends Error {}

const struck = new Struck();
const nothing = async (): Promise<void> => {};

/** A server that does just what the model expects. An armed fault happens at its next write. */
export const predictedServer: TestedServer = {
  name: () => {},
  open: nothing,
  pass: () => {},
  close: () => {},
  receive: async (_, expected) => expected,
  synchronizes: async () => false,
  notify: nothing,
  receiveVote: async (_, expected) => expected,
  hasQuorum: async (_, expected) => expected,
  restartsElection: nothing,
  request: nothing,
  respond: nothing,
  resume: nothing,
  disconnect: nothing,
  read: async (_, __, expected) => expected,
  reach: nothing,
  hold: nothing,
  release: nothing,
  timeOut: nothing,
  silence: nothing,
  tick: nothing,
  tickOut: nothing,
  expire: nothing,
  purge: nothing,
  files: async (expected) => expected,
  arm: nothing,
  disarm: nothing,
  writes(armed) {
    if (armed !== null) throw struck;
  },
  settle: () => {},
  restart: nothing,
};
