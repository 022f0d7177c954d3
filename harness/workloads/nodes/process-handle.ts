import type { Readable } from "node:stream";

// The public type `Workload` leads here, and users have no types of Docker's client. So this imports nothing of `clusters`.

/** A command that runs. */
export interface RunningCommand {
  readonly stdout: Readable;
  readonly stderr: Readable;
  /** Resolves to the reason, such as "exit code 1". What it has started may still run. */
  readonly exited: Promise<string>;
  /** Ends it, and every process that it has started. Resolves when they are gone. */
  kill(): Promise<void>;
}

/** The running command of a node: processes of this machine, or a container. */
export interface ProcessHandle extends RunningCommand {
  readonly stdin: NodeJS.WritableStream;
  /** Like `exited`, but only once all output has been read. */
  readonly ended: Promise<string>;
  /** Suspends it until `thaw`. Neither method waits until it has taken effect. */
  freeze(): void;
  thaw(): void;
  /** Sends SIGTERM. */
  terminate(): void;
  /** The memory that it holds, with the processes that it has started. */
  residentBytes(): Promise<number>;
}

export type Environment = Readonly<Record<string, string>>;

export interface LaunchOptions {
  /** A command line for the shell: "python my_election.py". By default, the image's own. */
  readonly command: string | undefined;
  readonly environment: Environment;
  /** Runs it in a container of this image. */
  readonly image?: string | undefined;
  /** The ports of this machine's loopback that such a container must reach. */
  readonly ports?: readonly number[];
  /** The network on which such a container meets others, and the folders that it shares with them. */
  readonly network?: { readonly id: string; readonly aliases: readonly string[] } | undefined;
  readonly mounts?:
    | readonly { readonly Type: "bind" | "volume"; readonly Source: string; readonly Target: string }[]
    | undefined;
}
