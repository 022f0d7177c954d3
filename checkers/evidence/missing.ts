/** Evidence that a run should have, and does not. */
export class Missing {
  /** One sentence for people. */
  readonly reason: string;

  constructor(reason: string) {
    this.reason = reason;
  }
}

/** The evidence, if it is there. */
export function present<Value>(evidence: Value | Missing | undefined): Value | undefined {
  return evidence instanceof Missing ? undefined : evidence;
}
