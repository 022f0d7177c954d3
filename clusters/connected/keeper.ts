import { OperationError, type ServerName } from "../../model/index.ts";
import type { ClusterClient, ConnectResult, SessionCredentials } from "../cluster.ts";

const pauseMs = 500;

type Dial = (server: ServerName, resume?: SessionCredentials) => Promise<ConnectResult>;

/**
 * A session that moves to another server when its own dies. It holds the ephemeral znode that shows that a
 * run has not ended.
 */
export class Keeper {
  readonly #servers: readonly ServerName[];
  readonly #dial: Dial;
  #client: ClusterClient;
  #marker: string | undefined;
  #isOver = false;

  private constructor(servers: readonly ServerName[], dial: Dial, client: ClusterClient) {
    this.#servers = servers;
    this.#dial = dial;
    this.#client = client;
  }

  /** Throws OperationError if no server opens a session. */
  static async open(servers: readonly ServerName[], dial: Dial): Promise<Keeper> {
    return new Keeper(servers, dial, await openAnywhere(servers, dial));
  }

  /** Connected, if a server can be reached. */
  async client(): Promise<ClusterClient> {
    if (!this.#client.connected) this.#client = await openAnywhere(this.#servers, this.#dial);
    return this.#client;
  }

  /** From now on, recreates the existing ephemeral znode at this path whenever its session expires. */
  keepAlive(marker: string): void {
    this.#marker = marker;
    void this.#reconnectLoop();
  }

  async close(): Promise<void> {
    this.#isOver = true;
    await this.#client.close();
  }

  async #reconnectLoop(): Promise<void> {
    for (let next = 0; !this.#isOver; next++) {
      const timer = new Promise((resolve) => setTimeout(resolve, pauseMs).unref());
      await timer;
      if (this.#client.connected || this.#isOver) continue;
      const server = this.#servers[next % this.#servers.length]!;
      const moved = await this.#dial(server, this.#client.credentials);
      if (moved.connected) this.#client = moved.client;
      else if (moved.failure === "expired") await this.#openNewSession(server);
    }
  }

  async #openNewSession(server: ServerName): Promise<void> {
    const result = await this.#dial(server);
    if (!result.connected) return;
    this.#client = result.client;
    if (this.#marker !== undefined)
      await result.client.request({ op: "create", path: this.#marker, data: "", mode: "ephemeral" });
  }
}

async function openAnywhere(servers: readonly ServerName[], dial: Dial): Promise<ClusterClient> {
  const reasons: string[] = [];
  for (const server of servers) {
    const result = await dial(server);
    if (result.connected) return result.client;
    reasons.push(`${server}: ${result.reason}`);
  }
  throw new OperationError("connect", `no server opened a session: ${reasons.join("; ")}`, "check --connect");
}
