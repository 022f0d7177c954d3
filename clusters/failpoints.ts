import type { CrashState, DiskFailure, LoadedState, ServerName } from "../model/index.ts";

/**
 * `file` creates, renames, truncates or deletes a file. `send` goes to a server, `reply` to a client.
 * `hand-over` passes work to another thread.
 */
export type FailpointKind = "write" | "sync" | "file" | "send" | "reply" | "lock" | "hand-over";

/** A call in the server's code at which a fault can be injected. */
export interface FailpointSite {
  /** With its package. */
  readonly className: string;
  readonly method: string;
  /** "FileChannel.force", or "synchronized". */
  readonly call: string;
  readonly kind: FailpointKind;
}

/** A thread that waits at a failpoint. */
export interface FailpointHit {
  readonly server: ServerName;
  /** Within one process, a newer thread has a higher number. */
  readonly thread: number;
  readonly site: FailpointSite;
  /** ZooKeeper's frames, the innermost first: "FileTxnLog.commit:394". */
  readonly stack: readonly string[];
  /**
   * Asks the server to stop at this call stack again without waiting for the period. Call it before
   * `release`.
   */
  recall(): void;
  /** Lets the thread continue. With `failure`, its next write or sync of a file fails. Idempotent. */
  release(failure?: DiskFailure): void;
}

/** Which failpoints the servers get. Each one slows their start. */
export interface FailpointOptions {
  isWanted(site: FailpointSite): boolean;
  /** Further calls. One that is a failpoint of the build already is ignored. */
  readonly namedSites?: readonly FailpointSite[];
  /** A server stops at most once in this time at each call stack of the site. */
  readonly periodMs: (site: FailpointSite) => number;
}

/** The failpoints of a running ensemble. */
export interface Failpoints {
  /** All that the build has. */
  readonly sites: readonly FailpointSite[];
  /** Replaces the listener, which must release each hit. Without one, threads continue at once. */
  listen(listener: ((hit: FailpointHit) => void) | undefined): void;
  /** Starts a server again if it has exited by itself, as it may after an error of its disk. */
  revive(server: ServerName): Promise<void>;
  /** Repairs the servers that refuse to start for a known reason (see `Cluster.repairs`). */
  repair(): Promise<void>;
}

export interface CopiedState<State extends LoadedState = CrashState> {
  readonly state: State;
  /** True if old snapshots and logs are purged before the start. */
  readonly isPurged?: boolean;
  /** The system properties of this start. They also stay for later ones. */
  readonly properties?: Readonly<Record<string, string>>;
  /** By name. States that share a version of a file share its Buffer. */
  readonly files: Readonly<Record<string, Buffer>>;
}

/** True if other servers, or a later process, can see what the call does. */
export function isInputOutput({ kind }: FailpointSite): boolean {
  return kind !== "reply" && kind !== "lock" && kind !== "hand-over";
}

/**
 * The site as a breakpoint. A thread that takes from a queue stops after the call, with the work in its
 * hands. So does one that creates, renames or deletes a file, so that a crash leaves the changed directory
 * behind.
 */
export function breakpointAt({ className, method, call, kind }: FailpointSite): {
  method: string;
  at: string;
} {
  const side = kind === "file" || /\.(take|poll)$/.test(call) ? "after" : "before";
  return { method: `${className.split(".").at(-1)}.${method}`, at: `${side} ${call}` };
}
