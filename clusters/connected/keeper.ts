import { OperationError, type ServerName, type ZnodeResponse } from "../../model/index.ts";
import type { ClusterClient, ConnectResult, SessionCredentials } from "../cluster.ts";

const pauseMs = 500;

/**
 * The responses after which the marker is not created again. "NodeExists" follows an attempt whose response
 * was lost. "NoNode" means that the run's folder is gone.
 */
const finalErrors: readonly ZnodeResponse["error"][] = [null, "NodeExists", "NoNode"];

/** Opens a session, or resumes one. */
export type Dial = (server: ServerName, resume?: SessionCredentials) => Promise<ConnectResult>;

/**
 * A session that moves to another server when its own dies. It holds the *marker*, the ephemeral znode that
 * shows that a run has not ended.
 *
 * From `keepAlive` until `stopKeepingAlive`, a loop in the background replaces broken connections and expired
 * sessions. `client` replaces them too, so it is only for the time before and after that loop.
 */
export class Keeper {
  readonly #servers: readonly ServerName[];
  readonly #dial: Dial;
  #client: ClusterClient;
  /** True from the expiry of a session until its successor has created the marker. */
  #isMarkerMissing = false;
  #isKeepingAlive = false;
  /** The loop's latest call of `#renew`. */
  #lastRenewal: Promise<void> = Promise.resolve();

  private constructor(servers: readonly ServerName[], dial: Dial, client: ClusterClient) {
    this.#servers = servers;
    this.#dial = dial;
    this.#client = client;
  }

  /** Throws OperationError if no server opens a session. */
  static async open(servers: readonly ServerName[], dial: Dial): Promise<Keeper> {
    return new Keeper(servers, dial, await openAnywhere(servers, dial));
  }

  /**
   * A connected client. If the connection has broken, this opens a new session, which has no marker. Throws
   * OperationError if no server opens one.
   */
  async client(): Promise<ClusterClient> {
    if (!this.#client.connected) this.#client = await openAnywhere(this.#servers, this.#dial);
    return this.#client;
  }

  /** From now on, recreates the existing ephemeral znode at this path whenever its session expires. */
  keepAlive(marker: string): void {
    this.#isKeepingAlive = true;
    void this.#renewLoop(marker);
  }

  /** Ends the loop. It waits for a renewal in progress, which may still open a connection. */
  async stopKeepingAlive(): Promise<void> {
    this.#isKeepingAlive = false;
    await this.#lastRenewal;
  }

  async close(): Promise<void> {
    await this.stopKeepingAlive();
    await this.#client.close();
  }

  async #renewLoop(marker: string): Promise<void> {
    for (let round = 0; ; round++) {
      await new Promise((resolve) => setTimeout(resolve, pauseMs).unref());
      if (!this.#isKeepingAlive) return;
      this.#lastRenewal = this.#renew(this.#servers[round % this.#servers.length]!, marker);
      await this.#lastRenewal;
    }
  }

  /** Makes one attempt to restore the connection and the marker, as far as they are missing. */
  async #renew(server: ServerName, marker: string): Promise<void> {
    if (!this.#client.connected) await this.#reconnect(server);
    if (!this.#client.connected || !this.#isMarkerMissing) return;
    const outcome = await this.#client.request({ op: "create", path: marker, data: "", mode: "ephemeral" });
    if (outcome.outcome === "answered" && finalErrors.includes(outcome.response.error))
      this.#isMarkerMissing = false;
  }

  /** Moves the session to this server, or opens a new session there if it has expired. */
  async #reconnect(server: ServerName): Promise<void> {
    let result = await this.#dial(server, this.#client.credentials);
    if (!result.connected && result.failure === "expired") {
      this.#isMarkerMissing = true;
      result = await this.#dial(server);
    }
    if (result.connected) this.#client = result.client;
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
