import type { ZnodeResponse, ZnodeRequest } from "../../model/index.ts";
import type { AppliedFault, ClusterClient, Cluster, ConnectOptions, RequestOutcome } from "../cluster.ts";
import type { Fault, FaultKind } from "../../model/fault.ts";
import type { ServerName } from "../../model/server-names.ts";

/** Time limits, in the cluster's own time (Cluster.clock) unless noted otherwise. */
export interface ContractOptions {
  /**
   * Creates a cluster with at least three voters. It is started once, and faults are healed between tests.
   */
  readonly make: () => Cluster | Promise<Cluster>;
  /** The kinds of faults to test besides partitions, kills and pauses, which every cluster supports. */
  readonly faults: readonly FaultKind[];
  /** The timeout that sessions ask for. The cluster must grant it. */
  readonly sessionTimeoutMs: number;
  readonly requestTimeoutMs: number;
  /** From a failure until the remaining servers have a quorum that serves. */
  readonly electionMs: number;
  /** From the end of all faults until every server serves. */
  readonly recoveryMs: number;
  /** For one test, in real time. */
  readonly testTimeoutMs: number;
}

const retryMs = 50;

export type Declare = (title: string, body: (context: ContractContext) => Promise<void>) => void;

/** A started cluster and the clients of a test. */
export class ContractContext {
  readonly options: ContractOptions;
  #cluster: Cluster | undefined;
  #clients: ClusterClient[] = [];
  #paths = 0;
  #stopped = false;

  constructor(options: ContractOptions) {
    this.options = options;
  }

  get cluster(): Cluster {
    if (this.#cluster === undefined) throw new Error("the cluster was not made");
    return this.#cluster;
  }

  async begin(): Promise<void> {
    this.#cluster = await this.options.make();
    await this.#cluster.start();
    await this.#cluster.awaitQuorum(this.options.recoveryMs);
  }

  /** Undoes all faults, waits until every server serves, and closes the test's clients. */
  async recover(): Promise<void> {
    if (this.#stopped) return;
    await this.cluster.heal();
    await this.cluster.awaitQuorum(this.options.recoveryMs);
    for (const client of this.#clients.splice(0)) client.disconnect();
  }

  async end(): Promise<void> {
    for (const client of this.#clients.splice(0)) client.disconnect();
    this.#stopped = true;
    await this.#cluster?.stop();
  }

  path(): string {
    return `/contract-${++this.#paths}`;
  }

  any(): ServerName {
    return this.cluster.servers[this.#paths % this.cluster.servers.length] as ServerName;
  }

  /** A voter that does not lead. */
  follower(leader: ServerName): ServerName {
    return this.cluster.voters.find((server) => server !== leader) as ServerName;
  }

  other(than: ServerName): ServerName {
    return this.cluster.servers.find((server) => server !== than) as ServerName;
  }

  async leader(): Promise<ServerName> {
    const roles = await this.cluster.roles();
    const leader = [...roles].find(([, role]) => role === "leader");
    if (leader === undefined) throw new Error(`nobody leads: ${JSON.stringify([...roles])}`);
    return leader[0];
  }

  apply(fault: Fault): Promise<AppliedFault> {
    return this.cluster.apply(fault);
  }

  tryConnect(options: Partial<ConnectOptions> & { server: ServerName }): ReturnType<Cluster["connect"]> {
    const { sessionTimeoutMs, requestTimeoutMs } = this.options;
    return this.cluster.connect({ sessionTimeoutMs, requestTimeoutMs, ...options });
  }

  /** Opens a session on that server. Tries again while the server is not ready. */
  async connect(
    server: ServerName = this.any(),
    options: Partial<ConnectOptions> = {},
  ): Promise<ClusterClient> {
    let client: ClusterClient | undefined;
    await this.until(async () => {
      const result = await this.tryConnect({ ...options, server });
      if (result.connected) client = result.client;
      else if (result.failure === "expired") throw new Error(`${server}: ${result.reason}`);
      return result.connected;
    }, `a session at ${server}`);
    if (client === undefined) throw new Error("unreachable");
    this.#clients.push(client);
    return client;
  }

  /** Writes a unique value through one of the servers until a write is acknowledged. Returns the value. */
  async writeSomewhere(servers: readonly ServerName[], path: string, prefix: string): Promise<string> {
    let attempt = 0;
    let value = "";
    await this.until(
      async () => {
        const server = servers[attempt++ % servers.length] as ServerName;
        const result = await this.tryConnect({ server, requestTimeoutMs: 1000, connectTimeoutMs: 1000 });
        if (!result.connected) return false;
        value = `${prefix} ${attempt}`;
        const outcome = await result.client.request(setData(path, value));
        result.client.disconnect();
        return outcome.outcome === "answered" && outcome.response.error === null;
      },
      "an acknowledged write",
      { timeoutMs: this.options.electionMs + this.options.recoveryMs },
    );
    return value;
  }

  /** The value on a server that has caught up. */
  async read(server: ServerName, path: string): Promise<string | null | undefined> {
    const client = await this.connect(server);
    await ok(client, { op: "sync", path });
    const { result } = await ok(client, getData(path));
    client.disconnect();
    return result.data;
  }

  /** Waits for a condition. Throws if it takes too long. */
  async until(
    isSo: () => Promise<boolean>,
    what: string,
    { timeoutMs = this.options.recoveryMs }: { timeoutMs?: number } = {},
  ): Promise<void> {
    const { clock } = this.cluster;
    const deadline = clock.now() + timeoutMs * 1e6;
    while (!(await isSo())) {
      if (clock.now() > deadline) throw new Error(`no ${what} within ${timeoutMs} ms`);
      await clock.sleep(retryMs);
    }
  }
}

export function create(
  path: string,
  data: string,
  mode: "persistent" | "ephemeral" = "persistent",
): Extract<ZnodeRequest, { op: "create" }> {
  return { op: "create", path, data, mode };
}

export function getData(path: string): ZnodeRequest {
  return { op: "getData", path };
}

export function setData(path: string, data: string, version: number = -1): ZnodeRequest {
  return { op: "setData", path, data, version };
}

export async function answer(client: ClusterClient, request: ZnodeRequest): Promise<ZnodeResponse> {
  const outcome: RequestOutcome = await client.request(request);
  if (outcome.outcome !== "answered") {
    throw new Error(`${request.op} at ${client.server}: ${outcome.outcome}: ${outcome.reason}`);
  }
  return outcome.response;
}

export async function ok(
  client: ClusterClient,
  request: ZnodeRequest,
): Promise<Extract<ZnodeResponse, { error: null }>> {
  const reply = await answer(client, request);
  if (reply.error !== null) throw new Error(`${request.op} at ${client.server}: ${reply.error}`);
  return reply;
}
