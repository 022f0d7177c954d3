import type { ServerRole } from "../cluster.ts";
import type { Endpoint } from "../cluster-parts.ts";
import type { ServerName } from "../../model/server-names.ts";

/** A server of a system, as the others reach it. */
export interface SystemPeer {
  readonly name: ServerName;
  readonly address: string;
}

/** What a container runs. */
export interface ServerProcess {
  readonly command: readonly string[];
  /** By path without a leading slash. Only what is in `data` outlives a server that is killed. */
  readonly files?: Readonly<Record<string, string>>;
}

/** What an image must contain besides Debian and Java. */
export interface Installation {
  /** Debian packages, with their versions: "etcd-server=3.4.23*". */
  readonly packages?: readonly string[];
  /** Java libraries, as "group:artifact:version". They are in /opt/system/lib, with their dependencies. */
  readonly artifacts?: readonly string[];
  /** A script that fetches files into its folder `lib`. They are in /opt/system/lib, too. */
  readonly script?: string;
  /** Texts, by their names in /opt/system. */
  readonly files?: Readonly<Record<string, string>>;
  /** Commands that finish the installation. */
  readonly commands?: readonly string[];
}

/**
 * A system that keeps state on several servers and is an alternative to ZooKeeper. To add one, create a file
 * in this folder, put its client in `clients`, and list it in index.ts.
 */
export interface System {
  readonly name: string;
  readonly version: string;
  /** Where its servers listen for clients. */
  readonly port: number;
  /** More ports that clients use. */
  readonly otherPorts?: readonly number[];
  readonly installation: Installation;
  /** How long its servers may take to start, if that is longer than for ZooKeeper. */
  readonly startTimeoutMs?: number;
  /** Optional npm packages that our client needs. */
  readonly clientPackages?: readonly string[];
  /** The workloads that make sense for it. */
  readonly workloads: readonly string[];
  /**
   * The settings that a run can choose with `--option`. Each name maps to its values, with the default first.
   */
  readonly settings: Readonly<Record<string, readonly [string, ...string[]]>>;
  /** The server at a position. */
  server(position: number, peers: readonly SystemPeer[]): ServerProcess;
  /**
   * The role that a server reports; "none" if it does not serve. Servers without a leader are all
   * "standalone".
   */
  role(endpoint: Endpoint): Promise<ServerRole>;
}
