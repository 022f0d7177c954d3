import type { Json } from "../../../model/index.ts";

/** The options with which a client process starts. */
export interface ClientOptions {
  /** The addresses at which this client reaches the servers: "127.0.0.1:40001". */
  readonly servers: readonly string[];
  /** The addresses by which the same servers know each other: "10.199.0.2". */
  readonly addresses: readonly string[];
  /** The position of the server that it talks to first, modulo the number of servers. */
  readonly firstServer: number;
  /** Keeps the names of different clients distinct. */
  readonly name: string;
  /** How long the system waits for a client before it revokes what the client holds. */
  readonly sessionMs: number;
  readonly settings: Readonly<Record<string, string>>;
}

/** Something that the system grants for a limited time, such as a lock. */
export interface Grant {
  /** Increases with each new holder. */
  readonly token?: number;
  /** Extends it by a session timeout. False if it was lost. */
  keep(): Promise<boolean>;
  /** Also resolves if it was lost. */
  giveBack(): Promise<void>;
}

/**
 * A client of one system. It implements the methods for the workloads that the system supports. If a method
 * rejects, its outcome is unknown.
 */
export interface SystemClient {
  /** Resolves when a server answers. */
  connect(): Promise<void>;
  /** The value of the register; initially null. */
  read?(): Promise<Json>;
  write?(value: Json): Promise<void>;
  /** Writes a value if the register holds the old value. Returns false otherwise. */
  exchange?(old: Json, value: Json): Promise<boolean>;
  /** Takes the lock that all clients compete for; undefined if another client holds it. */
  lock?(): Promise<Grant | undefined>;
  /** Makes this name a member of the group. */
  join?(name: string): Promise<Grant | undefined>;
  members?(): Promise<readonly string[]>;
}
