import type { LogEntry } from "./log-entries.ts";
import type { ServerEvent } from "./server-events.ts";
import type { LoggedTrigger } from "./triggers.ts";

/** A CommitProcessor applies its last write just before it ends. So the trigger begins this much earlier. */
const beforeEndMs = 100;
/** The server notices the wrong digest only with the next write. So the trigger lasts this much longer. */
const afterEndMs = 5000;

/**
 * Finds a CommitProcessor, the thread that applies committed writes, that outlives its term. Two things show
 * that:
 *
 * - The thread runs while its server replays the log ("12 txns loaded in 30 ms").
 * - A *stale* thread ends: one that was already running at a replay, or when the server took a new role.
 */
export class LateCommits {
  readonly triggers: LoggedTrigger[] = [];
  #runningThreads = 0;
  /** How many of the running threads are stale. */
  #staleThreads = 0;
  #lastThreadEndMs = -Infinity;

  /** `events` are those that this entry reports. */
  read({ message, timeMs }: LogEntry, events: readonly ServerEvent[]): void {
    if (events.some(({ kind }) => kind === "starts")) {
      this.#runningThreads = 0;
      this.#staleThreads = 0;
    }
    if (/^Configuring CommitProcessor with \w+ worker threads/.test(message)) this.#runningThreads++;
    if (/^(FOLLOWING|LEADING|OBSERVING)$/.test(message)) this.#staleThreads = this.#runningThreads;
    if (timeMs === undefined) return;

    const [, replayMs] = /^[1-9]\d* txns loaded in (\d+) ms/.exec(message) ?? [];
    if (replayMs !== undefined) this.#takeReplay(timeMs - Number(replayMs), timeMs);
    if (message === "CommitProcessor exited loop!") this.#endThread(timeMs);
  }

  #takeReplay(beginMs: number, endMs: number): void {
    this.#staleThreads = this.#runningThreads;
    const ranDuringReplay = this.#runningThreads > 0 || this.#lastThreadEndMs > beginMs;
    if (ranDuringReplay) this.#addTrigger(beginMs, endMs);
  }

  #endThread(timeMs: number): void {
    if (this.#runningThreads === 0) return;
    this.#runningThreads--;
    this.#lastThreadEndMs = timeMs;
    if (this.#staleThreads === 0) return;
    this.#staleThreads--;
    this.#addTrigger(timeMs - beforeEndMs, timeMs);
  }

  #addTrigger(beginMs: number, endMs: number): void {
    this.triggers.push({ kind: "commit-outlives-term", timeMs: beginMs, untilMs: endMs + afterEndMs });
  }
}
