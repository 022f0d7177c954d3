import { setTimeout as sleep } from "node:timers/promises";
import type { Grant } from "./client.ts";

/** How often to ask for a grant that another client holds. */
const pollMs = 50;
/** How many times a grant is extended before it would expire. */
const extensions = 4;

export interface PossessionOptions {
  take(): Promise<Grant | undefined>;
  /** How long a grant lasts after it was given or extended. */
  readonly sessionMs: number;
  /** True to reacquire the grant after it is lost. */
  readonly again: boolean;
  /** Called when this client gets the grant, and when it can no longer be sure that it holds it. */
  onChange?(has: boolean, token?: number): void;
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

  async #pursue(resolve: (token: number | undefined) => void): Promise<void> {
    const { take, sessionMs, again, onChange } = this.#options;
    while (this.#isWanted) {
      const untilMs = performance.now() + sessionMs;
      const grant = await take().catch(() => undefined);
      if (grant === undefined || performance.now() >= untilMs) {
        await sleep(pollMs);
        continue;
      }
      if (!this.#isWanted) return this.#release(grant);
      this.#grant = grant;
      onChange?.(true, grant.token);
      resolve(grant.token);
      await this.#keep(grant, untilMs);
      if (!this.#isWanted) return;
      this.#grant = undefined;
      onChange?.(false);
      if (!again) return;
    }
  }

  /** Resolves when the grant is lost or released. */
  async #keep(grant: Grant, firstMs: number): Promise<void> {
    const { sessionMs } = this.#options;
    let untilMs = firstMs;
    while (this.#isWanted && performance.now() < untilMs) {
      const askedMs = performance.now();
      const isKept = await Promise.race([grant.keep().catch(() => undefined), sleep(untilMs - askedMs)]);
      if (isKept === false) return;
      if (isKept === true) untilMs = askedMs + sessionMs;
      const restMs = Math.min(sessionMs / extensions, untilMs - performance.now());
      if (restMs > 0) await sleep(restMs);
    }
  }
}
