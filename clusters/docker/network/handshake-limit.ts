import type { ConnectResult } from "../../cluster.ts";

const concurrentMax = 2;
const restAfterFailureMs = 300;

/**
 * Limits our clients' TLS handshakes with one server. Each costs it many milliseconds, even if it then
 * refuses the session. Without a limit, clients that retry would take the processors from the election that
 * they wait for, and all their handshakes would time out together.
 */
export class HandshakeLimit {
  #running = 0;
  /** Each starts a handshake that waits for its turn, the oldest first. */
  readonly #waiting = new Set<() => void>();

  /** A handshake that gets no turn within `waitMs` is refused, because the server has seen nothing of it. */
  async inTurn(waitMs: number, handshake: () => Promise<ConnectResult>): Promise<ConnectResult> {
    if (!(await this.#awaitTurn(waitMs)))
      return { connected: false, failure: "refused", reason: "the server is busy with other handshakes" };
    let restMs = 0;
    try {
      const result = await handshake();
      if (!result.connected && result.failure !== "expired") restMs = restAfterFailureMs;
      return result;
    } finally {
      setTimeout(() => this.#passTurn(), restMs);
    }
  }

  #awaitTurn(waitMs: number): Promise<boolean> {
    if (this.#running < concurrentMax) {
      this.#running++;
      return Promise.resolve(true);
    }
    return new Promise((resolve) => {
      const end = (hasTurn: boolean): void => {
        clearTimeout(timer);
        this.#waiting.delete(start);
        resolve(hasTurn);
      };
      const start = (): void => end(true);
      const timer = setTimeout(() => end(false), waitMs);
      this.#waiting.add(start);
    });
  }

  #passTurn(): void {
    const [next] = this.#waiting;
    if (next === undefined) this.#running--;
    else next();
  }
}
