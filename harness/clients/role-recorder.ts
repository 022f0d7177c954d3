import type { Cluster } from "../../clusters/index.ts";
import { type Event, type EventDraft, type ServerName, epochOf, serverFactDraft } from "../../model/index.ts";

/** A server may have `srvr` disabled, so it is not asked again and again. */
const attemptsMax = 3;
const pauseMs = 500;

/**
 * Writes the servers' roles into a history. A role lasts for an epoch, so each server is asked when it first
 * answers a client in a new one. Polling would also reach servers that are down, and fill their logs.
 */
export class RoleRecorder {
  readonly #cluster: Cluster;
  readonly #record: (event: EventDraft) => void;
  /** By server: the newest epoch about which it was asked. */
  readonly #epochs = new Map<ServerName, number>();
  #isStopped = false;

  constructor(cluster: Cluster, record: (event: EventDraft) => void) {
    this.#cluster = cluster;
    this.#record = record;
  }

  /** Asks every server once. */
  async askAll(): Promise<void> {
    await Promise.all(this.#cluster.servers.map((server) => this.#ask(server)));
  }

  /** Call it with every event of the history. */
  see({ server, zxid = 0 }: Event): void {
    if (this.#cluster.status === undefined || server === undefined || zxid <= 0) return;
    if (epochOf(zxid) <= (this.#epochs.get(server) ?? -1) || !this.#cluster.servers.includes(server)) return;
    this.#epochs.set(server, epochOf(zxid));
    // A history without a role is still valid. If it cannot be written, the next request reports that.
    this.#askPatiently(server).catch(() => undefined);
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #askPatiently(server: ServerName): Promise<void> {
    for (let attempt = 0; attempt < attemptsMax && !this.#isStopped; attempt++) {
      if (await this.#ask(server)) return;
      await this.#cluster.clock.sleep(pauseMs);
    }
  }

  /** False if the server has named no role. */
  async #ask(server: ServerName): Promise<boolean> {
    const { role = "none", zxid: lastZxid } = (await this.#cluster.status?.(server)) ?? {};
    if (role === "none" || lastZxid === undefined) return false;
    this.#epochs.set(server, Math.max(epochOf(lastZxid), this.#epochs.get(server) ?? -1));
    this.#record(serverFactDraft({ f: "role", server, role, lastZxid }));
    return true;
  }
}
