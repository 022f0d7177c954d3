import type { Duplex, Readable, Writable } from "node:stream";

/** Files by their paths below a folder, such as "version-2/log.100000001". */
export type FileMap = ReadonlyMap<string, Buffer>;

export interface JavaProcess {
  readonly input: Writable;
  /** Standard output and standard error. */
  readonly outputs: readonly Readable[];
  /** Resolves when the process has ended, and its output has been read. */
  readonly ended: Promise<void>;
  kill(): void;
}

/** Where the tested server runs: on this machine, or in a container. All paths are its own. */
export interface Machine {
  /** An empty folder. */
  readonly folder: string;
  /** The build's jars, without JLine. */
  readonly classPath: string;
  readonly bytemanJar: string;
  java(parameters: readonly string[]): JavaProcess;
  /** A connection to a port of its loopback. Like a socket, it emits "connect" or an error. */
  dial(port: number): Duplex;
  read(folder: string): Promise<FileMap>;
  /** Creates the folders that the files need, and `folder`/version-2. */
  write(folder: string, files: FileMap): Promise<void>;
  remove(folder: string): Promise<void>;
  close(): Promise<void>;
}

/** Opens a machine whose processes can reach these ports of our loopback, at their own 127.0.0.1. */
export type OpenMachine = (offeredPorts: readonly number[]) => Promise<Machine>;
