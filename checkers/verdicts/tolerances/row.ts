/** Something suspicious that a check forgives. Its name says what it counts. */
export interface ToleranceRow {
  /** Their names, separated by spaces. */
  readonly checks: string;
  /** Why a correct system can look like this, or which evidence is missing. */
  readonly reason: string;
  readonly bound: string;
  /**
   * True if it leaves a case unjudged, and so counts against a pass: a check in which most cases of a server need
   * one is `unknown`. False if it accepts what the guarantee itself allows, such as a stale read.
   */
  readonly isExcuse: boolean;
  /**
   * A file of tests or a table of ZooKeeper's rules, and a piece of its text for the case on each side of the
   * bound. One row of a table can have both sides.
   */
  readonly tests: readonly [file: string, inside: string, outside?: string];
  /**
   * Needed if the bound has a time. Either a file and a piece of its text, for the test in which a violation
   * is cut into pieces that are each within the bound. Or "instant" if the time places one event beside
   * another, so that there is nothing to cut.
   */
  readonly inPieces?: readonly [file: string, text: string] | "instant";
}
