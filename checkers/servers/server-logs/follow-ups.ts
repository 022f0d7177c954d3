import type { ParsedEntry } from "./lines/index.ts";

/** A process logs why it exits just before it logs that it exits. An exception may come in between. */
const reasonLinesMax = 60;

/**
 * Recognizes the two messages that only follow an error which was already counted: "Exiting JVM", and the
 * dump of a request that failed.
 *
 *     Failed to process sessionid:...    with an exception, which is counted
 *     Dumping request buffer ...         a follow-up
 *     Exiting JVM with code 1            a follow-up, if an error came at most `reasonLinesMax` lines before
 *
 * For each entry, call `noteError` for its errors, and then `endEntry`.
 */
export class FollowUps {
  /** The line of the newest error that can end a process, if there was one. */
  #errorLine: number | undefined;
  /** Requests that failed with such an error. The server dumps each one's bytes in an entry of its own. */
  #dumpsExpected = 0;

  /** The entry has an error that is not routine. */
  noteError({ line }: ParsedEntry): void {
    this.#errorLine = Math.max(line, this.#errorLine ?? line);
  }

  endEntry({ line, says }: ParsedEntry): void {
    const hasError = this.#errorLine === line;
    if (hasError && says.requestFails) this.#dumpsExpected++;
  }

  /** Returns true if the entry is a follow-up. Each failed request accounts for only one dump. */
  tryAbsorb({ line, says }: ParsedEntry): boolean {
    if (says.exits) return this.#errorLine !== undefined && line - this.#errorLine <= reasonLinesMax;
    if (!says.dumpsRequest || this.#dumpsExpected === 0) return false;
    this.#dumpsExpected--;
    return true;
  }
}
