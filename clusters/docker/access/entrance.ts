import { OperationError, type ServerName, assert } from "../../../model/index.ts";
import type { ClusterClient, ConnectOptions, ConnectResult } from "../../cluster.ts";
import type { ClockReading, Endpoint } from "../../cluster-parts.ts";
import type { ConnectionOptions } from "../../protocol/connection.ts";
import { connectToServer, dialectOf, type ServerStatus } from "../../protocol/index.ts";
import type { Tunnel } from "../../tunnel/tunnel.ts";
import { clientPort } from "../configuration/configuration.ts";
import type { Credentials } from "./credentials.ts";
import type { DockerServer } from "../server/docker-server.ts";
import type { Engine } from "../engine/engine.ts";
import { HandshakeLimit } from "../network/handshake-limit.ts";
import type { DockerClusterOptions } from "../options.ts";
import { temporaryLabels } from "../engine/owner.ts";
import { statusOf } from "../server/quorum.ts";
import { type TunnelContainer, startTunnelContainer } from "../engine/tunnel-container.ts";

const adminPortDefault = 8080;

/** Where the container of an entrance runs. */
export interface EntrancePlan {
  readonly run: string;
  readonly toolsImage: string;
  readonly network: string;
  readonly address: string;
  /** The ports of this machine that the servers can reach at that address. */
  readonly offeredPorts: readonly number[];
}

/** Where programs on this machine reach the ports of one member. */
interface ForwardedPorts {
  readonly client: Endpoint;
  /** Its other ports, by their numbers in the member's container. */
  readonly others: ReadonlyMap<number, Endpoint>;
}

/** Where the connections of all clients enter the servers' network. No fault affects its address. */
export class Entrance {
  /** The cluster sets them before it opens the entrance. */
  credentials: Credentials = { files: {}, identities: [] };
  readonly #options: DockerClusterOptions;
  readonly #clients = new Set<ClusterClient>();
  readonly #forwardedPorts = new Map<ServerName, ForwardedPorts>();
  readonly #limits = new Map<ServerName, HandshakeLimit>();
  #container: TunnelContainer | undefined;

  constructor(options: DockerClusterOptions) {
    this.#options = options;
  }

  /** Undefined until it is open. */
  get clocksAhead(): ClockReading | undefined {
    return this.#container?.tunnel.clocksAhead;
  }

  /** Starts its container, and forwards ports of this machine to the members. Throws OperationError. */
  async open(
    engine: Engine,
    { run, toolsImage, network, address, offeredPorts }: EntrancePlan,
    members: readonly DockerServer[],
  ): Promise<void> {
    const container = {
      name: `zabcheck-${run}-clients`,
      Image: toolsImage,
      Labels: temporaryLabels(run),
      HostConfig: { NetworkMode: network },
      NetworkingConfig: { EndpointsConfig: { [network]: { IPAMConfig: { IPv4Address: address } } } },
    };
    this.#container = await startTunnelContainer(engine, container, offeredPorts, address);
    const { tunnel } = this.#container;
    for (const { name, plan } of members) {
      this.#forwardedPorts.set(name, await this.#forwardPorts(tunnel, plan.address));
      this.#limits.set(name, new HandshakeLimit());
    }
  }

  async #forwardPorts(tunnel: Tunnel, host: string): Promise<ForwardedPorts> {
    const { system } = this.#options;
    const client = await tunnel.forward({ host, port: system?.port ?? clientPort });
    const others = new Map<number, Endpoint>();
    for (const port of system?.otherPorts ?? [this.#securePort, this.#adminPort]) {
      // An admin server shows all settings to anybody who asks, and these may have the user's passwords.
      const isPrivate = port === this.#adminPort;
      if (port !== undefined) others.set(port, await tunnel.forward({ host, port }, { isPrivate }));
    }
    return { client, others };
  }

  #portsOf(server: ServerName): ForwardedPorts {
    const ports = this.#forwardedPorts.get(server);
    assert(ports !== undefined, `the entrance forwards the ports of ${server}`);
    return ports;
  }

  /** Throws OperationError if the tunnel has ended. The servers would look dead, and get the blame. */
  requireTunnel(): Tunnel {
    if (this.#container?.tunnel.isOpen === true) return this.#container.tunnel;
    throw new OperationError(
      "tunnel",
      "the tunnel through the Docker Engine to the servers has closed",
      "did the Engine or the network to it go away, or did somebody remove the containers?",
    );
  }

  /** Connects one of our clients to the server with this address. */
  async connect(host: string, release: string | undefined, options: ConnectOptions): Promise<ConnectResult> {
    const tunnel = this.requireTunnel();
    const security = this.#clientSecurity;
    const handshake = (): Promise<ConnectResult> =>
      connectToServer({
        ...options,
        host,
        port: clientPort,
        // A forwarded port would accept a connection to a dead server. Histories tell that from a refusal.
        dial: (port) => tunnel.dial({ host, port }),
        ...security,
        dialect: dialectOf(release ?? ""),
      });
    const waitMs = options.connectTimeoutMs ?? options.sessionTimeoutMs;
    const result = await (security.tls
      ? this.#limits.get(options.server)!.inTurn(waitMs, handshake)
      : handshake());
    if (result.connected) {
      for (const client of this.#clients) if (!client.connected) this.#clients.delete(client);
      this.#clients.add(result.client);
    }
    return result;
  }

  /** Our clients use the secure port if there is one. Without one, their keys are for the plain port. */
  get #clientSecurity(): Partial<Pick<ConnectionOptions, "port" | "tls" | "sasl">> {
    const { tls, sasl } = this.credentials;
    const login = sasl === undefined ? {} : { sasl };
    const port = this.#securePort;
    if (port === undefined) return tls === undefined ? login : { ...login, tls };
    // A user's certificates cannot name the containers, so they are not verified.
    return { ...login, port, tls: tls ?? { rejectUnauthorized: false } };
  }

  #setting(name: string): string | number | boolean | undefined {
    const { configuration, settings } = this.#options;
    return settings?.[name] ?? configuration?.[name];
  }

  get #securePort(): number | undefined {
    const port = Number(this.#setting("secureClientPort"));
    return port > 0 ? port : undefined;
  }

  get #adminPort(): number | undefined {
    const isEnabled = String(this.#setting("admin.enableServer")) === "true";
    return isEnabled ? Number(this.#setting("admin.serverPort") ?? adminPortDefault) : undefined;
  }

  #endpointOf(server: ServerName): Endpoint {
    const { client, others } = this.#portsOf(server);
    const { tls } = this.#clientSecurity;
    const secure = others.get(this.#securePort ?? 0);
    const admin = others.get(this.#adminPort ?? 0);
    return { ...client, ...(secure && tls && { secure: { ...secure, tls } }), ...(admin && { admin }) };
  }

  /** See `Cluster.endpoints`. A system's other ports have keys such as "s1:8080". */
  endpoints(servers: readonly ServerName[]): ReadonlyMap<ServerName, Endpoint> {
    const endpoints = new Map<ServerName, Endpoint>();
    for (const name of servers) endpoints.set(name, this.#endpointOf(name));
    for (const port of this.#options.system?.otherPorts ?? []) {
      for (const name of servers) endpoints.set(`${name}:${port}`, this.#portsOf(name).others.get(port)!);
    }
    return endpoints;
  }

  /** What a server reports; undefined if it does not answer. */
  async statusOf(server: ServerName): Promise<ServerStatus | undefined> {
    const { system } = this.#options;
    this.requireTunnel();
    const endpoint = this.#portsOf(server).client;
    if (system === undefined) return statusOf(endpoint);
    const role = await system.role(endpoint);
    return role === "none" ? undefined : { role, zxid: undefined, release: undefined };
  }

  disconnectClients(): void {
    for (const client of this.#clients) client.disconnect();
    this.#clients.clear();
  }

  async remove(): Promise<void> {
    await this.#container?.remove();
  }
}
