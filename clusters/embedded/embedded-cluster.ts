import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { serversOf } from "../../model/fault.ts";
import {
  InputError,
  type MessageEvent,
  OperationError,
  type AutomaticRepair,
  type Fault,
  type FaultKind,
  type ServerName,
} from "../../model/index.ts";
import type {
  AppliedFault,
  Clock,
  Cluster,
  ConnectOptions,
  ConnectResult,
  ServerRole,
  Support,
} from "../cluster.ts";
import type { ClusterParts, PartName } from "../cluster-parts.ts";
import { connectEmbedded } from "./client.ts";
import { collectServer } from "./collect.ts";
import { EmbeddedEnsemble } from "./ensemble.ts";
import { EmbeddedFaults, refusal } from "./fault-control.ts";
import { wireTypesOf } from "./messages.ts";
import { settingsOf, type EmbeddedOptions } from "./options.ts";
import type { CounterName } from "./replica.ts";
import type { EmbeddedServer } from "./server.ts";

const startTimeoutMs = 60_000;
const pollMs = 10;

/**
 * An ensemble of simulated ZooKeeper servers in this process, under virtual time. It implements Zab as in DSN
 * 2011, the servers' own election, and the znode state machine of model/sequential. It uses one thread and no
 * I/O. The same options and the same calls produce the same history, byte for byte. See `VirtualClock` for
 * what callers may await.
 */
export class EmbeddedCluster implements Cluster {
  readonly kind = "embedded";
  readonly version: string;
  readonly servers: readonly ServerName[];
  readonly voters: readonly ServerName[];
  readonly spares: readonly ServerName[] = [];
  readonly repairs: readonly AutomaticRepair[] = [];
  readonly ensemble: EmbeddedEnsemble;
  readonly #faults: EmbeddedFaults;
  #started = false;
  #stopped = false;

  constructor(options: EmbeddedOptions) {
    const settings = settingsOf(options);
    this.ensemble = new EmbeddedEnsemble(settings, options.seed);
    this.#faults = new EmbeddedFaults(this.ensemble);
    this.servers = this.ensemble.servers.map(({ name }) => name);
    this.voters = this.servers.slice(0, settings.voters);
    this.version =
      settings.variant === undefined ? "embedded" : `embedded with seeded bug ${settings.variant}`;
  }

  has<Name extends PartName>(part: Name): this is ClusterParts[Name] {
    return part === "znodes" || part === "simulation" || part === "diskFaults";
  }

  get clock(): Clock {
    return this.ensemble.clock;
  }

  async supports(kind: FaultKind): Promise<Support> {
    const reason = refusal(kind, this.voters.length);
    return reason === undefined
      ? { supported: true, how: "by the simulation" }
      : { supported: false, reason };
  }

  /** Prepares nothing. Throws OperationError for faults that are impossible here. */
  async prepare(kinds: readonly FaultKind[]): Promise<void> {
    for (const kind of kinds) {
      const support = await this.supports(kind);
      if (!support.supported) throw unsupportedFault(kind, support.reason);
    }
  }

  watchMessages(see: (event: MessageEvent) => void): void {
    this.ensemble.onMessage = (from, to, message, action) => {
      // A simulated message can stand for several real packets, or for none. The event names the last one.
      const type = wireTypesOf(message).at(-1);
      if (type === undefined) return;
      const timeMs = this.clock.now() / 1e6;
      // Events number servers from 1, and name the port of real learners.
      see({ timeMs, action, from: from + 1, to: to + 1, port: 2888, link: `${from}.${to}`, type });
    };
  }

  async start(): Promise<void> {
    if (this.#started) return;
    this.#started = true;
    for (const server of this.ensemble.servers) server.boot();
    await this.awaitQuorum(startTimeoutMs);
  }

  connect(options: ConnectOptions): Promise<ConnectResult> {
    if (this.#stopped) {
      return Promise.resolve({ connected: false, failure: "refused", reason: "the cluster was stopped" });
    }
    const { clock, clientLatency } = this.ensemble;
    return connectEmbedded(clock, this.#server(options.server), clientLatency, options);
  }

  roles(): Promise<ReadonlyMap<ServerName, ServerRole>> {
    return Promise.resolve(new Map(this.ensemble.servers.map(({ name, role }) => [name, role])));
  }

  async awaitQuorum(timeoutMs: number): Promise<void> {
    const { clock } = this.ensemble;
    const deadline = clock.now() + timeoutMs * 1e6;
    while (!this.#isHealthy()) {
      if (clock.now() >= deadline || this.#stopped) {
        const roles = this.ensemble.servers.map(({ name, role }) => `${name} ${role}`).join(", ");
        throw new OperationError(
          "no-quorum",
          `not every server joined a quorum within ${timeoutMs} ms of virtual time: ${roles}`,
          "the log of a server without a role may say why",
        );
      }
      await clock.sleep(pollMs);
    }
  }

  diskFaultHits(server: ServerName): Promise<number> {
    return Promise.resolve(this.#server(server).diskFaultHits);
  }

  /** Nothing outside of the simulation can hinder it. */
  hindrance(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  async apply(fault: Fault): Promise<AppliedFault> {
    // Throws for an unknown server.
    for (const name of serversOf(fault)) this.#server(name);
    const support = await this.supports(fault.kind);
    if (!support.supported) throw unsupportedFault(fault.kind, support.reason);
    return await this.#faults.apply(fault);
  }

  /**
   * Ends a session as if its client had been silent for too long. Throws OperationError while no leader
   * serves.
   */
  expireSession(session: string): void {
    const server = this.ensemble.servers.find(({ role }) => role === "leader" || role === "standalone");
    if (server?.leader === undefined) {
      throw new OperationError(
        "no-quorum",
        "no leader serves, so no session can expire",
        "heal the faults first",
      );
    }
    server.leader.expire(session);
  }

  async heal(): Promise<void> {
    this.#faults.heal();
  }

  async collect(directory: string): Promise<void> {
    for (const server of this.ensemble.servers) {
      const folder = join(directory, server.name);
      await mkdir(folder, { recursive: true });
      await collectServer(server, folder);
    }
  }

  async stop(): Promise<void> {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#faults.stop();
    for (const server of this.ensemble.servers) server.crash();
  }

  /**
   * How often something happened in this run, across all servers: elections won, DIFF synchronizations, and
   * so on.
   */
  counts(): Readonly<Record<CounterName, number>> {
    const total: Record<CounterName, number> = { DIFF: 0, TRUNC: 0, SNAP: 0, election: 0 };
    for (const { counts } of this.ensemble.servers) {
      for (const key of Object.keys(total) as CounterName[]) total[key] += counts[key];
    }
    return total;
  }

  #server(name: ServerName): EmbeddedServer {
    const server = this.ensemble.servers.find((candidate) => candidate.name === name);
    if (server === undefined) {
      throw new InputError(`there is no ${name}`, `the servers are ${this.servers.join(", ")}`);
    }
    return server;
  }

  /** True if one leader serves and so does every server without a fault. */
  #isHealthy(): boolean {
    const touched = this.#faults.affectedServers();
    const roles = this.ensemble.servers.map(({ name, role }) => ({ name, role }));
    const leaders = roles.filter(({ role }) => role === "leader" || role === "standalone");
    // A deposed leader keeps its role until it notices, so for a while there can be two.
    return leaders.length === 1 && roles.every(({ name, role }) => role !== "none" || touched.has(name));
  }
}

function unsupportedFault(kind: FaultKind, reason: string): OperationError {
  return new OperationError(
    "fault",
    `the fault ${kind} cannot be injected: ${reason}`,
    "choose other --faults",
  );
}
