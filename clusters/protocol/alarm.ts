/** One timer for several deadlines. It rings at the earliest. Times are in ms, as in performance.now(). */
export class Alarm {
  readonly #ring: () => void;
  #timer: NodeJS.Timeout | undefined;
  #dueMs = Infinity;

  /** The alarm rings once for each setting. To hear it again, `ring` must call `set`. */
  constructor(ring: () => void) {
    this.#ring = ring;
  }

  /** Replaces the time at which the alarm rings. */
  set(dueMs: number): void {
    clearTimeout(this.#timer);
    this.#dueMs = dueMs;
    const delayMs = Math.max(1, Math.ceil(dueMs - performance.now()));
    // If this process was delayed, setImmediate lets it read any pending data before it reports a timeout.
    this.#timer = setTimeout(() => setImmediate(this.#ring), delayMs);
  }

  /** Moves the alarm to this time, unless it is set to an earlier one. */
  ringBy(dueMs: number): void {
    if (dueMs < this.#dueMs) this.set(dueMs);
  }

  /** Stops the timer. If the timer has just expired, the alarm still rings. */
  cancel(): void {
    clearTimeout(this.#timer);
  }
}
