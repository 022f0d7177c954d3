import type { Zxid } from "../../../model/index.ts";
import { LaterWrites } from "../history/later-writes.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { halfAfter } from "./fractional-zxids.ts";

type SessionSources = Pick<ZookeeperHistory, "lastAlive" | "closings" | "writesWithZxid" | "sessions">;

/** When sessions were alive, according to their responses. */
export class SessionLives {
  readonly #lastAlive: ZookeeperHistory["lastAlive"];
  readonly #closed = new Set<string>();
  /** For each ended session: a zxid above its end. */
  readonly #endedBefore = new Map<string, Zxid>();

  constructor({ lastAlive, closings, writesWithZxid, sessions }: SessionSources) {
    this.#lastAlive = lastAlive;
    for (const { outcome, session, zxid } of closings) {
      if (outcome !== "ok") continue;
      this.#closed.add(session);
      if (zxid > 0) this.#endedBefore.set(session, halfAfter(zxid));
    }
    const expiries = sessions.filter(({ event }) => event.f === "session-expired");
    if (expiries.length === 0) return;
    // A write that begins after an expiry was reported has a greater zxid than that expiry.
    const laterWrites = new LaterWrites(writesWithZxid);
    for (const { index, event } of expiries) {
      const known = this.#endedBefore.get(event.session) ?? Infinity;
      this.#endedBefore.set(event.session, Math.min(known, laterWrites.leastAfter(index)));
    }
  }

  /**
   * True if the session can have ended unseen before `zxid`: no later response shows it alive, and no client
   * closed it.
   */
  mayEnd(session: string, zxid: Zxid): boolean {
    return !this.#closed.has(session) && this.lastAlive(session) < zxid;
  }

  /** True if the session's client was told of its expiry, and has not closed it. */
  isReportedExpired(session: string): boolean {
    return this.#endedBefore.has(session) && !this.#closed.has(session);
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
