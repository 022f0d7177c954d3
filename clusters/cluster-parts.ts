import type { ConnectionOptions as TlsOptions } from "node:tls";
import type { LoadedPatches } from "../model/defects/index.ts";
import type { Link } from "../model/fault.ts";
import type {
  AuthId,
  Breakpoint,
  InitialZnode,
  ProcessFact,
  ServerSettings,
  ServingRole,
  Zxid,
} from "../model/index.ts";
import type { LoadedState, PlannedRestore } from "../model/server-disk.ts";
import type { ServerName } from "../model/server-names.ts";
import type { CopiedState, Failpoints } from "./failpoints.ts";

/** The optional parts of a cluster. Each gives the cluster its members; some have none. */
export interface ClusterParts {
  /** The servers speak ZooKeeper's protocol, and have sessions and znodes. */
  readonly znodes: object;
  /** The servers are simulated, and their logs and messages have the times of the cluster's clock. */
  readonly simulation: object;
  readonly ports: {
    /** Where any client can connect. Call it after the start. */
    endpoints(): ReadonlyMap<ServerName, Endpoint>;
  };
  /** The servers are real ZooKeeper servers. */
  readonly status: {
    /** A server's response to `srvr`; undefined if there is none. */
    status(server: ServerName): Promise<ServerStatus | undefined>;
  };
  /** zabcheck configures and starts real ZooKeeper servers, and nobody else disturbs them. */
  readonly build: {
    /** What the servers are made of. */
    readonly build: ServerBuild | undefined;
    /** Undefined if the servers use zabcheck's short times. */
    readonly timing: ServerTiming | undefined;
    /** What each connection of `connect` has by its certificate and by SASL. Known after the start. */
    readonly identities: readonly AuthId[];
    /** What the servers have before their first transaction, besides ZooKeeper's own znodes. */
    readonly initialZnodes: readonly InitialZnode[] | undefined;
    /** Undefined unless it was asked to measure its servers' code coverage. */
    readonly coverage: CoverageSupport | undefined;
  };
  /** Somebody else runs the servers, and a run has a folder of its own there. */
  readonly folder: {
    /** The znode that clients of `connect` see as their root. Those that use `endpoints` must stay below it. */
    readonly folder: string;
    /** Finds out a server's settings by trying them. Call it after the start. */
    measure(server: ServerName): Promise<ServerSettings>;
  };
  /** The servers are our processes. */
  readonly processes: {
    /** How far the clocks in the servers' logs and messages are ahead of this machine's. Known after the start. */
    readonly clocksAhead: ClockReading | undefined;
    /**
     * Reports when the servers' processes end and listen, and their CPU time and scheduling delay. Call it after the
     * start. Returns the function that ends this.
     */
    watchProcesses(report: (fact: ProcessFact) => void): () => Promise<void>;
    /** The servers whose processes have ended. */
    exited(): Promise<readonly ServerName[]>;
  };
  /** A proxy can stand between the servers (clusters/interposer). */
  readonly messages: {
    /** Appends every message between the servers to this file. Call it before the start. */
    recordMessages(path: string): void;
    /**
     * Releases the message that a fault holds between the first server and the second. Later messages stay
     * held.
     */
    letPass(link: Link): void;
  };
  /** The servers write ZooKeeper's own files, which their own classes can read back. */
  readonly disks: {
    /** Appends every record that a server logs, every sync and every epoch to this file. Call it before the start. */
    recordDisks(path: string): void;
    /**
     * Lets the servers' own classes restore collected snapshots, and stores the results in a folder. Returns
     * the copies' states with what those classes have loaded from them.
     */
    restore<State extends LoadedState>(
      plans: readonly PlannedRestore[],
      directory: string,
      copies: readonly CopiedState<State>[],
    ): Promise<readonly State[]>;
  };
  readonly diskFaults: {
    /** How many writes and syncs of its log `disk-error` and `slow-disk` have hit so far. */
    diskFaultHits(server: ServerName): Promise<number>;
  };
  /** The servers' threads can be stopped. */
  readonly breakpoints: {
    /** Present after the start, if the cluster was made with failpoints. */
    readonly failpoints: Failpoints | undefined;
    /** Whether a thread of the server has got to a breakpoint since a fault set it. */
    hasReached(server: ServerName, breakpoint: Breakpoint): Promise<boolean>;
    /** Whether the fault that holds this thread has found it. */
    hasHeld(server: ServerName, thread: string): Promise<boolean>;
  };
}

export type PartName = keyof ClusterParts;

/** The intersection of all parts. */
export type PartMembers = { [Name in PartName]: (part: ClusterParts[Name]) => void }[PartName] extends (
  all: infer All,
) => void
  ? All
  : never;

/** A machine's wall clock and its monotonic clock, or how far they are ahead of another machine's. */
export interface ClockReading {
  readonly wallMs: number;
  readonly monotonicMs: number;
}

/** The content of the responses to `srvr` and `stat`. */
export interface ServerStatus {
  readonly role: ServingRole | "none";
  /** Undefined if the server is not serving. */
  readonly zxid: Zxid | undefined;
  /** "3.9.5", as the server reports it. */
  readonly release: string | undefined;
}

/** Whether JaCoCo has attached. `jars` is a folder with the jars of the build under test. */
export type CoverageSupport =
  | { readonly supported: true; readonly jars: string }
  | { readonly supported: false; readonly reason: string };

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
