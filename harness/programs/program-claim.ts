/** Records that a claim begins, gets its fencing token, or ends. */
type RecordClaim = (isHeld: boolean, token?: number) => void;

/**
 * How often a program has reported the loss of its role while it handled a `leave`. Many libraries never do.
 * The first `leave` of a leader gives "always" or "never", and one that differs gives "sometimes" for good.
 */
type ReportingHabit = "not known yet" | "always" | "sometimes" | "never";

/**
 * Whether one client's program claims to lead, or to hold a lock. A claim follows the program's reports, and
 * also ends when we take the role away. A lock's claim ends when we send `release`. An election has two cases
 * (docs/programs.md).
 *
 * 1. A leader's turn is over. The client calls `beginLeaving`, sends `leave`, and calls `endLeaving` with the
 *    response. The longer claim of "always" reveals a leader that deletes its znode before it steps down.
 *
 *        habit                 the claim ends
 *        always                when the program reports `false`, or at the latest when it responds
 *        any other             when we send `leave`
 *
 * 2. A candidate stops waiting for its turn, but may become the leader while our `leave` is on its way. The
 *    client does not call `beginLeaving`, so this case never changes the habit. It calls `endWaiting` after
 *    the response.
 *
 *        habit                 the claim ends
 *        always, sometimes     when the program reports `false`, even if that is after its response
 *        any other             when the program reports `false`, or at the latest when it responds
 */
export class ProgramClaim {
  readonly #record: RecordClaim;
  #isHeld = false;
  /** The progress of case 1. A report is pending only if the program led when we sent `leave`. */
  #leaving: "not leaving" | "report pending" | "no report pending" = "not leaving";
  /** The habit belongs to the program, so it outlives the process that has shown it. */
  #habit: ReportingHabit = "not known yet";

  constructor(record: RecordClaim) {
    this.#record = record;
  }

  get isHeld(): boolean {
    return this.#isHeld;
  }

  /** The program says that it has the role, or has lost it. */
  report(isHeld: boolean, token?: number): void {
    if (this.#leaving !== "not leaving" && !isHeld) {
      this.#learnHabit("always");
      this.#leaving = "no report pending";
    }
    this.#set(isHeld, token);
  }

  /** The program is asked to release its lock, so the critical section is over. */
  release(): void {
    this.#set(false);
  }

  /** Case 1: the program is about to be asked to leave the election. */
  beginLeaving(): void {
    this.#leaving = this.#isHeld ? "report pending" : "no report pending";
    if (this.#habit !== "always") this.#set(false);
  }

  /** Case 1: the program has responded to `leave`. Does nothing without an earlier `beginLeaving`. */
  endLeaving(): void {
    if (this.#leaving === "report pending") {
      this.#learnHabit("never");
      this.#set(false);
    }
    this.#leaving = "not leaving";
  }

  /** Case 2: a candidate that stopped waiting has responded to `leave`. */
  endWaiting(): void {
    const mayStillReport = this.#habit === "always" || this.#habit === "sometimes";
    if (!mayStillReport) this.#set(false);
  }

  /** The program has exited. The event `killed` ends the claim in the history. */
  forget(): void {
    this.#isHeld = false;
    this.#leaving = "not leaving";
  }

  /** `suggested` is the habit that the current `leave` alone would show. */
  #learnHabit(suggested: "always" | "never"): void {
    if (this.#habit === "not known yet") this.#habit = suggested;
    else if (this.#habit !== suggested) this.#habit = "sometimes";
  }

  /** Changes the claim, and records it if that is news. */
  #set(isHeld: boolean, token?: number): void {
    // A lock may be announced first, and get its token with the response.
    const hasToken = isHeld && token !== undefined;
    if (isHeld === this.#isHeld && !hasToken) return;
    this.#isHeld = isHeld;
    this.#record(isHeld, token);
  }
}
