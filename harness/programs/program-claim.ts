/** Records that a claim begins, gets its fencing token, or ends. */
type RecordClaim = (isHeld: boolean, token?: number) => void;

/**
 * Whether a program reports `false` when it leaves as the leader. Many libraries do not. One report makes a
 * program "reliable", and one silent `leave` makes it "unreliable" for good.
 */
type Reporting = "not known yet" | "reliable" | "unreliable";

/**
 * Whether one client's program claims to lead, or to hold a lock. A claim follows the program's reports, and
 * also ends when we take the role away (docs/programs.md):
 *
 *     situation                   calls                        the claim ends      if it is reliable
 *     it releases a lock          `release`                    with our request    the same
 *     a leader's turn is over     `beginLeaving, endLeaving`   with our request    with report or response
 *     it leads just as it stops   `endWaiting`                 with its response   with its report
 *     waiting for its turn
 *
 * The longer claim of a reliable program reveals a leader that deletes its znode before it steps down.
 */
export class ProgramClaim {
  readonly #record: RecordClaim;
  #isHeld = false;
  /** The progress of a `leave`. A report is pending only if the program led when we sent `leave`. */
  #leaving: "not leaving" | "report pending" | "no report pending" = "not leaving";
  /** This describes the program, so it outlives the process that has shown it. */
  #reporting: Reporting = "not known yet";

  constructor(record: RecordClaim) {
    this.#record = record;
  }

  get isHeld(): boolean {
    return this.#isHeld;
  }

  /** The program says that it has the role, or has lost it. */
  report(isHeld: boolean, token?: number): void {
    if (this.#leaving !== "not leaving" && !isHeld) {
      if (this.#reporting === "not known yet") this.#reporting = "reliable";
      this.#leaving = "no report pending";
    }
    this.#set(isHeld, token);
  }

  /** The program is asked to release its lock, so the critical section is over. */
  release(): void {
    this.#set(false);
  }

  /** The program is about to be asked to leave the election. */
  beginLeaving(): void {
    this.#leaving = this.#isHeld ? "report pending" : "no report pending";
    if (this.#reporting !== "reliable") this.#set(false);
  }

  /** The program has responded to `leave`. Does nothing without an earlier `beginLeaving`. */
  endLeaving(): void {
    if (this.#leaving === "report pending") {
      this.#reporting = "unreliable";
      this.#set(false);
    }
    this.#leaving = "not leaving";
  }

  /** A candidate that stopped waiting has responded to `leave`. It may have become the leader just before. */
  endWaiting(): void {
    if (this.#reporting !== "reliable") this.#set(false);
  }

  /** The program has exited. The event `killed` ends the claim in the history. */
  forget(): void {
    this.#isHeld = false;
    this.#leaving = "not leaving";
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
