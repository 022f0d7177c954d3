import type { ConnectionOptions as TlsOptions } from "node:tls";
import type { LoadedPatches } from "../model/defects/index.ts";
import type { CrashState, PlannedRestore } from "../model/server-disk.ts";
import type {
  AuthId,
  Breakpoint,
  InitialZnode,
  MessageEvent,
  ProcessFact,
  AutomaticRepair,
  ServerSettings,
  ServingRole,
  WatchEvent,
  ZnodeResponse,
  ClientRequest,
  Zxid,
  ProtocolBreach,
} from "../model/index.ts";
import type { Fault, FaultKind, Link } from "../model/fault.ts";
import type { ServerName } from "../model/server-names.ts";
import type { CopiedState, Failpoints } from "./failpoints.ts";

/**
 * The clock of a cluster: real time for Docker, virtual time for the embedded ensemble.
 *
 * Code that uses a cluster is the same for both. It awaits `sleep`, requests, connections and awaitQuorum,
 * and reads the time from `now`. Virtual time stands still while code runs, and advances only while code
 * awaits one of these promises. Before anything else happens, the code that was waiting runs, with all its
 * microtasks.
 *
 * For a run to be reproducible from its seed, such code must not await anything that real time decides
 * (files, sockets, timers) while others wait for the cluster. Virtual time would continue, and how far
 * depends on the machine. Write files synchronously.
 */
export interface Clock {
  /** Nanoseconds since the cluster was created. An integer that never decreases. */
  now(): number;
  sleep(ms: number): Promise<void>;
}

/** A machine's wall clock and its monotonic clock, or how far they are ahead of another machine's. */
export interface ClockReading {
  readonly wallMs: number;
  readonly monotonicMs: number;
}

/**
 * The outcome of a request. `answered` contains ZooKeeper's reply, which may be an error. `unsent` means that
 * nothing was written to the socket, so the request certainly did not happen. `unknown` means that it may
 * have happened.
 */
export type RequestOutcome =
  | { readonly outcome: "answered"; readonly response: ZnodeResponse; readonly xid: number }
  | { readonly outcome: "unsent"; readonly reason: string }
  | { readonly outcome: "unknown"; readonly reason: string; readonly xid: number };

/** What a client needs to move a session to another server. */
export interface SessionCredentials {
  readonly session: string;
  /** In hex. */
  readonly password: string;
  readonly timeoutMs: number;
  /** The newest zxid that the session has seen. A server that lags behind it must refuse the session. */
  readonly lastZxidSeen: Zxid;
  /**
   * The number of the session's last request. The next connection continues from it, so that (session, xid)
   * identifies one request.
   */
  readonly lastXid?: number;
}

export interface ConnectOptions {
  readonly server: ServerName;
  /** The requested timeout. The server grants what it allows. */
  readonly sessionTimeoutMs: number;
  readonly connectTimeoutMs?: number;
  readonly requestTimeoutMs?: number;
  /** False for a client that sends nothing while it waits. */
  readonly pings?: boolean;
  /** Moves an existing session to this server instead of opening a new one. */
  readonly resume?: SessionCredentials;
  readonly readOnly?: boolean;
  /** Called when a watch of this connection fires. */
  readonly onEvent?: (event: WatchEvent) => void;
  /**
   * Called once when the connection has ended, with the reason. `breach` is set if the server broke the
   * protocol.
   */
  readonly onClose?: (reason: string, breach?: ProtocolBreach) => void;
}

/** One connection to one server. It never reconnects by itself. */
export interface ClusterClient {
  readonly server: ServerName;
  readonly credentials: SessionCredentials;
  readonly connected: boolean;
  /** True if the server has said that it has no leader, and only answers reads. */
  readonly isReadOnly?: boolean;
  /**
   * Several requests may be open at once. An error from ZooKeeper or a lost connection is an outcome, and
   * does not reject the promise.
   */
  request(request: ClientRequest): Promise<RequestOutcome>;
  /** Closes the session, then the connection. */
  close(): Promise<void>;
  /** Closes the connection. The session expires unless it is moved to another server. */
  disconnect(): void;
}

/**
 * Why a session could not be opened. "expired" is final for that session. The other failures may be retried.
 */
export type ConnectFailure = "expired" | "refused" | "timeout" | "closed";

export type ConnectResult =
  | { readonly connected: true; readonly client: ClusterClient }
  | { readonly connected: false; readonly failure: ConnectFailure; readonly reason: string };

export type ServerRole = ServingRole | "none";

/** The content of the responses to `srvr` and `stat`. */
export interface ServerStatus {
  readonly role: ServerRole;
  /** Undefined if the server is not serving. */
  readonly zxid: Zxid | undefined;
  /** "3.9.5", as the server reports it. */
  readonly release: string | undefined;
}

/** Whether a kind of fault is supported, and by what means, or why not. */
export type Support =
  | { readonly supported: true; readonly how: string }
  /** `isMachineLimit`: the fault would make sense, and the Engine, its kernel or the image cannot do it. */
  | { readonly supported: false; readonly reason: string; readonly isMachineLimit?: true };

/** Whether JaCoCo has attached. `jars` is a folder with the jars of the build under test. */
export type CoverageSupport =
  | { readonly supported: true; readonly jars: string }
  | { readonly supported: false; readonly reason: string };

/**
 * An ensemble under test. Faults accumulate until they are undone. `undo` is idempotent, and `heal` undoes
 * all faults. Methods throw OperationError (model/errors.ts) if an operation fails.
 */
export interface Cluster {
  /** "system": a system other than ZooKeeper, in containers. It has no znodes and no sessions. */
  readonly kind: "embedded" | "docker" | "connected" | "system";
  /** For manifests: "embedded", "zookeeper 3.9.5". */
  readonly version: string;
  /** What the servers are made of; absent if zabcheck does not configure real ones. */
  readonly build?: ServerBuild | undefined;
  /** Absent if the servers use zabcheck's short times. */
  readonly timing?: ServerTiming | undefined;
  readonly servers: readonly ServerName[];
  /** The servers with a vote. The others are observers. */
  readonly voters: readonly ServerName[];
  /** Servers that run only while a fault lets them join. They are not in `servers`. */
  readonly spares: readonly ServerName[];
  readonly clock: Clock;
  /**
   * How far the clocks in the servers' logs and messages are ahead of this machine's. Known after the start.
   */
  readonly clocksAhead?: ClockReading | undefined;
  /** The servers that have needed a repair so far. Here, `timeNs` is a time of `clock`. */
  readonly repairs: readonly AutomaticRepair[];
  /** What each connection of `connect` has by its certificate and by SASL. Known after the start. */
  readonly identities?: readonly AuthId[];
  /** Present after the start, if the cluster was made with failpoints. */
  readonly failpoints?: Failpoints | undefined;
  /** Tests whether a kind of fault works here. Can be called before and after the start. */
  supports(kind: FaultKind): Promise<Support>;
  /**
   * Prepares the cluster for faults of these kinds. Call it before the start. Kinds that need no preparation
   * can be left out; all others are refused later if they were not prepared. Throws OperationError "fault"
   * for a kind that is not supported.
   */
  prepare(kinds: readonly FaultKind[]): Promise<void>;
  /**
   * Appends every message between the servers to this file (clusters/interposer). Call it before the start.
   * Absent if the servers are not separate processes.
   */
  recordMessages?(path: string): void;
  /** The same for every record that a server logs, every sync, and every epoch that it writes. */
  recordDisks?(path: string): void;
  /**
   * Calls `see` for every message between the servers that arrives or that a fault holds. Call it before the
   * start.
   */
  watchMessages(see: (event: MessageEvent) => void): void;
  /**
   * Releases the message that a fault holds between the first server and the second. Later messages stay
   * held. Absent if the servers are not separate processes.
   */
  letPass?(link: Link): void;
  /**
   * Whether a thread of the server has got to a breakpoint since a fault set it. Absent if the servers are
   * not Java processes.
   */
  hasReached?(server: ServerName, breakpoint: Breakpoint): Promise<boolean>;
  /** Whether the fault that holds this thread has found it. Absent if the servers have no threads. */
  hasHeld?(server: ServerName, thread: string): Promise<boolean>;
  /**
   * How many writes and syncs of its log `disk-error` and `slow-disk` have hit so far. Absent without such
   * faults.
   */
  diskFaultHits?(server: ServerName): Promise<number>;
  /**
   * Reports when the servers' processes end and listen, and what they get from the machine. Call it after the
   * start. Returns the function that ends this. Absent if the servers are not our processes.
   */
  watchProcesses?(report: (fact: ProcessFact) => void): () => Promise<void>;
  /**
   * Starts every server and waits until a quorum serves. If that fails in Docker, `failureFolder` gets what
   * `collect` would copy.
   */
  start(failureFolder?: string): Promise<void>;
  /** Makes one attempt to open or resume a session. A refusal or a timeout is a result, not an error. */
  connect(options: ConnectOptions): Promise<ConnectResult>;
  /** The role that each server reports; "none" if it does not answer or is electing. */
  roles(): Promise<ReadonlyMap<ServerName, ServerRole>>;
  /** A server's response to `srvr`; undefined if there is none. Absent for the embedded ensemble. */
  status?(server: ServerName): Promise<ServerStatus | undefined>;
  /** What the servers have before their first transaction, besides ZooKeeper's own znodes. */
  readonly initialZnodes?: readonly InitialZnode[] | undefined;
  /** Finds out a server's settings by trying them. Absent if `build` has them. Call it after the start. */
  measure?(server: ServerName): Promise<ServerSettings>;
  /**
   * Resolves when one leader serves, and every other server without a fault does, too. Throws OperationError
   * "no-quorum" after the time limit, and "server-died" if a server exited unexpectedly. If it is not the
   * servers' fault, the code is different: "hindered" by a fault that was not undone, or by something outside
   * of the run.
   */
  awaitQuorum(timeoutMs: number): Promise<void>;
  /**
   * The reason why the servers are not to blame although no fault is in force, such as a busy machine.
   * Undefined if there is no such reason.
   */
  hindrance(): Promise<string | undefined>;
  /** The servers whose processes have ended. Absent if the servers are not our processes. */
  exited?(): Promise<readonly ServerName[]>;
  /** Resolves when the fault is in force. It stays so until its `undo`, or `heal`. */
  apply(fault: Fault): Promise<AppliedFault>;
  /** Undoes every fault that is still in force. */
  heal(): Promise<void>;
  /** Copies logs and data directories into a folder, with one sub-folder for each server. */
  collect(directory: string): Promise<void>;
  /**
   * Lets the servers' own classes restore collected snapshots, and stores the results in a folder. Returns
   * the crash states with what those classes have loaded from them.
   */
  restore?(
    plans: readonly PlannedRestore[],
    directory: string,
    copies: readonly CopiedState[],
  ): Promise<readonly CrashState[]>;
  /** Present if it was asked to measure its servers' code coverage. */
  readonly coverage?: CoverageSupport | undefined;
  /** Stops and removes everything. Idempotent. Clients must be closed first. */
  stop(): Promise<void>;
  /**
   * Where any ZooKeeper client can connect. Absent if the servers exist only in this process. Call it after
   * the start.
   */
  endpoints?(): ReadonlyMap<ServerName, Endpoint>;
  /** The znode that clients of `connect` see as their root. Those that use `endpoints` must stay below it. */
  readonly folder?: string;
}

/** Where a server listens for clients. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
  /** The address by which the other servers know it, if that is not `host`. */
  readonly address?: string;
  /** Present if it accepts only TLS: the client's keys. */
  readonly tls?: TlsOptions;
  /** Its secure port, if it has one beside this plain one. */
  readonly secure?: Endpoint;
  /** The port of its admin server, if that is switched on. */
  readonly admin?: Endpoint;
}

export interface AppliedFault {
  readonly fault: Fault;
  undo(): Promise<void>;
}

/** The images and the settings of an ensemble's servers. */
export type ServerBuild = {
  /** The image or the distribution, if the user named one. */
  readonly name: string | null;
  readonly imageIds: readonly string[];
  /** Their zoo.cfg, without the members. Passwords are left out. */
  readonly settings: { readonly [name: string]: string };
  readonly jvmFlags: readonly string[];
  readonly patches?: LoadedPatches;
};

/** The times that follow from the servers' tick, in ms. */
export interface ServerTiming {
  /** How long servers take to give up on each other. */
  readonly detectionMs: number;
  /** How long they take to give up on a leader, and then on an election. */
  readonly electionMs: number;
  /** The session timeouts that they can keep. */
  readonly sessionMs: readonly [min: number, max: number];
}
