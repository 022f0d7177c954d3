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

/** True if the promise resolves, and false if it rejects. */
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
 *
 * `get` starts a loop in the background, and `giveBack` ends it. Call `get` only once.
 *
 *     ask every `pollMs` ── granted ──> hold and extend ── lost ──> end, or ask again if it `reacquires`
 */
export class Possession {
  readonly #options: PossessionOptions;
  /** The grant, from when the loop gets it until it is lost. */
  #heldGrant: Grant | undefined;
  /** False once `giveBack` was called. The loop looks at it after each wait. */
  #isWanted = true;
  #loopEnded: Promise<void> = Promise.resolve();

  constructor(options: PossessionOptions) {
    this.#options = options;
  }

  /** Waits until the grant is free, and takes it. Returns its fencing token. */
  async get(): Promise<number | undefined> {
    return new Promise((resolve) => {
      this.#loopEnded = this.#acquireAndHold(resolve);
    });
  }

  /** Gives up the grant permanently. Resolves when the system knows. */
  async giveBack(): Promise<void> {
    this.#isWanted = false;
    // A request to take the grant may be in flight. If that succeeds, the loop releases the grant itself.
    if (this.#heldGrant === undefined) await this.#loopEnded;
    else await this.#release(this.#heldGrant);
  }

  async #release(grant: Grant): Promise<void> {
    while (!(await succeeds(grant.giveBack()))) await sleep(pollMs);
  }

  /** Takes and extends the grant for as long as it is wanted. Calls `onGranted` whenever it gets it. */
  async #acquireAndHold(onGranted: (token: number | undefined) => void): Promise<void> {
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
      this.#heldGrant = grant;
      onChange?.(true, grant.token);
      onGranted(grant.token);
      await this.#hold(grant, expiryMs);
      if (!this.#isWanted) return;
      this.#heldGrant = undefined;
      onChange?.(false);
      if (!reacquires) return;
    }
  }

  /** Resolves when the grant is lost or released. */
  async #hold(grant: Grant, firstExpiryMs: number): Promise<void> {
    const { sessionMs } = this.#options;
    let expiryMs = firstExpiryMs;
    while (this.#isWanted && performance.now() < expiryMs) {
      const askedMs = performance.now();
      const outcome = await extend(grant, expiryMs - askedMs);
      if (outcome === "lost") return;
      // After an unknown outcome, the old expiry still applies.
      if (outcome === "extended") expiryMs = askedMs + sessionMs;
      const restMs = Math.min(sessionMs / extensions, expiryMs - performance.now());
      if (restMs > 0) await sleep(restMs);
    }
  }
}

/** Asks the system to extend a grant. The outcome is unknown if the request fails or takes too long. */
async function extend(grant: Grant, timeoutMs: number): Promise<"extended" | "lost" | "unknown"> {
  const isKept = await Promise.race([grant.keep().catch(() => undefined), sleep(timeoutMs)]);
  if (isKept === undefined) return "unknown";
  return isKept ? "extended" : "lost";
}
