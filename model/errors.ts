/** What kind of operation failed. */
export type OperationErrorCode =
  /** A fault does not fit the current state of the ensemble, so nothing was done. */
  | "fault"
  /** A step of a schedule could not be taken. */
  | "step"
  /** The servers are to blame for these two. */
  | "no-quorum"
  | "server-died"
  /** Something outside of the run keeps the servers from working. */
  | "hindered"
  // The others name the part that failed.
  | "addresses"
  | "audit-failed"
  | "base-image"
  | "changed"
  | "patches"
  | "classes"
  | "clock"
  | "confirm"
  | "connect"
  | "coverage"
  | "disk"
  | "docker"
  | "download"
  | "failpoints"
  | "fault-command"
  | "ignored-configuration"
  | "image"
  | "installation"
  | "rules"
  | "internal"
  | "locked"
  | "memory"
  | "messages"
  | "nightly-in-use"
  | "no-docker"
  | "no-tool"
  | "not-started"
  | "package"
  | "packet-filter"
  | "port-in-use"
  | "program"
  | "queue"
  | "reconfig"
  | "restart"
  | "scratch"
  | "shell"
  | "slow-links"
  | "spill"
  | "state"
  | "subnet"
  | "tool"
  | "tunnel"
  | "unknown-image"
  | "unwritable"
  | "workload";

/**
 * An operational failure (no Docker, a full disk): one readable line and a hint, never a stack. Exit code 70.
 */
export class OperationError extends Error {
  readonly code: OperationErrorCode;
  readonly hint: string;

  constructor(code: OperationErrorCode, message: string, hint: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.name = "OperationError";
    this.code = code;
    this.hint = hint;
  }
}

/**
 * Unusable input: a bad option, or a file that is not a history. The message names the file, the line and
 * what was expected. Exit code 64.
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

/**
 * An event that a check cannot use. The reader of the history can name its file and line instead of `place`.
 */
export class EventError extends InputError {
  readonly index: number;
  readonly problem: string;

  constructor(index: number, problem: string, hint: string, place: string = `event ${index}`) {
    super(`${place}: ${problem}`, hint);
    this.index = index;
    this.problem = problem;
  }
}

/** Several readings fit a history, and their verdicts differ. */
export class AmbiguousHistory extends InputError {}

/**
 * Stops the program if the condition is false. Only a bug, or a limit that nobody expects to reach, can cause
 * that.
 */
export function assert(condition: boolean, expected: string): asserts condition {
  if (!condition) throw new Error(`assertion failed: expected ${expected}`);
}

/** The message of anything that was thrown. */
export function messageOf(error: unknown): string {
  try {
    return String(error instanceof Error ? error.message : error);
  } catch {
    return "an object without a message";
  }
}

/**
 * Runs `work`. An InputError that it throws gets `where` in front of its message: a file, or a place in one.
 */
export function locatingErrors<T>(where: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(`${where}: ${error.message}`, error.hint, error, error.details);
  }
}
