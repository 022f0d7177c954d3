/** A tolerance, as the reference of checks lists it. */
export interface ToleranceRow {
  /** Their names, separated by spaces. */
  readonly checks: string;
  /** Why a correct system can look like this, or which evidence is missing. */
  readonly reason: string;
  readonly bound: string;
  /** A file of tests or rules, and a piece of its text for the case on each side of the bound. */
  readonly tests: readonly [file: string, inside: string, outside: string];
  /**
   * Needed if the bound has a time. Either a file and a piece of its text, for the test in which a violation
   * is cut into pieces that are each within the bound. Or "instant" if the time places one event beside
   * another, so that there is nothing to cut.
   */
  readonly inPieces?: readonly [file: string, text: string] | "instant";
}
