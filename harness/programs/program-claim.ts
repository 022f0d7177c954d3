/** Records that a claim begins, gets its fencing token, or ends. */
type RecordClaim = (isHeld: boolean, token?: number) => void;

/**
 * Whether one client's program claims to lead, or to hold a lock.
 *
 * When does the claim of a leader end after we send `leave`? Many libraries do not report that loss of the
 * lead, so by default the claim ends with our request. But if the program has reported the loss during each
 * earlier `leave`, the claim lasts until its report:
 *
 *                         we send `leave`     it reports `false`     it responds
 *     by default          the claim ends
 *     it always reports                       the claim ends         (the claim ends here at the latest)
 *
 * The longer claim reveals a leader that deletes its znode before it steps down.
 */
export class ProgramClaim {
  readonly #record: RecordClaim;
  #isHeld = false;
  /** The progress of a `leave`. Only a leader owes us the report that it has stepped down. */
  #leaving: "not leaving" | "report pending" | "no report pending" = "not leaving";
  /** True if the program has ever reported the loss of its role while it left. */
  #hasReportedStepDown = false;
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
    if (this.#leaving !== "not leaving" && !isHeld) {
      this.#hasReportedStepDown = true;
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
    const reportsReliably = this.#hasReportedStepDown && !this.#hasLeftSilently;
    if (!reportsReliably) this.#set(false);
  }

  /** The program has responded to the request to leave. */
  endLeaving(): void {
    if (this.#leaving === "report pending") {
      this.#hasLeftSilently = true;
      this.#set(false);
    }
    this.#leaving = "not leaving";
  }

  /**
   * A candidate has left before its turn, but may have become the leader just before. That claim ends now,
   * unless the program is known to report its end.
   */
  endWaiting(): void {
    if (!this.#hasReportedStepDown) this.#set(false);
  }

  /** The program has exited. The event `killed` ends the claim in the history. */
  forget(): void {
    this.#isHeld = false;
    this.#leaving = "not leaving";
  }

  #set(isHeld: boolean, token?: number): void {
    // A lock may be announced first, and get its token with the response.
    const hasToken = isHeld && token !== undefined;
    if (isHeld === this.#isHeld && !hasToken) return;
    this.#isHeld = isHeld;
    this.#record(isHeld, token);
  }
}
