/** A tolerance, as the reference of checks lists it. */
export interface ToleranceRow {
  /** Their names, separated by spaces. */
  readonly checks: string;
  /** Why a correct system can look like this, or which evidence is missing. */
  readonly reason: string;
  readonly bound: string;
  /** A file of tests or rules, and a piece of its text for the case on each side of the bound. */
  readonly tests: readonly [file: string, inside: string, outside: string];
}
