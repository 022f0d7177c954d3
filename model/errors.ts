/** An operational failure (no Docker, a full disk): one readable line and a hint, never a stack. Exit code 70. */
export class OperationError extends Error {
  readonly code: string;
  readonly hint: string;

  constructor(code: string, message: string, hint: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.name = "OperationError";
    this.code = code;
    this.hint = hint;
  }
}

/**
 * Unusable input: a bad option, or a file that is not a history. The message names the file, the line and what was
 * expected. Exit code 64.
 */
export class InputError extends Error {
  readonly hint: string;
  /** Lines to show below the message, such as the state in which a model failed. */
  readonly details: readonly string[];

  constructor(message: string, hint: string, cause?: unknown, details: readonly string[] = []) {
    super(message, cause === undefined ? undefined : { cause });
    this.name = "InputError";
    this.hint = hint;
    this.details = details;
  }
}

/** Stops the program if the condition is false. Only a bug, or a limit that nobody expects to reach, can cause that. */
export function assert(condition: boolean, expected: string): asserts condition {
  if (!condition) throw new Error(`assertion failed: expected ${expected}`);
}
