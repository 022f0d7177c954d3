/** Records that a claim begins, gets its fencing token, or ends. */
type RecordClaim = (isHeld: boolean, token?: number) => void;

/**
 * Whether one client's program claims to lead, or to hold a lock.
 *
 * Many libraries report no loss of the lead when their user leaves, so such a claim ends with the request. A
 * program that has always reported it is taken at its word. That shows a leader that deletes its znode before
 * it steps down.
 */
export class ProgramClaim {
  readonly #record: RecordClaim;
  #isHeld = false;
  /** Undefined unless the program is leaving. A leader is expected to report that it has stepped down. */
  #leaving: "report pending" | "no report pending" | undefined;
  /** True if the program has ever reported the loss of its role while it left. */
  #hasSteppedDown = false;
  /** True if it has ever left as the leader without that report. */
  #hasLeftSilently = false;

  constructor(record: RecordClaim) {
    this.#record = record;
  }

  get isHeld(): boolean {
    return this.#isHeld;
  }

  /** The program says that it has the role, or has lost it. */
  report(isHeld: boolean, token?: number): void {
    if (this.#leaving !== undefined && !isHeld) {
      this.#hasSteppedDown = true;
      this.#leaving = "no report pending";
    }
    this.#set(isHeld, token);
  }

  /** The program is asked to release its lock, so the critical section is over. */
  release(): void {
    this.#set(false);
  }

  /** The program is asked to leave the election. */
  beginLeaving(): void {
    this.#leaving = this.#isHeld ? "report pending" : "no report pending";
    const reportsReliably = this.#hasSteppedDown && !this.#hasLeftSilently;
    if (!reportsReliably) this.#set(false);
  }

  /** The program has responded to the request to leave. */
  endLeaving(): void {
    if (this.#leaving === "report pending") {
      this.#hasLeftSilently = true;
      this.#set(false);
    }
    this.#leaving = undefined;
  }

  /** The program has left while it waited, and may have become the leader just before. */
  endWaiting(): void {
    if (!this.#hasSteppedDown) this.#set(false);
  }

  /** The program has exited. The event `killed` ends the claim in the history. */
  forget(): void {
    this.#isHeld = false;
    this.#leaving = undefined;
  }

  #set(isHeld: boolean, token?: number): void {
    // A lock may be announced first, and get its token with the response.
    const hasToken = isHeld && token !== undefined;
    if (isHeld === this.#isHeld && !hasToken) return;
    this.#isHeld = isHeld;
    this.#record(isHeld, token);
  }
}
