interface TrackedSession {
  readonly timeoutMs: number;
  /** In virtual ns. */
  expiresAt: number;
}

/**
 * The leader's list of live sessions (SessionTrackerImpl). A new leader gives every session its full timeout.
 */
export class SessionTracker {
  readonly #sessions: Map<string, TrackedSession> = new Map();

  constructor(sessions: ReadonlyMap<string, number>, now: number) {
    for (const [session, timeoutMs] of sessions) this.open(session, timeoutMs, now);
  }

  open(session: string, timeoutMs: number, now: number): void {
    this.#sessions.set(session, { timeoutMs, expiresAt: now + timeoutMs * 1e6 });
  }

  /** Returns false if the session does not exist, or no longer exists. */
  touch(session: string, now: number): boolean {
    const tracked = this.#sessions.get(session);
    if (tracked === undefined) return false;
    tracked.expiresAt = now + tracked.timeoutMs * 1e6;
    return true;
  }

  remove(session: string): void {
    this.#sessions.delete(session);
  }

  /** Removes and returns the sessions that have expired. */
  expire(now: number): string[] {
    const expired = [...this.#sessions]
      .filter(([, { expiresAt }]) => expiresAt <= now)
      .map(([session]) => session);
    for (const session of expired) this.#sessions.delete(session);
    return expired;
  }
}
