import type { LogEntry } from "./log-entries.ts";
import type { ServerEvent } from "./server-events.ts";
import type { LoggedTrigger } from "./triggers.ts";

/**
 * The thread applies its last write just before it ends, and the server notices the wrong digest with the
 * next one.
 */
const beforeEndMs = 100;
const afterEndMs = 5000;

/**
 * Finds a CommitProcessor that still runs when its server replays the log at the end of a term, or is in a
 * later term.
 */
export class LateCommits {
  readonly triggers: LoggedTrigger[] = [];
  /** How many CommitProcessor threads have started and not ended. */
  #running = 0;
  /** How many of the running threads belong to an earlier term. */
  #staleThreads = 0;
  #endedMs = -Infinity;

  /** `events` are those that this entry reports. */
  read({ message, timeMs }: LogEntry, events: readonly ServerEvent[]): void {
    if (events.some(({ kind }) => kind === "starts")) {
      this.#running = 0;
      this.#staleThreads = 0;
    }
    if (/^Configuring CommitProcessor with \w+ worker threads/.test(message)) this.#running++;
    if (/^(FOLLOWING|LEADING|OBSERVING)$/.test(message)) this.#staleThreads = this.#running;
    if (timeMs === undefined) return;

    const [, replayMs] = /^[1-9]\d* txns loaded in (\d+) ms/.exec(message) ?? [];
    if (replayMs !== undefined) {
      const beganMs = timeMs - Number(replayMs);
      this.#staleThreads = this.#running;
      if (this.#running > 0 || this.#endedMs > beganMs) this.#add(beganMs, timeMs);
    }

    if (message !== "CommitProcessor exited loop!" || this.#running === 0) return;
    this.#running--;
    this.#endedMs = timeMs;
    if (this.#staleThreads === 0) return;
    this.#staleThreads--;
    this.#add(timeMs - beforeEndMs, timeMs);
  }

  #add(timeMs: number, endMs: number): void {
    this.triggers.push({ kind: "commit-outlives-term", timeMs, untilMs: endMs + afterEndMs });
  }
}
