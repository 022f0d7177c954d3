/**
 * A model that cannot be evaluated: it threw an error, or it made a value that cannot be hashed. This is the
 * user's fault: exit code 64.
 */
export class ModelError extends Error {
  override readonly name: string = "ModelError";
  /** Where in the model's source: "lock.js:14". */
  readonly place: string | undefined;
  /** The state in which it happened, one line for each entry. */
  readonly state: readonly string[];

  constructor(
    message: string,
    more: {
      readonly cause?: unknown;
      readonly place?: string | undefined;
      readonly state?: readonly string[];
    } = {},
  ) {
    super(message, "cause" in more ? { cause: more.cause } : undefined);
    this.place = more.place;
    this.state = more.state ?? [];
  }
}
