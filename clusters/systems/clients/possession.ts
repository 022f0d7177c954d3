import { setTimeout as sleep } from "node:timers/promises";
import type { Grant } from "./client.ts";

/** How often to ask for a grant that another client holds. */
const pollMs = 50;
/** How many times a grant is extended before it would expire. */
const extensions = 4;

export interface PossessionOptions {
  /** One attempt to get the grant. If it gives undefined or rejects, it is repeated after a pause. */
  take(): Promise<Grant | undefined>;
  /** How long a grant lasts after it was given or extended. */
  readonly sessionMs: number;
  /** True to reacquire the grant after it is lost. */
  readonly reacquires: boolean;
  /** Called when this client gets the grant, and when it can no longer be sure that it holds it. */
  onChange?(isHeld: boolean, token?: number): void;
}

export async function succeeds(work: Promise<unknown>): Promise<boolean> {
  return work.then(
    () => true,
    () => false,
  );
}

/**
 * One period of holding something that a system grants for a limited time, such as a lock. The grant counts
 * as lost one session timeout after the last successful request, because the system may then give it to
 * another client.
 */
export class Possession {
  readonly #options: PossessionOptions;
  #grant: Grant | undefined;
  #isWanted = true;
  #pursuit: Promise<void> | undefined;

  constructor(options: PossessionOptions) {
    this.#options = options;
  }

  /** Waits until the grant is free, and takes it. Returns its fencing token. */
  async get(): Promise<number | undefined> {
    return new Promise((resolve) => {
      this.#pursuit = this.#pursue(resolve);
    });
  }

  /** Gives up the grant permanently. Resolves when the system knows. */
  async giveBack(): Promise<void> {
    this.#isWanted = false;
    // A request to take it may be in flight.
    if (this.#grant === undefined) await this.#pursuit;
    else await this.#release(this.#grant);
  }

  async #release(grant: Grant): Promise<void> {
    while (!(await succeeds(grant.giveBack()))) await sleep(pollMs);
  }

  /** Takes and extends the grant for as long as it is wanted. Calls `resolve` whenever it gets it. */
  async #pursue(resolve: (token: number | undefined) => void): Promise<void> {
    const { take, sessionMs, reacquires, onChange } = this.#options;
    while (this.#isWanted) {
      // Counted from before the request, because the system's timer may start at any time after it.
      const expiryMs = performance.now() + sessionMs;
      const grant = await take().catch(() => undefined);
      if (grant === undefined || performance.now() >= expiryMs) {
        await sleep(pollMs);
        continue;
      }
      if (!this.#isWanted) return this.#release(grant);
      this.#grant = grant;
      onChange?.(true, grant.token);
      resolve(grant.token);
      await this.#keep(grant, expiryMs);
      if (!this.#isWanted) return;
      this.#grant = undefined;
      onChange?.(false);
      if (!reacquires) return;
    }
  }

  /** Resolves when the grant is lost or released. */
  async #keep(grant: Grant, firstExpiryMs: number): Promise<void> {
    const { sessionMs } = this.#options;
    let expiryMs = firstExpiryMs;
    while (this.#isWanted && performance.now() < expiryMs) {
      const askedMs = performance.now();
      // Undefined if the request failed or took too long. The old expiry then still applies.
      const isKept = await Promise.race([grant.keep().catch(() => undefined), sleep(expiryMs - askedMs)]);
      if (isKept === false) return;
      if (isKept === true) expiryMs = askedMs + sessionMs;
      const restMs = Math.min(sessionMs / extensions, expiryMs - performance.now());
      if (restMs > 0) await sleep(restMs);
    }
  }
}
