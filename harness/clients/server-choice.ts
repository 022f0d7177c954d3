import type { ServerName } from "../../model/index.ts";
import type { Random } from "../../model/random.ts";

/**
 * Chooses the server for a session's next handshake. A pinned server always wins. Otherwise the session
 * begins at `first`, and then draws a server other than the one that it tried last.
 */
export class ServerChoice {
  readonly #random: Random;
  readonly #first: ServerName | undefined;
  #pinned: ServerName | undefined;
  #lastTried: ServerName | undefined;

  constructor(random: Random, first: ServerName | undefined) {
    this.#random = random;
    this.#first = first;
  }

  /** From now on, `next` returns only this server. */
  pin(server: ServerName): void {
    this.#pinned = server;
  }

  /** Call it for each handshake, whether or not that succeeds. */
  recordAttempt(server: ServerName): void {
    this.#lastTried = server;
  }

  next(servers: readonly ServerName[]): ServerName {
    if (this.#pinned !== undefined) return this.#pinned;
    if (this.#first !== undefined && this.#lastTried === undefined) return this.#first;
    const others = servers.filter((server) => server !== this.#lastTried);
    return this.#random.pick(others.length === 0 ? servers : others);
  }
}
