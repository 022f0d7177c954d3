import type { Zxid } from "../../../model/index.ts";
import { firstAtLeast } from "../../ascending.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { halfAfter } from "./fractional-zxids.ts";

type SessionSources = Pick<ZookeeperHistory, "lastAlive" | "closings" | "positioned" | "sessions">;

/** When sessions were alive, according to their responses. */
export class SessionLives {
  readonly #lastAlive: ZookeeperHistory["lastAlive"];
  readonly #closed = new Set<string>();
  /** For each ended session: a zxid above its end. */
  readonly #endedBefore = new Map<string, Zxid>();

  constructor({ lastAlive, closings, positioned, sessions }: SessionSources) {
    this.#lastAlive = lastAlive;
    for (const { outcome, session, zxid } of closings) {
      if (outcome !== "ok") continue;
      this.#closed.add(session);
      if (zxid > 0) this.#endedBefore.set(session, halfAfter(zxid));
    }
    const expiries = sessions.filter(({ event }) => event.f === "session-expired");
    if (expiries.length === 0) return;
    const later = new LaterWrites(positioned);
    for (const { index, event } of expiries) {
      const known = this.#endedBefore.get(event.session) ?? Infinity;
      this.#endedBefore.set(event.session, Math.min(known, later.leastAfter(index)));
    }
  }

  /**
   * True if the session can have ended unseen before `zxid`: no later response shows it alive, and no client
   * closed it.
   */
  mayEnd(session: string, zxid: Zxid): boolean {
    return !this.#closed.has(session) && this.lastAlive(session) < zxid;
  }

  /** The greatest zxid at which a response shows the session alive. */
  lastAlive(session: string): Zxid {
    return this.#lastAlive.get(session)?.zxid ?? 0;
  }

  /** A zxid before which the session ended; Infinity if none is known. */
  endedBefore(session: string): Zxid {
    return this.#endedBefore.get(session) ?? Infinity;
  }
}

/**
 * The writes that begin after a moment. They have greater zxids than everything that was committed by then.
 */
class LaterWrites {
  readonly #invoked: number[] = [];
  readonly #least: Float64Array;

  constructor(writes: readonly Step[]) {
    writes.forEach(({ invokedAt }) => this.#invoked.push(invokedAt));
    this.#least = new Float64Array(writes.length + 1).fill(Infinity);
    for (let i = writes.length - 1; i >= 0; i--)
      this.#least[i] = Math.min(this.#least[i + 1] as number, (writes[i] as Step).zxid);
  }

  leastAfter(index: number): Zxid {
    return this.#least[firstAtLeast(this.#invoked, index)] as number;
  }
}
