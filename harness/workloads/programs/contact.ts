/**
 * Whether a copy has a reason to exit: it has lost contact with the servers, and has not worked since. Times
 * are those of `performance.now()`, because the copy's own timers use real time.
 */
export class Contact {
  /** A healthy client hears from its server three times in each session timeout. */
  readonly #silenceMsMax: number;
  /** -Infinity from the end of a connection until the copy hears from a server again. */
  #heardMs = -Infinity;
  #regainedMs = -Infinity;
  #workedMs = -Infinity;

  constructor(sessionMs: number) {
    this.#silenceMsMax = sessionMs / 2;
  }

  get wasLost(): boolean {
    return this.#isLost || this.#regainedMs > this.#workedMs;
  }

  get #isLost(): boolean {
    return performance.now() - this.#heardMs > this.#silenceMsMax;
  }

  noteHeard(): void {
    if (this.#isLost) this.#regainedMs = performance.now();
    this.#heardMs = performance.now();
  }

  noteBroken(): void {
    this.#heardMs = -Infinity;
  }

  /** The copy has completed a request from that time, so it has survived all earlier losses. */
  noteSuccess(askedMs: number): void {
    this.#workedMs = askedMs;
  }

  /** A new copy has lost nothing yet. */
  reset(): void {
    this.#heardMs = performance.now();
    this.#workedMs = this.#heardMs;
  }
}
